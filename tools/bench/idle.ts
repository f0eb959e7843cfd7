// The benchmark `idle`: what the operator costs while nothing happens to one settled cluster, by its own metrics.
import { setTimeout as sleep } from 'node:timers/promises';
import { metricSamples } from '../../src/values/prometheus.ts';
import { applyCluster, waitUntilSettled } from '../../test/support/e2e/etcdcluster.ts';
import { podKind } from '../../test/support/e2e/kinds.ts';
import { operatorNamespace } from '../../test/support/e2e/operator.ts';
import type { TestEnv } from '../../test/support/e2e/scenario.ts';
import {
  growthOf,
  parseReadCounts,
  requestsMetric,
  sumSeries,
  type Counts,
  type MetricsByReplica,
} from './counters.ts';
import { clusterName } from './manifests.ts';
import { inNamespace, type LocalEnv } from './run.ts';

/**
 * The wait before idle costs are measured, so that the activity after the cluster's creation has ended and the garbage
 * is collected.
 */
const settleMs = 60_000;

/** How often memory is sampled in a minute: one sample may be just before or just after a garbage collection. */
const sampleCount = 12;
/** The Kubernetes namespace of the benchmark `idle`. */
const namespace = 'bench-idle';

/** One operator replica's memory, CPU and rate of API requests during a measurement. */
interface ReplicaCosts {
  /** One for each observation. */
  readonly rssMB: readonly number[];
  /** Of one core. */
  readonly cpuPercent: number;
  readonly requestsPerMinute: number;
}

/** What each replica of the operator uses while nothing happens. */
export interface IdleCosts {
  readonly title: string;
  readonly replicas: readonly ReplicaCosts[];
}

/** The benchmark `idle`: measures what the operator's replicas use while nothing happens to one settled cluster. */
export async function measureIdle(env: LocalEnv, report: (line: string) => void): Promise<IdleCosts> {
  return inNamespace(env, namespace, report, async (run) => {
    await applyCluster(run, clusterName, { size: 3 });
    await waitUntilSettled(run, clusterName);
    report('one cluster: waiting until all is calm, then measuring');
    return { title: 'one cluster', replicas: await measureCosts(run, settleMs, 1) };
  });
}

/** Waits, scrapes the operator's replicas for some minutes, and resolves to their memory, CPU and API requests. */
export async function measureCosts(env: TestEnv, waitMs: number, minutes: number): Promise<ReplicaCosts[]> {
  await sleep(waitMs);
  const seen = [await scrapeReplicas(env)];
  const from = performance.now();
  for (let index = 0; index < sampleCount * minutes; index++) {
    await sleep(60_000 / sampleCount);
    seen.push(await scrapeReplicas(env));
  }
  return allReplicaCosts(seen, (performance.now() - from) / 60_000);
}

/** What all replicas of the operator have used together. */
export interface OperatorUsage {
  readonly cpuSeconds: number;
  readonly requests: number;
  /** By kind, without Leases and watches. */
  readonly reads: Counts;
  /** By controller. */
  readonly reconciles: Counts;
  /** By method. */
  readonly etcdCalls: Counts;
}

/** Resolves to a function that reads what the operator has used from now on. It throws if a replica has restarted. */
export async function meterOperator(env: TestEnv): Promise<() => Promise<OperatorUsage>> {
  const before = await scrapeReplicas(env);
  return async () => {
    const after = await scrapeReplicas(env);
    // The rates over one minute give the totals.
    const replicas = allReplicaCosts([before, after], 1);
    const growthBy = (label: string, metric: string): Counts =>
      growthOf(
        sumSeries(before, metric, (labels) => labels[label]),
        sumSeries(after, metric, (labels) => labels[label]),
      );
    return {
      cpuSeconds: replicas.reduce((sum, { cpuPercent }) => sum + (cpuPercent / 100) * 60, 0),
      requests: replicas.reduce((sum, { requestsPerMinute }) => sum + requestsPerMinute, 0),
      reads: growthOf(parseReadCounts(before), parseReadCounts(after)),
      reconciles: growthBy('controller', 'etcd_operator_reconcile_duration_seconds_count'),
      etcdCalls: growthBy('call', 'etcd_operator_etcd_request_duration_seconds_count'),
    };
  };
}

/** Fetches the metrics page of each operator replica through the API server's proxy. */
async function scrapeReplicas({ api }: TestEnv): Promise<MetricsByReplica> {
  const labels = 'app.kubernetes.io/name=etcd-operator';
  const found = await api.list(podKind, { namespace: operatorNamespace, labels });
  const page = (name: string) =>
    api.raw('GET', `/api/v1/namespaces/${operatorNamespace}/pods/${name}:8080/proxy/metrics`);
  const pages = found.map(async ({ metadata: { name } }) => [name, await page(name)] satisfies [string, string]);
  return new Map(await Promise.all(pages));
}

/**
 * Computes each replica's costs from a series of scrapes. Throws if one was absent or restarted: its counters mean
 * nothing then.
 */
export function allReplicaCosts(seen: readonly MetricsByReplica[], inMinutes: number): ReplicaCosts[] {
  const names = [...(seen[0]?.keys() ?? [])].sort();
  for (const pages of seen) {
    const others = [...pages.keys()].sort();
    if (others.join() !== names.join())
      throw new Error(`the replicas were ${names.join(' and ')}, and then ${others.join(' and ')}`);
  }
  return names.map((name) =>
    replicaCostsOf(
      seen.map((pages) => pages.get(name) ?? ''),
      inMinutes,
    ),
  );
}

/** The name of the metric with the start time of a process, which reveals a restart. */
const startTimeMetric = 'process_start_time_seconds';

/**
 * Computes one operator replica's memory, CPU and request rate from a series of its metrics pages. Throws if it
 * restarted.
 */
function replicaCostsOf(pages: readonly string[], inMinutes: number): ReplicaCosts {
  const before = pages[0] ?? '';
  const after = pages.at(-1) ?? '';
  if (sumMetric(before, startTimeMetric) !== sumMetric(after, startTimeMetric))
    throw new Error('a replica was started anew meanwhile');
  const growth = (metric: string): number => sumMetric(after, metric) - sumMetric(before, metric);
  return {
    rssMB: pages.map((page) => sumMetric(page, 'process_resident_memory_bytes') / 1e6),
    cpuPercent: (growth('process_cpu_seconds_total') / (inMinutes * 60)) * 100,
    requestsPerMinute: growth(requestsMetric) / inMinutes,
  };
}

/** The sum of all series of a metric, in the text that Prometheus reads. */
export function sumMetric(page: string, metric: string): number {
  return metricSamples(page, metric).reduce((sum, { value }) => sum + value, 0);
}
