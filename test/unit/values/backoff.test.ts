import { expect, test } from '@jest/globals';
import { backOffMs, exponentialDelayMs } from '../../../src/values/backoff.ts';

const backOff = { firstMs: 500, maxMs: 3_000 };

test('the delay doubles up to its limit, and stays there', () => {
  const delays = [0, 1, 2, 3, 5_000].map((doublings) => exponentialDelayMs(backOff, doublings));
  expect(delays).toEqual([500, 1_000, 2_000, 3_000, 3_000]);
});

test('jitter takes off at most half of the delay', () => {
  expect([0, 0.5, 1].map((random) => backOffMs(backOff, 2, () => random))).toEqual([500, 750, 1_000]);
});
