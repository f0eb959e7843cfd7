// The plan for an operation: first what all types share, then the progress of each type. A new type gets a line in
// `progressFunctionByType`, and its function below. The work itself is a rule of the cluster, which sees that the
// operation exists. Pure.
import { isStandbyBeforeTakeover } from '../../crd/helpers/standby-takeover.ts';
import type { EtcdCluster, MemberStatus } from '../../crd/schema/etcdcluster.ts';
import type { OperationType } from '../../crd/schema/etcdoperation.ts';
import { isRecreatedFromGit } from '../../crd/helpers/gitops.ts';
import { isLeftoverOperation } from '../../crd/helpers/operation-cluster.ts';
import { requestTimeOf, operationIdentityOf, refersToOperation } from '../../crd/helpers/operation-ref.ts';
import { isRestoredObject } from '../../crd/helpers/origin.ts';
import { natureOf, reasons } from '../../crd/reasons.ts';
import { restoreReasons } from '../../crd/reasons/restore.ts';
import { snapshotReasons } from '../../crd/reasons/snapshot.ts';
import { describeRecoveredData } from '../../crd/helpers/restored-data.ts';
import { durationMs } from '../../values/duration.ts';
import { isDoneSince, earlierTime, isJustCreated, parseTimeMs } from '../../values/time.ts';
import { keysProgress } from './keys.ts';
import { checkProgress } from './check.ts';
import { whyInvalidRecoveryTarget } from './recovery-target.ts';
import type { ObservedOperation } from './observed.ts';
import {
  inProgress,
  refusedProgress,
  waitingProgress,
  progressWithClusterPlan,
  type OperationProgress,
} from './progress.ts';
import { recoverQuorumProgress } from './recovery.ts';
import {
  hasOperationBegun,
  leftoverProgress,
  ownRecovery,
  progressAfterDataReplaced,
  whyAuthStays,
  whyNoMember,
  whyMemberTaskCannotBegin,
  healthyVoterCount,
  whyClusterUnavailable,
  whyOtherCluster,
  whyPaused,
  whyRestricted,
  whyTargetNeeded,
} from './refusals.ts';
import { rotateCertificatesProgress } from './rotation.ts';
import { switchProgress } from './switch.ts';
import { usageProgress } from './usage.ts';

/**
 * What a reconcile decides for an EtcdOperation: its progress, or that it is over, or its deletion after the time to
 * live.
 */
export type OperationPlan =
  | OperationProgress
  /** The operation is complete or is being deleted. `until`: when the operator deletes it. */
  | { readonly kind: 'over'; readonly until?: number }
  | { readonly kind: 'delete' };

type ProgressFunction = (o: ObservedOperation, cluster: EtcdCluster) => OperationProgress;

const progressFunctionByType: Readonly<Record<OperationType, ProgressFunction>> = {
  AnalyzeUsage: usageProgress,
  CheckIntegrity: checkIntegrityProgress,
  CheckPerformance: checkProgress,
  Defragment: defragmentProgress,
  ListChanges: keysProgress,
  MoveLeader: moveLeaderProgress,
  RecoverQuorum: recoverQuorumProgress,
  ReplaceMember: replaceMemberProgress,
  Restart: restartProgress,
  Restore: restoreProgress,
  RestoreKeys: keysProgress,
  RotateCertificates: rotateCertificatesProgress,
  Switch: switchProgress,
};
/**
 * `progressFunctionByType`, typed for a lookup by any string: a newer CRD can have types that this operator does not
 * know.
 */
const progressByType: Readonly<Partial<Record<string, ProgressFunction>>> = progressFunctionByType;

export function planOperation(o: ObservedOperation): OperationPlan {
  const { metadata, status } = o.operation;
  if (metadata?.deletionTimestamp !== undefined) return { kind: 'over' };
  if (status?.completionTime !== undefined) return planAfterCompletion(o, parseTimeMs(status.completionTime));
  if (o.isNamespaceEnding === true)
    return { kind: 'waiting', reason: 'NamespaceDeleting', message: reasons.NamespaceDeleting.meaning };
  if (isRestoredObject(o.operation)) return refusedProgress('CameBack', cameBackMessage);
  return isLeftoverOperation(o.operation, o.cluster) ? leftoverProgress(o) : progressOfType(o);
}

function progressOfType(o: ObservedOperation): OperationProgress {
  const { metadata, spec } = o.operation;
  const decide = progressByType[spec.type];
  if (decide === undefined) return stalled('UnknownType', unknownType(spec.type));
  if (o.cluster !== undefined)
    return isStandbyBeforeTakeover(o.cluster) && spec.type !== 'Switch'
      ? refusedProgress('Standby', standbyRefusalMessage)
      : decide(o, o.cluster);
  return stalled(
    'ClusterNotFound',
    `Namespace ${metadata?.namespace ?? ''} has no EtcdCluster ${spec.clusterName} (spec.clusterName). Create the cluster, or delete this operation.`,
  );
}

const standbyRefusalMessage =
  'the cluster is a standby (spec.standby), and accepts only the type Switch. Create the operation again after the takeover';

const cameBackMessage =
  'this operation came back from a backup without its status. To run the task again, create another operation';

const unknownType = (type: string): string =>
  `This operator is too old for the type ${type}, and does nothing. Upgrade the operator, or delete this operation.`;

/**
 * Keeps a finished operation until its `ttlAfterFinished` has passed, and then deletes it. One that is in Git stays: it
 * would come back, and run again.
 */
function planAfterCompletion({ operation, ...clock }: ObservedOperation, completedAt: number): OperationPlan {
  const { spec } = operation;
  if (spec.ttlAfterFinished === undefined || isRecreatedFromGit(operation)) return { kind: 'over' };
  const until = completedAt + durationMs(spec.ttlAfterFinished);
  return until <= earlierTime(clock) ? { kind: 'delete' } : { kind: 'over', until };
}

const stalled = (reason: string, message: string): OperationProgress => ({ kind: 'stalled', reason, message });

/** Whether work that is dated `at` came after the operation was asked for. */
const isDoneFor = ({ operation, now }: ObservedOperation, at: number): boolean =>
  isDoneSince(at, requestTimeOf(operationIdentityOf(operation)), now);

// CheckIntegrity. The controller of clusters compares the data in its next reconcile. The status of the cluster then
// has the result.

function checkIntegrityProgress(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const obstacle = hasOperationBegun(o) ? undefined : whyClusterUnavailable(cluster);
  const text = 'The operator compares the data. Requests to a member wait while it hashes: about 3 s for each GB.';
  return finishedComparison(o, cluster) ?? obstacle ?? inProgress('ComparingData', text);
}

/**
 * The success of a CheckIntegrity, once the members' data hashes were compared after its creation. Undefined until
 * then.
 */
function finishedComparison(o: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined {
  const { comparedTime = '', members = [] } = cluster.status?.integrity ?? {};
  if (!isDoneFor(o, parseTimeMs(comparedTime))) return undefined;
  return { kind: 'succeeded', reason: 'Succeeded', message: formatComparison(cluster, members) };
}

type Compared = readonly { readonly name: string; readonly hash: string }[];

function formatComparison({ status }: EtcdCluster, compared: Compared): string {
  const hashes = new Set(compared.map(({ hash }) => hash));
  const found = hashes.size === 1 ? 'The data is the same' : 'The data differs';
  const each = compared.map(({ name, hash }) => `${name} ${hash}`).join(', ');
  const voters = (status?.members ?? []).filter(({ role }) => role === 'voter').map(({ name }) => name);
  const missing = voters.filter((voter) => !compared.some(({ name }) => name === voter));
  return `${found}: ${each}.${missing.length === 0 ? '' : ` Not compared: ${missing.join(', ')}.`}`;
}

// Defragment. The rules `defragmentation` and `space` do the work. They annotate the PVC of each member with the time
// of its defragmentation.

function defragmentProgress(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { member } = o.operation.spec;
  const members = (cluster.status?.members ?? []).filter(
    ({ name, role }) => role === 'voter' && [undefined, name].includes(member),
  );
  const obstacle = whyMemberTaskCannotBegin(o, cluster);
  if (obstacle !== undefined) return obstacle;
  if (members.length === 0)
    return member === undefined
      ? progressWithClusterPlan(cluster, 'Defragmenting', 'The cluster has no voter yet.')
      : refusedProgress('MemberLeft', `${member} is no longer a voter`);
  const done = members.filter((m) => isDefragmented(o, m));
  const count = `${String(done.length)} of ${String(members.length)} members defragmented.`;
  return done.length === members.length && !awaitsAlarmDisarm(o, cluster)
    ? { kind: 'succeeded', reason: 'Succeeded', message: count }
    : progressWithClusterPlan(cluster, 'Defragmenting', count);
}

/** Whether the member is healthy, and was defragmented after the operation was created. */
const isDefragmented = (o: ObservedOperation, { healthy, defragmentedTime = '' }: MemberStatus): boolean =>
  healthy && isDoneFor(o, parseTimeMs(defragmentedTime));

/**
 * Whether a Defragment operation with `compact` must still wait for the NOSPACE alarm to clear: it is meant to make a
 * full database writable again.
 */
const awaitsAlarmDisarm = ({ operation: { spec } }: ObservedOperation, { status }: EtcdCluster): boolean =>
  spec.compact === true && (status?.alarms ?? []).some((alarm) => alarm.startsWith('NOSPACE'));

// MoveLeader. The rule `leadership` does the work.

function moveLeaderProgress(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { member = '' } = o.operation.spec;
  const members = cluster.status?.members ?? [];
  if (members.some(({ name, leader }) => name === member && leader === true))
    return { kind: 'succeeded', reason: 'Succeeded', message: `${member} is the leader.` };
  const obstacle = whyMemberTaskCannotBegin(o, cluster);
  const progress = obstacle ?? progressWithClusterPlan(cluster, 'MovingLeader', `${member} is not the leader yet.`);
  return isTooLate(o, progress)
    ? refusedProgress(
        'NotMoved',
        `${member} could not take over within a minute: it was down, degraded or cordoned, or the cluster was paused`,
      )
    : progress;
}

/** Whether a MoveLeader has timed out. A transfer takes milliseconds. It must not come as a surprise hours later. */
function isTooLate({ now, operation: { metadata, status } }: ObservedOperation, { kind }: OperationProgress): boolean {
  const since = kind === 'waiting' ? metadata?.creationTimestamp : status?.startTime;
  return now - parseTimeMs(since ?? '') >= moveLeaderTimeoutMs;
}

const moveLeaderTimeoutMs = 60_000;

// ReplaceMember. The rules `scale` and `departures` do the work. Complete when the member has left, and the cluster has
// all its voters.

function replaceMemberProgress(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { spec } = o.operation;
  const { member = '' } = spec;
  const obstacle = whyNoReplacement(o, cluster, member);
  if (obstacle !== undefined) return obstacle;
  if (isVoter(cluster, member))
    return progressWithClusterPlan(cluster, 'ReplacingMember', `${member} is still a member.`);
  const { size = 0, wantedSize } = cluster.status ?? {};
  if (size > 0 && healthyVoterCount(cluster.status) === wantedSize && size === wantedSize)
    return { kind: 'succeeded', reason: 'Succeeded', message: `${member} has left, and a new member votes.` };
  return progressWithClusterPlan(cluster, 'ReplacingMember', `${member} has left. The new member does not vote yet.`);
}

const isVoter = ({ status }: EtcdCluster, member: string): boolean =>
  status?.members?.some(({ name, role }) => name === member && role === 'voter') === true;

/** Why a ReplaceMember waits or is refused. Undefined: it can begin, or has begun. */
function whyNoReplacement(o: ObservedOperation, cluster: EtcdCluster, member: string): OperationProgress | undefined {
  if (hasOperationBegun(o)) return undefined;
  const notYet = isVoter(cluster, member) ? undefined : waitingProgress('NoSuchMember', `${member} is no voter yet`);
  return (
    whyOtherCluster(o, cluster) ??
    whyNoMember(cluster, member, 'NoSuchMember') ??
    whyClusterUnavailable(cluster) ??
    whyPaused(cluster) ??
    notYet
  );
}

// Restart. The rule `rollout` replaces the Pods. Complete when the Pod of each voter is younger than the operation, and
// ready.

function restartProgress(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const name = `EtcdCluster ${cluster.metadata?.name ?? ''}`;
  if (cluster.metadata?.deletionTimestamp !== undefined)
    return inProgress('ClusterDeleting', `${name} is being deleted.`);
  if (cluster.spec.size === 0)
    return inProgress('ClusterHibernated', `${name} has size 0. Members get new Pods when you set spec.size.`);
  const voters = (cluster.status?.members ?? []).filter(({ role }) => role === 'voter');
  return voters.length === 0
    ? progressWithClusterPlan(cluster, 'Restarting', `${name} has no members yet.`)
    : progressOfVoters(o, cluster, voters);
}

type Members = readonly { readonly name: string }[];

/** The progress of a Restart: it succeeds when every voter has a new Pod that is ready. */
function progressOfVoters(o: ObservedOperation, cluster: EtcdCluster, voters: Members): OperationProgress {
  const { restarted, ready } = countPods(o, voters);
  const count = `${String(restarted)} of ${String(voters.length)} members restarted.`;
  const isDone = ready === voters.length && ready === cluster.status?.size;
  return isDone
    ? { kind: 'succeeded', reason: 'Succeeded', message: count }
    : progressWithClusterPlan(cluster, 'Restarting', count);
}

/** Counts the members whose Pod is newer than a Restart operation, and those of them that are ready. */
function countPods(o: ObservedOperation, members: Members) {
  const found = members.flatMap(({ name }) => o.pods[name] ?? []);
  const restarted = found.filter(({ deleting, createdAt }) => !deleting && isDoneFor(o, createdAt));
  return { restarted: restarted.length, ready: restarted.filter(({ ready }) => ready).length };
}

// Restore. The rule `restore-in-place` does the work. The operation names the etcd cluster that it replaces, so it
// never does this twice.

function restoreProgress(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const done = ownRecovery(o, cluster);
  if (done === undefined)
    return whyNoRestore(o, cluster) ?? waitForOtherRestore(o, cluster) ?? restorePreparationProgress(o, cluster);
  const message =
    done.newClusterID === undefined
      ? 'The restored data replaces the old data.'
      : 'The data is restored. This ends when the cluster has settled.';
  return (
    progressAfterDataReplaced(cluster, describeRecoveredData(o.operation.spec.restore, done, cluster.status), done) ??
    progressWithClusterPlan(cluster, 'ReplacingData', message)
  );
}

/** Why a Restore operation is refused or waits. Undefined: its preconditions are met. */
const whyNoRestore = (o: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined =>
  whyOtherCluster(o, cluster) ??
  whyAuthStays(o, cluster) ??
  whyRestricted(o, cluster) ??
  whyTargetNeeded(o, cluster) ??
  (cluster.spec.storage.medium === 'Memory'
    ? refusedProgress('StorageInMemory', 'a restore needs storage.medium Disk')
    : whyInvalidRecoveryTarget(o, cluster));

/**
 * The progress while the status of the cluster is about another restore. When that one is complete, this one names an
 * old cluster ID, and is refused.
 */
function waitForOtherRestore({ operation }: ObservedOperation, { status }: EtcdCluster): OperationProgress | undefined {
  const record = status?.restore;
  const asking = operationIdentityOf(operation);
  if (record?.operation === undefined || refersToOperation(record, asking)) return undefined;
  const other = record.operation;
  const message =
    other === asking.operation
      ? 'This restore has not begun yet: the operator first discards what a deleted operation with the same name has prepared.'
      : `EtcdOperation ${other} restores its snapshot now, and this operation then changes nothing. To use this operation instead, delete ${other}.`;
  return inProgress('RestoringSnapshot', message);
}

/**
 * The progress while the snapshot is restored beside the old members. Without the cluster's other problems: they are
 * often why somebody restores.
 */
function restorePreparationProgress(o: ObservedOperation, { spec, status }: EtcdCluster): OperationProgress {
  const kept = 'The old members stay until the restored data is complete.';
  if (spec.size === 0) return inProgress('ClusterHibernated', `${kept} The restore begins when you set spec.size.`);
  const { plan } = status ?? {};
  const all = [plan, ...(plan?.also ?? [])].filter((each) => each !== undefined);
  const own = all.find(({ reason }) => isOfRestore(reason)) ?? all.find(({ reason }) => holdsBackRestore.has(reason));
  if (own === undefined) return inProgress('RestoringSnapshot', kept);
  const state = own.reason === 'InvalidSpec' ? 'The restore waits until you correct the spec.' : kept;
  const message = [state, own.message, own === plan ? plan.next : undefined, own.action]
    .filter((text) => text !== undefined)
    .join(' ');
  return {
    kind: needsPerson(o, own.reason) ? 'stalled' : 'inProgress',
    reason: own.reason,
    message,
    measured: own.progress,
  };
}

/**
 * Reasons in the cluster's plan that can hold back a restore, but can also concern something else. They count as the
 * restore's only if the plan has no reason that is certainly about it.
 */
const holdsBackRestore = new Set(['InvalidSpec', 'NewMemberStuck', 'WrongSecret', 'WaitingForCertificates']);

/**
 * Whether a Restore operation that waits for this reason needs a person to act.
 * Not yet for a missing EtcdSnapshot, which can be created a moment after the operation.
 */
const needsPerson = ({ operation: { metadata }, now }: ObservedOperation, reason: string): boolean =>
  natureOf(reason) === 'person' && !(reason === 'SnapshotNotFound' && isJustCreated(metadata?.creationTimestamp, now));

/**
 * Whether this reason in a cluster's `status.plan` concerns a restore: one about the restore, its snapshot, or a pause.
 */
const isOfRestore = (reason: string): boolean =>
  reason === 'Paused' || reason in restoreReasons || reason in snapshotReasons;
