// Asks which snapshots are being restored. Neither a retention nor a deletion takes their data away.
import { etcdClusters, etcdOperations } from '../../crd/kinds.ts';
import { pendingRestoreOf } from '../../crd/helpers/recovery.ts';
import type { Kube } from '../../kube/kube.ts';

/**
 * The names of the EtcdSnapshots whose data a cluster still needs: an open EtcdOperation, or a cluster that has not
 * started yet, names them.
 */
export async function listSnapshotsBeingRestored(kube: Kube, namespace: string): Promise<readonly string[]> {
  const [operations, clusters] = await Promise.all([
    kube.list(etcdOperations, { namespace, where: ({ status }) => status?.completionTime === undefined }),
    kube.list(etcdClusters, { namespace, where: (cluster) => pendingRestoreOf(cluster) !== undefined }),
  ]);
  const restores = [...operations.items.map(({ spec }) => spec.restore), ...clusters.items.map(pendingRestoreOf)];
  return restores.flatMap((restore) => restore?.snapshotName ?? []);
}
