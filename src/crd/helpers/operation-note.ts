// Which EtcdOperation a note in the status of a cluster is about. Pure.
// Danger avoided: an operation is deleted and applied again with another spec, and the new one gets the work or the
// result of the old one.
import { deepEqual } from '../../values/deep-equal.ts';
import { isInFuture, isCreatedAfter, parseTimeMs } from '../../values/time.ts';
import { withoutUndefined } from '../../values/without-undefined.ts';
import type { EtcdOperation } from '../schema/etcdoperation.ts';
import type { Restore } from '../schema/restore.ts';
import type { RecoveryStatus, RestoreStatus } from '../schema/status.ts';
import type { SwitchStatus } from '../schema/switch.ts';

/** Identifies one EtcdOperation, also among those with the same name. Times are in milliseconds since the epoch. */
export interface OperationIdentity {
  /** Name of the EtcdOperation. */
  readonly operation: string;
  /** Absent only in the dump of an older operator. */
  readonly uid?: string | undefined;
  /** By the clock of the API server. */
  readonly createdAt: number;
  /** When the controller of operations accepted the task, by the clock of the operator. */
  readonly acceptedAt?: number;
}

/** The name and UID of an EtcdOperation, and when it was created and accepted. */
export const operationIdentityOf = ({ metadata, status }: EtcdOperation): OperationIdentity => ({
  operation: metadata?.name ?? '',
  uid: metadata?.uid,
  createdAt: parseTimeMs(metadata?.creationTimestamp ?? ''),
  ...(status?.startTime === undefined ? {} : { acceptedAt: parseTimeMs(status.startTime) }),
});

/**
 * Since when work counts for an operation: since its creation, unless a clock was ahead then. Its acceptance, which
 * begins again after a correction of the clock, is then the earlier time.
 */
export const requestTimeOf = ({ createdAt, acceptedAt = createdAt }: OperationIdentity): number =>
  isInFuture(createdAt, acceptedAt) ? acceptedAt : createdAt;

/**
 * Names the EtcdOperation that a part of the status is for. Empty if the spec of the cluster has asked. An older
 * operator has written only the name.
 */
export interface OperationNote {
  readonly operation?: string;
  readonly operationUID?: string;
}

/** The name and UID with which a cluster's status refers to an EtcdOperation. */
export const operationNoteFor = (operation: OperationIdentity | undefined): OperationNote =>
  withoutUndefined<OperationNote>({ operation: operation?.operation, operationUID: operation?.uid });

/** Whether this part of a cluster's status refers to the operation: by UID or, if it has none, by name and `fits`. */
const isNoteOf = (note: OperationNote, { operation, uid }: OperationIdentity, fits: boolean): boolean =>
  note.operationUID === undefined ? note.operation === operation && fits : note.operationUID === uid;

/**
 * Whether `status.restore` belongs to this operation. `claimCreatedAt`: of the PVC that gets the data. Before that PVC
 * exists, two operations with the same `restore` ask for the same work.
 */
export function isOwnRestore(
  note: RestoreStatus,
  asking: OperationIdentity & { readonly restore: Restore | undefined },
  claimCreatedAt = Infinity,
): boolean {
  const fits = deepEqual(note.bootstrap.restore, asking.restore) && !isCreatedAfter(asking.createdAt, claimCreatedAt);
  return isNoteOf(note, asking, fits);
}

/**
 * Whether a recovery in a cluster's status belongs to this EtcdOperation. The record's time is by the operator's clock,
 * which can be behind the API server's. So it is compared with the earlier of the operation's creation and acceptance.
 */
export function isOwnRecovery(note: RecoveryStatus, operation: OperationIdentity): boolean {
  const existedAt = Math.min(operation.createdAt, operation.acceptedAt ?? Infinity);
  return isNoteOf(note, operation, !isCreatedAfter(existedAt, parseTimeMs(note.time)));
}

/** Whether `status.switch` belongs to this operation. */
export const isOwnSwitch = (note: SwitchStatus, operation: OperationIdentity): boolean =>
  isNoteOf(note, operation, parseTimeMs(note.askedTime) === operation.createdAt);
