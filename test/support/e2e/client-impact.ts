// What the clients of the recording writer have noticed: failed writes, and the longest gap of any one connection.
// A gap over all connections together would hide a client that is cut off while the others write.
import type { WriteAttempt } from './writer.ts';

/** A time span, in milliseconds since the epoch. */
export interface Span {
  readonly from: number;
  readonly to: number;
}

/** What the writer's clients have noticed in a time span. */
export interface ClientImpact {
  readonly failedWrites: number;
  /** The longest time without an acknowledged write on any one connection. At least the interval of its writes. */
  readonly gapMs: number;
}

/** Counts the failed writes that reach into a span, and finds the longest gap. Default: since the first success. */
export function clientImpact(attempts: readonly WriteAttempt[], span = spanOfWrites(attempts)): ClientImpact {
  return {
    failedWrites: failedWritesIn(attempts, span).length,
    gapMs: Math.round(connectionGaps(attempts, span).reduce((most, { from, to }) => Math.max(most, to - from), 0)),
  };
}

/** The failed writes that reach into a span. */
export const failedWritesIn = (attempts: readonly WriteAttempt[], { from, to }: Span): readonly WriteAttempt[] =>
  attempts.filter(({ failed, start, end }) => failed && end >= from && start <= to);

/**
 * The times between two acknowledged writes of each connection that reach into a span, at their full length.
 * Where a connection has no such write before or after the span, its gap begins or ends with the span.
 */
export function connectionGaps(attempts: readonly WriteAttempt[], span: Span): readonly Span[] {
  return [...Map.groupBy(attempts, ({ client }) => client).values()].flatMap((own) => {
    const times = own.filter(({ failed }) => !failed).map(({ end }) => end);
    return [...times, span.to]
      .map((to, index) => ({ from: times[index - 1] ?? span.from, to }))
      .filter(({ from, to }) => from < to && to > span.from && from < span.to);
  });
}

/** From the first acknowledged write, before which there was nothing to interrupt, to the last attempt. */
function spanOfWrites(attempts: readonly WriteAttempt[]): Span {
  const first = attempts.find(({ failed }) => !failed);
  if (first === undefined) throw new Error('no write was acknowledged');
  return { from: first.end, to: (attempts.at(-1) ?? first).end };
}
