// Counters by name, such as CPU seconds by program or API requests by kind. Pure.
import { metricSamples } from '../../src/values/prometheus.ts';

export type Counts = ReadonlyMap<string, number>;

/** The metrics of each replica, by the name of its Pod. */
export type MetricsByReplica = ReadonlyMap<string, string>;

/** The metric that counts the operator's requests to the Kubernetes API. */
export const requestsMetric = 'etcd_operator_kube_request_duration_seconds_count';

/** Sums a counter over all replicas, by the name that `nameOf` gives each series. Without a name, it is left out. */
export function sumSeries(
  pages: MetricsByReplica,
  metric: string,
  nameOf: (labels: Readonly<Record<string, string | undefined>>) => string | undefined,
): Counts {
  const counts = new Map<string, number>();
  for (const { labels, value } of metricSamples([...pages.values()].join('\n'), metric)) {
    const name = nameOf(labels);
    if (name !== undefined) counts.set(name, (counts.get(name) ?? 0) + value);
  }
  return counts;
}

/** The Kubernetes API requests of all replicas, by verb, kind and status code. */
export const parseRequestCounts = (pages: MetricsByReplica): Counts =>
  sumSeries(pages, requestsMetric, ({ verb, kind, code }) => `${verb} ${kind} ${code}`);

/** The gets and lists of all replicas, by kind. Without Leases, whose reads depend only on the time. */
export const parseReadCounts = (pages: MetricsByReplica): Counts =>
  sumSeries(pages, requestsMetric, ({ verb, kind }) =>
    (verb === 'get' || verb === 'list') && kind !== 'Lease' ? kind : undefined,
  );

export const totalOf = (counts: Counts): number => counts.values().reduce((sum, count) => sum + count, 0);

/** The counters that have increased, by how much, the largest first. */
export const growthOf = (before: Counts, after: Counts): Counts =>
  new Map(
    [...after]
      .map(([name, count]): [string, number] => [name, count - (before.get(name) ?? 0)])
      .filter(([, count]) => count > 0)
      .sort(([, a], [, b]) => b - a),
  );

/** Formats counters as `name value` pairs, each divided by `divisor`, without those below 0.1. */
export const formatCounts = (counts: Counts, divisor = 1): string =>
  [...counts]
    .filter(([, count]) => count / divisor >= 0.1)
    .map(([name, count]) => `${name} ${(count / divisor).toFixed(1)}`)
    .join(', ');
