// Samples the cases of slow tests, deterministically. WORLDS=few runs few of them, as `npm run check` and `npm test` do. WORLDS=many runs a large selection,
// as Jest does without the variable. WORLDS=all runs all.

const share = process.env['WORLDS'];
export const isWhole = share === 'all';

/** About one in `many` items, or all with WORLDS=all. */
export function* oneIn<T>(many: number, items: Iterable<T>): Generator<T> {
  const draw = drawing(many);
  for (const item of items) if (isWhole || draw() < 1 / many) yield item;
}

/** All items, or with WORLDS=few the first and about one in eight of the others. */
export function* shareOf<T>(items: Iterable<T>): Generator<T> {
  const draw = drawing(8);
  let isFirst = true;
  for (const item of items) {
    if (share !== 'few' || draw() < 1 / 8 || isFirst) yield item;
    isFirst = false;
  }
}

/** A seeded generator of numbers in [0, 1) (mulberry32). */
export function drawing(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    const mixed = Math.imul(state ^ (state >>> 15), state | 1);
    const more = mixed ^ (mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61));
    return ((more ^ (more >>> 14)) >>> 0) / 4_294_967_296;
  };
}
