// One observation of a schedule: all reads of a reconcile.
import { briefSnapshot } from '../../crd/helpers/brief-snapshot.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { etcdClusters, etcdSnapshots, etcdSnapshotSchedules } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { isNamespaceEnding, orAbsent } from '../../kube/absent.ts';
import type { Name } from '../../kube/kube.ts';
import type { KubeObject } from '../../kube/objects.ts';
import { milliseconds } from '../../values/time.ts';
import type { PassSources } from '../runtime/passes.ts';
import { restoredNow } from '../shared/restored.ts';
import type { ObservedSchedule } from './observed.ts';
import { toDelete } from './snapshots.ts';

/** Reads a schedule, its cluster and their snapshots. Undefined if the schedule does not exist, or is being deleted. Its snapshots stay. */
export async function observeSchedule(
  { kube, now }: PassSources,
  at: Required<Name>,
): Promise<ObservedSchedule | undefined> {
  const { namespace, name } = at;
  const schedule = await orAbsent(kube.get(etcdSnapshotSchedules, at));
  if (schedule === undefined || !exists(schedule)) return undefined;
  const isOwn = ({ metadata }: EtcdSnapshot): boolean => metadata?.labels?.[labels.schedule] === name;
  const where = (each: EtcdSnapshot): boolean => isOwn(each) || each.spec.clusterName === schedule.spec.clusterName;
  const [cluster, { items }] = await Promise.all([
    orAbsent(kube.get(etcdClusters, { namespace, name: schedule.spec.clusterName })),
    kube.list(etcdSnapshots, { namespace, where, brief: briefSnapshot }),
  ]);
  const own = items.filter(isOwn);
  const others = items.filter((each) => !isOwn(each));
  const observed: ObservedSchedule = {
    now: now(),
    schedule,
    snapshots: own.filter(exists),
    others: others.filter(exists),
    ...(cluster === undefined || !exists(cluster) ? {} : { cluster }),
    ...lastDeletion(own),
  };
  if (await isNamespaceEnding(kube, namespace)) return { ...observed, isNamespaceEnding: true };
  // Only then, because a namespace can have thousands of EtcdOperations.
  return toDelete(observed).length === 0 ? observed : { ...observed, restoring: await restoredNow(kube, namespace) };
}

function lastDeletion(items: readonly KubeObject[]): Pick<ObservedSchedule, 'deletingSince'> {
  const times = items.flatMap(({ metadata }) => metadata?.deletionTimestamp ?? []);
  return times.length === 0 ? {} : { deletingSince: Math.max(...times.map(milliseconds)) };
}

const exists = ({ metadata }: KubeObject): boolean => metadata?.deletionTimestamp === undefined;
