// The contract tests: each file says in its first comment which level it has and which programs it needs.
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Level } from '../../test/support/e2e/scenario.ts';
import { buildNames, checkout, type BuildName } from '../build/catalog.mjs';

export interface ContractTest {
  /** Below the checkout. */
  readonly file: string;
  readonly level: Level;
  readonly builds: readonly BuildName[];
  /** It starts a local cluster, so it needs root. */
  readonly nodes?: boolean;
  /** The version of Kubernetes hardly matters to it, so only `--all` repeats it with other versions. */
  readonly once?: boolean;
}

const folder = 'test/contract';

export async function contractTests(): Promise<readonly ContractTest[]> {
  const files = (await readdir(join(checkout, folder), { recursive: true }))
    .filter((name) => name.endsWith('.test.ts'))
    .sort();
  return Promise.all(
    files.map(async (name) => {
      const file = `${folder}/${name}`;
      return { file, ...needsIn(await readFile(join(checkout, file), 'utf8'), file) };
    }),
  );
}

/** Reads `@level core`, `@builds etcd-3.6, helm`, `@needs nodes` and `@once`. Throws where the level is missing, or a build is unknown. */
export function needsIn(source: string, file: string): Omit<ContractTest, 'file'> {
  const comment = /^\/\*\*[^]*?\*\//.exec(source)?.[0] ?? '';
  const level = /^ \* @level (core|full)$/m.exec(comment)?.[1];
  const names = /^ \* @builds (.+)$/m.exec(comment)?.[1]?.split(', ') ?? [];
  const unknown = names.filter((name) => !buildNames.some((known) => known === name));
  if (level === undefined) throw new Error(`${file}: its first comment needs a line "@level core" or "@level full"`);
  if (unknown.length > 0) throw new Error(`${file}: there is no build ${unknown.join(', ')}`);
  return {
    level: level === 'core' ? 'core' : 'full',
    builds: buildNames.filter((name) => names.includes(name)),
    nodes: /^ \* @needs nodes$/m.test(comment),
    once: /^ \* @once$/m.test(comment),
  };
}
