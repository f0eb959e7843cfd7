// The plan for an operation. Each type has a file in types/, and this file has what all types share. Pure.
import type { EtcdCluster } from '../../crd/etcdcluster.ts';
import type { OperationType } from '../../crd/etcdoperation.ts';
import { durationMs } from '../../values/duration.ts';
import { milliseconds } from '../../values/time.ts';
import type { ObservedOperation } from './observed.ts';
import type { OperationProgress } from './progress.ts';
import { checkIntegrity } from './types/check-integrity.ts';
import { defragment } from './types/defragment.ts';
import { moveLeader } from './types/move-leader.ts';
import { recoverQuorum } from './types/recover-quorum.ts';
import { replaceMember } from './types/replace-member.ts';
import { restart } from './types/restart.ts';
import { restore } from './types/restore.ts';
import { rotateCertificates } from './types/rotate-certificates.ts';

export type OperationPlan =
  | OperationProgress
  /** The operation is complete or is being deleted. `until`: when the operator deletes it. */
  | { readonly kind: 'over'; readonly until?: number }
  | { readonly kind: 'delete' };

/** For an operation whose cluster exists. */
export type Decide = (o: ObservedOperation, cluster: EtcdCluster) => OperationProgress;

/** How each type reports its progress. The work itself is a rule of the cluster: see docs/architecture.md. */
const types: Readonly<Record<OperationType, Decide>> = {
  CheckIntegrity: checkIntegrity,
  ReplaceMember: replaceMember,
  Restart: restart,
  Restore: restore,
  RotateCertificates: rotateCertificates,
  Defragment: defragment,
  MoveLeader: moveLeader,
  RecoverQuorum: recoverQuorum,
};
const known: Readonly<Partial<Record<string, Decide>>> = types;

export function planOperation(o: ObservedOperation): OperationPlan {
  const { metadata, spec, status } = o.operation;
  if (metadata?.deletionTimestamp !== undefined) return { kind: 'over' };
  if (status?.completionTime !== undefined) return afterwards(o, milliseconds(status.completionTime));
  const decide = known[spec.type];
  if (decide === undefined) return stalled('UnknownType', unknownType(spec.type));
  if (o.cluster !== undefined) return decide(o, o.cluster);
  return stalled(
    'ClusterNotFound',
    `Namespace ${metadata?.namespace ?? ''} has no EtcdCluster ${spec.clusterName}. Create the cluster, or delete this operation.`,
  );
}

const unknownType = (type: string): string =>
  `This operator is too old for the type ${type}, and does nothing. Upgrade the operator, or delete this operation.`;

function afterwards({ operation: { spec }, now }: ObservedOperation, completedAt: number): OperationPlan {
  if (spec.ttlAfterFinished === undefined) return { kind: 'over' };
  const until = completedAt + durationMs(spec.ttlAfterFinished);
  return until <= now ? { kind: 'delete' } : { kind: 'over', until };
}

const stalled = (reason: string, message: string): OperationProgress => ({ kind: 'stalled', reason, message });
