// Why a task on running members cannot begin. What cannot begin in the first pass ends as refused, for good. Pure.
import type { EtcdCluster, RecoveryStatus } from '../../crd/etcdcluster.ts';
import { quorum } from '../../etcd/quorum.ts';
import type { ObservedOperation } from './observed.ts';
import { refused, type OperationProgress } from './progress.ts';

/** Only this pass can refuse a task. Afterwards, the controller of clusters works on it. */
export const isFirstPass = ({ operation }: ObservedOperation): boolean => operation.status?.startTime === undefined;

/** A task on the data of a cluster names its etcd cluster. */
export function whyOtherCluster(o: ObservedOperation, { status }: EtcdCluster): OperationProgress | undefined {
  const { clusterID = 'none', recoveries = [] } = status ?? {};
  const { clusterID: wanted = '' } = o.operation.spec;
  if (clusterID === wanted) return undefined;
  if (recoveries.some((each) => each.clusterID === wanted))
    return refused('OtherCluster', `another operation has already replaced the etcd cluster ${wanted}`);
  if (isFirstPass(o)) return refused('OtherCluster', `the cluster ID is ${clusterID}, and not ${wanted}`);
  const message = 'The EtcdCluster was deleted and created again before this operation was complete.';
  return { kind: 'refused', reason: 'OtherCluster', message };
}

/** The result of a task that has given the cluster other data. Undefined until the cluster has it. */
export function replacedData(
  { status }: EtcdCluster,
  data: string,
  { newClusterID }: RecoveryStatus,
): OperationProgress | undefined {
  const { clusterID, plan } = status ?? {};
  if (newClusterID === undefined || (clusterID === newClusterID && plan?.kind !== 'Settled')) return undefined;
  const message =
    clusterID === newClusterID
      ? `The cluster has ${data}, and the cluster ID ${newClusterID}. The PVCs of the old members stay.`
      : `The cluster had ${data}, and the cluster ID ${newClusterID}. Another operation has replaced it since then.`;
  return { kind: 'succeeded', reason: 'Succeeded', message };
}

/** For a task that changes members. `spec.member` must be a healthy voter, if it is set. */
export const refusedInFirstPass = (o: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined =>
  isFirstPass(o)
    ? (whyPaused(cluster) ?? whyNotNow(cluster) ?? whyNotHealthy(cluster, o.operation.spec.member))
    : undefined;

export function whyNotNow({ metadata, spec, status }: EtcdCluster): OperationProgress | undefined {
  const { size = 0, readyMembers = 0 } = status ?? {};
  if (metadata?.deletionTimestamp !== undefined) return refused('ClusterDeleting', 'the cluster is being deleted');
  if (spec.size === 0) return refused('ClusterHibernated', 'the cluster has size 0');
  if (readyMembers < quorum(size))
    return refused('QuorumLost', `only ${String(readyMembers)} of ${String(size)} members are healthy`);
  return undefined;
}

export const whyPaused = ({ status }: EtcdCluster): OperationProgress | undefined =>
  status?.phase === 'Paused' ? refused('ClusterPaused', 'the cluster is paused') : undefined;

function whyNotHealthy({ status }: EtcdCluster, member: string | undefined): OperationProgress | undefined {
  const isFit = status?.members?.some(({ name, role, healthy }) => name === member && role === 'voter' && healthy);
  return member === undefined || isFit === true
    ? undefined
    : refused('MemberNotHealthy', `${member} is not a healthy voter`);
}
