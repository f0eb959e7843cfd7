// Compares the clock of the recorder with that of the API server. All times of a history come from the first one. Pure.
// Danger avoided: the recorder's clock is ahead, so the history looks complete during any outage.
import { parseTimeMs } from '../../values/time.ts';
import type { ObservedHistory } from './observed.ts';

/** The tolerated skew. Reading a log takes a while on a busy API server. */
const maxSkewMs = 30_000;

/**
 * The skew of the recorder's clock. Positive: it is ahead. Undefined: the clocks agree, as far as the operator can
 * tell.
 */
export function clockSkewMs({ now, report }: ObservedHistory): number | undefined {
  if (report === undefined) return undefined;
  const { time, resumedCompleteTime = time, completeTime = resumedCompleteTime } = report.state;
  const ahead = Math.max(parseTimeMs(time), parseTimeMs(completeTime)) - now;
  if (ahead > maxSkewMs) return ahead;
  const behind = (report.writtenAfter ?? -Infinity) - parseTimeMs(time);
  return behind > maxSkewMs ? -behind : undefined;
}
