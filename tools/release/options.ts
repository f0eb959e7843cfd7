// The options of `npm run release`.
import { parseArgs } from 'node:util';
import { ownArchitecture } from './images.ts';
import { parseImageReference } from './reference.ts';
import type { ReleaseOptions } from './release.ts';

/** The `parseArgs` definitions of the options of `npm run release`. */
const options = {
  push: { type: 'string' },
  stage: { type: 'string' },
  verify: { type: 'boolean' },
  base: { type: 'string' },
  'plain-http': { type: 'boolean' },
  github: { type: 'string' },
  local: { type: 'boolean' },
  'no-plugin': { type: 'boolean' },
} as const;

/** The parsed command line of `npm run release`. */
export interface CommandOptions extends ReleaseOptions {
  /** First checks what the release takes from others. */
  readonly verify?: boolean | undefined;
}

/** Parses the arguments of `npm run release`. Throws a message for the user if one is invalid. */
export function parseReleaseOptions(args: readonly string[], usualBase: string): CommandOptions {
  const { values } = parseArgs({ args: [...args], options });
  const { push, stage, base = usualBase, github, local, verify } = values;
  if (github !== undefined && !/^[\w.-]+\/[\w.-]+$/.test(github))
    throw new Error(`--github is OWNER/NAME, not ${github}`);
  if ([push, stage, local].filter((given) => given !== undefined).length > 1)
    throw new Error('Give only one of --push, --stage and --local. To leave out the plugin, use --no-plugin');
  return {
    push: registryOf(push ?? stage),
    stage: stage === undefined ? undefined : true,
    base,
    plainHttp: values['plain-http'],
    github,
    architectures: local === true ? [ownArchitecture] : undefined,
    noPlugin: local ?? values['no-plugin'],
    verify,
  };
}

/** Validates the registry's name. The push comes last, so a wrong name is refused here, before the build. */
function registryOf(text: string | undefined): string | undefined {
  const registry = text?.replace(/\/$/, '');
  if (registry !== undefined) parseImageReference(`${registry}/etcd-operator`);
  return registry;
}
