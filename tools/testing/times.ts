// How long each test takes. Runs record what they measure, and `npm run times` copies that into the table in the
// repository. Only the table decides shards, the order, and what is quick enough for the check.
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from '../build/catalog.mjs';

/** Seconds by the ID of a test. */
export type Times = Readonly<Record<string, number>>;

const tableFile = join(checkout, 'test/times.json');
/** Apart from the table, because a run must not change the shards of the next one. */
const recordFile = join(checkout, 'test/times.recorded.json');

const readTimes = (file: string): Times => (existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : {});

export const knownTimes = readTimes(tableFile);

/** The ID of the time of a file of tests. A unit test has two: `sample` with WORLDS=few, and `unit` with more. */
export function timeID(file: string, worlds = process.env['WORLDS'] ?? 'few'): string {
  if (file.startsWith('test/contract/')) return `contract:${file}`;
  return `${worlds === 'few' ? 'sample' : 'unit'}:${file}`;
}

/** The longest tests first, so that all workers end together. A test without a time can be the longest. */
export function longestFirst<T>(tests: readonly T[], idOf: (test: T) => string, times = knownTimes): T[] {
  const secondsOf = (test: T) => times[idOf(test)] ?? Number.MAX_SAFE_INTEGER;
  return tests.toSorted((a, b) => secondsOf(b) - secondsOf(a));
}

/** Keeps the times of a run for `npm run times`. The table has no place for those of WORLDS=all. */
export function recordTimes(measured: Times): void {
  if (process.env['WORLDS'] === 'all') return;
  const temporary = `${recordFile}.${process.pid}`;
  writeFileSync(temporary, JSON.stringify({ ...readTimes(recordFile), ...measured }));
  renameSync(temporary, recordFile);
}

/** Writes the table for the tests with these IDs, each with its latest time. Returns the IDs that have none. */
export function updateTable(ids: readonly string[]): readonly string[] {
  const latest = { ...knownTimes, ...readTimes(recordFile) };
  const entries = ids.toSorted().flatMap((id) => (id in latest ? [[id, Number(latest[id]?.toFixed(1))]] : []));
  writeFileSync(tableFile, `${JSON.stringify(Object.fromEntries(entries), undefined, 2)}\n`);
  // It would otherwise replace newer times that a pull brings.
  rmSync(recordFile, { force: true });
  return ids.filter((id) => !(id in latest));
}
