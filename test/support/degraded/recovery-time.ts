// When a client is well again after a fault, by its recorded writes. Pure.
import { median } from '../../../tools/bench/page.ts';
import type { WriteAttempt } from '../e2e/writer.ts';

const windowMs = 10_000;
/** The writer's timeout. An attempt is recorded at its end, so the record is incomplete for this long. */
const timeoutMs = 2_000;

export const medianLatency = (attempts: readonly WriteAttempt[]): number =>
  median(attempts.map(({ start, end }) => end - start));

/**
 * The start of the first 10 s after `since` without a failed write, and with a median below the limit. They must begin
 * with a fast write: a slow client writes less, so a few good seconds would outweigh many bad ones before them.
 */
export function wellSince(attempts: readonly WriteAttempt[], since: number, limitMs: number): number | undefined {
  const later = attempts.filter(({ start }) => start >= since).sort((a, b) => a.start - b.start);
  const completeUntil = (later.at(-1)?.start ?? since) - timeoutMs;
  return later.find((first) => {
    const until = first.start + windowMs;
    if (until > completeUntil || first.end - first.start >= limitMs) return false;
    const window = attempts.filter(({ start, end }) => end > first.start && start < until);
    return window.every(({ failed }) => !failed) && medianLatency(window) < limitMs;
  })?.start;
}
