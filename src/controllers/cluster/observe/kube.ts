// What an observation reads from Kubernetes: all objects of one cluster, read in parallel.
import { withDefaults } from '../../../crd/defaults.ts';
import type { EtcdCluster } from '../../../crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../../crd/kinds.ts';
import { labels } from '../../../crd/labels.ts';
import { isTooLarge, KubeError } from '../../../errors.ts';
import { orAbsent } from '../../../kube/absent.ts';
import type { Kube, Name } from '../../../kube/kube.ts';
import { maxClusterListBytes } from '../../../kube/limits.ts';
import {
  disruptionBudgetKind,
  claimKind,
  configMapKind,
  podKind,
  serviceKind,
  type DisruptionBudgetObject,
  type Claim,
  type ConfigMap,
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
  readonly pods: readonly Pod[];
  readonly imagePods: readonly Pod[];
  readonly restorePods: readonly Pod[];
  /** Absent if there are none. */
  readonly feederPods?: readonly Pod[];
  readonly claims: readonly Claim[];
  readonly tickets: readonly ConfigMap[];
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

/** The operator has read the EtcdCluster, but a permission or a limit keeps it from reading all of its objects. */
export interface DeniedObservation {
  readonly cluster: EtcdCluster;
  readonly denied: KubeError;
}

/**
 * Reads the EtcdCluster and its labelled objects. Undefined if the EtcdCluster does not exist. Throws a KubeError if the API server does not answer.
 * `cached`: lists can come from its cache.
 */
export async function observeLabelled(
  kube: Kube,
  at: Required<Name>,
  cached: boolean,
  open = new OpenOperations(),
): Promise<LabelledObjects | DeniedObservation | undefined> {
  const { namespace, name } = at;
  const mine = { namespace, labels: { [labels.cluster]: name }, cached, maxBytes: maxClusterListBytes };
  const [cluster, rest] = await Promise.allSettled([
    orAbsent(kube.get(etcdClusters, at).then(withAllDefaults)),
    allPermitted([
      kube.list(podKind, mine),
      kube.list(claimKind, mine),
      kube.list(configMapKind, mine),
      kube.list(serviceKind, mine),
      orAbsent(kube.get(disruptionBudgetKind, at)),
      open.listForCluster(kube, at, cached),
    ]),
  ]);
  if (cluster.status === 'rejected') throw cluster.reason;
  if (cluster.value === undefined) return undefined;
  if (rest.status === 'rejected') return deniedOrThrow(withoutManagedFields(cluster.value), rest.reason);
  const [podList, claimList, ticketList, serviceList, budget, operations] = rest.value;
  return {
    cluster: withoutManagedFields(cluster.value),
    pods: podList.items
      .filter((pod) => !isImagePod(pod) && !isRestorePod(pod) && !isFeeder(pod))
      .map(withoutManagedFields),
    imagePods: podList.items.filter(isImagePod).map(withoutManagedFields),
    restorePods: podList.items.filter(isRestorePod).map(withoutManagedFields),
    ...(podList.items.some(isFeeder) ? { feederPods: podList.items.filter(isFeeder).map(withoutManagedFields) } : {}),
    claims: claimList.items.map(withoutManagedFields),
    tickets: ticketList.items.map(withoutManagedFields),
    services: serviceList.items.map(withoutManagedFields),
    budget: budget === undefined ? undefined : withoutManagedFields(budget),
    tasks: openTasks(operations),
  };
}

/** Whether this Pod pulls and checks the next etcd images of a member. */
const isImagePod = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.imagesFor] !== undefined;
/** Whether this Pod is the feeder (replication agent) of a standby. */
const isFeeder = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.feeds] !== undefined;
/** Whether this Pod restores data to a member's PVC, by its label. */
const isRestorePod = ({ metadata }: Pod): boolean => metadata?.labels?.[labels.restores] !== undefined;

/** The EtcdCluster with all defaults filled into its spec. */
const withAllDefaults = (cluster: EtcdCluster): EtcdCluster => ({ ...cluster, spec: withDefaults(cluster.spec) });

/** Turns a missing permission or an exceeded limit into a result that the status reports. Rethrows any other error, which ends the reconcile. */
export function deniedOrThrow(cluster: EtcdCluster, error: unknown): DeniedObservation {
  if (isTooLarge(error) || (error instanceof KubeError && error.code === 'Forbidden'))
    return { cluster, denied: error };
  throw error;
}

/** Like `Promise.all` for Kubernetes reads, but merges all Forbidden errors into one that names each missing permission. Any other error wins. */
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
