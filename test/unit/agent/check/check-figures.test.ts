// The figures of a CheckPerformance.
import { expect, test } from '@jest/globals';
import { writeStatisticsOf, p99Between } from '../../../../src/agent/check/statistics.ts';

/** A write every 10 ms. `took`: since each one was due. */
function figures(took: readonly number[], lateMs = 0, intervalMs = 10) {
  const sent = Float64Array.from(took, (_, count) => count * intervalMs + lateMs);
  const answered = Float64Array.from(took, (ms, count) => count * intervalMs + ms);
  return writeStatisticsOf({ intervalMs, sent, answered, isWhole: true });
}

const times = (count: number, ms: number): number[] => Array.from({ length: count }, () => ms);

test.each([
  ['all is fast', times(100, 2), { writesPerSecond: 100, p50: 2, p99: 2, longestGap: 0, unanswered: 0 }],
  ['one slow write of 200 is not the p99', [...times(199, 2), 700], { p99: 2, longestGap: 698 }],
  [
    'writes without an answer make a gap',
    [...times(10, 2), ...times(80, NaN), ...times(10, 2)],
    { acknowledged: 20, unanswered: 80, longestGap: 800 },
  ],
  ['also at the beginning', [...times(50, NaN), ...times(50, 2)], { longestGap: 492, writesPerSecond: 50 }],
  ['also at the end', [...times(50, 2), ...times(50, NaN)], { longestGap: 498 }],
  ['no write has an answer', times(100, NaN), { acknowledged: 0, writesPerSecond: 0, longestGap: 990 }],
  ['answers that come ever later lower the rate', times(100, 0).map((_, n) => n * 10), { writesPerSecond: 51 }],
])('%s', (_, took, expected) => {
  expect(figures(took)).toMatchObject(expected);
});

test('the time between two writes is no gap', () => {
  expect(figures(times(10, 5), 0, 1_000)).toMatchObject({ writesPerSecond: 1, longestGap: 0 });
});

test('the agent tells how late it was itself', () => {
  expect(figures(times(100, 50), 40)).toMatchObject({ p99: 50, late: { p99: 40, most: 40 } });
});

const page = (start: number, ...counts: readonly number[]): string =>
  [
    `process_start_time_seconds ${start}`,
    ...['0.001', '0.002', '0.004', '+Inf'].map((end, at) => `disk_bucket{le="${end}"} ${counts[at]}`),
  ].join('\n');

test.each([
  ['only what came in between counts', page(1, 0, 0, 500, 500), page(1, 100, 100, 600, 600), 1],
  ['the bucket that has 99 %', page(1, 0, 0, 0, 0), page(1, 98, 99, 100, 100), 2],
  ['a member that has restarted counts from zero', page(1, 900, 900, 900, 900), page(2, 0, 0, 10, 10), 4],
  ['beyond the last end, that end', page(1, 0, 0, 0, 0), page(1, 0, 0, 0, 10), 4],
  ['nothing came', page(1, 5, 5, 5, 5), page(1, 5, 5, 5, 5), undefined],
  ['no answer', page(1, 5, 5, 5, 5), '', undefined],
])('the p99 of a disk: %s', (_, before, after, ms) => {
  expect(p99Between(before, after, 'disk')).toBe(ms);
});
