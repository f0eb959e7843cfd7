// Reads the changes of some keys in a database file, a page at a time. Etcd keeps each change under its revision, so the oldest comes first.
import { readSync } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { readerOf, readKeyValue, type KeyMutation } from '../../etcd/txn-bytes.ts';
import {
  childPageOf,
  elementOffset,
  leafEntries,
  readBucket,
  readPageHeader,
  type BoltMeta,
} from '../formats/bbolt.ts';
import { keyBucket } from '../formats/bucket-facts.ts';
import { readRootBucketPages, readNewestMeta, readPage } from '../formats/database-file.ts';
import type { ProgressTools } from '../progress.ts';
import type { KeySelection } from './key-range.ts';

/** The length of a revision as a key in etcd's bbolt database: 17 bytes. That of a deletion has one more. */
const revisionBytes = 17;

/** Yields the puts and deletes of the selected keys that a base snapshot has, the oldest first. */
export async function* changesInBase(
  path: string,
  range: KeySelection,
  report: ProgressTools['progress'],
): AsyncGenerator<readonly KeyMutation[]> {
  await using file = await open(path);
  const meta = await readNewestMeta(file);
  const buckets = (await readRootBucketPages(file, meta)).flatMap(({ bytes }) => leafEntries(bytes));
  const [, bucket] = buckets.find(([name]) => String(name) === keyBucket) ?? [];
  if (bucket === undefined) throw new Error('the database has no bucket with the keys of etcd');
  const { root, entries } = readBucket(bucket);
  let done = 0;
  for await (const page of root === 0 ? [undefined] : leavesBelow(file, meta, root)) {
    done += page?.length ?? 0;
    report({ done, total: meta.pages * meta.pageSize, unit: 'Bytes' });
    const leaf = page === undefined ? entries : leafEntries(page);
    yield leaf
      .filter(([, stored]) => range.mayOccurIn(stored))
      .map(([revision, stored]): KeyMutation => {
        const put = readKeyValue(readerOf(stored), stored.length);
        return revision.length === revisionBytes ? { key: put.key, put } : { key: put.key };
      })
      .filter(({ key }) => range.has(key));
  }
}

/** Yields each bbolt leaf page under this page, in the order of their keys. */
async function* leavesBelow(file: FileHandle, meta: BoltMeta, number: number): AsyncGenerator<Buffer> {
  // Synchronous: for one page, the way through the thread pool costs far more than the read.
  const first = Buffer.alloc(meta.pageSize);
  readSync(file.fd, first, { position: number * meta.pageSize });
  const { kind, elements, more } = readPageHeader(first);
  const bytes = more === 0 ? first : (await readPage(file, meta, number)).bytes;
  if (kind === 'leaf') yield bytes;
  else {
    // Lets signals and log lines through.
    await nextTurn();
    for (let at = 0; at < elements; at += 1) yield* leavesBelow(file, meta, childPageOf(bytes, elementOffset(at)));
  }
}
