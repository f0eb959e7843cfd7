// The keys that a CheckPerformance writes. They are the only keys that the operator ever deletes.
import type { Call } from './call.ts';
import { KV } from './gen/rpc_pb.ts';

export const checkPrefix = 'etcdoperator.dev/check/';

const all = { key: Buffer.from(checkPrefix), rangeEnd: Buffer.from(checkPrefix.replace(/\/$/, '0')) };

/** Keys deleted in one request. A request for 60,000 keys makes all other writers wait for a second. */
export const keysAtOnce = 1_000;

/** Counts the keys of a performance check, with a linearizable read. */
export const countCheckKeys = async (call: Call): Promise<number> =>
  Number((await call.ask(KV.method.range, { ...all, countOnly: true })).count);

/** How long one call keeps deleting. Shorter than the deadline of the whole call. */
const deletingMs = 2_000;

export async function deleteCheckKeys(call: Call): Promise<void> {
  for (const end = Date.now() + deletingMs; Date.now() < end;) {
    const last = (await call.ask(KV.method.range, { ...all, keysOnly: true, limit: BigInt(keysAtOnce) })).kvs.at(-1);
    if (last === undefined) return;
    await call.ask(KV.method.deleteRange, { key: all.key, rangeEnd: Buffer.concat([last.key, Buffer.alloc(1)]) });
  }
}
