// The only write besides the status: deletes an operation after its time to live. The controller of clusters does what the operation asks for.
import { etcdOperations } from '../../crd/kinds.ts';
import type { Writer } from '../status.ts';
import type { ObservedOperation } from './observed.ts';
import type { OperationPlan } from './plan.ts';

export async function act(
  { kube, mayWrite }: Writer,
  { operation: { metadata } }: ObservedOperation,
  plan: OperationPlan,
): Promise<void> {
  if (plan.kind !== 'delete') return;
  const { name = '', namespace = '', uid = '' } = metadata ?? {};
  mayWrite(namespace);
  await kube.delete(etcdOperations, { namespace, name }, uid);
}
