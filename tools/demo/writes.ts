// The demo's line about what its clients have noticed.
import { clientImpact } from '../../test/support/e2e/client-impact.ts';
import type { WriteAttempt } from '../../test/support/e2e/writer.ts';

/**
 * Acknowledged and failed writes, and the longest gap of any one connection, after the first `earlier` attempts.
 * A count marks the start, because the clock of the writer's node can differ from ours.
 */
export function formatWrites(attempts: readonly WriteAttempt[], earlier = 0): string {
  const recent = attempts.slice(earlier);
  const failed = recent.filter((attempt) => attempt.failed).length;
  const from = attempts[Math.max(earlier - 1, 0)]?.end ?? 0;
  const { gapMs } = clientImpact(attempts, { from, to: attempts.at(-1)?.end ?? from });
  return `${formatWriteCounts(recent.length - failed, failed)}, longest gap of one connection ${gapMs} ms`;
}

export const formatWriteCounts = (acknowledged: number, failed: number): string =>
  `${acknowledged.toLocaleString('en')} writes acknowledged, ${failed} failed`;
