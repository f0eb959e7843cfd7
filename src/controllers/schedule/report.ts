// The status of a schedule, from an observation and its plan. Pure.
import { dated, type Verdict } from '../../crd/conditions.ts';
import type { EtcdSnapshotScheduleStatus } from '../../crd/schema/etcdsnapshotschedule.ts';
import { retrying } from '../../values/sentence.ts';
import { rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { takenAt } from '../shared/bases.ts';
import { unrestrictedWarning } from '../shared/foreign-endpoint.ts';
import type { ObservedSchedule } from './observed.ts';
import type { SchedulePlan } from './plan.ts';
import { active, newestGood } from './snapshots.ts';

export function reportSchedule(o: ObservedSchedule, plan: SchedulePlan): EtcdSnapshotScheduleStatus {
  const { schedule, cluster, now } = o;
  const all = { ...verdicts(plan), ...unrestrictedWarning(schedule.spec.template.spec.destination, cluster) };
  return withoutUndefined<EtcdSnapshotScheduleStatus>({
    observedGeneration: schedule.metadata?.generation ?? 0,
    lastScheduleTime: lastScheduleTime(o, plan),
    ...newest(o),
    nextScheduleTime: plan.next === undefined ? undefined : rfc3339(plan.next),
    active: namesOfActive(o),
    conditions: Object.entries(all).map(([type, verdict]) => dated(schedule, now, type, verdict)),
  });
}

const lastScheduleTime = ({ schedule }: ObservedSchedule, { step, refusal }: SchedulePlan): string | undefined =>
  step?.kind === 'create' && refusal === undefined ? rfc3339(step.due) : schedule.status?.lastScheduleTime;

function newest(o: ObservedSchedule) {
  const { good, verified } = newestGood(o);
  return {
    lastSuccessfulTime: good && rfc3339(takenAt(good)),
    lastVerifiedTime: verified && rfc3339(takenAt(verified)),
    lastSnapshot: good?.metadata?.name,
  };
}

const mostActive = 32;

/** The names of unfinished snapshots. Undefined, not empty: `kubectl describe` then leaves the field out. */
function namesOfActive(o: ObservedSchedule): string[] | undefined {
  const names = active(o).map(({ metadata }) => metadata?.name ?? '');
  return names.length === 0 ? undefined : names.slice(0, mostActive);
}

function verdicts({ state, reason, message, refusal }: SchedulePlan): Record<string, Verdict> {
  const refused = refusal && { reason: refusal.code, message: retrying(refusal.message) };
  const is = (isSo: boolean): Verdict => ({ status: isSo ? 'True' : 'False', reason, message, ...refused });
  const isStalled = state === 'stalled';
  return {
    Ready: is(state === 'ready' && refusal === undefined),
    Reconciling: is(false),
    Stalled: isStalled
      ? is(true)
      : { status: 'False', reason: 'NotStalled', message: 'The operator continues by itself.' },
  };
}
