// Runs tests while texts of the sources are replaced. One Jest for all of them: its start takes longer than most tests.
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Edit } from '../../test/support/edited.mjs';
import { isolated, settings } from '../../test/support/jest-settings.mjs';
import { checkout } from '../build/catalog.mjs';
import { pipe, type Tested } from './mutant-reporter.ts';
import { startJest } from './programs.ts';

export interface Mutant {
  readonly off: readonly Edit[];
  /** The file of tests that has to notice it. */
  readonly test: string;
}

/** Tells each result as it comes, in any order. Throws if some have none. */
export async function runMutantTests(mutants: readonly Mutant[], onResult: (tested: Tested) => void): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'mutants-'));
  try {
    const config = join(folder, 'jest.json');
    await writeFile(config, JSON.stringify(configFor(mutants)));
    const child = startJest(['--config', config], ['ignore', 'ignore', 'pipe', 'pipe']);
    const results = child.stdio[pipe];
    if (!(results instanceof Readable) || child.stderr === null) throw new Error('Jest has no pipe for its results');
    const errors = text(child.stderr);
    const ended = once(child, 'close');
    let count = 0;
    for await (const line of createInterface(results)) {
      onResult(JSON.parse(line));
      count += 1;
    }
    const [code] = await ended;
    if (count < mutants.length) {
      throw new Error(`Jest ended with ${String(code)} after ${String(count)} mutants: ${await errors}`);
    }
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** To Jest, each mutant is a project. */
function configFor(mutants: readonly Mutant[]): object {
  return {
    ...settings,
    rootDir: checkout,
    reporters: [join(import.meta.dirname, 'mutant-reporter.ts')],
    projects: mutants.map(({ off, test }, index) => ({
      ...isolated,
      displayName: String(index),
      rootDir: checkout,
      roots: ['src', 'test', 'tools'].map((name) => join(checkout, name)),
      testMatch: [join(checkout, test)],
      testEnvironment: '<rootDir>/test/support/first-failure.mjs',
      transform: Object.fromEntries(
        Object.entries(isolated.transform).map(([pattern, by]) => [pattern, [by, { edits: off }]]),
      ),
    })),
  };
}
