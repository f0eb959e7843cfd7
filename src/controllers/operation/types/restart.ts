// The progress of a Restart. The rule `rollout` of the cluster replaces the Pods, because the operation exists. The operation is complete when
// the Pod of each voter is younger than the operation, and ready. Pure.
import type { EtcdCluster } from '../../../crd/etcdcluster.ts';
import { isMadeSince, milliseconds } from '../../../values/time.ts';
import type { ObservedOperation } from '../observed.ts';
import { inProgress, withPlan, type OperationProgress } from '../progress.ts';

export function restart(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const name = `EtcdCluster ${cluster.metadata?.name ?? ''}`;
  if (cluster.metadata?.deletionTimestamp !== undefined)
    return inProgress('ClusterDeleting', `${name} is being deleted.`);
  if (cluster.spec.size === 0)
    return inProgress('ClusterHibernated', `${name} has size 0. Members get new Pods when you set spec.size.`);
  const voters = (cluster.status?.members ?? []).filter(({ role }) => role === 'voter');
  return voters.length === 0
    ? withPlan(cluster, 'Restarting', `${name} has no members yet.`)
    : progress(o, cluster, voters);
}

type Members = readonly { readonly name: string }[];

function progress(o: ObservedOperation, cluster: EtcdCluster, voters: Members): OperationProgress {
  const { restarted, ready } = countPods(o, voters);
  const count = `${String(restarted)} of ${String(voters.length)} members restarted.`;
  const isDone = ready === voters.length && ready === cluster.status?.size;
  return isDone ? { kind: 'succeeded', reason: 'Succeeded', message: count } : withPlan(cluster, 'Restarting', count);
}

function countPods({ operation, pods }: ObservedOperation, members: Members) {
  const asked = milliseconds(operation.metadata?.creationTimestamp ?? '');
  const found = members.flatMap(({ name }) => pods[name] ?? []);
  const restarted = found.filter(({ deleting, createdAt }) => !deleting && isMadeSince(createdAt, asked));
  return { restarted: restarted.length, ready: restarted.filter(({ ready }) => ready).length };
}
