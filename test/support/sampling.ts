// Samples the cases of slow tests. WORLDS=all runs all, and WORLDS=many a large selection that is always the same.
// WORLDS=few, the default, runs a part of that selection, which differs from commit to commit.
import { spawnSync } from 'node:child_process';
import { hash } from 'node:crypto';

/** What decides the sample of WORLDS=few: the variable SAMPLE_SEED, or else the commit. */
export const sampleSeed: string = process.env['SAMPLE_SEED'] ?? currentCommit();

/** Empty outside of a repository of Git. */
function currentCommit(): string {
  const { status, stdout } = spawnSync('git', ['rev-parse', '--short=9', 'HEAD'], { encoding: 'utf8' });
  return status === 0 ? stdout.trim() : '';
}

/** A number that looks random, and is the same for the same text. */
export const hashOf = (text: string): number => hash('sha256', text, 'buffer').readInt32BE();

/** How many cases the slow tests run, from the environment variable WORLDS: `few`, `many` or `all`. */
const sampleMode = process.env['WORLDS'] ?? 'few';
if (!['few', 'many', 'all'].includes(sampleMode)) throw new Error(`WORLDS is few, many or all, not "${sampleMode}"`);
/** Whether the slow tests run every case instead of a sample (WORLDS=all). */
export const runsAllCases = sampleMode === 'all';

/** Yields a fixed sample of about one in `many` test cases, or all with WORLDS=all. */
export function* sampleOneIn<T>(many: number, items: Iterable<T>): Generator<T> {
  const draw = seededRandom(many);
  for (const item of items) if (runsAllCases || draw() < 1 / many) yield item;
}

/** Yields all test cases, or with WORLDS=few the first and about one in eight of the others. */
export function* sampleOf<T>(items: Iterable<T>): Generator<T> {
  const draw = seededRandom(hashOf(sampleSeed));
  let isFirst = true;
  for (const item of items) {
    if (sampleMode !== 'few' || draw() < 1 / 8 || isFirst) yield item;
    isFirst = false;
  }
}

/**
 * A seeded generator of numbers in [0, 1) (mulberry32), for simulations and for sampling. Properties use fast-check,
 * which shrinks failures.
 */
export function seededRandom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    const mixed = Math.imul(state ^ (state >>> 15), state | 1);
    const more = mixed ^ (mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61));
    return ((more ^ (more >>> 14)) >>> 0) / 4_294_967_296;
  };
}
