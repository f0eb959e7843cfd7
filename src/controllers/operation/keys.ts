// The progress of RestoreKeys and ListChanges. An agent does the work: one reads, and for RestoreKeys the next one writes. The status has the
// revision of the preview before an agent that writes exists. So each such agent, however late, leaves later writes of clients alone. Pure.
import type { KeysTask } from '../../agent/protocol/keys-task.ts';
import { agentContainer, type Answer } from '../../agent/protocol/task.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { natureOf, reasons } from '../../crd/reasons.ts';
import type { Pod } from '../../kube/objects.ts';
import { milliseconds } from '../../values/time.ts';
import { isOver } from '../agent-pod/state.ts';
import { answerOf, endOf, notStarted, withoutAnswer } from './agent.ts';
import { decryptionSecretOf, isOfStep, isWriter, keysPods, keysTask, stepOf } from './keys-pod.ts';
import { changesInWords, outcomeInWords } from './keys-words.ts';
import { whyNoMoment } from './moment.ts';
import type { ObservedOperation } from './observed.ts';
import { inProgress, refused, waiting, type OperationProgress } from './progress.ts';
import { whyNotNow, whyOtherCluster, whyPaused } from './refusals.ts';

const steps = [agentContainer];

export function keysProgress(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const progress = progressOf(o, cluster);
  const isDone = progress.kind === 'succeeded' || progress.kind === 'refused';
  const needless = (o.agents ?? []).filter((pod) => isDone || !isOfStep(pod, o.operation));
  return { ...progress, ends: [...(progress.ends ?? []), ...needless].filter(isStaying) };
}

const isStaying = ({ metadata }: Pod): boolean => metadata?.deletionTimestamp === undefined;

function progressOf(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { operation, agents = [] } = o;
  const pod = agents.find((each) => isOfStep(each, operation) && isStaying(each));
  const answer = pod && answerOf(pod);
  if (answer?.ok === true) return answered(o, answer);
  const task = keysTask(operation, cluster);
  const obstacle = whyNever(o, cluster);
  if (obstacle !== undefined) return obstacle;
  if (task === undefined) return withoutHistory(o);
  return pod !== undefined && isOver(pod, steps) ? failed(o, pod, answer) : atWork(o, cluster, task, pod);
}

const endedAt = (pod: Pod): number => milliseconds(endOf(pod)?.finishedAt ?? pod.metadata?.creationTimestamp ?? '');

const isWriting = ({ operation }: ObservedOperation): boolean => stepOf(operation) === 'write';

/** An agent has possibly written keys, so no message can say that nothing has changed. */
const hasWritten = (o: ObservedOperation): boolean => isWriting(o) && o.operation.status?.startTime !== undefined;

function whyNever(o: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined {
  if (o.operation.spec.type === 'ListChanges') return undefined;
  const other = whyOtherCluster(o, cluster);
  if (other === undefined || !hasWritten(o)) return other ?? whyNoMoment(o, cluster);
  const message = 'The cluster got other data and another cluster ID before this operation was complete.';
  return { kind: 'refused', reason: 'OtherCluster', message };
}

const withoutHistory = (o: ObservedOperation): OperationProgress =>
  hasWritten(o)
    ? { kind: 'stalled', reason: 'KeysHeldBack', message: 'The operation goes on when spec.backup.history is back.' }
    : refused('NoHistory', 'the EtcdCluster has no spec.backup.history');

function answered({ operation }: ObservedOperation, { outcome, changes }: Answer & { ok: true }): OperationProgress {
  const { restoreKeys } = operation.spec;
  const done = { kind: 'succeeded', reason: 'Succeeded' } as const;
  if (restoreKeys === undefined || outcome === undefined)
    return { ...done, message: changesInWords(changes), found: changes === undefined ? {} : { changes } };
  if (stepOf(operation) === 'write')
    return { ...done, message: outcomeInWords(restoreKeys, outcome), found: { restored: outcome } };
  const found = { preview: outcome };
  return restoreKeys.dryRun === true
    ? { ...done, message: outcomeInWords(restoreKeys, outcome), found }
    : { ...restoring, found };
}

const reading = inProgress('ReadingHistory', 'An agent reads the history, and writes nothing.');
const restoring = inProgress('RestoringKeys', 'An agent reads the history, and writes the keys of the moment.');

/**
 * Whether to give up: no further agent would have another answer. Or nobody has corrected the cause: people leave a failed operation behind, and create
 * another.
 */
const isFinal = ({ now, operation }: ObservedOperation, reason: string): boolean =>
  ['MomentNotCovered', 'SnapshotUnclear'].includes(reason) ||
  (reason === 'DecryptionFailed' && decryptionSecretOf(operation) === undefined) ||
  (natureOf(reason) === 'person' && now - milliseconds(operation.status?.startTime ?? '') >= 600_000);

/** Refuses the operation, or retries it after a delay. The Pod stays until then, so that people can read its log. */
function failed(o: ObservedOperation, pod: Pod, answer: (Answer & { ok: false }) | undefined): OperationProgress {
  const { reason: given, message } = answer ?? { reason: 'KeysInterrupted', message: withoutAnswer(pod) };
  const reason = given === 'SnapshotInterrupted' ? 'KeysInterrupted' : given;
  if (isFinal(o, reason) && !isWriting(o)) return { kind: 'refused', reason, message };
  const kind = natureOf(reason) === 'person' ? 'stalled' : 'inProgress';
  const isDue = o.now - endedAt(pod) >= pausesMs[kind];
  return { kind, reason, message: `${message} The operator tries again.`, ...(isDue ? { ends: [pod] } : {}) };
}

const pausesMs = { stalled: 30_000, inProgress: 5_000 };

function atWork(o: ObservedOperation, cluster: EtcdCluster, task: KeysTask, pod?: Pod): OperationProgress {
  const { operation, program, agents = [] } = o;
  const obstacle = whyNoAgent(o, cluster);
  if (obstacle !== undefined) return pod === undefined ? obstacle : { ...obstacle, ends: [pod] };
  if (program === undefined) return { kind: 'stalled', reason: 'UnknownImage', message: reasons.UnknownImage.meaning };
  const earlier = agents.map(({ metadata }) => metadata?.name ?? '');
  const starts = keysPods({ operation, cluster, program, task, earlier });
  const progress = isWriting(o) ? restoring : reading;
  if (pod === undefined) return behindFormerAgents(o) ?? { ...progress, starts };
  return notStarted(o, pod, starts) ?? progress;
}

/** A Pod that still exists this long after the end of its grace period is on a dead node. */
const deadNodeMs = 30_000;

/**
 * Waits for the writing agents of a deleted operation with the same name. Their late writes would count as those of clients, and these keys would keep the
 * values that the deleted operation asked for.
 */
function behindFormerAgents({ now, operation, formerAgents = [] }: ObservedOperation): OperationProgress | undefined {
  const isGivenUp = ({ metadata }: Pod): boolean => now - milliseconds(metadata?.deletionTimestamp ?? '') >= deadNodeMs;
  const ends = formerAgents.filter((pod) => isWriter(pod) && !isOver(pod, steps) && !isGivenUp(pod));
  if (operation.spec.type !== 'RestoreKeys' || ends.length === 0) return undefined;
  const message = 'This operation has not begun yet: the agent of a deleted one with the same name has to end first.';
  return { ...inProgress('ReadingHistory', message), ends };
}

/** Why no agent can run now. A pause also stops an agent that writes. A preview needs members, and a list needs only the store. */
function whyNoAgent(o: ObservedOperation, cluster: EtcdCluster): OperationProgress | undefined {
  if (o.operation.spec.type === 'ListChanges')
    return cluster.status?.clusterID === undefined
      ? waiting('NotBootstrapped', 'the cluster has no cluster ID yet')
      : undefined;
  const obstacle = whyNotNow(cluster) ?? (isWriting(o) ? whyPaused(cluster) : undefined);
  return obstacle && hasWritten(o)
    ? inProgress(obstacle.reason, 'The operation goes on when the cluster serves, and is not paused.')
    : obstacle;
}
