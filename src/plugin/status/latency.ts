// The table of `status --latency`, and the likely cause of late calls. Pure.
import type { CallResult, LatencyReport } from '../../explain/latency.ts';
import { printableLines } from '../../values/printable.ts';
import { formatShortList } from '../../values/sentence.ts';
import { formatTable } from '../../values/table.ts';
import { parseTimeMs } from '../../values/time.ts';
import { formatAge } from '../text.ts';

export function latencyScreen(report: LatencyReport, now: number): string {
  const { time, thresholdMs, members } = report;
  const rows = members.map(({ name, statusCall, linearizableRead, fsyncMs, lagEntries }) => [
    name,
    formatCall(statusCall, thresholdMs),
    linearizableRead === undefined ? '-' : formatCall(linearizableRead, thresholdMs),
    fsyncMs === undefined ? '-' : `${String(fsyncMs)}ms`,
    lagEntries === undefined ? '-' : `${String(lagEntries)} entries`,
  ]);
  return printableLines([
    ...formatTable([['MEMBER', 'STATUS CALL', 'LINEARIZABLE READ', 'FSYNC', 'LAG'], ...rows]),
    likelyCauseOf(report),
    `The operator measured this ${formatAge(now - parseTimeMs(time))} ago. It reads FSYNC once calls stay late.`,
  ]);
}

/** The most specific evidence counts first. */
function likelyCauseOf({ members, thresholdMs, slowFsyncMs }: LatencyReport): string {
  const isLate = (call: CallResult | undefined): boolean =>
    call !== undefined && (!call.ok || (call.ms ?? 0) >= thresholdMs);
  const namesOf = (some: typeof members): string => formatShortList(some.map(({ name }) => name));
  const slowDisks = members.filter(({ fsyncMs = 0 }) => fsyncMs >= slowFsyncMs);
  const lateAlone = members.filter(({ statusCall }) => isLate(statusCall));
  const lateReads = members.filter(({ linearizableRead }) => isLate(linearizableRead));
  if (members.length === 0) return 'No member has a Pod.';
  if (slowDisks.length > 0) return `Likely cause: the disk of ${namesOf(slowDisks)}.`;
  if (lateAlone.length === members.length)
    return 'Likely cause: the nodes or the operator lack CPU, or the network is slow. Each member is late by itself.';
  if (lateAlone.length > 0) return `Likely cause: the CPU or the network of ${namesOf(lateAlone)}.`;
  if (lateReads.length === members.length) return 'Likely cause: the leader, or the network between the members.';
  return lateReads.length > 0
    ? `Likely cause: the disk of ${namesOf(lateReads)}, or the connection to the leader.`
    : 'No read was late. A slow disk can still delay writes: `kubectl etcdc check` measures them.';
}

function formatCall({ ok, ms }: CallResult, thresholdMs: number): string {
  if (ms === undefined) return ok ? `<${String(thresholdMs)}ms` : 'failed';
  return `${ok ? '' : 'failed after '}${String(ms)}ms`;
}
