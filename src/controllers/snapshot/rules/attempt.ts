// One attempt: an agent in a Pod works on a task. Taking a snapshot and deleting its data go the same way. Pure.
import type { Answer, Task } from '../../../agent/protocol/task.ts';
import { settingsAt } from '../../../crd/helpers/agent-settings.ts';
import { forRefusedUser, withoutUnusable } from '../../../crd/helpers/pod-security.ts';
import { isReason, natureOf, type Reason } from '../../../crd/reasons.ts';
import { milliseconds, rfc3339 } from '../../../values/time.ts';
import { isCorrected, isLate, troubleOfWait } from '../../agent-pod/state.ts';
import { agentName, agentPods, type AgentInput } from '../desired/agent-pod.ts';
import { settingsIn, settingsKey } from '../desired/kept-settings.ts';
import type { AgentSeen, ObservedSnapshot } from '../observed.ts';
import type { Failure, SnapshotPlan, SnapshotProgress, SnapshotStep } from '../progress.ts';
import { attemptOf, deletedAt, isEdited, startedAt } from '../assess/state.ts';
import { hasOtherSettings, withNotedSettings } from './settings.ts';

/** What an agent is to do for a snapshot: how to start it, and what follows its answer. */
export interface Work {
  readonly kind: Task['kind'];
  /** A hash of what the agent is asked for. An agent that was asked for something else is stopped. */
  readonly content: string;
  /** The last attempt had another store, so its failure says nothing about this one. */
  readonly hasOtherStore?: boolean;
  /** For how long a Pod can exist. Absent: until the `timeout` of the snapshot. */
  readonly limitMinutes?: number;
  /** The reason and the message while an agent works. */
  readonly reason: Reason;
  readonly doing: string;
  /** What follows when the agent has done its task. Undefined: the answer is incomplete. */
  readonly done: (answer: Extract<Answer, { readonly ok: true }>) => SnapshotPlan | undefined;
  /** Creates the agent with this name, or says what is missing. */
  readonly begin: (name: string) => SnapshotPlan;
}

/** Plans the current attempt: waits out the back-off, deletes earlier Pods, starts the agent, or handles its answer. */
export function attempt(o: ObservedSnapshot, work: Work): SnapshotPlan {
  const name = agentName(o.snapshot, work.kind, attemptOf(o.snapshot));
  const agent = o.agents.find((each) => each.name === name);
  const others = o.agents.filter((each) => each.name !== name && !isLost(o, each));
  const mustPause = agent === undefined && work.hasOtherStore !== true;
  const paused = mustPause ? pausing(o, remove(others)) : undefined;
  if (paused !== undefined) return paused;
  if (others.length > 0) return working(work, 'An earlier Pod is terminating.', remove(others));
  if (agent === undefined) return withNotedSettings(o, work.begin(name));
  const done = agent.answer?.ok === true ? work.done(agent.answer) : undefined;
  return done ?? withoutResult(o, work, agent);
}

function withoutResult(o: ObservedSnapshot, work: Work, agent: AgentSeen): SnapshotPlan {
  // A lost Pod has failed. Otherwise its end would hold up the next attempt.
  if (isOutdated(o, work, agent) && !isLost(o, agent)) return working(work, 'The spec has changed.', remove([agent]));
  const failure = failureOf(o, work, agent);
  if (failure === undefined) return progressOf(o, work, agent);
  return failed(o, numbered(o, failure), remove([agent]));
}

/**
 * Gives a failure its attempt number and time. Pods in a row that do not start are one attempt. Otherwise the first failure of the store would already have the
 * longest back-off.
 */
function numbered({ snapshot, now }: ObservedSnapshot, failure: Pick<Failure, 'reason' | 'message'>): Failure {
  const last = snapshot.status?.lastFailure;
  const isSame = last?.reason === 'AgentNotStarted' && failure.reason === last.reason;
  return { attempt: isSame ? last.attempt : attemptOf(snapshot), ...failure, time: rfc3339(now) };
}

/** Whether the agent has another task, or waits with old settings. Other settings stop no agent that works. */
function isOutdated({ now }: ObservedSnapshot, work: Work, { name, content, wait }: AgentSeen): boolean {
  if (content !== work.content) return true;
  if (wait === undefined) return false;
  return work.begin(name).steps.some((step) => step.kind === 'CreateAgent' && isCorrected(wait, step.pod, now));
}

/** Creates an agent that needs only the store. Without the cluster, it has the settings that the operator has kept. */
export function beginAgent(
  o: ObservedSnapshot,
  work: Work,
  asked: Pick<AgentInput, 'name' | 'task' | 'serviceAccountName'>,
): SnapshotPlan {
  const { snapshot, cluster, program } = o;
  if (program === undefined) return waiting('UnknownImage', 'The operator does not know its own image.');
  const spec = cluster?.spec ?? settingsIn(o.keptSettings);
  if (spec === undefined) {
    const mistake = 'is no JSON, or has a field that agents do not take from the spec of an EtcdCluster';
    return waiting('AgentNotStarted', `The key ${settingsKey} of ConfigMap ${settingsAt(snapshot).name} ${mistake}.`);
  }
  const pods = agentPods({ snapshot, spec, program, content: work.content, ...asked });
  return working(work, '', [{ kind: 'CreateAgent', ...pods }]);
}

/** The steps that delete the Pods that are not being deleted yet. */
export const remove = (agents: readonly AgentSeen[]): readonly SnapshotStep[] =>
  agents
    .filter(({ endsAt }) => endsAt === undefined)
    .map(({ name, uid }) => ({ kind: 'DeleteAgent', name, uid }) as const);

export const working = (
  { reason, doing }: Work,
  words: string,
  steps: readonly SnapshotStep[] = [],
): SnapshotPlan & { readonly progress: SnapshotProgress } => ({
  progress: { kind: 'inProgress', reason, message: `${doing} ${words}`.trim() },
  steps,
  againMs: soonMs,
});

/** A plan without steps, which waits for something else than an agent. */
export const waiting = (reason: Reason, message: string): SnapshotPlan => ({
  progress: { kind: kindOf(reason), reason, message },
  steps: [],
  againMs: idleMs,
});

const soonMs = 2_000;
export const idleMs = 5_000;

/** Whether the Pod still exists long after its grace period, in which the kubelet ends it. Then it is on a node that does not answer. */
const isLost = ({ now }: ObservedSnapshot, { endsAt }: AgentSeen): boolean =>
  endsAt !== undefined && now >= endsAt + lostMs;
const lostMs = 60_000;

/** Why the attempt has failed. Undefined: it has not. */
function failureOf(o: ObservedSnapshot, work: Work, agent: AgentSeen): Pick<Failure, 'reason' | 'message'> | undefined {
  const { answer, endsAt, end, wait } = agent;
  if (isLost(o, agent)) return { reason: 'SnapshotInterrupted', message: 'The node of the agent does not answer.' };
  // Another version of the operator possibly has other reasons.
  if (answer?.ok === false) return { reason: answer.reason, message: answer.message };
  if (endsAt !== undefined) return undefined;
  if (end !== undefined)
    return { reason: 'SnapshotInterrupted', message: `The agent ended without an answer: ${end}.` };
  if (wait === undefined) return overdue(o, work, agent);
  // Another Pod possibly has more luck: other tools add their containers anew, for example.
  return isLate(wait, o.now) ? { reason: 'AgentNotStarted', message: notStarted(o, agent) } : undefined;
}

/** The failure of a Pod that is past its time limit. The agent ends each call to a store by itself, but cannot if its node is dead or a volume hangs. */
function overdue({ now }: ObservedSnapshot, { limitMinutes = Infinity }: Work, { name, createdAt }: AgentSeen) {
  if (now - createdAt < limitMinutes * 60_000) return undefined;
  const message = `The Pod ${name} has not answered within ${String(limitMinutes)} minutes.`;
  return { reason: 'StoreUnreachable', message };
}

const troubleOf = ({ now }: ObservedSnapshot, { wait }: AgentSeen): string =>
  wait === undefined ? '' : troubleOfWait(wait, now);

function notStarted(o: ObservedSnapshot, agent: AgentSeen): string {
  const trouble = troubleOf(o, agent);
  const [, claim] = /persistentvolumeclaim "([^"]+)" not found/.exec(trouble) ?? [];
  const why =
    claim === undefined ? `${trouble}.${whereSettingsAre(o)}` : `the PVC ${claim} does not exist in this namespace.`;
  return `The Pod ${agent.name} does not start: ${why}`;
}

function whereSettingsAre({ snapshot, cluster, keptSettings }: ObservedSnapshot): string {
  if (cluster !== undefined) return '';
  const has = keptSettings === undefined ? 'can give it settings, but does not exist' : 'has the settings';
  return ` Without the EtcdCluster, ConfigMap ${settingsAt(snapshot).name} ${has}.`;
}

function progressOf(o: ObservedSnapshot, work: Work, agent: AgentSeen): SnapshotPlan {
  if (agent.endsAt !== undefined) return working(work, 'The Pod of the agent is being deleted; another one follows.');
  if (troubleOf(o, agent) !== '') return waiting('AgentNotStarted', notStarted(o, agent));
  const plan = working(work, '');
  return { ...plan, progress: { ...plan.progress, percent: agent.progressPercent ?? 0 } };
}

/** The plan after Kubernetes has refused the Pod of the agent: a failed attempt. */
export function notCreated(o: ObservedSnapshot, words: string): SnapshotPlan {
  const sentences = [withoutUnusable(words).replace(/[.]$/, ''), forRefusedUser(words) ?? []].flat();
  const message = `Kubernetes refuses the Pod: ${sentences.join('. ')}.${whereSettingsAre(o)}`;
  return failed(o, numbered(o, { reason: 'AgentNotStarted', message }), []);
}

/**
 * The plan during the back-off after a failure, or undefined once that is over. An edit ends it, and so does the deletion of the EtcdSnapshot. An edit begins
 * the time again: an older failure no longer counts, also if another step came between the edit and the next attempt.
 */
function pausing(o: ObservedSnapshot, steps: readonly SnapshotStep[]): SnapshotPlan | undefined {
  const failure = o.snapshot.status?.lastFailure;
  if (failure === undefined || isEdited(o.snapshot) || o.now >= nextAt(o, failure)) return undefined;
  if (milliseconds(failure.time) < startedAt(o.snapshot, o.now)) return undefined;
  if (milliseconds(failure.time) <= deletedAt(o.snapshot)) return undefined;
  return failed(o, failure, steps);
}

const firstPauseMs = 10_000;
const longestPauseMs = 600_000;

/**
 * When the next attempt is due. The back-off doubles, but not for a Pod that does not start: that costs neither the store nor a member anything, and nothing
 * tells of a corrected policy or quota.
 */
function nextAt(o: ObservedSnapshot, { attempt: number, reason, time }: Failure): number {
  const doublings = reason === 'AgentNotStarted' || hasOtherSettings(o) ? 0 : number - 1;
  return milliseconds(time) + Math.min(longestPauseMs, firstPauseMs * 2 ** doublings);
}

/** The longest time between reconciles during a back-off. No watch reports that somebody has corrected the EtcdCluster. */
const longestWaitMs = 30_000;

function failed(o: ObservedSnapshot, failure: Failure, steps: readonly SnapshotStep[]): SnapshotPlan {
  const reason = knownReason(failure.reason);
  const again = nextAt(o, failure);
  const progress: SnapshotProgress = {
    kind: kindOf(reason),
    reason,
    message: `Attempt ${String(failure.attempt)} failed: ${failure.message} The next attempt is at ${rfc3339(again)}.`,
    failure,
  };
  return { progress, steps, againMs: Math.min(Math.max(again - o.now, 0), longestWaitMs) };
}

/** Replaces an unknown reason. The agent has the version of this operator, except during an upgrade. */
const knownReason = (reason: string): Reason => (isReason(reason) ? reason : 'SnapshotInterrupted');

const kindOf = (reason: Reason): SnapshotProgress['kind'] => (natureOf(reason) === 'person' ? 'stalled' : 'inProgress');
