// The keys of the running cluster, over one connection.
// Danger avoided: a client writes between our read and our write, and we replace that write.
import { toEtcdError } from '../../etcd/grpc-errors.ts';
import type { MemberCall } from '../../etcd/call.ts';
import { Compare_CompareTarget as Target, KV, type KeyValue } from '../../etcd/gen/rpc_pb.ts';
import { Lease } from '../../etcd/gen/stream_pb.ts';
import type { KeySelection } from './key-range.ts';
import type { HistoricalKey } from './historical-keys.ts';

/** The current values of some keys in the running cluster, read at one revision. */
export interface LiveValues {
  readonly revision: bigint;
  /** For each key that was asked for. Undefined: it does not exist. */
  readonly values: readonly (KeyValue | undefined)[];
}

/** Reads the current values of these keys from the running cluster, in one transaction. */
export async function readLiveKeys(call: MemberCall, keys: readonly HistoricalKey[]): Promise<LiveValues> {
  const success = keys.map(({ key }) => ({ requestRange: { key } }));
  const { header, responses } = await call.sendUnary(KV.method.txn, { success });
  return { revision: header?.revision ?? 0n, values: responses.map(({ responseRange }) => responseRange?.kvs[0]) };
}

export const countKeys = async (call: MemberCall, { key, rangeEnd }: KeySelection): Promise<number> =>
  Number((await call.sendUnary(KV.method.range, { key, rangeEnd, countOnly: true })).count);

/** The leases of these keys that have expired or were revoked in the running cluster. */
export async function findEndedLeases(call: MemberCall, keys: readonly HistoricalKey[]): Promise<ReadonlySet<bigint>> {
  const leases = [...new Set(keys.map(({ lease }) => lease))].filter((lease) => lease !== 0n);
  const answers = await Promise.all(leases.map((ID) => call.sendUnary(Lease.method.leaseTimeToLive, { ID })));
  return new Set(leases.filter((_, at) => answers[at]?.grantedTTL === 0n));
}

/** A put that applies only if the key still has the mod revision that was read. */
export interface ConditionalWrite extends HistoricalKey {
  /** The mod revision of the key when it was read. Zero: the key did not exist. */
  readonly modRevision: bigint;
}

/** Writes all keys or none, in one transaction. False: a key has changed since it was read, or a lease has ended. */
export async function writeKeysIfUnchanged(call: MemberCall, writes: readonly ConditionalWrite[]): Promise<boolean> {
  const compare = writes.map(({ key, modRevision }) => ({ target: Target.MOD, key, modRevision }));
  const success = writes.map(({ key, value, lease }) => ({ requestPut: { key, value, lease } }));
  try {
    return (await call.sendUnary(KV.method.txn, { compare, success })).succeeded;
  } catch (error) {
    if (toEtcdError('write', error).message.endsWith('requested lease not found')) return false;
    throw error;
  }
}

/**
 * Which request limit of etcd this error reports. Etcd does not tell its `max-txn-ops` and `max-request-bytes`, and each member can have other ones than the
 * spec.
 */
export function exceededLimitOf(error: unknown): 'keys' | 'bytes' | undefined {
  const { message } = toEtcdError('write', error);
  if (message.endsWith('too many operations in txn request')) return 'keys';
  return /request is too large$|received message larger than max/.test(message) ? 'bytes' : undefined;
}
