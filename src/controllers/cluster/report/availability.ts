// The conditions that say what clients get: Available, WritesStopped and Degraded. Pure.
import { buildCondition, type ConditionState } from '../../../crd/conditions.ts';
import { availableConditionOf } from '../../../crd/helpers/recovery.ts';
import { reasons } from '../../../crd/reasons.ts';
import type { Condition } from '../../../crd/schema/etcdcluster.ts';
import { retryingMessage } from '../../../values/sentence.ts';
import { rfc3339 } from '../../../values/time.ts';
import { isAnnouncingVoter } from '../assess/announcement.ts';
import { lacksEndpoint } from '../assess/diagnosis/clients.ts';
import { isRecovering, isBeforeBootstrap } from '../assess/identity.ts';
import { isAlarmRaised } from '../assess/integrity/alarms.ts';
import { healthyVoters, isHealthy, presumedVoters, voterCount } from '../assess/members.ts';
import { isStoppedForRemoval } from '../assess/membership/removal-stop.ts';
import { hasRoutedMember, lastinglyUnreadyVoters } from '../assess/serving.ts';
import { isClusterBeingDeleted, isHibernated, wantedSize } from '../assess/wanted.ts';
import type { Observed } from '../observed/observed.ts';
import { replacementOf } from '../observed/standby/fence.ts';
import type { Plan } from '../plan.ts';
import { slownessOf } from '../rules/degraded/degraded.report.ts';
import { quorumOutageOf } from '../rules/outages/quorum.rule.ts';
import { conditionOf, formatAllNames, isStuckWithFewerVoters } from './health.ts';
import type { ReportedFailure } from './plan.ts';

/** The condition Available: whether clients can read and write now. */
export function availableCondition(o: Observed): ConditionState {
  if (replacementOf(o) !== undefined) return { ...replacedCause, status: 'False' };
  if (isHibernated(o) && healthyVoters(o).length === 0) return hibernatedCondition;
  if (isRecovering(o)) return { ...recoveringCause, status: 'False' };
  if (isBeforeBootstrap(o)) return notBootstrappedCondition;
  if (isShuttingDown(o)) return deletingCondition;
  const outage = quorumOutageOf(o);
  if (outage !== undefined) {
    const { reason } = outage.verdict;
    return conditionOf(outage.state === 'operatorCutOff' ? 'Unknown' : 'False', reason, reasons[reason].meaning);
  }
  return alarmCondition(o, 'False') ?? clientServiceCondition(o);
}

/** Available with a quorum: False if the client Service has no member, whatever the cause. */
const clientServiceCondition = (o: Observed): ConditionState =>
  hasRoutedMember(o)
    ? conditionOf(
        'True',
        'QuorumServes',
        `${String(healthyVoters(o).length)} of ${String(voterCount(o))} voters answer.`,
      )
    : conditionOf('False', 'NoReadyMember', `${describeEmptyService(o)}, so clients cannot connect.`);

const describeEmptyService = (o: Observed): string =>
  o.members.some((m) => lacksEndpoint(o, m)) ? 'No Ready member is in the EndpointSlices' : 'No member is Ready';

/** The condition if the cluster has its quorum, but an alarm or a fence stops writes. */
function alarmCondition(o: Observed, status: ConditionState['status']): ConditionState | undefined {
  if (replacementOf(o) !== undefined) return { ...replacedCause, status };
  const reason = isAlarmRaised(o, 'CORRUPT') ? 'Corrupt' : isAlarmRaised(o, 'NOSPACE') ? 'NoSpace' : undefined;
  return reason && { status, reason, message: `etcd refuses writes. ${reasons[reason].meaning}` };
}

/** Reason and message of conditions after another cluster has taken over from this one. */
const replacedCause = { reason: 'Replaced', message: reasons.Replaced.meaning };
/** Reason and message of conditions while the first member gets its data back in a recovery. */
const recoveringCause = { reason: 'Recovering', message: 'Clients wait until the first member has its data back.' };
/** The state of Available and Degraded while the cluster is being created. */
const notBootstrappedCondition = conditionOf('False', 'NotBootstrapped', 'The cluster is not created yet.');

const hibernatedCondition = conditionOf('False', 'Hibernated', 'No member runs, because the size is 0.');

/**
 * Whether the cluster or its namespace is being deleted, and quorum is gone. Members end one after another then, so
 * that is no alarm.
 */
const isShuttingDown = (o: Observed): boolean =>
  (isClusterBeingDeleted(o) || o.isNamespaceEnding === true) && !o.membership.known;
/** The state of Available and Degraded while a deleted cluster shuts down. */
const deletingCondition = conditionOf('False', 'Deleting', 'The cluster is being deleted.');

/**
 * The reasons of Available=False that do not mark the end of writes. Open connections outlast the readiness of a Pod,
 * slow members can commit, a full database accepts deletions, and the last two clusters have not served yet.
 */
const reasonsWithoutStop = ['NoReadyMember', 'MembersSlow', 'NoSpace', 'NotBootstrapped', 'Standby'];

const stopsWrites = (available: ConditionState | undefined): boolean =>
  available?.status === 'False' && !reasonsWithoutStop.includes(available.reason);

/** A restore is final before the old members stop, and Kubernetes can refuse to stop them. */
const hasOldQuorum = (o: Observed): boolean => isRecovering(o) && o.members.some(isHealthy);

/**
 * Adds the condition WritesStopped during an outage. Its time is that of the loss of quorum, also if clients were locked
 * out before. If the stored status lacks it, the time begins anew, which is the safe side for a restore.
 *
 * The time of Available begins anew too whenever writes stop or resume. So it tells one outage from the next.
 */
export function withWritesStopped(o: Observed, conditions: readonly Condition[]): Condition[] {
  return conditions.flatMap((available) => {
    if (available.type !== 'Available') return available;
    const hasChanged = stopsWrites(available) !== stopsWrites(availableConditionOf(o.cluster.status));
    const dated = hasChanged ? { ...available, lastTransitionTime: rfc3339(o.now) } : available;
    if (!stopsWrites(available) || available.reason === 'Hibernated' || hasOldQuorum(o)) return dated;
    const stopped = conditionOf('True', available.reason, 'No quorum confirms writes, also not over open connections.');
    return [dated, buildCondition(o.cluster, o.now, 'WritesStopped', stopped)];
  });
}

/** The condition Degraded. It only names unhealthy members: `status.members` says what is wrong with each. */
export function degradedCondition(o: Observed, plan: Plan, failure: ReportedFailure | undefined): ConditionState {
  const sick = presumedVoters(o).filter((m) => !isHealthy(m) && !isAnnouncingVoter(o, m) && !isStoppedForRemoval(o, m));
  const unhealthy = sick.length === 0 ? [] : [`Not healthy: ${formatAllNames(sick)}.`];
  if (failure?.degrades === true)
    return conditionOf('True', failure.reason, [retryingMessage(failure.message), ...unhealthy].join(' '));
  if (isHibernated(o)) return hibernatedCondition;
  if (isRecovering(o)) return { ...recoveringCause, status: 'True' };
  if (isBeforeBootstrap(o)) return notBootstrappedCondition;
  if (isShuttingDown(o)) return deletingCondition;
  if (sick.length > 0) return { status: 'True', reason: 'MembersUnhealthy', message: unhealthy.join('') };
  return alarmCondition(o, 'True') ?? missingVotersCondition(o, plan);
}

/** Degraded while no voter has failed: True if some stay unready, or are missing. */
function missingVotersCondition(o: Observed, plan: Plan): ConditionState {
  const unready = lastinglyUnreadyVoters(o);
  if (unready.length > 0) return conditionOf('True', 'MembersNotReady', `Not Ready: ${formatAllNames(unready)}.`);
  if (voterCount(o) === 2 || !isStuckWithFewerVoters(o, plan)) return healthyVotersCondition(o);
  const message = `The cluster is stuck with ${String(voterCount(o))} of ${String(wantedSize(o))} voters. \`status.plan\` says why.`;
  return conditionOf('True', 'TooFewVoters', message);
}

/**
 * Degraded while all voters work: True if they are slow, or only two. With a large database, a third needs minutes
 * to copy it.
 */
function healthyVotersCondition(o: Observed): ConditionState {
  const slow = slownessOf(o);
  if (slow !== undefined) return { status: 'True', reason: slow.reason, message: slow.message };
  if (voterCount(o) === 2)
    return conditionOf('True', 'TwoVoters', 'Writes stop if any voter fails: the cluster has only two.');
  if (o.members.some((m) => isStoppedForRemoval(o, m)))
    return conditionOf('False', 'StoppingVoter', 'No voter has failed, but one is stopped for its removal.');
  return o.members.some((m) => isAnnouncingVoter(o, m))
    ? conditionOf('False', 'WaitingForMembers', 'No voter has failed, but a new one serves no clients yet.')
    : conditionOf('False', 'AllHealthy', allHealthyMessage(o));
}

/**
 * The message of Degraded=False. Of voters that another tool added, the operator knows only the entry in the membership
 * list.
 */
const allHealthyMessage = (o: Observed): string =>
  o.foreign.some((m) => !m.isLearner)
    ? 'All voters that this operator created are healthy. The others are unknown.'
    : 'All voters are healthy.';
