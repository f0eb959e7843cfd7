// Selects and formats the write pauses of a step. Pure.
import type { Span } from '../../../test/support/e2e/client-impact.ts';

/** Whether the pause overlaps one of these spans. */
export const overlapsAny = (pause: Span, spans: readonly Span[]): boolean =>
  spans.some(({ from, to }) => from < pause.to && pause.from < to);

/** The longest of these pauses, such as `0.25 s`. */
export const formatLongest = (pauses: readonly Span[]): string =>
  `${(pauses.reduce((longest, { from, to }) => Math.max(longest, to - from), 0) / 1000).toFixed(2)} s`;
