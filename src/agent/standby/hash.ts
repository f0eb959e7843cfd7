// The hash of all keys of a member at one revision, and what two of them say.
import type { MemberCall } from '../../etcd/call.ts';
import { Maintenance, type HashKVResponse } from '../../etcd/gen/rpc_pb.ts';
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
      .catch((error: unknown) =>
        toEtcdError('hashKV', error).code === 'Compacted' ? undefined : Promise.reject(error),
      );
  const hash = await ask(revision);
  if (hash !== undefined || header?.revision !== revision) return hash;
  // Asked for the last revision by its number, etcd refuses if that one is compacted. This comes second, because a write in between wastes the hash.
  const last = await ask(0n);
  return last?.header?.revision === revision ? last : undefined;
}

/** Whether the hashes are equal. `Unknown` unless all are there and have the same compact revision. */
export function compareKeyspaceHashes(
  hashes: readonly (KeyspaceHash | undefined)[],
): 'Equal' | 'Different' | 'Unknown' {
  const [first] = hashes;
  if (first === undefined || hashes.some((each) => each?.compactRevision !== first.compactRevision)) return 'Unknown';
  return hashes.every((each) => each?.hash === first.hash) ? 'Equal' : 'Different';
}
