// Reads the changes of some keys in a database file, a page at a time. Etcd keeps each change under its revision, so the oldest comes first.
import { open, type FileHandle } from 'node:fs/promises';
import { fromBinary } from '@bufbuild/protobuf';
import { KeyValueSchema } from '../../etcd/gen/rpc_pb.ts';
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
import type { KeyMutation, KeySelection } from './key-range.ts';

/** The keys and values of a bbolt leaf page. */
type LeafEntries = ReturnType<typeof leafEntries>;

/** A revision has 17 bytes. That of a deletion has one more. */
const revisionBytes = 17;

/** Yields the puts and deletes of the selected keys that a base snapshot has, the oldest first. */
export async function* changesInBase(path: string, range: KeySelection): AsyncGenerator<readonly KeyMutation[]> {
  await using file = await open(path);
  const meta = await readNewestMeta(file);
  const buckets = (await readRootBucketPages(file, meta)).flatMap(({ bytes }) => leafEntries(bytes));
  const [, bucket] = buckets.find(([name]) => String(name) === keyBucket) ?? [];
  if (bucket === undefined) throw new Error('the database has no bucket with the keys of etcd');
  const { root, entries } = readBucket(bucket);
  for await (const leaf of root === 0 ? [entries] : leavesBelow(file, meta, root)) {
    yield leaf
      .filter(([, stored]) => range.mayOccurIn(stored))
      .map(([revision, stored]): KeyMutation => {
        const put = fromBinary(KeyValueSchema, stored);
        return revision.length === revisionBytes ? { key: put.key, put } : { key: put.key };
      })
      .filter(({ key }) => range.has(key));
  }
}

/** Yields the entries of each bbolt leaf page under this page, in the order of their keys. */
async function* leavesBelow(file: FileHandle, meta: BoltMeta, number: number): AsyncGenerator<LeafEntries> {
  const { bytes } = await readPage(file, meta, number);
  const { kind, elements } = readPageHeader(bytes);
  if (kind === 'leaf') yield leafEntries(bytes);
  else for (let at = 0; at < elements; at += 1) yield* leavesBelow(file, meta, childPageOf(bytes, elementOffset(at)));
}
