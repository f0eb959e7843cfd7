// One pass over one operation: observe → plan → report → act. The operator writes the status first, under the resourceVersion that it has read.
// So two operators never do the same twice.
import type { EtcdOperation, EtcdOperationStatus } from '../../crd/etcdoperation.ts';
import { natureOf } from '../../crd/reasons.ts';
import { etcdOperations } from '../../crd/kinds.ts';
import { disposition } from '../../errors.ts';
import { same } from '../../values/same.ts';
import type { PassPorts } from '../passes.ts';
import { writeStatus } from '../status.ts';
import { act } from './act.ts';
import { observeOperation, type Sources } from './observe.ts';
import type { ObservedOperation } from './observed.ts';
import { planOperation, type OperationPlan } from './plan.ts';
import { reportOperation } from './report.ts';

export type Ports = PassPorts<Sources, EtcdOperation>;

/** `key` is `namespace/name`. A throw makes the queue back off. */
export async function reconcile(ports: Ports, key: string): Promise<void> {
  const [namespace = '', name = ''] = key.split('/');
  const o = await observeOperation(ports.sources, { namespace, name });
  if (o === undefined) return;
  const decided = planOperation(o);
  try {
    await report(ports, o, decided);
    await act(ports, o, decided);
  } catch (error) {
    if (disposition(error) !== 'observeAgain') throw error;
    return ports.later(key, againMs);
  }
  const next = nextLook(o, decided);
  if (next !== undefined) ports.later(key, next);
}

const againMs = 200;
const inProgressMs = 1_000;
const idleMs = 5_000;

/** Longer timers overflow in Node. */
const longestMs = 3_600_000;

/** The operation does not watch its cluster, so it looks again by time. Waits for a person or for the spec are checked less often. */
function nextLook({ now }: ObservedOperation, plan: OperationPlan): number | undefined {
  if (plan.kind === 'over') return plan.until === undefined ? undefined : Math.min(plan.until - now, longestMs);
  if (plan.kind === 'succeeded' || plan.kind === 'refused') return 0;
  if (plan.kind === 'delete') return undefined;
  return plan.kind === 'stalled' || natureOf(plan.reason) === 'purpose' ? idleMs : inProgressMs;
}

async function report(ports: Ports, o: ObservedOperation, decided: OperationPlan): Promise<void> {
  const { operation } = o;
  const status = reportOperation(o, decided);
  if (same(status, operation.status)) return;
  await writeStatus(ports, etcdOperations, operation, status);
  if ('reason' in decided && headline(status) !== headline(operation.status)) {
    const { reason, message } = decided;
    ports.onNews(operation, {
      type: decided.kind === 'stalled' || decided.kind === 'refused' ? 'Warning' : 'Normal',
      reason,
      message,
    });
  }
}

const headline = (status: EtcdOperationStatus | undefined): string =>
  (status?.conditions ?? []).map((c) => `${c.type} ${c.status} ${c.reason}`).join();
