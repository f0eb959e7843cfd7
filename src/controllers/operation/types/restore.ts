// The progress of a Restore. The rule `restore-in-place` of the cluster does the work, because the operation exists. The operation names the etcd
// cluster that it replaces, so it never does this twice. Pure.
import type { EtcdCluster } from '../../../crd/etcdcluster.ts';
import { natureOf } from '../../../crd/reasons.ts';
import { restoreReasons } from '../../../crd/reasons/restore.ts';
import { snapshotReasons } from '../../../crd/reasons/snapshot.ts';
import { replacedData, whyOtherCluster } from '../first-look.ts';
import type { ObservedOperation } from '../observed.ts';
import { inProgress, refused, withPlan, type OperationProgress } from '../progress.ts';

export function restore(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { metadata, spec } = o.operation;
  const { recoveries = [] } = cluster.status ?? {};
  const done = recoveries.find((each) => each.clusterID === spec.clusterID && each.operation === metadata?.name);
  if (done === undefined) return whyRefused(o, cluster) ?? waiting(cluster, metadata?.name) ?? prepared(cluster);
  return (
    replacedData(cluster, 'the data of the snapshot', done) ??
    withPlan(cluster, 'ReplacingData', 'The data of the snapshot replaces the old data.')
  );
}

const whyRefused = (o: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined =>
  whyOtherCluster(o, cluster) ??
  (cluster.spec.storage.medium === 'Memory'
    ? refused('StorageInMemory', 'a restore needs storage.medium Disk')
    : undefined);

/** The status of the cluster is then about another operation. When that one is complete, this one names an old cluster ID, and is refused. */
function waiting({ status }: EtcdCluster, name = ''): OperationProgress | undefined {
  const other = status?.restore?.operation ?? name;
  if (other === name) return undefined;
  const message = `EtcdOperation ${other} restores its snapshot now, and this operation then changes nothing. To use this operation instead, delete ${other}.`;
  return { kind: 'inProgress', reason: 'RestoringSnapshot', message };
}

/** Without the other troubles of the cluster: they are often why somebody restores a snapshot. */
function prepared({ spec, status }: EtcdCluster): OperationProgress {
  const kept = 'The old members stay until the data of the snapshot is complete.';
  if (spec.size === 0) return inProgress('ClusterHibernated', `${kept} The restore begins when you set spec.size.`);
  const { plan } = status ?? {};
  const own = [plan, ...(plan?.also ?? [])].find((each) => each !== undefined && isOfRestore(each.reason));
  if (own === undefined) return inProgress('RestoringSnapshot', kept);
  const message = [kept, own.message, own.action].filter((text) => text !== undefined).join(' ');
  return { kind: natureOf(own.reason) === 'person' ? 'stalled' : 'inProgress', reason: own.reason, message };
}

const isOfRestore = (reason: string): boolean =>
  reason === 'Paused' || reason in restoreReasons || reason in snapshotReasons;
