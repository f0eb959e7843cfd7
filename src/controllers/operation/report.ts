// The status of an operation, from an observation and its plan. By kstatus an operation is Ready when it is complete. Pure.
import { dated, type Verdict } from '../../crd/conditions.ts';
import type { EtcdOperationStatus, OperationResult } from '../../crd/schema/etcdoperation.ts';
import { truncated } from '../../values/sentence.ts';
import { rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { unrestrictedWarning } from '../shared/foreign-endpoint.ts';
import type { ObservedOperation } from './observed.ts';
import type { OperationPlan } from './plan.ts';
import type { OperationProgress } from './progress.ts';

export const reportOperation = (o: ObservedOperation, plan: OperationPlan): EtcdOperationStatus =>
  plan.kind === 'over' || plan.kind === 'delete' ? unchanged(o) : progressStatus(o, plan);

function progressStatus({ operation, cluster, now }: ObservedOperation, plan: OperationProgress): EtcdOperationStatus {
  const result = results[plan.kind];
  const isOver = result !== undefined;
  const isWaiting = plan.kind === 'waiting';
  const { reason } = plan;
  const message = truncated(plan.message, 4096);
  const is = (isSo: boolean, no = reason): Verdict => ({
    status: isSo ? 'True' : 'False',
    reason: isSo ? reason : no,
    message,
  });
  const verdicts: Record<string, Verdict> = {
    Ready: is(result === 'Succeeded'),
    Reconciling: is(['waiting', 'inProgress'].includes(plan.kind)),
    Stalled: is(['stalled', 'refused', 'failed'].includes(plan.kind), 'NotStalled'),
    Complete: is(isOver),
    ...unrestrictedWarning(destinationOf(operation), cluster),
  };
  return withoutUndefined<EtcdOperationStatus>({
    observedGeneration: operation.metadata?.generation ?? 0,
    startTime: operation.status?.startTime ?? (cluster === undefined || isWaiting ? undefined : rfc3339(now)),
    completionTime: isOver ? rfc3339(now) : undefined,
    result,
    message,
    ...foundIn(operation),
    ...plan.found,
    conditions: Object.entries(verdicts).map(([type, verdict]) => dated(operation, now, type, verdict)),
  });
}

const destinationOf = ({ spec }: ObservedOperation['operation']) => spec.restore?.location?.destination;

const foundIn = ({ status }: ObservedOperation['operation']) => ({ preview: status?.preview, check: status?.check });

/** `status.result` of a finished operation, by the kind of its progress. */
const results: Readonly<Partial<Record<OperationProgress['kind'], OperationResult>>> = {
  succeeded: 'Succeeded',
  refused: 'Refused',
  failed: 'Failed',
};

/** The same status for the current generation. A new `ttlAfterFinished` makes a new one, and changes nothing else. */
function unchanged({ operation: { metadata, status } }: ObservedOperation): EtcdOperationStatus {
  const observedGeneration = metadata?.generation ?? 0;
  const conditions = status?.conditions?.map((condition) => ({ ...condition, observedGeneration }));
  return withoutUndefined<EtcdOperationStatus>({ ...status, observedGeneration, conditions });
}
