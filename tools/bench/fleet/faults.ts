// After a long idle time, members and a replica fail. The figures say how long the operator needs to notice, and to
// act.
import { setTimeout as sleep } from 'node:timers/promises';
import { parseShardTable } from '../../../src/kube/sharding/shard-table.ts';
import { podKind } from '../../../test/support/e2e/kinds.ts';
import { operatorLease, operatorNamespace, podOf } from '../../../test/support/e2e/operator.ts';
import { exec } from '../../cluster/exec.ts';
import { sumMetric } from '../idle.ts';
import { keyOf, type NamespacedName } from './api.ts';
import type { Fleet } from './fleet.ts';
import { sampleOf } from './layout.ts';
import { assertAllOwned, scrapeReplicas, ownedNamespaces } from './replicas.ts';

/** How many faults of each kind the fleet benchmark injects, such as killed members and hanging members. */
const faultsPerKind = 6;

/** Staggers the faults, so that they fall on different points between two polls of the operator. */
const betweenFaultsMs = 700;

const isEven = (n: number): boolean => n % 2 === 0;

/**
 * Kills some members of the fleet and makes others hang, and records how long until the status reports each as
 * unhealthy.
 */
export async function measureFailureDetection(fleet: Fleet): Promise<void> {
  const { clusters, namespaces, note } = fleet;
  const sample = sampleOf(namespaces, 2 * faultsPerKind);
  const times = await Promise.all(
    sample.map(async (namespace, n) => {
      await sleep(n * betweenFaultsMs);
      const member = clusters.findHealthyMember(namespace, n % 4 < 2 ? 'follower' : 'leader');
      return isEven(n) ? killMember(fleet, member) : hangMember(fleet, member);
    }),
  );
  note({ title: 'the status names a killed member, s', values: times.filter((_, n) => isEven(n)), most: 5 });
  note({ title: 'the status names a hanging member, s', values: times.filter((_, n) => !isEven(n)), most: 15 });
  await clusters.secondsUntilSettled(sample);
}

/** Resolves to the seconds until its cluster's status no longer reports a member as healthy. */
const secondsUntilReportedUnhealthy = ({ clusters }: Fleet, member: NamespacedName): Promise<number> =>
  clusters.secondsUntil(`the status to name ${keyOf(member)}`, [member.namespace], () => !clusters.isHealthy(member));

/**
 * Kills a simulated member, and resolves to the seconds until the status reports it. Then deletes its Pod, so that it
 * recovers.
 */
async function killMember(fleet: Fleet, member: NamespacedName): Promise<number> {
  fleet.kubelet.kill(member);
  const seconds = await secondsUntilReportedUnhealthy(fleet, member);
  await measurePodRecreation(fleet, member);
  return seconds;
}

/**
 * Drops all packets to a simulated member until the status reports it, and resolves to the seconds.
 * Its kubelet reports nothing: only the operator can tell.
 */
async function hangMember(fleet: Fleet, member: NamespacedName): Promise<number> {
  const { kubelet, members } = fleet;
  const host = kubelet.addressOf(member);
  const route = ['blackhole', host, 'table', 'local'];
  await exec('ip', ['route', 'add', ...route]);
  members.cutOff(member.namespace, host);
  const seconds = await secondsUntilReportedUnhealthy(fleet, member);
  members.reconnect(member.namespace, host);
  await exec('ip', ['route', 'del', ...route]);
  return seconds;
}

/** Deletes the Pod. Resolves to the seconds until the operator has created the next one. */
async function measurePodRecreation({ api, clusters, kubelet }: Fleet, member: NamespacedName): Promise<number> {
  const without = [kubelet.uidOf(member), undefined];
  const created = () => !without.includes(kubelet.uidOf(member));
  const waiting = clusters.secondsUntil(`a new Pod ${keyOf(member)}`, [member.namespace], created);
  const [seconds] = await Promise.all([waiting, api.delete(podKind, member)]);
  return seconds;
}

/** The least time over which the CPU of the operator's replicas is measured after one is killed. */
const afterKillMs = 45_000;

/** Resolves to the seconds until the killed operator replicas own no shard. */
async function secondsUntilTakeover(fleet: Fleet, killed: readonly string[]): Promise<number> {
  const from = performance.now();
  while ((await shardOwners(fleet)).some((owner) => killed.includes(owner))) await sleep(200);
  return (performance.now() - from) / 1000;
}

/** The operator replicas that own the shards, from the table in the operator's Lease. */
const shardOwners = async (fleet: Fleet): Promise<readonly string[]> =>
  parseShardTable(await operatorLease(fleet))?.owners ?? [];

/**
 * Kills the operator replica with the most clusters, and times takeover and first repairs. Some of them lose a Pod just
 * then; half of these were unhealthy.
 */
export async function measureReplicaFailover(fleet: Fleet): Promise<void> {
  const { api, local, clusters, kubelet, note } = fleet;
  const pages = await scrapeReplicas(api);
  assertAllOwned(pages, fleet.namespaces);
  const shares = [...pages].map(([name, page]) => ({ name, share: ownedNamespaces(page).sort() }));
  const [{ name, share } = { name: '', share: [] }] = shares.sort((a, b) => b.share.length - a.share.length);
  const sample = sampleOf(share, 2 * faultsPerKind).map((namespace) =>
    clusters.findHealthyMember(namespace, 'follower'),
  );
  const degraded = sample.filter((_, n) => isEven(n));
  for (const member of degraded) kubelet.kill(member);
  await Promise.all(degraded.map((member) => secondsUntilReportedUnhealthy(fleet, member)));
  const signal = await local.preparePodSignal({ namespace: operatorNamespace, name });
  const before = await scrapeReplicas(api);
  const killed = (await shardOwners(fleet)).filter((owner) => podOf(owner) === name);
  signal('SIGKILL');
  const from = performance.now();
  const repairs = Promise.all(sample.map((member) => measurePodRecreation(fleet, member)));
  const [times, takeover] = await Promise.all([repairs, secondsUntilTakeover(fleet, killed), sleep(afterKillMs)]);
  const title = 'killed replica';
  note({ title: `${title}: others have its clusters, s`, values: [takeover], most: 15 });
  note({
    title: `${title}: first repair in a cluster that was degraded, s`,
    values: times.filter((_, n) => isEven(n)),
    most: 15,
  });
  note({
    title: `${title}: first repair in a cluster that was healthy, s`,
    values: times.filter((_, n) => !isEven(n)),
  });
  const cpu = (page = '') => sumMetric(page, 'process_cpu_seconds_total');
  const used = [...(await scrapeReplicas(api))].map(
    ([pod, page]) => cpu(page) - (pod === name ? 0 : cpu(before.get(pod))),
  );
  const seconds = (performance.now() - from) / 1000;
  const values = used.map((each) => (each / seconds) * 100);
  note({ title: `${title}: CPU of each replica in the next ${seconds.toFixed(0)} s, % of a core`, values });
}
