// What the clients of a member got between two reads of its metrics. Pure.
// Only etcd 3.7 times whole requests by default, and earlier versions with `metrics: Extensive`. All versions count the
// requests that took over 100 ms to read or apply.
import { metricSamples, metricValue, type MetricSample, type MetricsPage } from '../../values/prometheus.ts';

export interface Scrape {
  /** Milliseconds on a monotonic clock. */
  readonly at: number;
  readonly page: MetricsPage;
}

export interface Measurement {
  /** Reads and writes of keys. */
  readonly requestsPerSecond: number;
  readonly slowRequests: number;
  readonly slowRequestsSinceStart: number;
  /** The upper bound of the bucket with the 99th percentile. Absent if etcd has timed no such request. */
  readonly readP99Ms: number | undefined;
  /** With transactions. */
  readonly writeP99Ms: number | undefined;
  readonly meanFsyncMs: number | undefined;
  readonly sentBytesPerSecond: number;
  readonly cpuMillicores: number;
  /** Committed entries that the member has not applied. */
  readonly lagEntries: number;
  readonly hasLeader: boolean;
}

export interface MemberLatency {
  readonly name: string;
  /** Absent if its metrics could not be read, or if it has restarted between the reads. */
  readonly measurement: Measurement | undefined;
  readonly cpuLimitMillicores: number | undefined;
  /** The share of its CPU periods in which the limit stopped it, since its start. Absent without a limit or access. */
  readonly throttledShare: number | undefined;
}

export interface LatencyReport {
  readonly seconds: number;
  readonly members: readonly MemberLatency[];
}

type LabelFilter = (labels: MetricSample['labels']) => boolean;

const totalOf = ({ page }: Scrape, name: string, filter: LabelFilter = () => true): number =>
  metricSamples(page, name).reduce((sum, { labels, value }) => sum + (filter(labels) ? value : 0), 0);

/** Undefined if the member has restarted, which resets its counters. */
export function measure(before: Scrape, after: Scrape): Measurement | undefined {
  const increase = (name: string, filter?: LabelFilter) => totalOf(after, name, filter) - totalOf(before, name, filter);
  if (increase('process_start_time_seconds') !== 0) return undefined;
  const seconds = (after.at - before.at) / 1000;
  const fsyncs = increase('etcd_disk_wal_fsync_duration_seconds_count');
  const applied = totalOf(after, 'etcd_server_proposals_applied_total');
  const p99Of = (types: readonly string[]): number | undefined =>
    p99Ms(before, after, 'grpc_server_handling_seconds_bucket', (l) => types.includes(l['grpc_method'] ?? '')) ??
    p99Ms(before, after, 'etcd_server_request_duration_seconds_bucket', (l) => types.includes(l['type'] ?? ''));
  return {
    requestsPerSecond: increase('grpc_server_handled_total', (l) => l['grpc_service'] === 'etcdserverpb.KV') / seconds,
    slowRequests: increase('etcd_server_slow_apply_total'),
    slowRequestsSinceStart: totalOf(after, 'etcd_server_slow_apply_total'),
    readP99Ms: p99Of(['Range', 'ReadonlyTxn']),
    writeP99Ms: p99Of(['Put', 'DeleteRange', 'Txn']),
    meanFsyncMs: fsyncs > 0 ? (1000 * increase('etcd_disk_wal_fsync_duration_seconds_sum')) / fsyncs : undefined,
    sentBytesPerSecond: increase('etcd_network_client_grpc_sent_bytes_total') / seconds,
    cpuMillicores: (1000 * increase('process_cpu_seconds_total')) / seconds,
    lagEntries: Math.max(0, totalOf(after, 'etcd_server_proposals_committed_total') - applied),
    hasLeader: metricValue(after.page, 'etcd_server_has_leader') === 1,
  };
}

/** Beyond the last bucket, this is the bound of that bucket. */
function p99Ms(before: Scrape, after: Scrape, name: string, filter: LabelFilter): number | undefined {
  const counts = new Map<number, number>();
  for (const [{ page }, sign] of [[after, 1] as const, [before, -1] as const])
    for (const { labels, value } of metricSamples(page, name).filter((sample) => filter(sample.labels))) {
      const bound = labels['le'] === '+Inf' ? Infinity : Number(labels['le']);
      counts.set(bound, (counts.get(bound) ?? 0) + sign * value);
    }
  const all = counts.get(Infinity) ?? 0;
  if (all === 0) return undefined;
  const bounds = [...counts.keys()].filter(Number.isFinite).toSorted((a, b) => a - b);
  return 1000 * (bounds.find((bound) => (counts.get(bound) ?? 0) >= 0.99 * all) ?? bounds.at(-1) ?? 0);
}

/** `page`: from cAdvisor. It can still have an earlier container of the Pod, so the ID of the current one decides. */
export function throttledShareOf(page: MetricsPage, containerID: string): number | undefined {
  const id = containerID.replace(/^.*\/\//, '');
  const valueOf = (name: string) => metricSamples(page, name).find(({ labels }) => labels['id']?.includes(id))?.value;
  const periods = id === '' ? undefined : valueOf('container_cpu_cfs_periods_total');
  return periods ? (valueOf('container_cpu_cfs_throttled_periods_total') ?? 0) / periods : undefined;
}
