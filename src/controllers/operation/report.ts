// The status of an operation, from an observation and its plan. By kstatus an operation is Ready when it is complete.
// Pure.
import { buildCondition, type ConditionState } from '../../crd/conditions.ts';
import type { EtcdOperationStatus, OperationResult } from '../../crd/schema/etcdoperation.ts';
import { truncate } from '../../values/sentence.ts';
import { rfc3339 } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import { foreignEndpointWarningIfUnrestricted } from '../shared/foreign-endpoint.ts';
import type { ObservedOperation } from './observed.ts';
import type { OperationPlan } from './plan.ts';
import type { OperationProgress } from './progress.ts';

/** Computes the status of an EtcdOperation from an observation and its plan. */
export const reportOperation = (o: ObservedOperation, plan: OperationPlan): EtcdOperationStatus =>
  plan.kind === 'over' || plan.kind === 'delete' ? withObservedGeneration(o) : progressStatus(o, plan);

/**
 * Builds the status of an unfinished or just finished EtcdOperation from its progress: times, result and conditions.
 */
function progressStatus({ operation, cluster, now }: ObservedOperation, plan: OperationProgress): EtcdOperationStatus {
  const result = resultByKind[plan.kind];
  const isOver = result !== undefined;
  const isWaiting = plan.kind === 'waiting';
  const { reason } = plan;
  const message = truncate(plan.message, 4096);
  const is = (isSo: boolean, no = reason): ConditionState => ({
    status: isSo ? 'True' : 'False',
    reason: isSo ? reason : no,
    message,
  });
  const verdicts: Record<string, ConditionState> = {
    Ready: is(result === 'Succeeded'),
    Reconciling: is(['waiting', 'inProgress'].includes(plan.kind)),
    Stalled: is(['stalled', 'refused', 'failed'].includes(plan.kind), 'NotStalled'),
    Complete: is(isOver),
    ...foreignEndpointWarningIfUnrestricted(destinationOf(operation), cluster),
  };
  return withoutUndefined<EtcdOperationStatus>({
    observedGeneration: operation.metadata?.generation ?? 0,
    startTime: operation.status?.startTime ?? (cluster === undefined || isWaiting ? undefined : rfc3339(now)),
    completionTime: isOver ? rfc3339(now) : undefined,
    result,
    message,
    progress: plan.measured,
    ...keptFindings(operation),
    ...plan.found,
    conditions: Object.entries(verdicts).map(([type, verdict]) => buildCondition(operation, now, type, verdict)),
  });
}

/** The store that a Restore operation names in `restore.location`, if any. */
const destinationOf = ({ spec }: ObservedOperation['operation']) => spec.restore?.location?.destination;

/** The agents' results that carry over to an operation's next status: the preview of keys, and the performance test. */
const keptFindings = ({ status }: ObservedOperation['operation']) => ({
  preview: status?.preview,
  check: status?.check,
});

/** `status.result` of a finished operation, by the kind of its progress. */
const resultByKind: Readonly<Partial<Record<OperationProgress['kind'], OperationResult>>> = {
  succeeded: 'Succeeded',
  refused: 'Refused',
  failed: 'Failed',
};

/** The same status for the current generation. A new `ttlAfterFinished` makes a new one, and changes nothing else. */
function withObservedGeneration({ operation: { metadata, status } }: ObservedOperation): EtcdOperationStatus {
  const observedGeneration = metadata?.generation ?? 0;
  const conditions = status?.conditions?.map((condition) => ({ ...condition, observedGeneration }));
  return withoutUndefined<EtcdOperationStatus>({ ...status, observedGeneration, conditions });
}
