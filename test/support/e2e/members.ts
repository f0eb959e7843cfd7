// The members of a cluster as Kubernetes and etcd report them, without relying on the operator.
import type { Claim, ConfigMap, Pod } from '../../../src/kube/objects.ts';
import type { Stored } from './api.ts';
import { DeadlineMissed, assertInvariant } from './failures.ts';
import { claimKind, configMapKind, podKind } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

export type MemberPod = Stored<Pod>;

/** The label selector for the objects of one EtcdCluster. */
export const clusterSelector = (cluster: string) => `etcdoperator.dev/cluster=${cluster}`;

/** The Pods of the members, without image check Pods. */
export function memberPods(run: ScenarioRun, cluster: string): Promise<MemberPod[]> {
  return run.api.list(podKind, {
    namespace: run.namespace,
    labels: `${clusterSelector(cluster)},etcdoperator.dev/member`,
  });
}

/** Lists the PVCs of a cluster's members. */
export function memberClaims(run: ScenarioRun, cluster: string): Promise<Stored<Claim>[]> {
  return run.api.list(claimKind, { namespace: run.namespace, labels: clusterSelector(cluster) });
}

/**
 * Lists the tickets of a cluster's members: the ConfigMaps with the bootstrap settings that each etcd needs to start.
 */
export function memberTickets({ api, namespace }: ScenarioRun, cluster: string): Promise<Stored<ConfigMap>[]> {
  // With TLS there is one more ConfigMap, with the CAs.
  return api.list(configMapKind, { namespace, labels: `${clusterSelector(cluster)},etcdoperator.dev/member` });
}

/**
 * The http client URL of each member, by Pod IP. Skips terminating Pods, where a removed member may still run with old
 * data.
 */
export async function memberURLs(run: ScenarioRun, cluster: string): Promise<string[]> {
  const found = (await memberPods(run, cluster)).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  return found.flatMap(({ status }) => (status?.podIP === undefined ? [] : [`http://${status.podIP}:2379`]));
}

/**
 * The https client URL of each member whose Pod is not terminating, by DNS name, because certificates have no Pod IPs.
 */
export async function secureMemberURLs(run: ScenarioRun, cluster: string): Promise<string[]> {
  const found = (await memberPods(run, cluster)).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  return found.map(({ metadata: { name } }) => `https://${name}.${cluster}-peers.${run.namespace}.svc:2379`);
}

/** Whether a Pod is Ready and not terminating. */
export function isReady(pod: MemberPod): boolean {
  const ready = pod.status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'True' && pod.metadata.deletionTimestamp === undefined;
}

/** Deletes Pods as a user would, all at once. */
export async function deletePods(run: ScenarioRun, found: readonly MemberPod[], options: object = {}): Promise<void> {
  await Promise.all(
    found.map(({ metadata }) => run.api.delete(podKind, { namespace: run.namespace, name: metadata.name }, options)),
  );
  run.logProgress(`deleted the Pods ${namesOf(found).join(', ')}`);
}

/** Asserts that none of these Pods exists any more, by UID. */
export async function expectPodsRecreated(run: ScenarioRun, cluster: string, old: readonly MemberPod[]): Promise<void> {
  const kept = await remainingPods(run, cluster, old);
  assertInvariant(kept.length === 0, `of the Pods some were not made anew: ${namesOf(kept).join(', ')}`);
}

/** Those of the given member Pods that still exist, by UID. */
export async function remainingPods(
  run: ScenarioRun,
  cluster: string,
  old: readonly MemberPod[],
): Promise<MemberPod[]> {
  const uids = uidsOf(old);
  return (await memberPods(run, cluster)).filter(({ metadata }) => uids.includes(metadata.uid));
}

/** Waits until these very Pods are gone; others of the same names may be there. */
export async function waitUntilPodsGone(run: ScenarioRun, cluster: string, old: readonly MemberPod[]): Promise<void> {
  await until('the old Pods to be gone', async () => {
    const left = await remainingPods(run, cluster, old);
    return left.length === 0 ? { is: true } : { seen: `${left.length} left` };
  });
}

/**
 * Sends SIGSTOP to etcd: its Pod runs and its ports are open, but it does not answer. Resolves to a function that
 * resumes it.
 */
export async function freezeMember(run: ScenarioRun, { metadata: { name } }: MemberPod): Promise<() => void> {
  const { local, namespace } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const send = await local.preparePodSignal({ namespace, name, container: 'etcd' });
  const goOn = () => send('SIGCONT');
  run.atEnd(() => Promise.resolve(goOn()));
  send('SIGSTOP');
  run.logProgress(`stopped the process of ${name}`);
  return goOn;
}

/**
 * Starts watching member Pods. The returned function stops, and resolves to the most members that ran no etcd at the
 * same time. Readiness is not used: a kubelet reports Ready a second or two after etcd serves, and the operator does
 * not wait for that.
 */
export function watchMaxUnavailable(run: ScenarioRun, cluster: string, size: number): () => Promise<number> {
  const ended = new AbortController();
  const watching = countMaxUnavailable(run, cluster, { size, signal: ended.signal });
  watching.catch(() => undefined);
  return () => {
    ended.abort();
    return watching;
  };
}

/** Whether a Pod's etcd container is running and the Pod is not terminating. */
const runsEtcd = ({ metadata, status }: MemberPod): boolean =>
  metadata.deletionTimestamp === undefined &&
  status?.containerStatuses?.some(({ name, state }) => name === 'etcd' && state?.running !== undefined) === true;

/**
 * Watches Pods until the signal aborts, and returns the most members that ran no etcd at the same time, counted from
 * when all first ran.
 */
async function countMaxUnavailable(
  run: ScenarioRun,
  cluster: string,
  { size, signal }: { size: number; signal: AbortSignal },
) {
  const running = new Set<string>();
  let isWhole = false;
  let most = 0;
  const at = { namespace: run.namespace, labels: clusterSelector(cluster) };
  for await (const { type, object } of run.api.watch(podKind, at, signal)) {
    if (type !== 'DELETED' && runsEtcd(object)) running.add(object.metadata.name);
    else running.delete(object.metadata.name);
    isWhole ||= running.size === size;
    if (isWhole) most = Math.max(most, size - running.size);
  }
  if (!signal.aborted) throw new DeadlineMissed('the API server ended the watch of the Pods');
  assertInvariant(isWhole, `not all ${size} members of ${cluster} ever ran at once`);
  return most;
}

/** The names of these Kubernetes objects, sorted. */
export const namesOf = (found: readonly { metadata: { name: string } }[]): string[] =>
  found.map(({ metadata }) => metadata.name).sort();

/** The UIDs of these Kubernetes objects, sorted. */
export const uidsOf = (found: readonly { metadata: { uid: string } }[]): string[] =>
  found.map(({ metadata }) => metadata.uid).sort();
