import { expect, test } from '@jest/globals';
import { clientImpact } from '../../support/e2e/client-impact.ts';

const acks = (client: number, ...ends: number[]) => ends.map((end) => ({ client, start: end - 1, end, failed: false }));
const failure = (client: number, start: number, end: number) => ({ client, start, end, failed: true });

test('the writes of other connections do not hide one that is cut off', () => {
  const attempts = [...acks(0, 0, 10), failure(0, 20, 200), ...acks(0, 300), ...acks(1, 0, 100, 200, 300)];
  expect(clientImpact(attempts)).toEqual({ failedWrites: 1, gapMs: 290 });
});

test.each([
  ['before or after the span does not count', acks(0, 0, 500, 505, 515, 520, 1520), 506, 518, 10],
  ['that ends in the span counts whole', acks(0, 0, 100, 105), 90, 101, 100],
  ['that begins in the span counts whole', acks(0, 0, 5, 105), 1, 20, 100],
  ['that has not ended lasts until the end of the span', acks(0, 0, 5), 1, 50, 45],
  ['of a connection that never wrote is the span', [...acks(0, 0, 25, 50), failure(1, 0, 9)], 0, 50, 50],
])('a gap %s', (_, attempts, from, to, gapMs) => {
  expect(clientImpact(attempts, { from, to }).gapMs).toBe(gapMs);
});

test('a failed write counts if it reaches into the span', () => {
  const attempts = [failure(0, 0, 5), failure(0, 6, 11), failure(0, 19, 25), failure(0, 26, 30)];
  expect(clientImpact(attempts, { from: 10, to: 20 }).failedWrites).toBe(2);
});

test('without a span, nothing counts before the first acknowledged write', () => {
  expect(clientImpact([failure(0, 0, 900), ...acks(0, 1000, 1010)])).toEqual({ failedWrites: 0, gapMs: 10 });
  expect(() => clientImpact([failure(0, 0, 900)])).toThrow('no write was acknowledged');
});
