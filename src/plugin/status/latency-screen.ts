// The table of `status --latency`, and the likely cause of slow requests. Pure.
import { slowFsyncMs } from '../../etcd/wal.ts';
import { printableLines } from '../../values/printable.ts';
import { formatBytes } from '../../values/quantity.ts';
import { formatShortList } from '../../values/sentence.ts';
import { formatTable } from '../../values/table.ts';
import type { Terminal } from '../paint.ts';
import { textWidthOf, wrapText } from '../text.ts';
import type { LatencyReport, MemberLatency } from './latency.ts';

const columns = ['MEMBER', 'REQ/S', 'SLOW', 'READ P99', 'WRITE P99', 'FSYNC', 'LAG', 'SENT/S', 'CPU', 'THROTTLED'];

const untimedRemark =
  'Writes can be slower than this shows: before 3.7, etcd times whole requests only with `spec.etcd.metrics: Extensive`.';

export function latencyScreen({ seconds, members }: LatencyReport, terminal: Terminal = {}): string {
  if (members.length === 0) return 'No member has a Pod.\n';
  const unread = members.filter(({ measurement }) => measurement === undefined);
  const isUntimed = members.some(
    ({ measurement: m }) => m && m.requestsPerSecond > 0 && (m.readP99Ms ?? m.writeP99Ms) === undefined,
  );
  const remarks = [
    ...(unread.length === members.length ? [] : findingsOf(members)),
    ...(unread.length === 0
      ? []
      : [`No metrics from ${namesOf(unread)}: etcd does not answer there, or you cannot forward its port.`]),
    `Measured over ${String(seconds)}s. SLOW counts requests that took over 100ms to read or apply, with the total since the start in brackets.`,
    ...(isUntimed ? [untimedRemark] : []),
  ];
  return printableLines([
    ...formatTable([columns, ...members.map(rowOf)]),
    ...remarks.flatMap((text) => wrapText(text, textWidthOf(terminal))),
  ]);
}

const namesOf = (members: readonly MemberLatency[]): string => formatShortList(members.map(({ name }) => name));

const rounded = (value: number | undefined, unit: string): string =>
  value === undefined ? '-' : `${String(Number(value.toFixed(value < 10 ? 1 : 0)))}${unit}`;

function rowOf({ name, measurement: m, cpuLimitMillicores: limit, throttledShare }: MemberLatency): readonly string[] {
  const cpu = `${rounded(m && Math.round(m.cpuMillicores), 'm')}${limit === undefined ? ', no limit' : ` of ${String(limit)}m`}`;
  const throttled = throttledShare === undefined ? 'unknown' : `${String(Math.round(throttledShare * 100))}%`;
  return [
    name,
    rounded(m?.requestsPerSecond, ''),
    m === undefined ? '-' : `${String(m.slowRequests)} (${String(m.slowRequestsSinceStart)})`,
    rounded(m?.readP99Ms, 'ms'),
    rounded(m?.writeP99Ms, 'ms'),
    rounded(m?.meanFsyncMs, 'ms'),
    rounded(m?.lagEntries, ''),
    m === undefined ? '-' : formatBytes(Math.round(m.sentBytesPerSecond)),
    cpu,
    limit === undefined ? '-' : throttled,
  ];
}

/** A percentile is the upper bound of a bucket. Above this, the whole bucket is slower than 100 ms. */
const slowPercentileMs = 200;

const isSlow = ({ measurement: m }: MemberLatency): boolean =>
  m !== undefined && (m.slowRequests > 0 || Math.max(m.readP99Ms ?? 0, m.writeP99Ms ?? 0) > slowPercentileMs);

/** A limit also delays bursts while the mean is far below it. Only the node can see that. */
function isAtCPULimit(member: MemberLatency): boolean {
  const { measurement, cpuLimitMillicores: limit = Infinity, throttledShare = 0 } = member;
  return (measurement?.cpuMillicores ?? 0) >= 0.8 * limit || (throttledShare >= 0.25 && isSlow(member));
}

/** Names only causes for which there is evidence. */
function findingsOf(members: readonly MemberLatency[]): readonly string[] {
  const leaderless = members.filter(({ measurement }) => measurement?.hasLeader === false);
  const limited = members.filter(isAtCPULimit);
  // A process that its limit stops also waits within its fsync.
  const slowDisks = members.filter(
    (each) => (each.measurement?.meanFsyncMs ?? 0) >= slowFsyncMs && !isAtCPULimit(each),
  );
  const findings = [
    ...(leaderless.length === 0 ? [] : [`No leader is known to ${namesOf(leaderless)}, so requests wait there.`]),
    ...(limited.length === 0
      ? []
      : [`Likely cause: the CPU limit of ${namesOf(limited)}. Raise or remove \`spec.resources.limits.cpu\`.`]),
    ...(slowDisks.length === 0 ? [] : [`Likely cause: the disk of ${namesOf(slowDisks)}.`]),
  ];
  if (findings.length > 0) return findings;
  const slow = members.filter(isSlow);
  if (slow.length === 0) return ['etcd has counted no slow request in this time.'];
  const limit = slow.some((each) => each.cpuLimitMillicores !== undefined && each.throttledShare === undefined);
  return [
    `Requests were slow at ${namesOf(slow)}, and these figures show no cause. Look for large requests (\`kubectl etcdc logs\` has them as "took too long"), ${limit ? 'bursts above the CPU limit, ' : ''}a busy node, or a slow network between the members.`,
  ];
}
