import { describe, expect, test } from '@jest/globals';
import { WatchBatching } from '../../../../src/agent/history/follow/watch-batching.ts';

/** Each read has its bytes, and its time in milliseconds. */
function pausesAfter(...reads: readonly (readonly [number, number])[]): readonly number[] {
  const batching = new WatchBatching();
  return reads.map(([size, now]) => batching.pauseAfter(size, now));
}

const every40Ms = (size: number) => Array.from({ length: 20 }, (_, n) => [size, 40 * n] as const);

describe('a watch', () => {
  test('that has caught up pauses after each read', () => {
    expect(new Set(pausesAfter(...every40Ms(16_000)))).toEqual(new Set([40]));
  });

  test('does not pause within a large response, and pauses again afterwards', () => {
    expect(pausesAfter([1e6, 0], [400, 5], [400, 1_000])).toEqual([0, 0, 40]);
  });

  test('stops pausing if each pause fills a small socket buffer', () => {
    expect(pausesAfter(...every40Ms(2 ** 16)).indexOf(0)).toBe(2);
  });
});
