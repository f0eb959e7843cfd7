// What a Pod of an agent tells: its state, its progress, and its answer. Pure.
import type { Answer, ProgressLine } from '../../../agent/task.ts';
import { annotations } from '../../../crd/labels.ts';
import type { Pod } from '../../../kube/objects.ts';
import { milliseconds } from '../../../values/time.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { answerIn, parsed } from '../../agent-answer.ts';
import { containerAtWork, explained, isOver, troubleOfOthers, waitOf } from '../../agent-state.ts';
import { agentSteps, proofContainer } from '../desired/agent-pod.ts';
import type { AgentSeen } from '../observed.ts';

/** `lastLine` is the last line of its log. */
export const agentSeen = (pod: Pod, lastLine: string): AgentSeen =>
  withoutUndefined<AgentSeen>({
    ...identityOf(pod),
    wait: waitOf(pod, agentSteps),
    end: isOver(pod, agentSteps) ? wordsOfEnd(pod) : undefined,
    answer: answerOf(pod),
    progressPercent: parsed(lastLine, isProgress)?.progressPercent,
  });

function identityOf({ metadata = {} }: Pod): Pick<AgentSeen, 'name' | 'uid' | 'createdAt' | 'endsAt' | 'content'> {
  const { name = '', uid = '', creationTimestamp = '', deletionTimestamp, annotations: notes = {} } = metadata;
  const ends = deletionTimestamp === undefined ? {} : { endsAt: milliseconds(deletionTimestamp) };
  return { name, uid, createdAt: milliseconds(creationTimestamp), content: notes[annotations.podHash] ?? '', ...ends };
}

const endOf = (pod: Pod) => containerAtWork(pod, agentSteps)?.state?.terminated;

function answerOf(pod: Pod): Answer | undefined {
  const answer = answerIn(endOf(pod)?.message);
  if (answer?.ok !== false) return answer;
  return { ...answer, message: explained(pod, [...agentSteps, proofContainer], answer) };
}

function wordsOfEnd(pod: Pod): string {
  const { reason, exitCode, message } = endOf(pod) ?? {};
  const cause = exitCode === undefined ? troubleOfOthers(pod, agentSteps) : `exit code ${String(exitCode)}`;
  const words = [pod.status?.reason, pod.status?.message, reason, cause, message?.trim().split('\n').at(-1)];
  return words.filter((part) => part !== undefined && part !== '').join(', ');
}

const isProgress = (value: object): value is ProgressLine =>
  'progressPercent' in value && typeof value.progressPercent === 'number';
