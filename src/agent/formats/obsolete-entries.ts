// Finds the entries of etcd's bucket `key` that a compaction removes: deletes, and puts that a later write replaced.
// Etcd has an index of all keys for that. An agent has no room for one, so it keeps a fingerprint of each key.
import { hash } from 'node:crypto';
import { bytesTag } from '../../etcd/byte-writer.ts';
import { readerOf, seekField } from '../../etcd/txn-bytes.ts';
import { isTombstone } from './key-bucket.ts';

/** Visits all entries of the bucket in order. `index` counts them from 0. */
export type EntryScan = (visit: (name: Buffer, value: Buffer, index: number) => void) => Promise<void>;

/** The smallest entry of the bucket `key`: the header of its element, and its name. */
export const minEntryBytes = 16 + 17;

/** The indexes of obsolete entries. */
export interface ObsoleteEntries {
  readonly atLastRevision: BitSet;
  /** The file has them only if the compaction is unfinished, or if they are deletes at the compact revision itself. */
  readonly atCompactRevision: BitSet;
  readonly hasLiveKeys: boolean;
}

/** Scans the bucket once, or with more than `maxKeys` keys once for each partition of their fingerprints. */
export async function findObsoleteEntries(
  scan: EntryScan,
  compactRevision: bigint,
  { maxEntries, maxKeys }: { readonly maxEntries: number; readonly maxKeys: number },
): Promise<ObsoleteEntries> {
  const atLastRevision = new BitSet(maxEntries);
  const atCompactRevision = new BitSet(maxEntries);
  const table = new LastEntryTable(Math.min(maxEntries, maxKeys));
  const mark = (index: number, by: Buffer): void => {
    atLastRevision.add(index);
    if (by.readBigInt64BE(0) <= compactRevision) atCompactRevision.add(index);
  };
  const digest = Buffer.alloc(16);
  let entries = 0;
  const scanPartition = async (remainder: number, modulus: number): Promise<void> => {
    table.clear();
    await scan((name, value, index) => {
      entries = index + 1;
      // A string is much cheaper to allocate than a buffer.
      digest.write(hash('sha256', keyOf(value), 'binary'), 'binary');
      if (digest.readUInt32LE(12) % modulus !== remainder) return;
      const previous = table.replace(digest, index);
      if (previous !== undefined) mark(previous, name);
      if (isTombstone(name)) mark(index, name);
    });
    const parts = table.refused === 0 ? 0 : 1 + Math.ceil(table.refused / maxKeys);
    for (let part = 0; part < parts; part += 1) await scanPartition(remainder + part * modulus, parts * modulus);
  };
  await scanPartition(0, 1);
  return { atLastRevision, atCompactRevision, hasLiveKeys: atLastRevision.size < entries };
}

/** The key of an encoded KeyValue. It is empty in the entry that marks a revision jump. */
function keyOf(keyValue: Buffer): Uint8Array {
  // The length of most keys has one byte, and needs no reader.
  const length = keyValue[1] ?? 0;
  if (keyValue[0] === bytesTag(1) && length < 128) return keyValue.subarray(2, 2 + length);
  const reader = readerOf(keyValue);
  return seekField(reader, bytesTag(1), reader.len) ? reader.bytes() : new Uint8Array();
}

/** A set of the numbers below a limit. The kernel provides memory only for the part that is used. */
class BitSet {
  size = 0;
  readonly #bytes: Uint8Array;

  constructor(limit: number) {
    this.#bytes = new Uint8Array(Math.ceil(limit / 8));
  }

  has(number: number): boolean {
    return ((this.#bytes[number >>> 3] ?? 0) & (1 << (number & 7))) !== 0;
  }

  add(number: number): void {
    if (!this.has(number)) this.size += 1;
    this.#bytes[number >>> 3] = (this.#bytes[number >>> 3] ?? 0) | (1 << (number & 7));
  }
}

/** A hash table with linear probing, from the digest of a key to the index of its last entry. 15 bytes for each key. */
class LastEntryTable {
  /** How many entries have found no room for their key. */
  refused = 0;
  #size = 0;
  readonly #capacity: number;
  /** Three words for each slot: the index plus 1, and 64 bits of the digest. Other bits choose the slot. */
  readonly #words: Uint32Array;

  constructor(capacity: number) {
    this.#capacity = capacity;
    this.#words = new Uint32Array(3 * Math.ceil(1.25 * capacity));
  }

  clear(): void {
    if (this.#size > 0) this.#words.fill(0);
    this.#size = 0;
    this.refused = 0;
  }

  /** Stores the index of an entry, and returns that of the previous entry with the same key. */
  replace(digest: Buffer, index: number): number | undefined {
    const words = this.#words;
    const low = digest.readUInt32LE(0);
    const high = digest.readUInt32LE(4);
    let at = 3 * (digest.readUInt32LE(8) % (words.length / 3));
    while (words[at] !== 0 && (words[at + 1] !== low || words[at + 2] !== high)) at = (at + 3) % words.length;
    const previous = words[at] ?? 0;
    if (previous === 0 && this.#size === this.#capacity) {
      this.refused += 1;
      return undefined;
    }
    if (previous === 0) this.#size += 1;
    words[at] = index + 1;
    words[at + 1] = low;
    words[at + 2] = high;
    return previous === 0 ? undefined : previous - 1;
  }
}
