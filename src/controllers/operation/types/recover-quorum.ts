// The progress of a RecoverQuorum. The rules of the cluster do the work, because the operation exists. What cannot begin at the first look is
// refused for good: otherwise a forgotten operation would give members up at the next failure. Pure.
import type { EtcdCluster } from '../../../crd/etcdcluster.ts';
import { whyNotRecovered } from '../../../crd/recovery.ts';
import { replacedData, whyOtherCluster } from '../first-look.ts';
import type { ObservedOperation } from '../observed.ts';
import { inProgress, refused, withPlan, type OperationProgress } from '../progress.ts';

export function recoverQuorum(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { metadata, spec } = o.operation;
  const { recoveries = [] } = cluster.status ?? {};
  const done = recoveries.find((each) => each.clusterID === spec.clusterID && each.operation === metadata?.name);
  if (done === undefined) return whyOtherCluster(o, cluster) ?? begin(cluster, spec);
  const { survivor = 'an old member', lastIndex } = done;
  const index = lastIndex === undefined ? '' : ` up to log index ${String(lastIndex)}`;
  return (
    replacedData(cluster, `the data of ${survivor}${index}`, done) ??
    withPlan(cluster, 'RecoveringQuorum', 'The cluster continues with the data that is left.')
  );
}

function begin(cluster: EtcdCluster, asked: ObservedOperation['operation']['spec']): OperationProgress {
  const why = whyRefused(cluster, asked);
  return why === undefined
    ? inProgress('RecoveringQuorum', 'The operator is about to stop the members that are left.')
    : refused('NotRecovered', why);
}

function whyRefused({ spec, status }: EtcdCluster, asked: ObservedOperation['operation']['spec']): string | undefined {
  const { quorumLoss, restore } = status ?? {};
  if (spec.storage.medium === 'Memory') return 'the data is in memory, and ends with the Pods';
  if (restore !== undefined) return 'the cluster is being restored from a snapshot';
  if (quorumLoss === undefined) return 'quorum is not lost';
  const survivors = quorumLoss.survivors.map(({ name }) => name);
  return whyNotRecovered({ ...quorumLoss, survivors }, asked);
}
