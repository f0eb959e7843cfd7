// The members of a cluster as Kubernetes and etcd report them, without relying on the operator.
import type { Claim, ConfigMap, Pod } from '../../../src/kube/objects.ts';
import type { Stored } from './api.ts';
import { DeadlineMissed, assertInvariant } from './failures.ts';
import { claimKind, configMapKind, podKind } from './kinds.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

export type MemberPod = Stored<Pod>;

export const clusterSelector = (cluster: string) => `etcdoperator.dev/cluster=${cluster}`;

/** The Pods of the members, without image check Pods. */
export function memberPods(run: ScenarioRun, cluster: string): Promise<MemberPod[]> {
  return run.api.list(podKind, {
    namespace: run.namespace,
    labels: `${clusterSelector(cluster)},etcdoperator.dev/member`,
  });
}

export function memberClaims(run: ScenarioRun, cluster: string): Promise<Stored<Claim>[]> {
  return run.api.list(claimKind, { namespace: run.namespace, labels: clusterSelector(cluster) });
}

export function memberTickets({ api, namespace }: ScenarioRun, cluster: string): Promise<Stored<ConfigMap>[]> {
  // With TLS there is one more ConfigMap, with the CAs.
  return api.list(configMapKind, { namespace, labels: `${clusterSelector(cluster)},etcdoperator.dev/member` });
}

/** Where each member is dialled by itself. One that was removed may still run, with old data, in a Pod that is to go. */
export async function memberURLs(run: ScenarioRun, cluster: string): Promise<string[]> {
  const found = (await memberPods(run, cluster)).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  return found.flatMap(({ status }) => (status?.podIP === undefined ? [] : [`http://${status.podIP}:2379`]));
}

/** The same over https: certificates have names, and no addresses of Pods. */
export async function secureMemberURLs(run: ScenarioRun, cluster: string): Promise<string[]> {
  const found = (await memberPods(run, cluster)).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  return found.map(({ metadata: { name } }) => `https://${name}.${cluster}-peers.${run.namespace}.svc:2379`);
}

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

/** None of these very Pods is left. */
export async function expectPodsRecreated(run: ScenarioRun, cluster: string, old: readonly MemberPod[]): Promise<void> {
  const kept = await remainingPods(run, cluster, old);
  assertInvariant(kept.length === 0, `of the Pods some were not made anew: ${namesOf(kept).join(', ')}`);
}

/** Those of them that are there still. */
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

/** Sends SIGSTOP to etcd: its Pod runs and its ports are open, but it does not answer. Resolves to a function that resumes it. */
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
 * Watches the Pods from now on. Resolves, when it is asked, to how many of the members ran no etcd at once at most. Not Ready is another matter:
 * a kubelet reports Ready a second or two after etcd serves, and the operator does not wait for that.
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

const runsEtcd = ({ metadata, status }: MemberPod): boolean =>
  metadata.deletionTimestamp === undefined &&
  status?.containerStatuses?.some(({ name, state }) => name === 'etcd' && state?.running !== undefined) === true;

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

export const namesOf = (found: readonly { metadata: { name: string } }[]): string[] =>
  found.map(({ metadata }) => metadata.name).sort();

export const uidsOf = (found: readonly { metadata: { uid: string } }[]): string[] =>
  found.map(({ metadata }) => metadata.uid).sort();
