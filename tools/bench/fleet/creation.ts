// All clusters are created at once. Before and meanwhile, older clusters lose members.
import { setTimeout as sleep } from 'node:timers/promises';
import { createNamespace } from '../../../test/support/e2e/namespace.ts';
import { formatCounts, growthOf, parseRequestCounts, totalOf } from '../counters.ts';
import { loseVolume } from '../lose-volume.ts';
import { forEachConcurrently } from './api.ts';
import type { Fleet } from './fleet.ts';
import { numberedNames, clusterSize } from './layout.ts';
import { scrapeReplicas } from './replicas.ts';
import { cpuSecondsByProgram, operatorProgram, peakOfOperatorMB } from './usage.ts';

/**
 * The namespaces of the three clusters that exist before the fleet is created, and lose members during its creation.
 */
const olderNamespaces = numberedNames('fleet-older-', 3);

/** The wait before a membership change: etcd accepts a new member only when the voters have been connected for 5 s. */
const connectedMs = 6_000;
/** The wait before each volume loss that the benchmark injects while the fleet is created. */
const beforeLossMs = 30_000;
/** How often the progress of the fleet's creation is printed. */
const progressIntervalMs = 30_000;

/** The benchmark's target time for creating the fleet. It applies only to this number of clusters. */
const creationTarget = { clusters: 300, seconds: 240 };

/**
 * Measures the creation of all clusters of the fleet at once, and the replacement of a lost member before and during
 * it.
 */
export async function measureCreation(fleet: Fleet): Promise<void> {
  const { api, clusters, namespaces, note } = fleet;
  await forEachConcurrently([...olderNamespaces, ...namespaces], (namespace) => createNamespace(api, namespace));
  await Promise.all(olderNamespaces.map((namespace) => clusters.create(namespace)));
  await clusters.secondsUntilSettled(olderNamespaces);
  await sleep(connectedMs);
  const usual = await Promise.all(olderNamespaces.map((namespace) => replaceMember(fleet, namespace)));
  note({ title: 'a lost member is replaced, s', values: usual });
  await clusters.secondsUntilSettled(olderNamespaces);
  const created = new AbortController();
  const creating = createAll(fleet).finally(() => created.abort());
  const [, meanwhile] = await Promise.all([creating, loseMembers(fleet, created.signal)]);
  if (meanwhile.length > 0) note({ title: 'a lost member is replaced during the creation, s', values: meanwhile });
}

/**
 * Creates all EtcdClusters of the fleet at once, and records the time and the operator's API requests, CPU and peak
 * memory.
 */
async function createAll({ api, clusters, namespaces, note }: Fleet): Promise<void> {
  const { length } = namespaces;
  const before = { requests: parseRequestCounts(await scrapeReplicas(api)), cpu: cpuSecondsByProgram() };
  const progress = setInterval(() => console.log(clusters.formatPlanCounts(namespaces)), progressIntervalMs);
  const creating = forEachConcurrently(namespaces, (namespace) => clusters.create(namespace));
  const [seconds] = await Promise.all([clusters.secondsUntilSettled(namespaces), creating]);
  clearInterval(progress);
  const cpu = growthOf(before.cpu, cpuSecondsByProgram());
  const requests = growthOf(before.requests, parseRequestCounts(await scrapeReplicas(api)));
  const target = length === creationTarget.clusters ? { most: creationTarget.seconds } : {};
  note({ title: `${length} clusters are created at once, s`, values: [seconds], ...target });
  note({ title: 'creation: API requests of the operator for each cluster', values: [totalOf(requests) / length] });
  note({
    title: 'creation: CPU of the operator for each cluster, ms',
    values: [((cpu.get(operatorProgram) ?? 0) * 1000) / length],
  });
  note({ title: 'creation: memory of the operator at its peak, MB', values: [peakOfOperatorMB()] });
  console.log(`requests for each cluster: ${formatCounts(requests, length)}`);
  console.log(`seconds of CPU: ${formatCounts(cpu)}`);
}

/** Makes one member in each older cluster lose its volume, until the signal. Resolves to the seconds of each repair. */
async function loseMembers(fleet: Fleet, signal: AbortSignal): Promise<number[]> {
  const times: number[] = [];
  for (const namespace of olderNamespaces) {
    await sleep(beforeLossMs, undefined, { signal }).catch(() => undefined);
    if (signal.aborted) break;
    times.push(await replaceMember(fleet, namespace));
    console.log(`a lost member is replaced after ${times.at(-1)?.toFixed(1)} s`);
  }
  return times;
}

/**
 * Destroys a follower's volume, and resolves to the seconds until three other voters serve, whatever the status says.
 */
async function replaceMember({ api, clusters, members }: Fleet, namespace: string): Promise<number> {
  const lost = clusters.findHealthyMember(namespace, 'follower');
  const replaced = clusters.secondsUntil(`a replacement for ${lost.name} in ${namespace}`, [namespace], () => {
    const { voters, serving } = members.etcdOf(namespace).truth();
    return !voters.includes(lost.name) && serving.length === clusterSize;
  });
  const [seconds] = await Promise.all([replaced, loseVolume(api, lost)]);
  return seconds;
}
