// One observation of an operation: all reads of a reconcile. Pods come before the cluster, so that the status of the cluster is not older than the Pods.
import { agentContainer } from '../../agent/protocol/task.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdOperation } from '../../crd/schema/etcdoperation.ts';
import { etcdClusters, etcdOperations } from '../../crd/kinds.ts';
import { annotations, labels } from '../../crd/labels.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import { isNamespaceEnding, orAbsent } from '../../kube/absent.ts';
import type { Kube, Name } from '../../kube/kube.ts';
import { condition, configMaps, pods, type Pod } from '../../kube/objects.ts';
import { milliseconds } from '../../values/time.ts';
import { programOf, type AgentSource } from '../agent-pod/program.ts';
import { containerAtWork } from '../agent-pod/state.ts';
import type { PassSources } from '../runtime/passes.ts';
import type { ObservedOperation, PodSeen } from './observed.ts';

export interface OperationSources extends PassSources {
  readonly agents: AgentSource;
}

/** Reads an EtcdOperation, its cluster and their Pods. Undefined if the operation does not exist. */
export async function observeOperation(
  sources: OperationSources,
  at: Required<Name>,
): Promise<ObservedOperation | undefined> {
  const { kube, now } = sources;
  const operation = await orAbsent(kube.get(etcdOperations, at));
  if (operation === undefined) return undefined;
  if (isOver(operation)) return { now: now(), operation, pods: {} };
  const name = operation.spec.clusterName;
  const { items } = await kube.list(pods, { namespace: at.namespace, labels: { [labels.cluster]: name } });
  const cluster = await orAbsent(kube.get(etcdClusters, { namespace: at.namespace, name }));
  if (isGoing(cluster) && (await isNamespaceEnding(kube, at.namespace)))
    return { now: now(), operation, pods: {}, isNamespaceEnding: true };
  const mine = items.filter(({ metadata }) => metadata?.labels?.[labels.clusterUID] === cluster?.metadata?.uid);
  const seen = Object.fromEntries(mine.map((pod) => [pod.metadata?.name ?? '', podSeen(pod)]));
  const more = await readsOfType(sources, operation, at);
  return { now: now(), operation, pods: seen, ...(cluster === undefined ? {} : { cluster }), ...more };
}

async function readsOfType(
  { kube, agents }: OperationSources,
  operation: EtcdOperation,
  { namespace, name }: Required<Name>,
): Promise<Partial<ObservedOperation>> {
  const { metadata, spec } = operation;
  if (spec.type === 'RotateCertificates') return trustingSince(kube, { namespace, name: spec.clusterName });
  if (!['RestoreKeys', 'ListChanges', 'CheckPerformance'].includes(spec.type)) return {};
  const { items } = await kube.list(pods, { namespace, labels: { [labels.operation]: name } });
  // An earlier operation can have had the same name.
  const own = items.filter((pod) => pod.metadata?.ownerReferences?.some(({ uid }) => uid === metadata?.uid));
  const formerAgents = items.filter((pod) => !own.includes(pod));
  const program = await programOf(kube, agents);
  const ofCheck = spec.type === 'CheckPerformance' ? await beforeWrites(kube, operation, own) : {};
  return { agents: own, formerAgents, ...(program === undefined ? {} : { program }), ...ofCheck };
}

async function beforeWrites(
  kube: Kube,
  { metadata: { namespace = '', uid } = {}, spec, status }: EtcdOperation,
  [agent]: readonly Pod[],
): Promise<Pick<ObservedOperation, 'others' | 'lastLine'>> {
  if (status?.check !== undefined) return {};
  if (agent !== undefined) return lastLineOf(kube, agent);
  const where = (each: EtcdOperation) => each.spec.clusterName === spec.clusterName && !isOver(each);
  const { items } = await kube.list(etcdOperations, { namespace, where });
  return { others: items.filter((each) => each.metadata?.uid !== uid) };
}

/** The agent's last log line. An error is ignored: without the log, the test goes on, and has no faults. */
async function lastLineOf(kube: Kube, pod: Pod): Promise<Pick<ObservedOperation, 'lastLine'>> {
  const { namespace = '', name = '' } = pod.metadata ?? {};
  if (containerAtWork(pod, [agentContainer])?.state?.running === undefined) return {};
  return { lastLine: await kube.log({ namespace, name }, agentContainer, 1).catch(() => '') };
}

async function trustingSince(
  kube: Kube,
  { namespace, name }: Required<Name>,
): Promise<Pick<ObservedOperation, 'trustingSince'>> {
  const found = await orAbsent(kube.get(configMaps, { namespace, name: tlsNames(name).trust }));
  const since = found?.metadata?.annotations?.[annotations.trustingSince];
  return since === undefined ? {} : { trustingSince: milliseconds(since) };
}

const isGoing = (cluster: EtcdCluster | undefined): boolean =>
  cluster === undefined || cluster.metadata?.deletionTimestamp !== undefined || cluster.status?.phase === 'Deleting';

const isOver = ({ metadata, status }: EtcdOperation): boolean =>
  metadata?.deletionTimestamp !== undefined || status?.completionTime !== undefined;

const podSeen = (pod: Pod): PodSeen => ({
  createdAt: milliseconds(pod.metadata?.creationTimestamp ?? ''),
  deleting: pod.metadata?.deletionTimestamp !== undefined,
  ready: condition(pod, 'Ready')?.status === 'True',
});
