// Asks whether a restore waits for an EtcdSnapshot that came back. Thousands take hours to find their data, so this one
// goes first.
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { etcdClusters } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { isRecentlyRestored, isNeverReconciled } from '../../crd/helpers/origin.ts';
import { pendingRestoreOf } from '../../crd/helpers/recovery.ts';
import type { Kube } from '../../kube/kube.ts';
import { hasMatchingSnapshot } from './others.ts';

/** Whether a cluster waits to be restored from this EtcdSnapshot: by its name, or as the newest of a schedule. */
export async function isAwaitedByRestore(kube: Kube, snapshot: EtcdSnapshot, now: number): Promise<boolean> {
  const { namespace = '', name = '' } = snapshot.metadata ?? {};
  const { items } = await kube.list(etcdClusters, {
    namespace,
    cached: true,
    where: (cluster) => pendingRestoreOf(cluster) !== undefined,
  });
  const restores = items.flatMap((cluster) => pendingRestoreOf(cluster) ?? []);
  if (restores.some(({ snapshotName }) => snapshotName === name)) return true;
  const schedule = scheduleOf(snapshot);
  if (!restores.some(({ scheduleName }) => scheduleName === schedule)) return false;
  // While a tool creates them, each one is the newest for a moment.
  if (isNeverReconciled(snapshot) || isRecentlyRestored(snapshot, now)) return false;
  const isNewer = (other: EtcdSnapshot): boolean =>
    scheduleOf(other) === schedule && (other.metadata?.name ?? '') > name && other.status?.result !== 'Failed';
  return !(await hasMatchingSnapshot(kube, namespace, `schedule ${schedule}`, isNewer));
}

/** The name of the schedule that created the EtcdSnapshot. Empty if none did. */
const scheduleOf = ({ metadata }: EtcdSnapshot): string => metadata?.labels?.[labels.schedule] ?? '';
