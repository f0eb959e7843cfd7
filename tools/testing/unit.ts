// The tests that need no programs: which step runs a file, and which files `npm run check` takes.
import { spawnSync } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashOf, sampleSeed } from '../../test/support/sampling.ts';
import { checkout } from '../build/catalog.mjs';
import { knownTimes, timeID } from './times.ts';

export interface UnitTest {
  /** Below the checkout. */
  readonly file: string;
  /** The tests of `controllers` need most of the CPU time. They can wait for it: they have neither sockets nor timers. */
  readonly step: 'unit' | 'controllers';
}

/** A running controller has the clock of the machine. Other tests call a reconcile, and give it the time. */
const startsController = /\bstart(Loop|\w+Controller)\(/;

export const unitTests: readonly UnitTest[] = globSync('test/{unit,simulation}/**/*.test.ts', { cwd: checkout })
  .sort()
  .map((file) => {
    const isOfControllers =
      file.startsWith('test/unit/controllers/') && !startsController.test(readFileSync(join(checkout, file), 'utf8'));
    return { file, step: isOfControllers || file.startsWith('test/simulation/') ? 'controllers' : 'unit' };
  });

/** The most seconds of a file that each check runs. */
const quickSeconds = 0.7;
/** A check adds slower files until they have this many seconds. So the longest file gets its turn too. */
const slowFilesSeconds = 10;

/** The files that differ from the commit. None outside of a repository of Git. */
function changedFiles(): readonly string[] {
  const { status, stdout } = spawnSync('git', ['diff', '--name-only', 'HEAD'], { cwd: checkout, encoding: 'utf8' });
  return status === 0 ? stdout.split('\n') : [];
}

/**
 * The files of `npm run check`: the quick, new and edited ones, the tables of the rules, the regression cases, and a
 * sample of the others.
 */
export function filesOfCheck(
  files: readonly string[],
  times = knownTimes,
  seed = sampleSeed,
  changed = changedFiles(),
): readonly string[] {
  const alwaysRuns = (file: string) =>
    changed.includes(file) || file.includes('/rules/') || file.endsWith('/regressions.test.ts');
  const secondsOf = (file: string) => times[timeID(file, 'few')] ?? 0;
  const slow = files.filter((file) => secondsOf(file) > quickSeconds && !alwaysRuns(file));
  const leftOut = new Set<string>();
  let secondsLeft = slowFilesSeconds;
  for (const file of slow.toSorted((a, b) => hashOf(seed + a) - hashOf(seed + b))) {
    if (secondsLeft <= 0) leftOut.add(file);
    else secondsLeft -= secondsOf(file);
  }
  return files.filter((file) => !leftOut.has(file));
}
