// Computes throughput and latency statistics from the times of all writes, and from the histograms of a member. Pure.
import type { Figures } from '../protocol/check-task.ts';

/** When each write was sent and acknowledged, in milliseconds since the first was due. Write n is due at n times the interval. */
export interface Timings {
  readonly intervalMs: number;
  readonly sent: Float64Array;
  /** NaN: not acknowledged. */
  readonly answered: Float64Array;
  /** No write was left out at the end. */
  readonly isWhole: boolean;
}

export function figuresOf({ intervalMs, sent, answered }: Timings): Figures {
  const sinceDue = (times: Float64Array) => withoutNaN(times.map((time, count) => time - count * intervalMs));
  const [took, late, times] = [sinceDue(answered), sinceDue(sent), withoutNaN(answered)];
  const end = sent.length * intervalMs;
  // The last answer can come after the end. The waits at both ends count too.
  const gaps = [...times, end].map((time, at) => time - (times[at - 1] ?? 0) - intervalMs);
  return {
    acknowledged: times.length,
    unanswered: sent.length - times.length,
    writesPerSecond: Math.round((times.length / Math.max(end, times.at(-1) ?? 0, 1)) * 1000),
    p50: tenths(percentile(took, 0.5)),
    p99: tenths(percentile(took, 0.99)),
    longestGap: tenths(gaps.reduce((most, gap) => Math.max(most, gap), 0)),
    late: { p99: tenths(percentile(late, 0.99)), most: tenths(percentile(late, 1)) },
  };
}

/** The values that are numbers, in ascending order. */
const withoutNaN = (values: Float64Array): Float64Array => values.filter((value) => !Number.isNaN(value)).sort();

const percentile = (sorted: Float64Array, share: number): number => sorted[Math.ceil(sorted.length * share) - 1] ?? 0;

const tenths = (value: number): number => Math.round(value * 10) / 10;

/**
 * The p99 of a histogram between two pages of metrics, in milliseconds. Undefined without an observation in between.
 * A member that has restarted counts from zero.
 */
export function p99Between(before: string, after: string, histogram: string): number | undefined {
  const start = (page: string) => /^process_start_time_seconds (\S+)$/m.exec(page)?.[1];
  const earlier = new Map(bucketsOf(start(before) === start(after) ? before : '', histogram));
  const grown = bucketsOf(after, histogram).map(([end, count]) => ({ end, count: count - (earlier.get(end) ?? 0) }));
  const all = grown.at(-1)?.count ?? 0;
  // The last bucket has no end.
  const bucket = grown.slice(0, -1).find(({ count }) => count >= all * 0.99) ?? grown.at(-2);
  return all <= 0 || bucket === undefined ? undefined : tenths(Number(bucket.end) * 1000);
}

const bucketsOf = (page: string, histogram: string): readonly (readonly [string, number])[] =>
  [...page.matchAll(new RegExp(`^${histogram}_bucket\\{le="([^"]+)"\\} (\\S+)$`, 'gm'))].map(([, end = '', count]) => [
    end,
    Number(count),
  ]);
