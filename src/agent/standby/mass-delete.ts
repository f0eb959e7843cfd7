// Converts a revision that deletes many keys back to one range delete, which etcd applies about twice as fast as a
// delete for each key. Pure.
import { mutationsOf } from '../../etcd/txn-bytes.ts';
import { encodeRaftRequest } from '../history/requests.ts';

/**
 * The smallest mass delete, in request bytes, to try as one range delete. A smaller one is applied in under a second,
 * so counting keys does not pay.
 */
const minRequestBytes = 2 ** 19;

/**
 * The smallest range that has all keys of a mass delete. Only if it has no more than `count` keys does a delete of the
 * range do the same.
 */
export interface DeletedRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
  readonly count: bigint;
}

/**
 * The range of a large transaction that only deletes keys, in ascending order. In another order, a range delete would
 * change the hash.
 */
export function deletedRangeOf(request: Uint8Array): DeletedRange | undefined {
  if (request.length < minRequestBytes) return undefined;
  let first: Uint8Array | undefined;
  let last: Uint8Array = new Uint8Array();
  let count = 0;
  for (const { key, put } of mutationsOf(request)) {
    if (put !== undefined || Buffer.compare(last, key) >= 0) return undefined;
    first ??= key;
    last = key;
    count += 1;
  }
  return first && { key: first, rangeEnd: Buffer.concat([last, Buffer.alloc(1)]), count: BigInt(count) };
}

/** The raft request that deletes this range in one revision. */
export const rangeDeleteRequest = ({ key, rangeEnd }: DeletedRange): Uint8Array =>
  encodeRaftRequest({ txn: { success: [{ requestDeleteRange: { key, rangeEnd } }] } });
