// The options of `npm run release`.
import { parseArgs } from 'node:util';
import { ownArchitecture } from './images.ts';
import type { ReleaseOptions } from './release.ts';

const options = {
  push: { type: 'string' },
  base: { type: 'string' },
  'plain-http': { type: 'boolean' },
  github: { type: 'string' },
  local: { type: 'boolean' },
  'no-plugin': { type: 'boolean' },
} as const;

/** Throws with a sentence for what it does not understand. */
export function parseReleaseOptions(args: readonly string[], usualBase: string): ReleaseOptions {
  const { values } = parseArgs({ args: [...args], options });
  const { push, base = usualBase, github, local } = values;
  if (github !== undefined && !/^[\w.-]+\/[\w.-]+$/.test(github))
    throw new Error(`--github is OWNER/NAME, not ${github}`);
  if (local === true && push !== undefined)
    throw new Error('--local builds for one processor, so it cannot push. To leave out the plugin, use --no-plugin');
  return {
    push: push?.replace(/\/$/, ''),
    base,
    plainHttp: values['plain-http'],
    github,
    architectures: local === true ? [ownArchitecture] : undefined,
    noPlugin: local ?? values['no-plugin'],
  };
}
