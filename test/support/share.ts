// How much is run of what takes long. WORLDS=few runs little of it, as `npm run check` and `npm test` do. WORLDS=many runs a large selection,
// as Jest does without the variable. WORLDS=all leaves nothing out. The choice is always the same.

const share = process.env['WORLDS'];
export const isWhole = share === 'all';

/** About one in so many. */
export function* oneIn<T>(many: number, items: Iterable<T>): Generator<T> {
  const draw = drawing(many);
  for (const item of items) if (isWhole || draw() < 1 / many) yield item;
}

/** All, or the first and about one in eight of the others. */
export function* shareOf<T>(items: Iterable<T>): Generator<T> {
  const draw = drawing(8);
  let isFirst = true;
  for (const item of items) {
    if (share !== 'few' || draw() < 1 / 8 || isFirst) yield item;
    isFirst = false;
  }
}

/** Numbers from 0 up to 1, spread well enough (mulberry32). */
export function drawing(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    const mixed = Math.imul(state ^ (state >>> 15), state | 1);
    const more = mixed ^ (mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61));
    return ((more ^ (more >>> 14)) >>> 0) / 4_294_967_296;
  };
}
