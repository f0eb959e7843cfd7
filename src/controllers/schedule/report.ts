// The status of a schedule, from an observation and its plan. Pure.
import { snapshotTakenAt } from '../../crd/helpers/snapshot-facts.ts';
import { type ConditionState, buildCondition } from '../../crd/conditions.ts';
import { healthConditions, type HealthConditions } from '../../crd/health.ts';
import type { EtcdSnapshotScheduleStatus } from '../../crd/schema/etcdsnapshotschedule.ts';
import { retryingMessage } from '../../values/sentence.ts';
import { sinceOrNow, rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { isMisdated } from '../shared/bases.ts';
import { deletionFailureOf } from '../../crd/helpers/failing-deletions.ts';
import { foreignEndpointWarningIfUnrestricted } from '../shared/foreign-endpoint.ts';
import type { ObservedSchedule } from './observed.ts';
import type { SchedulePlan } from './plan.ts';
import { activeSnapshots, newestGoodSnapshots } from './snapshots.ts';

export function reportSchedule(o: ObservedSchedule, plan: SchedulePlan): EtcdSnapshotScheduleStatus {
  const { schedule, cluster, now } = o;
  const all = {
    ...conditionsOf(plan),
    ...foreignEndpointWarningIfUnrestricted(schedule.spec.template.spec.destination, cluster),
    ...misdatedSnapshotWarning(o),
    ...failingDeletionsWarning(o),
  };
  return withoutUndefined<EtcdSnapshotScheduleStatus>({
    observedGeneration: schedule.metadata?.generation ?? 0,
    lastScheduleTime: lastScheduleTime(o, plan),
    ...lastSnapshotFields(o),
    nextScheduleTime: plan.next === undefined ? undefined : rfc3339(plan.next),
    active: namesOfActive(o),
    conditions: Object.entries(all).map(([type, verdict]) => buildCondition(schedule, now, type, verdict)),
  });
}

/** The condition ClockSkew, while one of the schedule's snapshots is dated in the future. */
function misdatedSnapshotWarning({ snapshots, now }: ObservedSchedule): { readonly ClockSkew?: ConditionState } {
  const misdated = snapshots.find((snapshot) => isMisdated(snapshot, now));
  if (misdated === undefined) return {};
  const message = `EtcdSnapshot ${misdated.metadata?.name ?? ''} stays, and does not count: it has the future date ${rfc3339(snapshotTakenAt(misdated))}. If the clocks are right now, you can delete it.`;
  return { ClockSkew: { status: 'True', reason: 'ClockSkew', message } };
}

/** The condition DeletionFailing, with the newest failure. The schedule stays Ready: it goes on taking snapshots. */
function failingDeletionsWarning({ deleting = [] }: ObservedSchedule): { readonly DeletionFailing?: ConditionState } {
  const failures = deleting.flatMap((snapshot) => {
    const failure = deletionFailureOf(snapshot);
    return failure === undefined ? [] : [{ ...failure, name: snapshot.metadata?.name ?? '' }];
  });
  const last = failures.toSorted((a, b) => a.time.localeCompare(b.time)).at(-1);
  if (last === undefined) return {};
  const count = failures.length === 1 ? '1 deletion fails' : `${String(failures.length)} deletions fail`;
  const message = `Old data stays in the store: ${count}. EtcdSnapshot ${last.name}: ${last.message} Fix that, or set \`deletionPolicy\` to Retain in the EtcdSnapshots and in the template.`;
  return { DeletionFailing: { status: 'True', reason: last.reason, message } };
}

/**
 * `status.lastScheduleTime` of a schedule: when the run was due that this plan creates, or else the earlier value. A
 * time in the future would cancel the run of that date.
 */
function lastScheduleTime({ schedule, now }: ObservedSchedule, { step, refusal }: SchedulePlan): string | undefined {
  if (step?.kind === 'create' && refusal === undefined) return rfc3339(step.due);
  const before = schedule.status?.lastScheduleTime;
  return before && sinceOrNow(before, now);
}

function lastSnapshotFields(o: ObservedSchedule) {
  const { good, verified } = newestGoodSnapshots(o);
  return {
    lastSuccessfulTime: good && rfc3339(snapshotTakenAt(good)),
    lastVerifiedTime: verified && rfc3339(snapshotTakenAt(verified)),
    lastSnapshot: good?.metadata?.name,
    earlierClusterID: good?.status?.earlierClusterID,
  };
}

const maxActiveNames = 32;

/** The names of unfinished snapshots. Undefined, not empty: `kubectl describe` then leaves the field out. */
function namesOfActive(o: ObservedSchedule): string[] | undefined {
  const names = activeSnapshots(o).map(({ metadata }) => metadata?.name ?? '');
  return names.length === 0 ? undefined : names.slice(0, maxActiveNames);
}

function conditionsOf({ state, reason, message, refusal }: SchedulePlan): HealthConditions {
  const notStalled = 'The operator continues by itself.';
  return refusal === undefined
    ? healthConditions(state, { reason, message }, notStalled)
    : healthConditions('stalled', { reason: refusal.code, message: retryingMessage(refusal.message) });
}
