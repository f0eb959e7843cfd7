// The controller of EtcdOperations. It reports their progress: the controller of clusters does what an operation asks for.
// Only the types that read single keys in a history, and CheckPerformance, have an agent of their own.
import type { EtcdOperation } from '../../crd/schema/etcdoperation.ts';
import { etcdOperations } from '../../crd/kinds.ts';
import { missingNote } from '../../crd/helpers/origin.ts';
import { natureOf } from '../../crd/reasons.ts';
import { orAbsent } from '../../kube/absent.ts';
import type { Told } from '../../kube/events.ts';
import { pods } from '../../kube/objects.ts';
import { same } from '../../values/same.ts';
import { createOneOf } from '../agent-pod/create.ts';
import type { Controller, ControllerOptions } from '../runtime/loop.ts';
import { startController, type SmallController } from '../runtime/passes.ts';
import { writeNote, type Writer } from '../runtime/status.ts';
import { agentNotStarted } from './agent.ts';
import { observeOperation, type OperationSources } from './observe.ts';
import type { ObservedOperation } from './observed.ts';
import { planOperation, type OperationPlan } from './plan.ts';
import type { OperationProgress } from './progress.ts';
import { reportOperation } from './report.ts';

export const operationController: SmallController<'operation', ObservedOperation, OperationPlan, OperationSources> = {
  subject: 'operation',
  kind: etcdOperations,
  restsMs: (operation, change) => (change === 'DELETED' ? Infinity : restsMs(operation, Date.now())),
  observe: observeOperation,
  plan: (o) => untilAccepted(o, planOperation(o)),
  report: reportOperation,
  event: operationEvent,
  act: actOnOperation,
  afterRefusal: (_, plan, { message }) =>
    'starts' in plan ? { plan: agentNotStarted(message), fails: true } : undefined,
  nextPassMs: nextOperationPassMs,
};

export const startOperations = (options: ControllerOptions & Pick<OperationSources, 'agents'>): Controller =>
  startController(options, operationController, { kube: options.kube, agents: options.agents, now: () => Date.now() });

/** For how long an operation needs no reconcile. A finished one needs one only for an edit, and at the end of its time to live. */
function restsMs(operation: EtcdOperation, now: number): number {
  if (operation.status?.completionTime === undefined || missingNote(operation) !== undefined) return 0;
  const o = { now, operation, pods: {} };
  const plan = planOperation(o);
  if (plan.kind !== 'over' || !same(reportOperation(o, plan), operation.status)) return 0;
  return nextOperationPassMs(o, plan) ?? Infinity;
}

/** Keeps a refusal of the Pod in the status until a Pod exists. The status is written before the Pod, and each change causes an Event and a reconcile. */
function untilAccepted({ operation: { status } }: ObservedOperation, plan: OperationPlan): OperationPlan {
  const refusal = status?.conditions?.find(({ reason }) => reason === 'AgentNotStarted');
  return 'starts' in plan && refusal !== undefined
    ? { ...plan, reason: refusal.reason, message: refusal.message }
    : plan;
}

function operationEvent(plan: OperationPlan): Told | undefined {
  if (!('reason' in plan)) return undefined;
  const { kind, reason, message } = plan;
  return { type: ['stalled', 'refused', 'failed'].includes(kind) ? 'Warning' : 'Normal', reason, message };
}

/** Notes that the operator has seen the operation, keeps its agent, and deletes it after its time to live. */
async function actOnOperation(
  { kube, mayWrite }: Writer,
  operation: EtcdOperation,
  plan: OperationPlan,
): Promise<void> {
  const { name = '', namespace = '', uid = '' } = operation.metadata ?? {};
  const note = missingNote(operation);
  if (plan.kind === 'delete') {
    mayWrite(namespace);
    await kube.delete(etcdOperations, { namespace, name }, uid);
  } else if (note !== undefined) {
    mayWrite(namespace);
    await writeNote(kube, etcdOperations, operation, note);
  }
  if ('reason' in plan) await actOnAgents({ kube, mayWrite }, namespace, plan);
}

async function actOnAgents({ kube, mayWrite }: Writer, namespace: string, plan: OperationProgress): Promise<void> {
  for (const { metadata: { name = '', uid = '' } = {} } of plan.ends ?? []) {
    mayWrite(namespace);
    await orAbsent(kube.delete(pods, { namespace, name }, uid));
  }
  if (plan.starts === undefined) return;
  mayWrite(namespace);
  await createOneOf(kube, plan.starts);
}

const inProgressMs = 1_000;
const idleMs = 5_000;

/** The time until the next reconcile: the controller does not watch the cluster. Waits for a person or for the spec are checked less often. */
function nextOperationPassMs({ now }: ObservedOperation, plan: OperationPlan): number | undefined {
  if (plan.kind === 'over') return plan.until === undefined ? undefined : plan.until - now;
  if (plan.kind === 'succeeded' || plan.kind === 'refused' || plan.kind === 'failed') return 0;
  if (plan.kind === 'delete') return undefined;
  return plan.kind === 'inProgress' && natureOf(plan.reason) !== 'purpose' ? inProgressMs : idleMs;
}
