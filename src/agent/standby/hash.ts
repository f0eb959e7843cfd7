// The hash of all keys of a member at one revision, and what two of them say.
import type { Call } from '../../etcd/call.ts';
import { Maintenance, type HashKVResponse } from '../../etcd/gen/rpc_pb.ts';
import { etcdError } from '../../etcd/grpc-errors.ts';
import { readingMs } from '../../etcd/snapshot.ts';

export type Hash = Pick<HashKVResponse, 'hash' | 'compactRevision'>;

const hashMs = 60_000;

/** The HashKV of a member at this revision. Undefined if it has compacted the revision. */
export async function hashAt(
  member: { call(milliseconds?: number): Call },
  revision: bigint,
): Promise<Hash | undefined> {
  const { dbSize, header } = await member.call().status();
  const ask = (at: bigint) =>
    member.call(hashMs + readingMs(Number(dbSize))).ask(Maintenance.method.hashKV, { revision: at });
  try {
    // Asked for the last revision by its number, etcd refuses if that one is compacted.
    const last = header?.revision === revision ? await ask(0n) : undefined;
    return last?.header?.revision === revision ? last : await ask(revision);
  } catch (error) {
    if (etcdError('hashKV', error).code === 'Compacted') return undefined;
    throw error;
  }
}

/** Whether the hashes are equal. `Unknown` unless all are there and have the same compact revision. */
export function verdictOf(hashes: readonly (Hash | undefined)[]): 'Equal' | 'Different' | 'Unknown' {
  const [first] = hashes;
  if (first === undefined || hashes.some((each) => each?.compactRevision !== first.compactRevision)) return 'Unknown';
  return hashes.every((each) => each?.hash === first.hash) ? 'Equal' : 'Different';
}
