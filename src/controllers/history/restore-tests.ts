// After each run of a schedule with `verify: Restore`, a Pod restores the last hours of the continuous backup. Its
// result is published, and then the Pod is deleted. No EtcdSnapshot depends on the result. Pure.
// Danger avoided: everybody trusts a continuous backup that cannot be restored, or that has other data.
import type { EtcdSnapshotSchedule } from '../../crd/schema/etcdsnapshotschedule.ts';
import type { RestoreTestStatus } from '../../crd/schema/history.ts';
import type { Pod } from '../../kube/objects.ts';
import { hash } from '../../values/hash.ts';
import { latestPastTime, timeSince, parseTimeMs, rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import type { PodVariants } from '../agent-pod/pod.ts';
import { lastReportedBackup } from './known.ts';
import type { ObservedHistory } from './observed.ts';
import { objectIdentityOf } from './recorder-pod.ts';
import { buildRestoreTestPods } from './restore-test-pod.ts';
import {
  failedRestoreTestOutcome,
  missingKeyOutcome,
  restoreTestOutcomeOf,
  type RestoreTestOutcome,
} from './restore-test-result.ts';

export type RestoreTestStep =
  | ({ readonly kind: 'CreateRestoreTest' } & PodVariants)
  | { readonly kind: 'DeleteRestoreTest'; readonly pod: Pod };

/** Plans to delete the Pods of finished restore tests, and to create one for a test that is due. */
export function restoreTestSteps(o: ObservedHistory): readonly RestoreTestStep[] {
  const over = o.restoreTestPods.filter(
    (pod) => pod !== runningRestoreTest(o) && pod.metadata?.deletionTimestamp === undefined,
  );
  const pods = wantedPods(o);
  const deletions = over.map((pod) => ({ kind: 'DeleteRestoreTest', pod }) as const);
  return pods === undefined ? deletions : [...deletions, { kind: 'CreateRestoreTest', ...pods }];
}

/** The Pod variants for the restore test that is due. Undefined if none is due, or it cannot run. */
function wantedPods(o: ObservedHistory): PodVariants | undefined {
  const { cluster, program, member } = o;
  const schedule = scheduleDueForRestoreTest(o);
  const destination = cluster.spec.backup?.destination;
  if (schedule === undefined || destination === undefined || lacksDecryptionKey(o, schedule)) return undefined;
  const { decryptionSecret } = schedule.spec.template.spec;
  return (
    program &&
    member &&
    buildRestoreTestPods({ cluster, destination, name: restoreTestPodName(o), program, member, decryptionSecret })
  );
}

/**
 * The name of the next restore test's Pod, derived from the time of the last result.
 * So two operators create the same Pod, and a Pod whose result is already published has an outdated name.
 */
function restoreTestPodName(o: ObservedHistory): string {
  const { name, uid } = objectIdentityOf(o.cluster);
  return `${name}-trial-${hash([uid, lastReportedBackup(o).trial?.time]).slice(0, 7)}`;
}

/** The Pod of the current restore test, whose result has not been published yet. */
const runningRestoreTest = (o: ObservedHistory): Pod | undefined =>
  o.schedules?.length === 0
    ? undefined
    : o.restoreTestPods.find(({ metadata }) => metadata?.name === restoreTestPodName(o));

const hasKey = ({ spec }: EtcdSnapshotSchedule): boolean => spec.template.spec.decryptionSecret !== undefined;

const lacksDecryptionKey = ({ cluster }: ObservedHistory, schedule: EtcdSnapshotSchedule): boolean =>
  (cluster.spec.backup?.encryption?.recipients ?? []).length > 0 && !hasKey(schedule);

/** The schedules with a decryption key, or all if none has one. The key of one schedule is enough. */
function usableSchedules({ schedules = [] }: ObservedHistory): readonly EtcdSnapshotSchedule[] {
  return schedules.some(hasKey) ? schedules.filter(hasKey) : schedules;
}

export function scheduleDueForRestoreTest(o: ObservedHistory): EtcdSnapshotSchedule | undefined {
  const { from, trial } = lastReportedBackup(o);
  if (from === undefined || o.cluster.spec.size === 0 || runningRestoreTest(o) !== undefined) return undefined;
  const since = latestPastTime(o.now, parseTimeMs(trial?.time ?? from));
  const isDue = (each: EtcdSnapshotSchedule): boolean => hasRunSince(each, since, o.now) || isRetryDue(o, each, trial);
  return usableSchedules(o).find((each) => !each.spec.suspend && isDue(each));
}

/**
 * Whether a run of the schedule after `since` has ended.
 * The restore test follows its snapshot, because both need the room of a member. A failed run holds up no test.
 */
function hasRunSince({ status }: EtcdSnapshotSchedule, since: number, now: number): boolean {
  const { lastScheduleTime = '', lastSuccessfulTime = '', conditions = [] } = status ?? {};
  const fails = conditions.some(({ type, status: is }) => type === 'Ready' && is === 'False');
  const isLater = (time: string): boolean => latestPastTime(now, parseTimeMs(time)) > since;
  return isLater(lastScheduleTime) && (fails || isLater(lastSuccessfulTime));
}

/**
 * The delay before a failed restore test is repeated, by the reason. Wrong data stays wrong, and what fails before the
 * download costs little.
 */
const retryDelaysMs: Readonly<Partial<Record<string, number>>> = {
  VerificationFailed: Infinity,
  SnapshotDamaged: Infinity,
  OutOfMemory: Infinity,
  AgentNotStarted: 60_000,
  DecryptionFailed: 60_000,
};

function isRetryDue(o: ObservedHistory, schedule: EtcdSnapshotSchedule, trial: RestoreTestStatus | undefined): boolean {
  if (trial?.result !== 'Failed') return false;
  if (trial.reason === 'CannotVerify') return !lacksDecryptionKey(o, schedule);
  return timeSince(o.now, parseTimeMs(trial.time)) >= (retryDelaysMs[trial.reason] ?? 600_000);
}

/**
 * The next `status.backup.trial`. Undefined if no schedule asks for restore tests: an old failure would stay for ever.
 * `refusal`: why Kubernetes has not created the Pod.
 */
export function nextRestoreTestStatus(o: ObservedHistory, refusal: string | undefined): RestoreTestStatus | undefined {
  if (o.schedules?.length === 0) return undefined;
  const last = lastReportedBackup(o).trial;
  const outcome =
    refusal === undefined
      ? outcomeNow(o)
      : failedRestoreTestOutcome('AgentNotStarted', `Kubernetes refuses the Pod: ${refusal}`);
  if (outcome === undefined) return last;
  const time = rfc3339(o.now);
  const lastSuccessTime = outcome.result === 'Succeeded' ? time : last?.lastSuccessTime;
  return withoutUndefined<RestoreTestStatus>({ ...outcome, time, lastSuccessTime });
}

/**
 * The new result of a restore test: from its Pod, or a failure for a missing decryption key. Undefined: there is none
 * yet.
 */
function outcomeNow(o: ObservedHistory): RestoreTestOutcome | undefined {
  const pod = runningRestoreTest(o);
  const [schedule] = usableSchedules(o);
  const due = scheduleDueForRestoreTest(o);
  if (pod !== undefined) return schedule && restoreTestOutcomeOf(pod, schedule, o.now);
  return due !== undefined && lacksDecryptionKey(o, due) ? missingKeyOutcome(due) : undefined;
}
