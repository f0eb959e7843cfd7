// The controller of EtcdOperations. It reports their progress: the controller of clusters does what an operation asks
// for. Only the types that read single keys in a history, CheckPerformance and AnalyzeUsage have an agent of their own.
import type { EtcdOperation } from '../../crd/schema/etcdoperation.ts';
import { etcdOperations } from '../../crd/kinds.ts';
import { annotations } from '../../crd/labels.ts';
import { operationLabels } from '../../crd/helpers/operation-cluster.ts';
import { originAnnotationToWrite } from '../../crd/helpers/origin.ts';
import { natureOf } from '../../crd/reasons.ts';
import { ignoreRefusal, orAbsent } from '../../kube/absent.ts';
import type { EventContent } from '../../kube/events.ts';
import { hasLabels, podKind, type ObjectMeta } from '../../kube/objects.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { earlierTime, type ClockReading } from '../../values/time.ts';
import { readClock } from '../../kube/operator-clock.ts';
import { createFirstAcceptedPod } from '../agent-pod/create.ts';
import type { Controller } from '../runtime/loop.ts';
import { startController, type ControllerDefinition } from '../runtime/generic-controller.ts';
import { clockOf, type ControllerOptions } from '../runtime/options.ts';
import type { GuardedWriter } from '../runtime/status.ts';
import { agentNotStarted } from './agent.ts';
import { prepareNamesSecret, saveFoundNames } from './names-secret.ts';
import { observeOperation, type OperationSources } from './observe.ts';
import type { ObservedOperation } from './observed.ts';
import { planOperation, type OperationPlan } from './plan.ts';
import type { OperationProgress } from './progress.ts';
import { reportOperation } from './report.ts';

export const operationController: ControllerDefinition<
  'operation',
  ObservedOperation,
  OperationPlan,
  OperationSources
> = {
  subject: 'operation',
  kind: etcdOperations,
  observe: observeOperation,
  plan: (o) => keepPodRefusal(o, planOperation(o)),
  beforeReport: saveNames,
  report: reportOperation,
  event: operationEvent,
  act: actOnOperation,
  afterRefusal: (_, plan, { message }) =>
    'starts' in plan ? { plan: agentNotStarted(message), fails: true } : undefined,
  nextReconcileMs: nextOperationReconcileMs,
};

export const startOperationController = (options: ControllerOptions & Pick<OperationSources, 'agents'>): Controller =>
  startController(
    options,
    {
      ...operationController,
      idleMs: (operation, change) =>
        change === 'DELETED' ? Infinity : idleDurationMs(operation, readClock(clockOf(options))),
    },
    { kube: options.kube, agents: options.agents, ...clockOf(options) },
  );

/**
 * For how long an operation needs no reconcile. A finished one needs one only for an edit, and at the end of its time
 * to live.
 */
function idleDurationMs(operation: EtcdOperation, clock: ClockReading): number {
  if (operation.status?.completionTime === undefined || missingMetadata(operation) !== undefined) return 0;
  const o = { ...clock, operation, pods: {} };
  const plan = planOperation(o);
  if (plan.kind !== 'over' || !deepEqual(reportOperation(o, plan), operation.status)) return 0;
  return nextOperationReconcileMs(o, plan) ?? Infinity;
}

/** The labels and the origin annotation of an operation. Undefined if it has them. */
function missingMetadata(operation: EtcdOperation): ObjectMeta | undefined {
  const labels = operationLabels(operation.spec.clusterName);
  const origin = originAnnotationToWrite(operation);
  if (origin !== undefined) return { labels, annotations: { [annotations.origin]: origin } };
  return hasLabels(operation, labels) ? undefined : { labels };
}

/**
 * Keeps a refusal of the Pod in the status until a Pod exists. The status is written before the Pod, and each change
 * causes an Event and a reconcile.
 */
function keepPodRefusal({ operation: { status } }: ObservedOperation, plan: OperationPlan): OperationPlan {
  const refusal = status?.conditions?.find(({ reason }) => reason === 'AgentNotStarted');
  return 'starts' in plan && refusal !== undefined
    ? { ...plan, reason: refusal.reason, message: refusal.message }
    : plan;
}

/** Puts the names of keys into the operation's Secret. Nothing else has them once the status is written. */
async function saveNames(
  writer: GuardedWriter,
  { operation }: ObservedOperation,
  plan: OperationPlan,
): Promise<OperationPlan> {
  if (operation.metadata?.deletionTimestamp !== undefined) return plan;
  return 'reason' in plan ? saveFoundNames(writer, operation, plan) : plan;
}

function operationEvent(plan: OperationPlan): EventContent | undefined {
  if (!('reason' in plan)) return undefined;
  const { kind, reason, message } = plan;
  return { type: ['stalled', 'refused', 'failed'].includes(kind) ? 'Warning' : 'Normal', reason, message };
}

/**
 * Executes an EtcdOperation's plan: writes its labels and its origin, creates or deletes its agent Pods, or deletes it
 * after its time to live.
 */
async function actOnOperation(
  { kube, mayWrite }: GuardedWriter,
  operation: EtcdOperation,
  plan: OperationPlan,
): Promise<void> {
  const { name = '', namespace = '', uid = '' } = operation.metadata ?? {};
  const missing = missingMetadata(operation);
  if (plan.kind === 'delete') {
    mayWrite(namespace);
    await kube.delete(etcdOperations, { namespace, name }, uid);
  } else if (missing !== undefined) {
    mayWrite(namespace);
    // A policy or an older role that refuses this stops no work.
    await ignoreRefusal(orAbsent(kube.patch(etcdOperations, { namespace, name }, { metadata: { uid, ...missing } })));
  }
  if ('starts' in plan) await prepareNamesSecret({ kube, mayWrite }, operation);
  if ('reason' in plan) await actOnAgents({ kube, mayWrite }, namespace, plan);
}

async function actOnAgents(
  { kube, mayWrite }: GuardedWriter,
  namespace: string,
  plan: OperationProgress,
): Promise<void> {
  for (const { metadata: { name = '', uid = '' } = {} } of plan.ends ?? []) {
    mayWrite(namespace);
    await orAbsent(kube.delete(podKind, { namespace, name }, uid));
  }
  if (plan.starts === undefined) return;
  mayWrite(namespace);
  await createFirstAcceptedPod(kube, plan.starts);
}

/** Time between two reconciles of an operation that makes progress. */
const inProgressRequeueMs = 1_000;
/** Time between two reconciles of an operation that waits. */
const idleRequeueMs = 5_000;

/**
 * The time until the next reconcile: the controller does not watch the cluster. Waits for a person or for the spec are
 * checked less often.
 */
function nextOperationReconcileMs(o: ObservedOperation, plan: OperationPlan): number | undefined {
  if (plan.kind === 'over') return plan.until === undefined ? undefined : plan.until - earlierTime(o);
  if (plan.kind === 'succeeded' || plan.kind === 'refused' || plan.kind === 'failed') return 0;
  if (plan.kind === 'delete') return undefined;
  return plan.kind === 'inProgress' && natureOf(plan.reason) !== 'purpose' ? inProgressRequeueMs : idleRequeueMs;
}
