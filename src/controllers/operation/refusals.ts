// Why a task on running members cannot begin. It waits where that can help, and is refused for good otherwise. Pure.
import type { BootstrapStatus, EtcdCluster, RecoveryStatus } from '../../crd/schema/etcdcluster.ts';
import { isReady } from '../../crd/health.ts';
import type { Restore } from '../../crd/schema/restore.ts';
import { operationCommand } from '../../crd/helpers/operation-command.ts';
import { operationIdentityOf, refersToOperation } from '../../crd/helpers/operation-ref.ts';
import { needsAuthInData } from '../../crd/helpers/tenants.ts';
import { quorumSize } from '../../etcd/quorum.ts';
import { withJumpWarning } from '../../etcd/restore.ts';
import { restrictionsOf, violationOfRestore } from '../../crd/helpers/destination-policy.ts';
import { isNotBeingDeleted } from './agent.ts';
import type { ObservedOperation } from './observed.ts';
import { refusedProgress, waitingProgress, type OperationProgress } from './progress.ts';

/** Whether the operation has a start time. From then on, the controller of clusters works on the task. */
export const hasOperationBegun = ({ operation }: ObservedOperation): boolean =>
  operation.status?.startTime !== undefined;

/** Ends an operation whose cluster is gone, and its agents: they would reach a later cluster at the same address. */
export function leftoverProgress({ operation, agents = [] }: ObservedOperation): OperationProgress {
  const { clusterName } = operation.spec;
  const message = `This operation was for an EtcdCluster ${clusterName} that no longer exists. To run the task on a later cluster with that name, create another operation.`;
  return { kind: 'refused', reason: 'OtherCluster', message, ends: agents.filter(isNotBeingDeleted) };
}

/**
 * Refuses an EtcdOperation whose `spec.clusterID` is not the cluster's current etcd cluster ID, or waits until there is
 * one. Undefined if they match.
 */
export function whyOtherCluster(o: ObservedOperation, { status }: EtcdCluster): OperationProgress | undefined {
  const { clusterID, recoveries = [] } = status ?? {};
  const { clusterID: wanted = '' } = o.operation.spec;
  if (clusterID === wanted) return undefined;
  const replaced = recoveries.find((each) => each.clusterID === wanted);
  if (replaced !== undefined) return refusedProgress('OtherCluster', alreadyReplaced(o, replaced));
  if (hasOperationBegun(o)) return { kind: 'refused', reason: 'OtherCluster', message: otherDataMessage };
  // A cluster that takes over old PVCs gets their ID.
  return clusterID === undefined
    ? waitingProgress('NotBootstrapped', 'the cluster has no cluster ID yet')
    : refusedProgress('OtherCluster', `the cluster ID is ${clusterID}, and spec.clusterID is ${wanted}`);
}

const alreadyReplaced = ({ operation }: ObservedOperation, { clusterID, operation: by }: RecoveryStatus): string =>
  by === operation.metadata?.name
    ? `a deleted operation with the same name has already replaced the etcd cluster ${clusterID}. status.bootstrap of the cluster says which data it has now`
    : `another operation has already replaced the etcd cluster ${clusterID}`;

/**
 * The entry in `status.recoveries` which says that this very operation has replaced the cluster's data. Undefined
 * before that.
 */
export const ownRecovery = ({ operation }: ObservedOperation, { status }: EtcdCluster): RecoveryStatus | undefined =>
  status?.recoveries?.find(
    (each) => each.clusterID === operation.spec.clusterID && refersToOperation(each, operationIdentityOf(operation)),
  );

/** Refuses a restore that would turn authentication off in a cluster that has tenants. */
export const whyAuthStays = ({ operation }: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined =>
  operation.spec.restore?.auth === 'TurnOff' && needsAuthInData(cluster)
    ? refusedProgress(
        'SnapshotLacksAuth',
        'with restore.auth TurnOff, each tenant of auth.delegations could use all keys. Create the operation without TurnOff',
      )
    : undefined;

/** Refuses a restore from a location that the cluster's destination restrictions forbid. */
export function whyRestricted({ operation }: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined {
  const violation = violationOfRestore(restrictionsOf(cluster), operation.spec.restore);
  const advice = 'Create the operation again, with restore.location inside backup.destination';
  return violation && refusedProgress('DestinationRestricted', `${violation.cause}. ${advice}`);
}

/**
 * Refuses a restore without a target once the cluster's status says that the store has writes after the newest
 * snapshot. In place, both are plausible: a recovery wants these writes, and an undo does not.
 */
export function whyTargetNeeded(
  { operation }: ObservedOperation,
  { status }: EtcdCluster,
): OperationProgress | undefined {
  const { clusterName: name, clusterID = '', restore } = operation.spec;
  const record = status?.restore;
  if (restore === undefined || record?.bootstrap.laterWrites !== 'Found') return undefined;
  if (!refersToOperation(record, operationIdentityOf(operation))) return undefined;
  const cluster = { namespace: operation.metadata?.namespace ?? '', name };
  const commandFor = (wanted: Restore) => operationCommand(cluster, { type: 'Restore', clusterID, restore: wanted });
  // The CRD refuses `revisionJump` in place with Newest.
  const { revisionJump: _, ...withDefaultJump } = restore;
  const newest = commandFor({ ...withDefaultJump, target: 'Newest' });
  const snapshot = commandFor({ ...restore, target: 'Snapshot' });
  return refusedProgress(
    'LaterWrites',
    `the store has writes after its newest snapshot, and restore.target is not set. To keep them, run ${newest}. To go back to the snapshot and lose them, run ${snapshot}`,
  );
}

const otherDataMessage = 'The cluster got another cluster ID before this operation was complete.';

/**
 * The result of a Restore or RecoverQuorum operation that has given the cluster other data. Undefined until the cluster
 * has it.
 */
export function progressAfterDataReplaced(
  { status }: EtcdCluster,
  data: string,
  { newClusterID }: RecoveryStatus,
): OperationProgress | undefined {
  const { clusterID, bootstrap } = status ?? {};
  if (newClusterID === undefined || (clusterID === newClusterID && !hasSettled(status))) return undefined;
  const message =
    clusterID === newClusterID
      ? withJumpWarning(
          `The cluster has ${data}, and the cluster ID ${newClusterID}. Any PVCs of the old members stay.${warningIn(bootstrap)}`,
          bootstrap,
        )
      : `The cluster had ${data}, and the cluster ID ${newClusterID}. Another operation has replaced it since then.`;
  return { kind: 'succeeded', reason: 'Succeeded', message };
}

/**
 * Whether the cluster has finished the operation's work. Ready is enough: a pending edit can wait for days, and is no
 * part of the operation. A paused cluster does not count, because `spec.paused` can stop the operation's own steps.
 */
const hasSettled = (status: EtcdCluster['status']): boolean =>
  status?.plan?.kind === 'Settled' || (isReady(status) && status?.plan?.reason !== 'Paused');

/** The warning of a point-in-time recovery in `status.bootstrap`, to append to a message. Empty without one. */
const warningIn = ({ reached }: Partial<BootstrapStatus> = {}): string =>
  reached?.warning === undefined ? '' : ` ${reached.warning}`;

/** Why a task that changes members waits or is refused. `spec.member` must be a healthy voter, if it is set. */
export function whyMemberTaskCannotBegin(o: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined {
  const { member } = o.operation.spec;
  if (hasOperationBegun(o)) return undefined;
  return (
    whyNoMember(cluster, member, 'MemberNotHealthy') ??
    whyClusterUnavailable(cluster) ??
    whyPaused(cluster) ??
    whyNotHealthy(cluster, member)
  );
}

/** Operator and agents ask members directly, so a voter counts also if its Pod is not Ready. */
export const healthyVoterCount = (status: EtcdCluster['status']): number =>
  (status?.readyMembers ?? 0) + (status?.members ?? []).filter(({ heldBackBy }) => heldBackBy !== undefined).length;

/** Refuses an operation on a cluster that is being deleted, and makes it wait during hibernation or without quorum. */
export function whyClusterUnavailable({ metadata, spec, status }: EtcdCluster): OperationProgress | undefined {
  const { size = 0, plan } = status ?? {};
  const healthy = healthyVoterCount(status);
  if (metadata?.deletionTimestamp !== undefined)
    return refusedProgress('ClusterDeleting', 'the cluster is being deleted');
  if (spec.size === 0) return waitingProgress('ClusterHibernated', 'spec.size of the cluster is 0');
  if (healthy >= quorumSize(size)) return undefined;
  const state = plan?.reason === 'MembersSlow' ? 'answer in time: etcd runs, but is too slow' : 'are healthy';
  return waitingProgress('QuorumLost', `only ${String(healthy)} of ${String(size)} members ${state}`);
}

export const whyPaused = ({ status }: EtcdCluster): OperationProgress | undefined =>
  status?.phase === 'Paused' ? waitingProgress('ClusterPaused', 'the cluster is paused') : undefined;

/**
 * Refuses an EtcdOperation whose `spec.member` is not in the cluster: member names are never reused. Not while the
 * status lists no members yet.
 */
export function whyNoMember(
  { status }: EtcdCluster,
  member: string | undefined,
  reason: string,
): OperationProgress | undefined {
  const names = (status?.members ?? []).filter(({ role }) => role !== 'removed').map(({ name }) => name);
  return member === undefined || names.length === 0 || names.includes(member)
    ? undefined
    : refusedProgress(reason, `the cluster has no member ${member} (spec.member)`);
}

function whyNotHealthy({ status }: EtcdCluster, member: string | undefined): OperationProgress | undefined {
  const isFit = status?.members?.some(({ name, role, healthy }) => name === member && role === 'voter' && healthy);
  return member === undefined || isFit === true
    ? undefined
    : waitingProgress('MemberNotHealthy', `${member} is not a healthy voter`);
}
