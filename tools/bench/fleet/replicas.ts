// The replicas of the operator: how many run, and what their metrics say.
import { setTimeout as sleep } from 'node:timers/promises';
import { metricSamples } from '../../../src/values/prometheus.ts';
import type { Api } from '../../../test/support/e2e/api.ts';
import { podKind } from '../../../test/support/e2e/kinds.ts';
import { operatorNamespace } from '../../../test/support/e2e/operator.ts';
import { until } from '../../../test/support/e2e/wait.ts';
import { formatCounts, growthOf, parseRequestCounts, type MetricsByReplica } from '../counters.ts';
import { allReplicaCosts, sumMetric } from '../idle.ts';
import { deployment, previousCommit, scaleTo, switchOperator } from '../operators.ts';
import type { Fleet, FleetTask } from './fleet.ts';
import { cpuSecondsByProgram } from './usage.ts';

/** Lists the Pods of the operator's replicas. */
const listOperatorPods = (api: Api) =>
  api.list(podKind, { namespace: operatorNamespace, labels: 'app.kubernetes.io/name=etcd-operator' });

/** Sets the operator's memory limit to twice the target, so that a miss is a figure and no crash. */
export async function raiseMemoryLimit({ local }: Fleet): Promise<void> {
  await local.kubectl(['set', 'resources', ...deployment, '--limits=memory=1Gi']);
}

/** Fetches the metrics page of each operator replica from its Pod's address. */
export async function scrapeReplicas(api: Api): Promise<MetricsByReplica> {
  const pages = (await listOperatorPods(api)).map(async ({ metadata, status }): Promise<[string, string]> => {
    const answer = await fetch(`http://${status?.podIP}:8080/metrics`);
    return [metadata.name, await answer.text()];
  });
  return new Map(await Promise.all(pages));
}

/** The namespaces of the clusters that an operator replica works on, from its metrics page. */
export const ownedNamespaces = (page: string): string[] =>
  metricSamples(page, 'etcd_operator_cluster_status').flatMap(({ labels }) => labels['namespace'] ?? []);

/** Counts the namespaces whose cluster is on no operator replica's metrics page. */
function countUnowned(pages: MetricsByReplica, namespaces: readonly string[]): number {
  const carried = new Set([...pages.values()].flatMap(ownedNamespaces));
  return namespaces.filter((namespace) => !carried.has(namespace)).length;
}

/** Throws if the replicas have left a cluster out: their figures would be too good. */
export function assertAllOwned(pages: MetricsByReplica, namespaces: readonly string[]): void {
  const length = countUnowned(pages, namespaces);
  if (length > 0) throw new Error(`no replica works on ${length} of ${namespaces.length} clusters`);
}

const pollIntervalMs = 5_000;

/**
 * After how many polls without a change the rebalancing counts as over: longer than a new replica waits for its first
 * clusters.
 */
const stablePolls = 5;

/** Scales the operator up, and records the time until no cluster moves between replicas any more. */
export async function measureRebalance(fleet: Fleet, replicas: number): Promise<void> {
  await scaleTo(fleet, replicas);
  const from = performance.now();
  let last = '';
  let seconds = 0;
  let mostLeft = 0;
  for (let quiet = 0; quiet < stablePolls; quiet += 1) {
    await sleep(pollIntervalMs);
    const pages = await scrapeReplicas(fleet.api);
    const counts = [...pages.values()].map((page) => ownedNamespaces(page).length).join();
    mostLeft = Math.max(mostLeft, countUnowned(pages, fleet.namespaces));
    if (counts !== last) {
      last = counts;
      seconds = (performance.now() - from) / 1000;
      quiet = -1;
    }
  }
  fleet.note({ title: `the clusters are spread over ${replicas} replicas, s`, values: [seconds] });
  fleet.note({ title: 'meanwhile: most clusters without a replica at once', values: [mostLeft], most: 100 });
}

/** The wait before idle costs are measured, so that the activity after the fleet's creation has ended. */
const settleMs = 45_000;

/**
 * The interval between metrics scrapes of the idle operator: as usual for Prometheus, because each page costs the
 * replica CPU.
 */
const scrapeSeconds = 30;

/** Measures one replica with all clusters. To compare two operators, each gets a new process and the same clusters. */
export async function measureOneReplica(fleet: Fleet, { images, idleMinutes }: FleetTask): Promise<void> {
  const measure = async (who: string) => {
    await until('the replica to work on all clusters', async () => {
      await sleep(pollIntervalMs);
      assertAllOwned(await scrapeReplicas(fleet.api), fleet.namespaces);
      return { is: true };
    });
    await sleep(settleMs);
    await measureIdleFleet(fleet, `${fleet.namespaces.length} idle clusters, ${who}`, idleMinutes);
  };
  if (images !== undefined) {
    await switchOperator(fleet, images.previous, 1);
    try {
      await measure(`one replica of ${previousCommit}`);
    } finally {
      await switchOperator(fleet, images.current, 1);
    }
  }
  await measure('one replica');
}

/** Measures the replicas' costs while nothing happens. The targets are for one replica that carries all. */
export async function measureIdleFleet(
  { api, namespaces, note }: Fleet,
  title: string,
  forMinutes: number,
): Promise<void> {
  const from = performance.now();
  const cpu = cpuSecondsByProgram();
  const seen = [await scrapeReplicas(api)];
  for (let round = 0; round < (forMinutes * 60) / scrapeSeconds; round++) {
    await sleep(scrapeSeconds * 1000);
    seen.push(await scrapeReplicas(api));
  }
  const minutes = (performance.now() - from) / 60_000;
  assertAllOwned(seen[0] ?? new Map(), namespaces);
  const replicas = allReplicaCosts(seen, minutes);
  const growth = (name: string, metric: string) =>
    sumMetric(seen.at(-1)?.get(name) ?? '', metric) - sumMetric(seen[0]?.get(name) ?? '', metric);
  const last = [...(seen.at(-1) ?? [])];
  const calls = last.map(([name]) => growth(name, 'etcd_operator_etcd_request_duration_seconds_count') / minutes / 60);
  const alone = replicas.length === 1;
  const target = (most: number) => (alone ? { most } : {});
  if (!alone) note({ title: `${title}: clusters`, values: last.map(([, page]) => ownedNamespaces(page).length) });
  note({ title: `${title}: CPU, % of a core`, values: replicas.map((each) => each.cpuPercent), ...target(100) });
  note({ title: `${title}: memory, MB`, values: replicas.flatMap((each) => each.rssMB), ...target(500) });
  note({ title: `${title}: API requests a minute`, values: replicas.map((each) => each.requestsPerMinute) });
  note({ title: `${title}: calls to etcd a second`, values: calls });
  const requests = growthOf(parseRequestCounts(seen[0] ?? new Map()), parseRequestCounts(new Map(last)));
  console.log(`requests a minute: ${formatCounts(requests, minutes)}`);
  console.log(`seconds of CPU: ${formatCounts(growthOf(cpu, cpuSecondsByProgram()))}`);
}
