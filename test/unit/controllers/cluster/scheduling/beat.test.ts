// The pulses of many clusters come together, and none comes later for it.
import { expect, test } from '@jest/globals';
import { alignToTick } from '../../../../../src/controllers/cluster/scheduling/idle.ts';

test('pauses of 5 s that begin within half a second end together, and none is longer', () => {
  expect([1_000, 1_001, 1_499, 1_500].map((now) => now + alignToTick(5_000, now))).toEqual([
    6_000, 6_000, 6_000, 6_500,
  ]);
});

test('a shorter pause stays: it can end when a window opens', () => {
  expect([0, 250, 4_999].map((ms) => alignToTick(ms, 1_234))).toEqual([0, 250, 4_999]);
});
