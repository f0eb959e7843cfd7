// What a Pod of an agent tells: its state, its progress, and its answer. Pure.
import type { AgentAnswer } from '../../agent/protocol/task.ts';
import type { Progress } from '../../crd/schema/progress.ts';
import { annotations } from '../../crd/labels.ts';
import type { Pod } from '../../kube/objects.ts';
import { parseTimeMs } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { parseAgentAnswer, parseJsonAs, parseProgressLine } from './answer.ts';
import { verificationContainerName } from './etcd.ts';
import { isInterruption, outOfMemoryOf } from './memory.ts';
import {
  currentContainer,
  withSidecarHint,
  hasAgentEnded,
  foreignContainerProblem,
  agentWaitOf,
  type AgentWait,
} from './state.ts';

/** The state, progress and answer of an agent, as read from its Pod. */
export interface ObservedAgent {
  readonly name: string;
  readonly uid: string;
  /** Milliseconds since the epoch. */
  readonly createdAt: number;
  /** When its deletion should be over at the latest. Absent if the Pod is not being deleted. */
  readonly endsAt?: number;
  /** What the agent was asked for: `contentHash` when the Pod was created. */
  readonly content: string;
  /** Absent while one of our containers runs, and after the end. */
  readonly wait?: AgentWait;
  /** How the Pod has ended, in the words of Kubernetes. Absent until then. */
  readonly end?: string;
  readonly answer?: AgentAnswer;
  readonly progressPercent?: number;
  /** Of the current step. */
  readonly progress?: Progress;
}

/** The names of an agent Pod's containers that run one after another, in their order. */
type Steps = readonly string[];

/**
 * Reads an agent's state from its Pod. `lastLine`: the last line of its log. `steps`: its containers that run one after
 * another.
 */
export const observeAgentPod = (pod: Pod, lastLine: string, steps: Steps): ObservedAgent =>
  withoutUndefined<ObservedAgent>({
    ...identityOf(pod),
    wait: agentWaitOf(pod, steps),
    end: hasAgentEnded(pod, steps) ? formatTermination(pod, steps) : undefined,
    answer: answerOf(pod, steps),
    progressPercent: parseJsonAs(lastLine, isProgress)?.progressPercent,
    progress: parseProgressLine(lastLine),
  });

/** The name, UID, timestamps and task hash of an agent's Pod. */
function identityOf({ metadata = {} }: Pod): Pick<ObservedAgent, 'name' | 'uid' | 'createdAt' | 'endsAt' | 'content'> {
  const { name = '', uid = '', creationTimestamp = '', deletionTimestamp, annotations: notes = {} } = metadata;
  const ends = deletionTimestamp === undefined ? {} : { endsAt: parseTimeMs(deletionTimestamp) };
  return { name, uid, createdAt: parseTimeMs(creationTimestamp), content: notes[annotations.podHash] ?? '', ...ends };
}

/** The terminated state of the agent Pod's current container. Undefined until it has ended. */
const terminationOf = (pod: Pod, steps: Steps) => currentContainer(pod, steps)?.state?.terminated;

/**
 * The agent's result, from its termination message. A failure gets a hint if a sidecar is the likely cause. A lack of
 * memory counts as an answer.
 */
function answerOf(pod: Pod, steps: Steps): AgentAnswer | undefined {
  const answer = parseAgentAnswer(terminationOf(pod, steps)?.message);
  if (answer?.ok === true || !(hasAgentEnded(pod, steps) || isEtcdWaiting(pod))) return answer;
  const ours = [...steps, verificationContainerName];
  const killed = isInterruption(answer?.reason) ? outOfMemoryOf(pod, ours) : undefined;
  if (killed !== undefined) return { ok: false, reason: killed.reason, message: killed.message };
  return answer && { ...answer, message: withSidecarHint(pod, ours, answer) };
}

/** Whether the etcd beside the agent waits for a start, as in a crash loop. */
const isEtcdWaiting = (pod: Pod): boolean =>
  currentContainer(pod, [verificationContainerName])?.state?.waiting !== undefined;

/** Describes how an agent's Pod ended: reason, exit code and last line of the message. */
function formatTermination(pod: Pod, steps: Steps): string {
  const { reason, exitCode, message } = terminationOf(pod, steps) ?? {};
  const cause = exitCode === undefined ? foreignContainerProblem(pod, steps) : `exit code ${String(exitCode)}`;
  const parts = [pod.status?.reason, pod.status?.message, reason, cause, message?.trim().split('\n').at(-1)];
  return parts.filter((part) => part !== undefined && part !== '').join(', ');
}

/** Type guard for an agent's log line with a progress percentage. */
const isProgress = (value: object): value is Pick<ObservedAgent, 'progressPercent'> =>
  'progressPercent' in value && typeof value.progressPercent === 'number';
