// The progress of a ReplaceMember. The rules `scale` and `departures` of the cluster do the work, because the operation exists. The operation is
// complete when the member has left, and the cluster has all its voters. Pure.
import type { EtcdCluster } from '../../../crd/etcdcluster.ts';
import { isFirstLook, whyNotNow, whyOtherCluster, whyPaused } from '../first-look.ts';
import type { ObservedOperation } from '../observed.ts';
import { refused, withPlan, type OperationProgress } from '../progress.ts';

export function replaceMember(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { spec } = o.operation;
  const { member = '' } = spec;
  const refusal = isFirstLook(o) ? (whyOtherCluster(o, cluster) ?? whyRefused(cluster, member)) : undefined;
  if (refusal !== undefined) return refusal;
  if (isVoter(cluster, member)) return withPlan(cluster, 'ReplacingMember', `${member} is still a member.`);
  const { size = 0, readyMembers, wantedSize } = cluster.status ?? {};
  if (readyMembers === wantedSize && size === wantedSize)
    return { kind: 'succeeded', reason: 'Succeeded', message: `${member} has left, and a new member votes.` };
  return withPlan(cluster, 'ReplacingMember', `${member} has left. The new member does not vote yet.`);
}

const isVoter = ({ status }: EtcdCluster, member: string): boolean =>
  status?.members?.some(({ name, role }) => name === member && role === 'voter') === true;

const whyRefused = (cluster: EtcdCluster, member: string): OperationProgress | undefined =>
  isVoter(cluster, member)
    ? (whyPaused(cluster) ?? whyNotNow(cluster))
    : refused('NoSuchMember', `the cluster has no voter ${member}`);
