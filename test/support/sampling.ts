// Samples the cases of slow tests, deterministically. WORLDS=few, the default, runs few of them. WORLDS=many runs a
// large selection, as `npm test` does with `--extended`, `--all` or `--only`. WORLDS=all runs all.

/** How many cases the slow tests run, from the environment variable WORLDS: `few`, `many` or `all`. */
const sampleMode = process.env['WORLDS'] ?? 'few';
/** Whether the slow tests run every case instead of a sample (WORLDS=all). */
export const runsAllCases = sampleMode === 'all';

/** Yields a deterministic sample of about one in `many` test cases, or all with WORLDS=all. */
export function* sampleOneIn<T>(many: number, items: Iterable<T>): Generator<T> {
  const draw = seededRandom(many);
  for (const item of items) if (runsAllCases || draw() < 1 / many) yield item;
}

/** Yields all test cases, or with WORLDS=few the first and about one in eight of the others. */
export function* sampleOf<T>(items: Iterable<T>): Generator<T> {
  const draw = seededRandom(8);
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
