// The benchmark `idle`: what the operator costs while nothing happens to one settled cluster, by its own metrics.
import { setTimeout as sleep } from 'node:timers/promises';
import { applyCluster, settled } from '../../test/support/e2e/etcdcluster.ts';
import { pods } from '../../test/support/e2e/kinds.ts';
import { operatorNamespace } from '../../test/support/e2e/operator.ts';
import type { Ground } from '../../test/support/e2e/scenario.ts';
import { clusterName } from './manifests.ts';
import { inNamespace, type LocalGround } from './trial.ts';

/** The wait for the activity after the creation to end, and for the garbage to be collected. */
const calmMs = 60_000;
const minutes = 1;

/** How often memory is sampled: one sample may be just before or just after a garbage collection. */
const looks = 12;
const namespace = 'bench-idle';

interface Replica {
  readonly leads: boolean;
  /** One for each observation. */
  readonly rssMB: readonly number[];
  /** Of one core. */
  readonly cpuPercent: number;
  readonly requestsPerMinute: number;
}

/** What each replica of the operator uses while nothing happens. */
export interface Costs {
  readonly title: string;
  readonly replicas: readonly Replica[];
}

export async function measureIdle(ground: LocalGround, report: (line: string) => void): Promise<Costs> {
  return inNamespace(ground, namespace, report, async (trial) => {
    await applyCluster(trial, clusterName, { size: 3 });
    await settled(trial, clusterName);
    return measureCosts(trial, 'one cluster', report);
  });
}

async function measureCosts(ground: Ground, title: string, report: (line: string) => void): Promise<Costs> {
  report(`${title}: waiting until all is calm, then measuring`);
  await sleep(calmMs);
  const seen = [await pagesOf(ground)];
  for (let look = 0; look < looks; look++) {
    await sleep((minutes * 60_000) / looks);
    seen.push(await pagesOf(ground));
  }
  return { title, replicas: replicasIn(seen, minutes) };
}

/** The metrics of each replica, by the name of its Pod. */
export type PagesByReplica = ReadonlyMap<string, string>;

async function pagesOf({ api }: Ground): Promise<PagesByReplica> {
  const labels = 'app.kubernetes.io/name=etcd-operator';
  const found = await api.list(pods, { namespace: operatorNamespace, labels });
  const page = (name: string) =>
    api.raw('GET', `/api/v1/namespaces/${operatorNamespace}/pods/${name}:8080/proxy/metrics`);
  const pages = found.map(async ({ metadata: { name } }) => [name, await page(name)] satisfies [string, string]);
  return new Map(await Promise.all(pages));
}

/** Computes each replica's costs from a series of scrapes. Throws if one was absent or restarted: its counters mean nothing then. */
export function replicasIn(seen: readonly PagesByReplica[], inMinutes: number): Replica[] {
  const names = [...(seen[0]?.keys() ?? [])].sort();
  for (const pages of seen) {
    const others = [...pages.keys()].sort();
    if (others.join() !== names.join())
      throw new Error(`the replicas were ${names.join(' and ')}, and then ${others.join(' and ')}`);
  }
  return names.map((name) =>
    replicaIn(
      seen.map((pages) => pages.get(name) ?? ''),
      inMinutes,
    ),
  );
}

const requests = 'etcd_operator_kube_request_duration_seconds_count';
const startedAt = 'process_start_time_seconds';

function replicaIn(pages: readonly string[], inMinutes: number): Replica {
  const [before, after] = [pages[0] ?? '', pages.at(-1) ?? ''];
  if (total(before, startedAt) !== total(after, startedAt)) throw new Error('a replica was started anew meanwhile');
  const growth = (metric: string): number => total(after, metric) - total(before, metric);
  return {
    leads: total(after, 'etcd_operator_leading') === 1,
    rssMB: pages.map((page) => total(page, 'process_resident_memory_bytes') / 1e6),
    cpuPercent: (growth('process_cpu_seconds_total') / (inMinutes * 60)) * 100,
    requestsPerMinute: growth(requests) / inMinutes,
  };
}

/** The sum of all series of a metric, in the text that Prometheus reads. */
export function total(page: string, metric: string): number {
  const series = page.matchAll(new RegExp(`^${metric}(?:\\{.*\\})? (\\S+)`, 'gm'));
  return [...series].reduce((sum, [, value]) => sum + Number(value), 0);
}
