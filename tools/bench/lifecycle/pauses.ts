// The write pauses of a step, from the times of acknowledged writes. Pure. All times are milliseconds since the epoch.

/** A span of time. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** The spans without an acknowledged write that end within `span`, or are still open at its end. */
export function pausesIn({ from, to }: Span, times: readonly number[]): readonly Span[] {
  const ends = [...times.filter((time) => time > from && time < to).sort((a, b) => a - b), to];
  return ends.map((end, index) => ({ from: ends[index - 1] ?? from, to: end }));
}

/** Whether the pause overlaps one of these spans. */
export const overlapsAny = (pause: Span, spans: readonly Span[]): boolean =>
  spans.some(({ from, to }) => from < pause.to && pause.from < to);

/** The longest of these pauses, such as `0.25 s`. */
export const formatLongest = (pauses: readonly Span[]): string =>
  `${(pauses.reduce((longest, { from, to }) => Math.max(longest, to - from), 0) / 1000).toFixed(2)} s`;
