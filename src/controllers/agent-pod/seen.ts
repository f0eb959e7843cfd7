// What a Pod of an agent tells: its state, its progress, and its answer. Pure.
import type { Answer, ProgressLine } from '../../agent/protocol/task.ts';
import { annotations } from '../../crd/labels.ts';
import type { Pod } from '../../kube/objects.ts';
import { milliseconds } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { answerIn, parsed } from './answer.ts';
import { proofContainer } from './etcd.ts';
import { containerAtWork, explained, isOver, troubleOfOthers, waitOf, type Wait } from './state.ts';

/** The state, progress and answer of an agent, as read from its Pod. */
export interface AgentSeen {
  readonly name: string;
  readonly uid: string;
  /** Milliseconds since the epoch. */
  readonly createdAt: number;
  /** When its deletion should be over at the latest. Absent if the Pod is not being deleted. */
  readonly endsAt?: number;
  /** What the agent was asked for: `contentHash` when the Pod was created. */
  readonly content: string;
  /** Absent while one of our containers runs, and after the end. */
  readonly wait?: Wait;
  /** How the Pod has ended, in the words of Kubernetes. Absent until then. */
  readonly end?: string;
  readonly answer?: Answer;
  readonly progressPercent?: number;
}

type Steps = readonly string[];

/** Reads an agent's state from its Pod. `lastLine`: the last line of its log. `steps`: its containers that run one after another. */
export const agentSeen = (pod: Pod, lastLine: string, steps: Steps): AgentSeen =>
  withoutUndefined<AgentSeen>({
    ...identityOf(pod),
    wait: waitOf(pod, steps),
    end: isOver(pod, steps) ? wordsOfEnd(pod, steps) : undefined,
    answer: answerOf(pod, steps),
    progressPercent: parsed(lastLine, isProgress)?.progressPercent,
  });

function identityOf({ metadata = {} }: Pod): Pick<AgentSeen, 'name' | 'uid' | 'createdAt' | 'endsAt' | 'content'> {
  const { name = '', uid = '', creationTimestamp = '', deletionTimestamp, annotations: notes = {} } = metadata;
  const ends = deletionTimestamp === undefined ? {} : { endsAt: milliseconds(deletionTimestamp) };
  return { name, uid, createdAt: milliseconds(creationTimestamp), content: notes[annotations.podHash] ?? '', ...ends };
}

const endOf = (pod: Pod, steps: Steps) => containerAtWork(pod, steps)?.state?.terminated;

function answerOf(pod: Pod, steps: Steps): Answer | undefined {
  const answer = answerIn(endOf(pod, steps)?.message);
  if (answer?.ok !== false) return answer;
  return { ...answer, message: explained(pod, [...steps, proofContainer], answer) };
}

function wordsOfEnd(pod: Pod, steps: Steps): string {
  const { reason, exitCode, message } = endOf(pod, steps) ?? {};
  const cause = exitCode === undefined ? troubleOfOthers(pod, steps) : `exit code ${String(exitCode)}`;
  const words = [pod.status?.reason, pod.status?.message, reason, cause, message?.trim().split('\n').at(-1)];
  return words.filter((part) => part !== undefined && part !== '').join(', ');
}

const isProgress = (value: object): value is ProgressLine =>
  'progressPercent' in value && typeof value.progressPercent === 'number';
