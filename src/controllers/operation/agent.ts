// What the types of operations with an agent share. Pure.
import { agentContainer, type AgentAnswer } from '../../agent/protocol/task.ts';
import { progressStatusOf } from '../../crd/helpers/progress.ts';
import type { EtcdOperation } from '../../crd/schema/etcdoperation.ts';
import { apiVersion, etcdOperations } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import type { ObjectMeta, Pod } from '../../kube/objects.ts';
import { withFullStop } from '../../values/sentence.ts';
import { timeSince, parseTimeMs } from '../../values/time.ts';
import { parseAgentAnswer, parseProgressLine } from '../agent-pod/answer.ts';
import type { VolumeWithMount } from '../agent-pod/container.ts';
import type { PodVariants } from '../agent-pod/pod.ts';
import { currentContainer, shouldReplaceWaitingPod, describeWaitProblem, agentWaitOf } from '../agent-pod/state.ts';
import type { ObservedOperation } from './observed.ts';
import { inProgress, type OperationProgress } from './progress.ts';

/** The containers of an operation's Pod that run one after another: only the agent. */
const steps = [agentContainer];

/** The metadata of an object that the operation owns. `app`: for `app.kubernetes.io/name`. */
export function ownedByOperation({ metadata }: EtcdOperation, object: string, app: string): ObjectMeta {
  const { namespace = '', name = '', uid = '' } = metadata ?? {};
  return {
    name: object,
    namespace,
    labels: { [labels.name]: app, [labels.operation]: name },
    ownerReferences: [{ apiVersion, kind: etcdOperations.kind, name, uid, controller: true }],
  };
}

/** The terminated state of an operation's agent container. Undefined until it has ended. */
export const agentTerminationOf = (pod: Pod) => currentContainer(pod, steps)?.state?.terminated;
/** The result that an EtcdOperation's agent has reported in its termination message. Undefined without one. */
export const operationAgentAnswerOf = (pod: Pod): AgentAnswer | undefined =>
  parseAgentAnswer(agentTerminationOf(pod)?.message);

/** The message for an agent that ended without reporting a result, with its exit reason. */
export function formatMissingAnswer(pod: Pod): string {
  const { reason, exitCode } = agentTerminationOf(pod) ?? {};
  const parts = [pod.status?.reason, pod.status?.message, reason, exitCode && `exit code ${String(exitCode)}`];
  return withFullStop(`The agent ended without an answer: ${parts.filter(Boolean).join(', ')}`);
}

/** AgentNotStarted if the Pod has a problem starting. It is replaced if its settings were corrected since. */
export function progressIfAgentStuck(
  { now }: ObservedOperation,
  pod: Pod,
  wanted: PodVariants,
): OperationProgress | undefined {
  const wait = agentWaitOf(pod, steps);
  const problem = wait === undefined ? '' : describeWaitProblem(wait, now);
  if (wait === undefined || problem === '') return undefined;
  return { ...agentNotStarted(problem), ...(shouldReplaceWaitingPod(wait, wanted.pod, now) ? { ends: [pod] } : {}) };
}

/** The progress of an operation whose agent Pod does not start. */
export const agentNotStarted = (why: string): OperationProgress =>
  inProgress('AgentNotStarted', withFullStop(`The Pod of the agent does not start: ${why}`));

export const isNotBeingDeleted = ({ metadata }: Pod): boolean => metadata?.deletionTimestamp === undefined;

/** When the agent's container ended, or else when its Pod was created; milliseconds since the epoch. */
export const endedAt = (pod: Pod): number =>
  parseTimeMs(agentTerminationOf(pod)?.finishedAt ?? pod.metadata?.creationTimestamp ?? '');

/** For how long an agent has been over. If the clock of its node is ahead, the creation of its Pod counts. */
export const timeSinceEnd = (pod: Pod, now: number): number =>
  timeSince(now, endedAt(pod), parseTimeMs(pod.metadata?.creationTimestamp ?? ''));

/** Adds the work done and the time left to the progress of an operation, from its agent's last log line. */
export function withMeasurement(
  { lastLine, operation, now }: ObservedOperation,
  progress: OperationProgress,
): OperationProgress {
  const logged = parseProgressLine(lastLine);
  return { ...progress, measured: logged && progressStatusOf(logged, operation.status?.progress, now) };
}

/** The emptyDir for the temporary files of an agent. */
export const scratchVolume: VolumeWithMount = {
  volume: { name: 'scratch', emptyDir: {} },
  mount: { name: 'scratch', mountPath: '/var/lib/etcd-operator' },
};
