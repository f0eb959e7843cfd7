// The hash of all keys of a member at one revision, and what two of them say.
import type { MemberCall } from '../../etcd/call.ts';
import { KV, Maintenance, type HashKVResponse } from '../../etcd/gen/rpc_pb.ts';
import { toEtcdError } from '../../etcd/grpc-errors.ts';
import { databaseReadAllowanceMs } from '../../etcd/read-allowance.ts';

/** The HashKV of a member, with the compact revision that it depends on. */
export type KeyspaceHash = Pick<HashKVResponse, 'hash' | 'compactRevision'>;

/** The timeout of a HashKV call, before the allowance for the database's size. */
const hashTimeoutMs = 60_000;

/** The HashKV of a member at this revision. Undefined if it has compacted the revision. */
export async function hashAtRevision(
  member: { call(milliseconds?: number): MemberCall },
  revision: bigint,
): Promise<KeyspaceHash | undefined> {
  const { dbSize, header } = await member.call().status();
  const ask = (at: bigint) =>
    member
      .call(hashTimeoutMs + databaseReadAllowanceMs(Number(dbSize)))
      .sendUnary(Maintenance.method.hashKV, { revision: at })
      .catch(ignoreCompacted);
  if (header?.revision !== revision || (await keepsRevision(member.call(), revision - 1n))) return ask(revision);
  // Asked for a compacted last revision by its number, etcd refuses, or answers with its hash from before the
  // compaction. Only then is 0 used: a write in between wastes that hash.
  const last = await ask(0n);
  return last?.header?.revision === revision ? last : ask(revision);
}

/** Whether an etcd member can still read this revision, because it has not compacted it. */
async function keepsRevision(call: MemberCall, revision: bigint): Promise<boolean> {
  const read = { key: new Uint8Array([0]), countOnly: true, serializable: true, revision };
  return revision > 0n && (await call.sendUnary(KV.method.range, read).catch(ignoreCompacted)) !== undefined;
}

/** For `catch`: etcd's error for a compacted revision becomes undefined. */
export function ignoreCompacted(error: unknown): undefined {
  if (toEtcdError('hashKV', error).code === 'Compacted') return undefined;
  throw error;
}

/** Whether the hashes are equal. `Unknown` unless all are there and have the same compact revision. */
export function compareKeyspaceHashes(
  hashes: readonly (KeyspaceHash | undefined)[],
): 'Equal' | 'Different' | 'Unknown' {
  const [first] = hashes;
  if (first === undefined || hashes.some((each) => each?.compactRevision !== first.compactRevision)) return 'Unknown';
  return hashes.every((each) => each?.hash === first.hash) ? 'Equal' : 'Different';
}
