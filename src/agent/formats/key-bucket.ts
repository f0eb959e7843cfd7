// Reads etcd's bucket `key` from a database file, a page at a time. Each entry is a put or a delete of one key, and
// is named by its revision, so the oldest comes first.
import { readSync } from 'node:fs';
import type { FileHandle } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { childPageOf, elementOffset, leafEntries, readBucket, readPageHeader } from './bbolt.ts';
import type { BoltBucket, BoltMeta } from './bbolt.ts';
import { keyBucket } from './bucket-facts.ts';
import { readBuckets, readNewestMeta } from './database-file.ts';

/** Whether the entry with this name is a delete. A revision has 17 bytes, and a tombstone has a mark after them. */
export const isTombstone = (name: Buffer): boolean => name.length > 17;

/** The entries of one leaf page, and how many bytes of the file's `total` were read up to here. */
interface KeyPage {
  readonly entries: BoltBucket['entries'];
  readonly done: number;
  readonly total: number;
}

/** After so many bytes, the event loop gets a turn for signals, timers and log lines. */
const bytesPerTurn = 256 * 1024;

/** Yields all entries of the bucket `key`, in the order of their revisions. */
export async function* readKeyPages(file: FileHandle): AsyncGenerator<KeyPage> {
  const meta = await readNewestMeta(file);
  const total = meta.pages * meta.pageSize;
  const bucket = (await readBuckets(file, meta)).get(keyBucket);
  if (bucket === undefined) throw new Error('the database has no bucket with the keys of etcd');
  const { root, entries } = readBucket(bucket);
  if (root === 0) yield { entries, done: 0, total };
  const pending = root === 0 ? [] : [root];
  let done = 0;
  for (let number = pending.pop(); number !== undefined; number = pending.pop()) {
    const page = readPageSync(file, meta, number);
    const { kind, elements } = readPageHeader(page);
    done += page.length;
    if (done > total) throw new Error('the pages of the database form a circle');
    if (done % bytesPerTurn < page.length) await nextTurn();
    if (kind === 'leaf') yield { entries: leafEntries(page), done, total };
    else for (let at = elements - 1; at >= 0; at -= 1) pending.push(childPageOf(page, elementOffset(at)));
  }
}

/** Reads a page of a tree with its overflow pages. For one page, the thread pool would cost far more than the read. */
function readPageSync({ fd }: FileHandle, { pageSize, pages }: BoltMeta, number: number): Buffer {
  const read = (size: number): Buffer => {
    const bytes = Buffer.allocUnsafe(size);
    if (readSync(fd, bytes, 0, size, number * pageSize) < size) throw new Error(`the database lacks page ${number}`);
    return bytes;
  };
  const first = read(pageSize);
  const { kind, more } = readPageHeader(first);
  if (kind === 'other' || number + more >= pages) throw new Error(`page ${number} of the database is damaged`);
  return more === 0 ? first : read((1 + more) * pageSize);
}
