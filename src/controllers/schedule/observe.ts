// One observation of a schedule: all reads of a reconcile.
import { trimSnapshotForList } from '../../crd/helpers/brief-snapshot.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { etcdClusters, etcdSnapshots, etcdSnapshotSchedules } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { isNamespaceBeingDeleted, orAbsent } from '../../kube/absent.ts';
import type { Name } from '../../kube/kube.ts';
import type { KubeObject } from '../../kube/objects.ts';
import { parseTimeMs } from '../../values/time.ts';
import type { ReconcileSources } from '../runtime/generic-controller.ts';
import { listSnapshotsBeingRestored } from '../shared/restored.ts';
import type { ObservedSchedule } from './observed.ts';
import { snapshotsToDelete } from './snapshots.ts';

/**
 * Reads a schedule, its cluster and their snapshots. Undefined if the schedule does not exist, or is being deleted. Its
 * snapshots stay.
 */
export async function observeSchedule(
  { kube, now }: ReconcileSources,
  at: Required<Name>,
): Promise<ObservedSchedule | undefined> {
  const { namespace, name } = at;
  const schedule = await orAbsent(kube.get(etcdSnapshotSchedules, at));
  if (schedule === undefined || !isNotBeingDeleted(schedule)) return undefined;
  const isOwn = ({ metadata }: EtcdSnapshot): boolean => metadata?.labels?.[labels.schedule] === name;
  const where = (each: EtcdSnapshot): boolean => isOwn(each) || each.spec.clusterName === schedule.spec.clusterName;
  const [cluster, { items }] = await Promise.all([
    orAbsent(kube.get(etcdClusters, { namespace, name: schedule.spec.clusterName })),
    kube.list(etcdSnapshots, { namespace, where, brief: trimSnapshotForList }),
  ]);
  const own = items.filter(isOwn);
  const others = items.filter((each) => !isOwn(each));
  const observed: ObservedSchedule = {
    now: now(),
    schedule,
    snapshots: own.filter(isNotBeingDeleted),
    others: others.filter(isNotBeingDeleted),
    ...(cluster === undefined || !isNotBeingDeleted(cluster) ? {} : { cluster }),
    ...lastDeletion(own),
  };
  if (await isNamespaceBeingDeleted(kube, namespace)) return { ...observed, isNamespaceEnding: true };
  // Only then, because a namespace can have thousands of EtcdOperations.
  return snapshotsToDelete(observed).length === 0
    ? observed
    : { ...observed, restoring: await listSnapshotsBeingRestored(kube, namespace) };
}

/** The newest `deletionTimestamp` among a schedule's snapshots, if any is being deleted. */
function lastDeletion(items: readonly KubeObject[]): Pick<ObservedSchedule, 'deletingSince'> {
  const times = items.flatMap(({ metadata }) => metadata?.deletionTimestamp ?? []);
  return times.length === 0 ? {} : { deletingSince: Math.max(...times.map(parseTimeMs)) };
}

const isNotBeingDeleted = ({ metadata }: KubeObject): boolean => metadata?.deletionTimestamp === undefined;
