// One attempt: an agent in a Pod works on a task. Taking a snapshot and deleting its data go the same way. Pure.
import type { Answer, Task } from '../../../agent/task.ts';
import { isReason, natureOf, type Reason } from '../../../crd/reasons.ts';
import { milliseconds, rfc3339 } from '../../../values/time.ts';
import { agentName } from '../desired/agent-pod.ts';
import type { AgentSeen, ObservedSnapshot } from '../observed.ts';
import type { Failure, SnapshotPlan, SnapshotProgress, SnapshotStep } from '../progress.ts';
import { attemptOf, deletedAt, isEdited, startedAt } from '../assess/state.ts';

export interface Work {
  readonly kind: Task['kind'];
  /** A hash of what the agent is asked for. An agent that was asked for something else is stopped. */
  readonly content: string;
  /** The last attempt had another store, so its failure says nothing about this one. */
  readonly hasOtherStore?: boolean;
  /** The reason and the words while an agent works. */
  readonly reason: Reason;
  readonly doing: string;
  /** What follows when the agent has done its task. Undefined: the answer is incomplete. */
  readonly done: (answer: Extract<Answer, { readonly ok: true }>) => SnapshotPlan | undefined;
  /** Creates the agent with this name, or says what is missing. */
  readonly begin: (name: string) => SnapshotPlan;
}

export function attempt(o: ObservedSnapshot, work: Work): SnapshotPlan {
  const number = attemptOf(o.snapshot);
  const name = agentName(o.snapshot, work.kind, number);
  const agent = o.agents.find((each) => each.name === name);
  const others = o.agents.filter((each) => each.name !== name && !isLost(o, each));
  const mustPause = agent === undefined && work.hasOtherStore !== true;
  const paused = mustPause ? pausing(o, remove(others)) : undefined;
  if (paused !== undefined) return paused;
  if (others.length > 0) return working(work, 'An earlier Pod is terminating.', remove(others));
  if (agent === undefined) return work.begin(name);
  const done = agent.answer?.ok === true ? work.done(agent.answer) : undefined;
  return done ?? withoutResult(o, work, agent, number);
}

function withoutResult(o: ObservedSnapshot, work: Work, agent: AgentSeen, number: number): SnapshotPlan {
  // A lost Pod has failed. Otherwise its end would hold up the next attempt.
  if (agent.content !== work.content && !isLost(o, agent))
    return working(work, 'The spec has changed.', remove([agent]));
  const failure = failureOf(o, agent);
  return failure === undefined ? progressOf(work, agent) : failed(o, { attempt: number, ...failure }, remove([agent]));
}

/** Deletes the Pods that are not being deleted yet. */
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

/** Waits for something else than an agent. */
export const waiting = (reason: Reason, message: string): SnapshotPlan => ({
  progress: { kind: kindOf(reason), reason, message },
  steps: [],
  againMs: idleMs,
});

const soonMs = 2_000;
const idleMs = 5_000;

/** The kubelet ends a Pod in its grace period. A Pod that is still there later is on a node that does not answer. */
const isLost = ({ now }: ObservedSnapshot, { endsAt }: AgentSeen): boolean =>
  endsAt !== undefined && now >= endsAt + lostMs;
const lostMs = 60_000;

/** A node group that grows on demand needs some minutes. After that, another Pod is tried, with the settings of then. */
const startMs = 300_000;

/** Why the attempt has failed. Undefined: it has not. */
function failureOf(o: ObservedSnapshot, agent: AgentSeen): Pick<Failure, 'reason' | 'message' | 'time'> | undefined {
  const time = rfc3339(o.now);
  if (isLost(o, agent))
    return { reason: 'SnapshotInterrupted', message: 'The node of the agent does not answer.', time };
  if (agent.answer?.ok === false) {
    // Another version of the operator possibly has other reasons.
    const { reason, message } = agent.answer;
    return { reason, message, time };
  }
  if (agent.endsAt !== undefined) return undefined;
  if (agent.state === 'ended') {
    return { reason: 'SnapshotInterrupted', message: `The agent ended without an answer: ${agent.words}.`, time };
  }
  if (agent.state === 'running' || o.now - agent.createdAt < startMs) return undefined;
  return { reason: 'AgentNotStarted', message: notStarted(agent), time };
}

const notStarted = ({ name, words }: AgentSeen): string =>
  `The Pod ${name} does not start: ${words === '' ? 'its volumes or its image are not ready' : words}.`;

function progressOf(work: Work, agent: AgentSeen): SnapshotPlan {
  if (agent.endsAt !== undefined) return working(work, 'The Pod of the agent is being deleted; another one follows.');
  if (agent.state === 'waiting' && agent.words !== '') return waiting('AgentNotStarted', notStarted(agent));
  const plan = working(work, '');
  return { ...plan, progress: { ...plan.progress, percent: agent.progressPercent ?? 0 } };
}

/** Kubernetes has refused the Pod of the agent. */
export const notCreated = (o: ObservedSnapshot, words: string): SnapshotPlan =>
  failed(
    o,
    {
      attempt: attemptOf(o.snapshot),
      reason: 'AgentNotStarted',
      message: `Kubernetes refuses the Pod: ${words.replace(/[.]$/, '')}.`,
      time: rfc3339(o.now),
    },
    [],
  );

/**
 * The next attempt follows later and later. An edit ends the pause, and so does the deletion of the EtcdSnapshot. An edit begins the time again:
 * an older failure no longer counts, also if another step came between the edit and the next attempt.
 */
function pausing(o: ObservedSnapshot, steps: readonly SnapshotStep[]): SnapshotPlan | undefined {
  const failure = o.snapshot.status?.lastFailure;
  if (failure === undefined || isEdited(o.snapshot) || o.now >= nextAt(failure)) return undefined;
  if (milliseconds(failure.time) < startedAt(o.snapshot, o.now)) return undefined;
  if (milliseconds(failure.time) <= deletedAt(o.snapshot)) return undefined;
  return failed(o, failure, steps);
}

const firstPauseMs = 10_000;
const longestPauseMs = 600_000;

const nextAt = ({ attempt: number, time }: Failure): number =>
  milliseconds(time) + Math.min(longestPauseMs, firstPauseMs * 2 ** (number - 1));

/** No watch reports that somebody has corrected the EtcdCluster. */
const longestWaitMs = 30_000;

function failed({ now }: ObservedSnapshot, failure: Failure, steps: readonly SnapshotStep[]): SnapshotPlan {
  const reason = knownReason(failure.reason);
  const again = nextAt(failure);
  const progress: SnapshotProgress = {
    kind: kindOf(reason),
    reason,
    message: `Attempt ${String(failure.attempt)} failed: ${failure.message} The next attempt is at ${rfc3339(again)}.`,
    failure,
  };
  return { progress, steps, againMs: Math.min(Math.max(again - now, 0), longestWaitMs) };
}

/** The agent has the version of this operator, except during an upgrade. */
const knownReason = (reason: string): Reason => (isReason(reason) ? reason : 'SnapshotInterrupted');

const kindOf = (reason: Reason): SnapshotProgress['kind'] => (natureOf(reason) === 'person' ? 'stalled' : 'inProgress');
