// The words that all types of operations share. Pure.
import type { EtcdCluster } from '../../crd/etcdcluster.ts';

/** `stalled`: a person must act. The operation then continues by itself. `refused`: the operation ends, and has changed nothing. */
export interface OperationProgress {
  readonly kind: 'inProgress' | 'stalled' | 'succeeded' | 'refused';
  readonly reason: string;
  readonly message: string;
}

/** Adds what the cluster does or waits for now. */
export function withPlan({ status }: EtcdCluster, reason: string, progress: string): OperationProgress {
  const plan = status?.plan;
  if (plan === undefined || plan.kind === 'Settled') return inProgress(reason, progress);
  const message = [progress, plan.message, plan.next, plan.action].filter((text) => text !== undefined).join(' ');
  return plan.kind === 'Stalled' ? { kind: 'stalled', reason: plan.reason, message } : inProgress(plan.reason, message);
}

/** For good: otherwise a forgotten operation would act at the next chance, for example in the middle of an outage. */
export const refused = (reason: string, why: string): OperationProgress => ({
  kind: 'refused',
  reason,
  message: `The operator has changed nothing: ${why}.`,
});

export const inProgress = (reason: string, message: string): OperationProgress => ({
  kind: 'inProgress',
  reason,
  message,
});
