// The table of `status --latency`. Pure.
import type { CallResult, LatencyReport } from '../../explain/latency.ts';
import { printableLines } from '../../values/printable.ts';
import { formatTable } from '../../values/table.ts';
import { parseTimeMs } from '../../values/time.ts';
import { formatAge } from '../text.ts';

export function latencyScreen({ time, thresholdMs, members }: LatencyReport, now: number): string {
  const rows = members.map(({ name, statusCall, linearizableRead, fsyncMs, lagEntries }) => [
    name,
    formatCall(statusCall, thresholdMs),
    linearizableRead === undefined ? '-' : formatCall(linearizableRead, thresholdMs),
    fsyncMs === undefined ? '-' : `${String(fsyncMs)}ms`,
    lagEntries === undefined ? '-' : `${String(lagEntries)} entries`,
  ]);
  return printableLines([
    ...formatTable([['MEMBER', 'STATUS CALL', 'LINEARIZABLE READ', 'FSYNC', 'LAG'], ...rows]),
    `The operator measured this ${formatAge(now - parseTimeMs(time))} ago. It reads FSYNC only while calls are late.`,
  ]);
}

function formatCall({ ok, ms }: CallResult, thresholdMs: number): string {
  if (ms === undefined) return ok ? `<${String(thresholdMs)}ms` : 'failed';
  return `${ok ? '' : 'failed after '}${String(ms)}ms`;
}
