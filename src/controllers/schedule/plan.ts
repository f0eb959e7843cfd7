// The plan for a schedule: what to create or delete now, and what the status says. Pure.
import { hasFailedVerification } from '../../crd/helpers/snapshot-facts.ts';
import { isStandbyBeforeTakeover } from '../../crd/helpers/standby-takeover.ts';
import { messages, readAsUTC } from '../../crd/schema/messages.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { isReason, reasons, type Reason } from '../../crd/reasons.ts';
import { isValidSchedule, isKnownTimeZone } from '../../crd/helpers/windows.ts';
import type { KubeError } from '../../errors.ts';
import { previousCronTimes, nextCronTime } from '../../values/cron.ts';
import { durationMs } from '../../values/duration.ts';
import { latestPastTime, timeSince, isCreatedAfter, isMachineZone, parseTimeMs } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { restrictionsOf, violationOf } from '../../crd/helpers/destination-policy.ts';
import { retentionStep, type RetentionStep } from '../shared/retention.ts';
import { destinationOf, hasLostClaim, nextClaimOf } from './claims.ts';
import type { ObservedSchedule } from './observed.ts';
import { minuteMs, nameTimeOf } from './run-names.ts';
import { scheduledSnapshotName } from './snapshot-of.ts';
import {
  activeSnapshots,
  lastFinishedSnapshot,
  newestGoodSnapshots,
  findOutdatedSnapshot,
  findUnmarkedMisdated,
  snapshotsToDelete,
  activeSnapshotProblem,
} from './snapshots.ts';

/** The next write for a schedule. Times are milliseconds since the epoch. */
export type ScheduleStep =
  | { readonly kind: 'create'; readonly due: number; readonly nameTime: number }
  | { readonly kind: 'mark'; readonly snapshot: EtcdSnapshot; readonly seenAt: number }
  | { readonly kind: 'correct'; readonly snapshot: EtcdSnapshot }
  | RetentionStep;

export interface SchedulePlan {
  /** `reconciling`: the running snapshot has a problem that usually ends by itself. `stalled`: a person must act. */
  readonly state: 'ready' | 'reconciling' | 'stalled';
  readonly reason: Reason;
  readonly message: string;
  /** When the next snapshot is due, in milliseconds since the epoch. */
  readonly next?: number;
  readonly step?: ScheduleStep;
  /** Why Kubernetes has refused the step. */
  readonly refusal?: KubeError;
}

export function planSchedule(o: ObservedSchedule): SchedulePlan {
  const plan = planByState(o);
  // Removes the mark of an interrupted retention, also if the schedule deletes nothing now.
  const step = plan.step ?? retentionStep(o.now, o.snapshots);
  return step === undefined ? plan : { ...plan, step };
}

function planByState(o: ObservedSchedule): SchedulePlan {
  const { spec } = o.schedule;
  if (o.isNamespaceEnding === true) return { state: 'ready', ...withStandardMessage('NamespaceDeleting') };
  const problem = specProblemOf(o);
  if (problem !== undefined) return { state: 'stalled', reason: 'InvalidSchedule', message: problem };
  if (o.cluster === undefined) {
    const namespace = o.schedule.metadata?.namespace ?? '';
    const message = `Namespace ${namespace} has no EtcdCluster ${spec.clusterName} (spec.clusterName). The operator deletes no snapshots.`;
    return { state: 'stalled', reason: 'ClusterNotFound', message };
  }
  const rest = spec.suspend ? withStandardMessage('Suspended') : whyNoData(o.cluster);
  if (rest !== undefined)
    return { state: 'ready', ...rest, ...withoutUndefined<Pick<SchedulePlan, 'step'>>({ step: markStep(o) }) };
  return planIfRestricted(o, o.cluster) ?? withZoneAdvice(o, planActiveSchedule(o));
}

/**
 * Stalls a schedule whose template the cluster's restrictions forbid. Each EtcdSnapshot would be refused too; this
 * tells at once, not at the next run.
 */
function planIfRestricted({ schedule }: ObservedSchedule, cluster: EtcdCluster): SchedulePlan | undefined {
  const violation = violationOf(restrictionsOf(cluster), schedule.spec.template.spec);
  if (violation === undefined) return undefined;
  const message = `The schedule takes and deletes no snapshots: ${violation.cause}. Remove spec.template.spec.${violation.field}.`;
  return { state: 'stalled', reason: 'DestinationRestricted', message };
}

/** Adds advice to the plan's message if the schedule's time zone stands for the machine's own, which is read as UTC. */
function withZoneAdvice({ schedule }: ObservedSchedule, plan: SchedulePlan): SchedulePlan {
  const { timeZone = 'UTC' } = schedule.spec;
  return isMachineZone(timeZone) ? { ...plan, message: `${plan.message} ${readAsUTC('timeZone', timeZone)}` } : plan;
}

/** Why a schedule takes no snapshots of this cluster: it is hibernated, or a standby. */
function whyNoData(
  cluster: NonNullable<ObservedSchedule['cluster']>,
): Pick<SchedulePlan, 'reason' | 'message'> | undefined {
  if (cluster.spec.size === 0) return withStandardMessage('Hibernated');
  const message = 'The cluster is a standby (spec.standby). The schedule takes snapshots after the takeover.';
  return isStandbyBeforeTakeover(cluster) ? { reason: 'Following', message } : undefined;
}

/**
 * Why a schedule's spec is invalid although admission has let it through: a day that never comes, or a time zone that
 * this operator does not know.
 */
function specProblemOf({ schedule: { spec } }: ObservedSchedule): string | undefined {
  if (!isValidSchedule(spec.schedule)) return messages.scheduleForm;
  return isKnownTimeZone(spec.timeZone) ? undefined : messages.scheduleTimeZone;
}

function planActiveSchedule(o: ObservedSchedule): SchedulePlan {
  const { schedule, timeZone = 'UTC' } = o.schedule.spec;
  const replacement = runForNewClaim(o);
  const next = replacement !== undefined && replacement > o.now ? replacement : nextCronTime(schedule, timeZone, o.now);
  const health = { ...healthOf(o), ...(next === undefined ? {} : { next }) };
  const due = replacement === o.now ? replacement : dueRun(o);
  const step = nextStep(o, due);
  if (step !== undefined) return { ...health, step };
  if (due === undefined || activeSnapshotProblem(o) !== undefined) return health;
  return { state: 'ready', ...withStandardMessage('WaitingForSnapshot'), next: due };
}

/** A schedule's next write: corrects an outdated snapshot, creates the one that is due, or marks or deletes one. */
function nextStep(o: ObservedSchedule, due: number | undefined): ScheduleStep | undefined {
  const outdated = findOutdatedSnapshot(o);
  if (outdated !== undefined) return { kind: 'correct', snapshot: outdated };
  return createStep(o, due) ?? markStep(o) ?? deleteStep(o);
}

function createStep(o: ObservedSchedule, due: number | undefined): ScheduleStep | undefined {
  if (due === undefined) return undefined;
  const [running] = activeSnapshots(o);
  const nameTime = nameTimeOf(o, due);
  return running === undefined || isOfRun(o, running, nameTime) ? { kind: 'create', due, nameTime } : undefined;
}

function markStep(o: ObservedSchedule): ScheduleStep | undefined {
  const snapshot = findUnmarkedMisdated(o);
  return snapshot && { kind: 'mark', snapshot, seenAt: o.now };
}

/** Deletes an expired snapshot, also while a run waits: on a full volume, the running snapshot needs that space. */
function deleteStep(o: ObservedSchedule): ScheduleStep | undefined {
  const [old] = snapshotsToDelete(o);
  return old === undefined || isDeleting(o) ? undefined : retentionStep(o.now, o.snapshots, old);
}

/**
 * Whether a recent deletion of one of the schedule's snapshots still runs.
 * A Pod deletes the data of each snapshot, so there is one at a time. If a store refuses that, the others do not wait
 * for long.
 */
const isDeleting = ({ now, deleting = [] }: ObservedSchedule): boolean =>
  deleting.some(({ metadata }) => timeSince(now, parseTimeMs(metadata?.deletionTimestamp ?? '')) < deletionWaitMs);

/** How long the deletion of one snapshot holds up that of the next. */
const deletionWaitMs = 30_000;

/**
 * Whether the EtcdSnapshot has the name of the schedule's run at `due`.
 * Then an operator created it, and stopped before it wrote the status. The next attempt to create it ends the run.
 */
const isOfRun = ({ schedule }: ObservedSchedule, { metadata }: EtcdSnapshot, due: number): boolean =>
  metadata?.name === scheduledSnapshotName(schedule.metadata?.name ?? '', due);

/** The newest run that has no snapshot yet. Earlier ones are left out, and so is one that would start too late. */
function dueRun(o: ObservedSchedule): number | undefined {
  const { spec } = o.schedule;
  const [newest = 0] = previousCronTimes(spec.schedule, spec.timeZone ?? 'UTC', o.now, 1);
  const beginning = immediateRun(o);
  if (beginning !== undefined) return Math.max(newest, beginning);
  const isInTime = o.now - newest <= durationMs(spec.startingDeadline);
  return isInTime && newest > (lastRun(o) ?? latestPastTime(o.now, createdAt(o))) ? newest : undefined;
}

/**
 * The time of the run that `spec.immediate` asks for: after the schedule's creation, and after a restore, whose new
 * etcd cluster has no snapshot yet.
 */
function immediateRun(o: ObservedSchedule): number | undefined {
  const { spec, status } = o.schedule;
  if (!spec.immediate) return undefined;
  if (status?.lastScheduleTime === undefined) return firstFreeRun(o, createdAt(o));
  const restoredAt = latestPastTime(o.now, parseTimeMs(o.cluster?.status?.bootstrap?.startTime ?? ''));
  const isNew = restoredAt > parseTimeMs(status.lastScheduleTime) && newestGoodSnapshots(o).good === undefined;
  return isNew ? restoredAt : undefined;
}

/**
 * The time of the run that replaces lost snapshots, once, after their PVC was created again: now, or in the next minute
 * if the name for this one is taken.
 */
function runForNewClaim(o: ObservedSchedule): number | undefined {
  const claim = nextClaimOf(o);
  if (typeof claim !== 'object' || newestGoodSnapshots(o).good !== undefined) return undefined;
  if ((lastRun(o) ?? 0) >= latestPastTime(o.now, claim.createdAt) || !o.snapshots.some((each) => hasLostClaim(o, each)))
    return undefined;
  return o.snapshots.some((each) => isOfRun(o, each, o.now)) ? o.now - (o.now % minuteMs) + minuteMs : o.now;
}

/**
 * The first minute from `due` on whose name for a scheduled snapshot is free.
 * A deleted schedule with the same name can have used it, for a snapshot with another spec.
 */
function firstFreeRun(o: ObservedSchedule, due: number): number {
  const isOlder = ({ metadata }: EtcdSnapshot): boolean =>
    isCreatedAfter(createdAt(o), parseTimeMs(metadata?.creationTimestamp ?? ''));
  const isTaken = o.snapshots.some((snapshot) => isOfRun(o, snapshot, due) && isOlder(snapshot));
  return isTaken ? firstFreeRun(o, due - (due % minuteMs) + minuteMs) : due;
}

/** When the schedule was created, in milliseconds since the epoch. */
const createdAt = ({ schedule: { metadata } }: ObservedSchedule): number =>
  parseTimeMs(metadata?.creationTimestamp ?? '');

/**
 * The time of a schedule's last run, unless it is in the future: a clock that was wrong for a while must not stop the
 * schedule until that time comes.
 */
function lastRun({ now, schedule: { status } }: ObservedSchedule): number | undefined {
  const last = parseTimeMs(status?.lastScheduleTime ?? '');
  return last <= now ? last : undefined;
}

/** The state of a schedule, by its destination, its running snapshot, and its last finished one. */
const healthOf = (o: ObservedSchedule): SchedulePlan =>
  destinationProblemOf(o) ?? runningProblemOf(o) ?? lastResultOf(o);

/** The problem of the running snapshot. The operator still tries, so its next attempt follows a correction. */
function runningProblemOf(o: ObservedSchedule): SchedulePlan | undefined {
  const problem = activeSnapshotProblem(o);
  if (problem === undefined) return undefined;
  const { reason, message, isLasting } = problem;
  return {
    state: isLasting ? 'stalled' : 'reconciling',
    reason: isReason(reason) ? reason : 'SnapshotFailed',
    message,
  };
}

function lastResultOf(o: ObservedSchedule): SchedulePlan {
  const last = lastFinishedSnapshot(o);
  if (last?.status?.result !== 'Failed')
    return { state: 'ready', ...withStandardMessage('Scheduled'), ...missingSnapshotNotice(o) };
  const reason = hasFailedVerification(last) ? 'VerificationFailed' : 'SnapshotFailed';
  const why = last.status.message ?? reasons[reason].meaning;
  return { state: 'stalled', reason, message: `EtcdSnapshot ${last.metadata?.name ?? ''}: ${why}` };
}

/** Stalls if the next snapshot has no destination. Otherwise only the next run would tell, and that is often at night. */
function destinationProblemOf(o: ObservedSchedule): SchedulePlan | undefined {
  const destination = destinationOf(o);
  const { claimName = '' } = destination?.volumeClaim ?? {};
  if (destination !== undefined && nextClaimOf(o) !== 'Gone') return undefined;
  const message =
    destination === undefined
      ? 'The next snapshot has no destination. Set `template.spec.destination`, or `backup.destination` in the EtcdCluster.'
      : `No snapshot can be stored: the PVC ${claimName} does not exist, or is being deleted. Create it, or correct \`claimName\`.`;
  return { state: 'stalled', reason: 'NoDestination', message };
}

/**
 * A message if this cluster has no good snapshot: earlier ones are possibly of another. The cluster's condition
 * BackedUp sends people here.
 */
const missingSnapshotNotice = (o: ObservedSchedule): Partial<SchedulePlan> =>
  newestGoodSnapshots(o).good === undefined ? { message: noSnapshotMessage } : {};

const noSnapshotMessage =
  'This cluster has no good EtcdSnapshot: none was taken yet, or they were deleted. The operator takes the next one on schedule. `kubectl etcdc backups` lists what the store has.';

/** A condition reason, with its documented meaning as the message. */
const withStandardMessage = (reason: Reason) => ({ reason, message: reasons[reason].meaning });
