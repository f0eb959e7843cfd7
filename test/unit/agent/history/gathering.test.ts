import { describe, expect, test } from '@jest/globals';
import { WatchBatching } from '../../../../src/agent/history/follow/watch-batching.ts';

/** Each answer has its bytes, and the milliseconds that the watch has waited for it. */
function pausesAfter(...answers: readonly (readonly [number, number])[]): readonly number[] {
  const gathering = new WatchBatching();
  return answers.map(([size, waitedMs]) => gathering.pauseAfter(size, waitedMs));
}

describe('a watch', () => {
  test('that has caught up pauses once, and then reads all that has gathered', () => {
    expect(pausesAfter([400, 5], [400, 0], [400, 0], [400, 5])).toEqual([40, 0, 0, 40]);
  });

  test('does not pause behind a large answer', () => {
    expect(pausesAfter([100_000, 5], [100_000, 5])).toEqual([0, 0]);
  });

  test('does not pause behind a backlog of small answers, until it has caught up', () => {
    const backlog = Array.from({ length: 100 }, () => [400, 0] as const);
    expect(pausesAfter(...backlog, [400, 5], [400, 5]).slice(-2)).toEqual([0, 40]);
  });
});
