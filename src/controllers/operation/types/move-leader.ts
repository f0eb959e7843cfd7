// The progress of a MoveLeader. The rule `leadership` of the cluster moves leadership, because the operation exists. Pure.
import type { EtcdCluster } from '../../../crd/etcdcluster.ts';
import { milliseconds } from '../../../values/time.ts';
import { refusedAtFirstLook } from '../first-look.ts';
import type { ObservedOperation } from '../observed.ts';
import { refused, withPlan, type OperationProgress } from '../progress.ts';

export function moveLeader(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { member = '' } = o.operation.spec;
  const members = cluster.status?.members ?? [];
  if (members.some(({ name, leader }) => name === member && leader === true))
    return { kind: 'succeeded', reason: 'Succeeded', message: `${member} is the leader.` };
  const refusal = refusedAtFirstLook(o, cluster) ?? refusedInTime(o, member);
  return refusal ?? withPlan(cluster, 'MovingLeader', `${member} is not the leader yet.`);
}

/** A transfer takes milliseconds. It must not come as a surprise hours later. */
function refusedInTime(
  { now, operation: { status } }: ObservedOperation,
  member: string,
): OperationProgress | undefined {
  const isLate = now - milliseconds(status?.startTime ?? '') >= longestMs;
  return isLate
    ? refused('NotMoved', `${member} could not take over within a minute, because not all members were healthy`)
    : undefined;
}

const longestMs = 60_000;
