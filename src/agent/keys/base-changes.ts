// Reads the changes of some keys in a database file, a page at a time. Etcd keeps each change under its revision, so the oldest comes first.
import { open, type FileHandle } from 'node:fs/promises';
import { fromBinary } from '@bufbuild/protobuf';
import { KeyValueSchema } from '../../etcd/gen/rpc_pb.ts';
import { childOf, elementAt, entriesOf, readBucket, readHeader, type Meta } from '../formats/bbolt.ts';
import { keyBucket } from '../formats/bucket-facts.ts';
import { listsOfBuckets, newestMeta, readPage } from '../formats/database-file.ts';
import type { Change, KeyRange } from './key-range.ts';

type Entries = ReturnType<typeof entriesOf>;

/** A revision has 17 bytes. That of a deletion has one more. */
const revisionBytes = 17;

export async function* changesInBase(path: string, range: KeyRange): AsyncGenerator<readonly Change[]> {
  await using file = await open(path);
  const meta = await newestMeta(file);
  const buckets = (await listsOfBuckets(file, meta)).flatMap(({ bytes }) => entriesOf(bytes));
  const [, bucket] = buckets.find(([name]) => String(name) === keyBucket) ?? [];
  if (bucket === undefined) throw new Error('the database has no bucket with the keys of etcd');
  const { root, entries } = readBucket(bucket);
  for await (const leaf of root === 0 ? [entries] : leavesBelow(file, meta, root)) {
    yield leaf
      .filter(([, stored]) => range.isPossiblyIn(stored))
      .map(([revision, stored]): Change => {
        const put = fromBinary(KeyValueSchema, stored);
        return revision.length === revisionBytes ? { key: put.key, put } : { key: put.key };
      })
      .filter(({ key }) => range.has(key));
  }
}

async function* leavesBelow(file: FileHandle, meta: Meta, number: number): AsyncGenerator<Entries> {
  const { bytes } = await readPage(file, meta, number);
  const { kind, elements } = readHeader(bytes);
  if (kind === 'leaf') yield entriesOf(bytes);
  else for (let at = 0; at < elements; at += 1) yield* leavesBelow(file, meta, childOf(bytes, elementAt(at)));
}
