// The conditions of an EtcdCluster. Ready, Reconciling and Stalled follow kstatus, which `kubectl wait`, Flux and Argo CD use. Pure.
import { dated, type Verdict } from '../../../crd/conditions.ts';
import type { Condition, EtcdClusterStatus } from '../../../crd/schema/etcdcluster.ts';
import { natureOf, reasons } from '../../../crd/reasons.ts';
import { agentNotes } from '../../../crd/validate.ts';
import { zoneNotes } from '../../../crd/helpers/windows.ts';
import { extraGatesIn } from '../../../etcd/arguments.ts';
import { canTrace } from '../../../etcd/tracing.ts';
import { lastUntil } from '../../../values/cron.ts';
import { listed, retrying, withFullStop } from '../../../values/sentence.ts';
import { rfc3339 } from '../../../values/time.ts';
import { isRaised } from '../assess/alarms.ts';
import { isReturning } from '../assess/down.ts';
import { clusterName, isRecovering, isUnborn, latchedClusterID } from '../assess/identity.ts';
import { healthyVoters, isHealthy, presumedVoters, voterCount } from '../assess/members.ts';
import { isBehind, isOutdated, membersBehind } from '../assess/outdated.ts';
import { hasOldGoLimit, whyNotResized } from '../assess/resize.ts';
import { whyRestart } from '../assess/restart.ts';
import { followAll, isCopy } from '../assess/standby/standby.ts';
import { pathInWords, upgradePath } from '../assess/upgrade-path.ts';
import { volumeShortfall } from '../assess/volumes.ts';
import { isBeingDeleted, isHibernated, specProblems } from '../assess/wanted.ts';
import { memberArguments } from '../desired/arguments.ts';
import { replacementOf } from '../observed/standby/fence.ts';
import type { Member } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import type { ScheduleFacts } from '../observed/snapshots.ts';
import type { Plan } from '../plan.ts';
import { isOutOfReach, quorum } from '../rules/quorum/quorum.ts';
import { withHistory } from './backup.ts';
import { causeIn, isRefusedForLong, longestInSchema, short, type Failure } from './plan.ts';
import { readyToSwitch } from './standby/switch.ts';
import { conditionsOfCopy } from './standby/standby.ts';
import { warningsOf } from './warnings.ts';

export function conditions(o: Observed, plan: Plan, failure?: Failure): Condition[] {
  const backup = withHistory(o, backedUp(o));
  const now: Record<string, Verdict> = {
    ...(isRefusedForLong(o, plan, failure) ? refused(plan, failure) : headline(o, plan)),
    Available: replacementOf(o) === undefined ? available(o) : { ...replaced, status: 'False' },
    UpToDate: upToDate(o, plan),
    Degraded: degraded(o, failure),
    ...conditionsOfCopy(o, failure),
    ...readyToSwitch(o, plan),
    ...(backup === undefined ? {} : { BackedUp: backup }),
  };
  return Object.entries(now).map(([type, verdict]) => dated(o.cluster, o.now, type, verdict));
}

/**
 * Ready, Reconciling and Stalled, with the reason of `status.plan` and its short sentence from the table of reasons. `Stalled` has the cause: Flux shows
 * no plan.
 */
function headline(o: Observed, plan: Plan): Headline {
  const { kind, reason } = plan;
  const words = reason === 'InvalidSpec' ? whatIsWrong(o, plan) : reasons[reason].meaning;
  const is = (isSo: boolean, otherwise: string): Verdict => ({
    status: isSo ? 'True' : 'False',
    reason,
    message: isSo ? words : otherwise,
  });
  const isOnPurpose = kind === 'wait' && natureOf(reason) === 'purpose';
  const isReady = kind === 'settled' || (isOnPurpose && isComplete(o));
  const isMoving = kind === 'act' || (kind === 'wait' && !isOnPurpose);
  return {
    Ready: is(isReady, words),
    Reconciling: is(isMoving, 'No change is in progress.'),
    Stalled:
      kind === 'stalled'
        ? { status: 'True', reason, message: whatIsWrong(o, plan) }
        : { status: 'False', reason: 'NotStalled', message: notStalled(o, plan) },
  };
}

/** The message of the condition Stalled. It lists all mistakes in a spec, for which the message of a plan does not always have room. */
const whatIsWrong = (o: Observed, { reason, message }: Pick<Plan, 'reason' | 'message'>): string =>
  short(reason === 'InvalidSpec' ? `The spec is invalid: ${specProblems(o).join(' ')}` : message, longestInSchema);

type Headline = Record<'Ready' | 'Reconciling' | 'Stalled', Verdict>;

/** Ready, Reconciling and Stalled after Kubernetes has refused a step for a minute. The operator retries, but only a person can change the answer. */
const refused = ({ reason }: Plan, failure: Failure | undefined): Headline => ({
  Ready: { status: 'False', reason, message: reasons[reason].meaning },
  Reconciling: { status: 'False', reason, message: 'No change is in progress.' },
  Stalled: {
    status: 'True',
    reason,
    message: `Kubernetes refuses a step for more than a minute: ${withFullStop(causeIn(failure?.message ?? ''))}`,
  },
});

/** The message of Stalled=False. It promises nothing: what the operator waits for does not always come by itself. */
function notStalled(o: Observed, { kind, held }: Plan): string {
  const other = held.find((each) => each.kind === 'stalled');
  if (other !== undefined)
    return `The operator continues, but \`status.plan.also\` has a task for you. ${whatIsWrong(o, other)}`;
  if (kind !== 'settled') return '`status.plan` says what the operator does or waits for.';
  return warningsOf(o).length === 0
    ? 'You have nothing to do.'
    : 'The cluster works, but `status.plan.also` has a warning.';
}

/** Whether the members are as the spec asks: all healthy voters, all following as a standby, or none running at size 0. */
function isComplete(o: Observed): boolean {
  if (isHibernated(o)) return o.members.every((m) => m.pod === undefined);
  if (isCopy(o)) return followAll(o);
  const { size } = o.cluster.spec;
  return o.membership.known && voterCount(o) === size && healthyVoters(o).length === size;
}

const hibernated = (status: Verdict['status'], message: string): Verdict => ({ status, reason: 'Hibernated', message });

function available(o: Observed): Verdict {
  if (isHibernated(o) && healthyVoters(o).length === 0)
    return hibernated('False', 'No member runs, because the size is 0.');
  if (isRecovering(o)) return { ...recovering, status: 'False' };
  if (isUnborn(o)) return unborn;
  if (isEnding(o)) return ending;
  const lost = quorum.decide(o);
  if (lost !== undefined) {
    const { reason } = lost;
    return { status: isOutOfReach(o) ? 'Unknown' : 'False', reason, message: reasons[reason].meaning };
  }
  const serving = `${String(healthyVoters(o).length)} of ${String(voterCount(o))} voters answer.`;
  return alarmed(o, 'False') ?? closed(o) ?? { status: 'True', reason: 'QuorumServes', message: serving };
}

/** Available=False if the client Service has no member, for example until the operator has compared the data after an outage. */
const closed = ({ members }: Observed): Verdict | undefined =>
  members.some(({ pod }) => pod?.inQuorum === true)
    ? undefined
    : { status: 'False', reason: 'NoReadyMember', message: 'Clients cannot use any member yet.' };

/** The condition if the cluster has its quorum, but an alarm or a fence stops writes. */
function alarmed(o: Observed, status: Verdict['status']): Verdict | undefined {
  if (replacementOf(o) !== undefined) return { ...replaced, status };
  const reason = isRaised(o, 'CORRUPT') ? 'Corrupt' : isRaised(o, 'NOSPACE') ? 'NoSpace' : undefined;
  return reason && { status, reason, message: `etcd refuses writes. ${reasons[reason].meaning}` };
}

const replaced = { reason: 'Replaced', message: reasons.Replaced.meaning };
const recovering = { reason: 'Recovering', message: 'Clients wait until the first member has its data back.' };
const unborn: Verdict = {
  status: 'False',
  reason: 'NotBootstrapped',
  message: 'The cluster is being created.',
};

/** Whether the cluster or its namespace is being deleted, and quorum is gone. Members end one after another then, so that is no alarm. */
const isEnding = (o: Observed): boolean => (isBeingDeleted(o) || o.isNamespaceEnding === true) && !o.membership.known;
const ending: Verdict = { status: 'False', reason: 'Deleting', message: 'The cluster is being deleted.' };

function upToDate(o: Observed, plan: Plan): Verdict {
  const behind = membersBehind(o);
  if (behind.length > 0) return withFallback(whyBehind(o, plan, behind), whyNotResized(o, behind));
  const small = presumedVoters(o).filter((m) => volumeShortfall(o, m) !== undefined);
  if (small.length > 0) return no('EarlierVolume', `The volumes of ${namesOf(small)} differ from the spec.`);
  const returning = o.members.filter((m) => isReturning(o, m));
  if (returning.length > 0) return no('RollingOut', `${namesOf(returning)} has restarted and is coming back.`);
  if (isHibernated(o) && isComplete(o)) return hibernated('True', 'No member runs. Members start with this spec.');
  if (!o.membership.known && latchedClusterID(o) !== undefined)
    return { status: 'Unknown', reason: 'MembershipUnknown', message: 'The operator cannot read the membership list.' };
  const [has, wants] = [voterCount(o), o.cluster.spec.size];
  if (has !== wants)
    return no('SizeDiffers', `The cluster has ${String(has)} voters, and the spec asks for ${String(wants)}.`);
  return {
    status: 'True',
    reason: 'SpecRuns',
    message: [
      'All members have the current spec.',
      ...unsupported(o),
      ...oldGoLimits(o),
      ...zoneNotes(o.cluster.spec),
      ...agentNotes(o.cluster.spec),
    ].join(' '),
  };
}

const no = (reason: string, message: string): Verdict => ({ status: 'False', reason, message });

/** Adds why the change needs new Pods instead of an in-place resize. */
const withFallback = (verdict: Verdict, why: string | undefined): Verdict =>
  why === undefined
    ? verdict
    : { ...verdict, message: `${verdict.message} The change needs new Pods, because ${why}.` };

function oldGoLimits({ members }: Observed): readonly string[] {
  const old = members.filter(({ pod }) => hasOldGoLimit(pod));
  return old.length === 0 ? [] : [`Until a restart, GOMEMLIMIT follows the earlier memory limit in ${namesOf(old)}.`];
}

/** UpToDate=False, with the reason why these members lack the current spec. */
function whyBehind(o: Observed, plan: Plan, behind: readonly Member[]): Verdict {
  if ([plan, ...plan.held].some(({ reason }) => reason === 'WaitingForWindow'))
    return no('WaitingForWindow', [reasons.WaitingForWindow.meaning, ...zoneNotes(o.cluster.spec)].join(' '));
  const path = upgradePath(o);
  if (path !== undefined) return no('EarlierVersion', `${pathInWords(path)}. Not changed yet: ${namesOf(behind)}.`);
  if (!behind.some((m) => isOutdated(o, m)))
    return no('RollingOut', `Restarting with the current spec: ${namesOf(behind)}.`);
  if (!behind.some((m) => isBehind(o, m))) return no('RestartAsked', whyRestart(o, behind));
  return no('EarlierSpec', `Without the current spec or settings of the operator: ${namesOf(behind)}.`);
}

const namesOf = (members: readonly Member[]): string => listed(members.map(({ name }) => name));

/** Notes on settings of the spec that the running version of etcd does not have. */
function unsupported(o: Observed): readonly string[] {
  const member = o.members.find((m) => m.latch.version !== undefined);
  if (member?.latch.version === undefined) return [];
  const input = { cluster: clusterName(o), spec: o.cluster.spec, member: member.name, version: member.latch.version };
  const { unsupported: lacking, variables } = memberArguments(input);
  const isUntraced = input.spec.etcd.tracing !== undefined && !canTrace(input.version);
  const tracing = isUntraced ? [`etcd ${input.version} sends no spans: etcd.tracing needs 3.5.`] : [];
  return [...lacking, ...tracing, ...gatesToCome(o, extraGatesIn(variables))];
}

/** A note on members that lack feature gates, which an earlier operator has left out. No member restarts only because the operator is new. */
function gatesToCome(o: Observed, gates: readonly string[]): readonly string[] {
  const without = o.members.filter(
    ({ ticket }) => ticket !== undefined && gates.some((gate) => !extraGatesIn(ticket.data).includes(gate)),
  );
  if (without.length === 0) return [];
  return [`The feature gates for etcd.extraArgs reach ${namesOf(without)} with the next restart.`];
}

/** The condition Degraded. It only names unhealthy members: `status.members` says what is wrong with each. */
function degraded(o: Observed, failure: Failure | undefined): Verdict {
  const sick = presumedVoters(o).filter((m) => !isHealthy(m));
  const unhealthy = sick.length === 0 ? [] : [`Not healthy: ${namesOf(sick)}.`];
  if (failure?.degrades === true)
    return { status: 'True', reason: failure.reason, message: [retrying(failure.message), ...unhealthy].join(' ') };
  if (isHibernated(o)) return hibernated('False', 'No member runs, because the size is 0.');
  if (isRecovering(o)) return { ...recovering, status: 'True' };
  if (isUnborn(o)) return unborn;
  if (isEnding(o)) return ending;
  if (sick.length > 0) return { status: 'True', reason: 'MembersUnhealthy', message: unhealthy.join('') };
  return alarmed(o, 'True') ?? { status: 'False', reason: 'AllHealthy', message: allHealthy(o) };
}

/** The message of Degraded=False. Of voters that another tool added, the operator knows only the entry in the membership list. */
const allHealthy = (o: Observed): string =>
  o.foreign.some((m) => !m.isLearner)
    ? 'All voters that this operator created are healthy. The others are unknown.'
    : 'All voters are healthy.';

// Whether the schedules of a cluster take their snapshots.
// Danger avoided: snapshots have failed for weeks, and everybody notices when one is needed.

/** The condition BackedUp for the snapshot schedules: each must have a recent snapshot. Undefined without a schedule. */
export function backedUp({ now, schedules = [] }: Observed): Verdict | undefined {
  if (schedules.length === 0) return undefined;
  const rejected = schedules.find(({ isRejected }) => isRejected);
  if (rejected !== undefined) return whyRejected(rejected);
  const late = schedules.find((schedule) => isLate(schedule, now));
  if (late !== undefined) return whyLate(late);
  return { status: 'True', reason: 'SnapshotsOnTime', message: 'Each schedule has a recent snapshot of this cluster.' };
}

/**
 * The last snapshot is older than twice the time between the last two runs. After the last run, a snapshot is never too old: a schedule can
 * leave out weekends.
 */
function isLate({ schedule, timeZone, lastSnapshot }: ScheduleFacts, now: number): boolean {
  const [last, before] = lastUntil(schedule, timeZone, now, 2);
  if (lastSnapshot === undefined || last === undefined || before === undefined) return true;
  return lastSnapshot.at < last && now - lastSnapshot.at > 2 * (last - before);
}

const whyRejected = ({ name }: ScheduleFacts): Verdict => ({
  status: 'False',
  reason: 'VerificationFailed',
  message: `The newest snapshot has other data than the cluster. The status of EtcdSnapshotSchedule ${name} says which one.`,
});

function whyLate({ name, lastSnapshot }: ScheduleFacts): Verdict {
  const where = `The status of EtcdSnapshotSchedule ${name} says why.`;
  if (lastSnapshot === undefined)
    return { status: 'False', reason: 'NoSnapshot', message: `No good snapshot of this cluster exists. ${where}` };
  const message = `The last good snapshot is from ${rfc3339(lastSnapshot.at)}. ${where}`;
  return { status: 'False', reason: 'SnapshotTooOld', message };
}

/** `status.lastSnapshot`: the newest snapshot of all schedules. */
export function lastSnapshot({ schedules = [] }: Observed): EtcdClusterStatus['lastSnapshot'] {
  const [newest] = schedules.flatMap(({ lastSnapshot }) => lastSnapshot ?? []).toSorted((a, b) => b.at - a.at);
  return newest && { name: newest.name, time: rfc3339(newest.at) };
}
