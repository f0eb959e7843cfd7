// Grows the raft log of a real etcd.
import type { Endpoint, Etcd } from '../../../src/etcd/etcd.ts';

/** Adds at least so many entries. On a busy machine, one call of `writeEntries` ends before it has written them all. */
export async function writeAllEntries(etcd: Etcd, at: Endpoint, entries: number): Promise<void> {
  const lastIndex = async () => Number((await etcd.status(at)).raftIndex);
  const end = (await lastIndex()) + entries;
  for (let left = entries; left > 0; left = end - (await lastIndex())) await etcd.writeEntries(at, left);
}
