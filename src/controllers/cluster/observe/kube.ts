// What an observation reads from Kubernetes: all objects of one cluster, read in parallel.
import { withDefaults } from '../../../crd/defaults.ts';
import type { EtcdCluster } from '../../../crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../../crd/kinds.ts';
import { labels } from '../../../crd/labels.ts';
import { isTooLarge, KubeError } from '../../../errors.ts';
import { orAbsent } from '../../../kube/absent.ts';
import { isLeftoverOperation } from '../../../crd/helpers/operation-cluster.ts';
import type { Kube, Name } from '../../../kube/kube.ts';
import { maxClusterListBytes } from '../../../kube/limits.ts';
import {
  disruptionBudgetKind,
  claimKind,
  configMapKind,
  endpointSliceKind,
  podKind,
  serviceKind,
  type DisruptionBudgetObject,
  type Claim,
  type ConfigMap,
  type Kind,
  type KubeObject,
  type Pod,
  type Service,
} from '../../../kube/objects.ts';
import { withoutManagedFields } from '../../../kube/trimmed.ts';
import { OpenOperations } from '../../shared/open-operations.ts';
import type { ImagePodLogs } from '../observed/image-pod.ts';
import { openTasks, type OpenOperationTask } from '../observed/operation.ts';
import type { RelatedObjects, FoundClaims, FoundPods } from './by-name.ts';

/** Objects that the operator finds by the labels of the cluster, or by names that it knows beforehand. */
export interface LabelledObjects {
  readonly cluster: EtcdCluster;
  /** As in `Observed`. It is derived from `claims` after the reads. */
  readonly grownSize?: string | undefined;
  readonly pods: readonly Pod[];
  readonly imagePods: readonly Pod[];
  readonly restorePods: readonly Pod[];
  /** Absent if there are none. */
  readonly feederPods?: readonly Pod[];
  readonly claims: readonly Claim[];
  readonly configMaps: readonly ConfigMap[];
  readonly services: readonly Service[];
  readonly budget: DisruptionBudgetObject | undefined;
  /** EtcdOperations on this cluster. */
  readonly tasks: readonly OpenOperationTask[];
}

/** All that an observation has read from Kubernetes. */
export interface KubeReads extends LabelledObjects, RelatedObjects {
  readonly found: FoundClaims;
  /** The operator does not watch Pods without labels, so it reads those that exist at every observation. */
  readonly foundPods: FoundPods;
  readonly logs: ImagePodLogs;
}

/** The kinds that an observation can take from earlier reads, each by itself. */
export const reusableKinds: readonly Kind<KubeObject>[] = [
  etcdClusters,
  podKind,
  claimKind,
  configMapKind,
  serviceKind,
  endpointSliceKind,
  disruptionBudgetKind,
];

/** Earlier reads, and the kinds that are taken from them. PersistentVolumes count as part of the PVCs. */
export interface ReusedReads {
  readonly reads: KubeReads;
  readonly kinds: readonly Kind<KubeObject>[];
}

/** The earlier reads, if this kind is taken from them. */
export const reusedFor = (kind: Kind<KubeObject>, reused: ReusedReads | undefined): KubeReads | undefined =>
  reused?.kinds.includes(kind) === true ? reused.reads : undefined;

/** The operator has read the EtcdCluster, but a permission or a limit keeps it from reading all of its objects. */
export interface DeniedObservation {
  readonly cluster: EtcdCluster;
  readonly denied: KubeError;
}

/**
 * Reads the EtcdCluster and its labelled objects. Undefined if the EtcdCluster does not exist. Throws a KubeError if
 * the API server does not answer. `cached`: lists can come from its cache.
 */
export async function observeLabelled(
  kube: Kube,
  at: Required<Name>,
  cached: boolean,
  open = new OpenOperations(),
  reused?: ReusedReads,
): Promise<LabelledObjects | DeniedObservation | undefined> {
  const { namespace, name } = at;
  const mine = { namespace, labels: { [labels.cluster]: name }, cached, maxBytes: maxClusterListBytes };
  const reuseOr = async <T>(kind: Kind<KubeObject>, pick: (reads: KubeReads) => T, read: () => Promise<T>) => {
    const reads = reusedFor(kind, reused);
    return reads === undefined ? read() : pick(reads);
  };
  const list = <T extends KubeObject>(kind: Kind<T>, pick: (reads: KubeReads) => readonly T[]) =>
    reuseOr(kind, pick, async () => (await kube.list(kind, mine)).items.map(withoutManagedFields));
  const get = <T extends KubeObject>(kind: Kind<T>, pick: (reads: KubeReads) => T | undefined) =>
    reuseOr(kind, pick, () => orAbsent(kube.get(kind, at).then(withoutManagedFields)));
  const [cluster, rest] = await Promise.allSettled([
    get(etcdClusters, (reads) => reads.cluster).then((found) => found && withAllDefaults(found)),
    allPermitted([
      list(podKind, allPodsOf),
      list(claimKind, (reads) => reads.claims),
      list(configMapKind, (reads) => reads.configMaps),
      list(serviceKind, (reads) => reads.services),
      get(disruptionBudgetKind, (reads) => reads.budget),
      open.listForCluster(kube, at, cached),
    ]),
  ]);
  if (cluster.status === 'rejected') throw cluster.reason;
  if (cluster.value === undefined) return undefined;
  if (rest.status === 'rejected') return deniedOrThrow(cluster.value, rest.reason);
  const [pods, claims, configMaps, services, budget, operations] = rest.value;
  return {
    cluster: cluster.value,
    pods: pods.filter((pod) => !isImagePod(pod) && !isRestorePod(pod) && !isFeeder(pod)),
    imagePods: pods.filter(isImagePod),
    restorePods: pods.filter(isRestorePod),
    ...(pods.some(isFeeder) ? { feederPods: pods.filter(isFeeder) } : {}),
    claims,
    configMaps,
    services,
    budget,
    tasks: openTasks(operations.filter((operation) => !isLeftoverOperation(operation, cluster.value))),
  };
}

/** The Pods of members and of agents, each one once. */
export const allPodsOf = ({ pods, imagePods, restorePods, feederPods = [] }: LabelledObjects): readonly Pod[] => [
  ...new Set([...pods, ...imagePods, ...restorePods, ...feederPods]),
];

const isImagePod = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.imagesFor] !== undefined;
const isFeeder = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.feeds] !== undefined;
const isRestorePod = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.restores] !== undefined;

const withAllDefaults = (cluster: EtcdCluster): EtcdCluster => ({ ...cluster, spec: withDefaults(cluster.spec) });

/**
 * Turns a missing permission or an exceeded limit into a result that the status reports. Rethrows any other error,
 * which ends the reconcile.
 */
export function deniedOrThrow(cluster: EtcdCluster, error: unknown): DeniedObservation {
  if (isTooLarge(error) || (error instanceof KubeError && error.code === 'Forbidden'))
    return { cluster, denied: error };
  throw error;
}

/**
 * Like `Promise.all` for Kubernetes reads, but merges all Forbidden errors into one that names each missing permission.
 * Any other error wins.
 */
async function allPermitted<T extends readonly unknown[]>(reads: {
  readonly [K in keyof T]: Promise<T[K]>;
}): Promise<T>;

async function allPermitted(reads: readonly Promise<unknown>[]): Promise<readonly unknown[]> {
  const ends = await Promise.allSettled(reads);
  const errors = ends.flatMap((end): unknown[] => (end.status === 'rejected' ? [end.reason] : []));
  const forbidden = errors.filter((error) => error instanceof KubeError && error.code === 'Forbidden');
  if (forbidden.length > 0 && forbidden.length === errors.length)
    throw new KubeError(
      'Forbidden',
      forbidden.map((error) => (error instanceof Error ? error.message : '')).join('; '),
    );
  const [other] = errors.filter((error) => !forbidden.includes(error));
  if (other !== undefined) throw other;
  return Promise.all(reads);
}
