// The progress of a RecoverQuorum. The rules of the cluster do the work. The operation waits as long as its outage lasts, and no longer:
// otherwise a forgotten operation would give members up at the next failure. Pure.
import type { EtcdCluster, QuorumLossStatus } from '../../crd/schema/etcdcluster.ts';
import {
  availability,
  isLaterOutage,
  noticeMs,
  overlooked,
  whyNever,
  whyNotRecovered,
} from '../../crd/helpers/recovery.ts';
import { listedShortly } from '../../values/sentence.ts';
import { milliseconds } from '../../values/time.ts';
import type { ObservedOperation } from './observed.ts';
import { inProgress, refused, withPlan, type OperationProgress } from './progress.ts';
import { ownRecovery, replacedData, whyOtherCluster } from './refusals.ts';

export function recoverQuorumProgress(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const done = ownRecovery(o, cluster);
  if (done === undefined) return whyOtherCluster(o, cluster) ?? beforeRecovery(o, cluster);
  const { survivor = 'an old member', lastIndex } = done;
  const index = lastIndex === undefined ? '' : ` up to log index ${String(lastIndex)}`;
  return (
    replacedData(cluster, `the data of ${survivor}${index}`, done) ??
    withPlan(cluster, 'RecoveringQuorum', 'The cluster continues with the data that is left.')
  );
}

function beforeRecovery(o: ObservedOperation, cluster: EtcdCluster): OperationProgress {
  const { spec, status } = cluster;
  if (spec.storage.medium === 'Memory') return never('the data is in memory, and ends with the Pods');
  if (isLaterOutage(status, acceptedAt(o)))
    return never('the outage that this operation was created for is over. For another outage, create another one');
  return status?.quorumLoss === undefined ? withoutLoss(o, cluster) : afterLoss(o, cluster, status.quorumLoss);
}

const acceptedAt = ({ operation: { status }, now }: ObservedOperation): number =>
  status?.startTime === undefined ? now : milliseconds(status.startTime);

/** Reasons of the condition Available without a quorum. The status then does not always say whose data is left. */
const withoutQuorum: ReadonlySet<string> = new Set(['QuorumLost', 'WaitingForQuorum', 'WaitingForLeader']);

/**
 * How long the operation waits for a quorum loss to be reported. Longer than a loss counts as that of the operation, so the rule never begins an operation that
 * is refused at the same time.
 */
const patienceMs = noticeMs + 5_000;

function withoutLoss(o: ObservedOperation, { status }: EtcdCluster): OperationProgress {
  const { reason = '', lastTransitionTime = '' } = availability(status) ?? {};
  if (withoutQuorum.has(reason)) return notYet('members start or elect a leader, so quorum can come back');
  if (reason === 'QuorumServes' && milliseconds(lastTransitionTime) > acceptedAt(o)) return never('quorum is back');
  return o.now - acceptedAt(o) < patienceMs
    ? inProgress('WaitingToRecover', 'The operator checks whether quorum is lost. This takes some seconds.')
    : never('quorum is not lost');
}

function afterLoss(o: ObservedOperation, { status }: EtcdCluster, loss: QuorumLossStatus): OperationProgress {
  const { spec } = o.operation;
  const left = { ...loss, survivors: loss.survivors.map(({ name }) => name) };
  const hopeless = whyNever(left, spec);
  if (hopeless !== undefined) return never(hopeless);
  const others = overlooked(left, spec, milliseconds(loss.sinceTime), acceptedAt(o));
  if (others.length > 0)
    return never(
      `status.quorumLoss has changed, and data is also left on ${listedShortly(others)}. Choose the survivor again`,
    );
  const why = whyPutOff(status) ?? whyNotRecovered(left, spec);
  return why === undefined
    ? inProgress('RecoveringQuorum', 'The operator is about to stop the members that are left.')
    : notYet(why);
}

function whyPutOff(status: EtcdCluster['status']): string | undefined {
  if (status?.restore !== undefined) return 'the cluster is being restored from a snapshot';
  return status?.phase === 'Paused' ? 'the cluster is paused' : undefined;
}

const never = (why: string): OperationProgress => refused('NotRecovered', why);

const notYet = (why: string): OperationProgress =>
  inProgress(
    'WaitingToRecover',
    `The operator has changed nothing yet: ${why}. This operation waits while this outage lasts, and does not hold up another one.`,
  );
