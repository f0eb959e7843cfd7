// The result of a trial (restore test): what its Pod has verified, and no more than that. Pure.
import { startIn } from '../../agent/protocol/names.ts';
import type { Reached } from '../../agent/protocol/replay-task.ts';
import type { EtcdSnapshotSchedule } from '../../crd/schema/etcdsnapshotschedule.ts';
import type { TrialStatus } from '../../crd/schema/history.ts';
import type { Told } from '../../kube/events.ts';
import type { Pod } from '../../kube/objects.ts';
import { durationMs } from '../../values/duration.ts';
import { withFullStop } from '../../values/sentence.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { agentSeen, type AgentSeen } from '../agent-pod/seen.ts';
import { isLate, troubleOfWait } from '../agent-pod/state.ts';
import { trialContainers } from './trial-pod.ts';

export type Outcome = Omit<TrialStatus, 'time' | 'lastSuccessTime'>;

export const failed = (reason: string, words: string): Outcome => ({
  result: 'Failed',
  reason,
  message: withFullStop(words.slice(0, 1000)),
});

const fieldOf = ({ metadata }: EtcdSnapshotSchedule, field: string): string =>
  `template.spec.${field} of EtcdSnapshotSchedule ${metadata?.name ?? ''}`;

export const lacksKey = (schedule: EtcdSnapshotSchedule): Outcome =>
  failed(
    'CannotVerify',
    `The history is encrypted. Set ${fieldOf(schedule, 'decryptionSecret')} to a Secret with the private key.`,
  );

/** The result in the Pod of a trial. Undefined while the trial goes on. */
export function outcomeOf(pod: Pod, schedule: EtcdSnapshotSchedule, now: number): Outcome | undefined {
  const agent = agentSeen(pod, '', trialContainers);
  const { answer, endsAt, createdAt } = agent;
  if (answer?.ok === true && answer.reached !== undefined) return proven(answer.manifestName ?? '', answer.reached);
  // A Pod that somebody deletes says nothing about the history. Another one follows.
  const failure = endsAt === undefined ? failureOf(agent, schedule, now) : undefined;
  const { timeout } = schedule.spec.template.spec;
  if (failure !== undefined || now - createdAt < durationMs(timeout)) return failure;
  return failed('TrialTimedOut', `The trial was not over after ${timeout}. Raise ${fieldOf(schedule, 'timeout')}.`);
}

function failureOf({ answer, end, wait }: AgentSeen, schedule: EtcdSnapshotSchedule, now: number): Outcome | undefined {
  if (answer?.ok === false) {
    const hint = answer.reason === 'DecryptionFailed' ? ` Check ${fieldOf(schedule, 'decryptionSecret')}.` : '';
    return failed(answer.reason, `${answer.message}${hint}`);
  }
  if (end !== undefined) return failed('SnapshotInterrupted', `The agent ended without an answer: ${end}`);
  if (wait === undefined || !isLate(wait, now)) return undefined;
  return failed('AgentNotStarted', `The Pod of the trial does not start: ${troubleOfWait(wait, now)}`);
}

function proven(base: string, { time = '', revision, comparedRevision, warning = '' }: Reached): Outcome {
  const from = startIn(base).replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ).*/, '$1-$2-$3:$4:$5');
  const compared =
    comparedRevision === undefined
      ? 'The revisions were right. No stored hash could be compared.'
      : `At revision ${comparedRevision}, the data had the same hash as the cluster.`;
  return withoutUndefined<Outcome>({
    result: 'Succeeded',
    reason: comparedRevision === undefined ? 'NoHashCompared' : 'SameHash',
    message: `A restore replayed the writes from ${from} to ${time} (revision ${revision}). ${compared} ${warning}`
      .trim()
      .slice(0, 1024),
    comparedRevision,
  });
}

/** The Event for a new result of a trial. None for a failure that repeats. */
export function trialEvents(before: TrialStatus | undefined, trial: TrialStatus | undefined): readonly Told[] {
  if (trial === undefined || trial.time === before?.time) return [];
  const { result, reason, message } = trial;
  if (result === 'Succeeded') return [{ type: 'Normal', reason: 'HistoryTrialSucceeded', message }];
  if (reason === before?.reason) return [];
  return [
    { type: 'Warning', reason: 'HistoryTrialFailed', message: `The trial of the history has failed: ${message}` },
  ];
}
