import { randomBytes } from 'node:crypto';
import { fromBinary } from '@bufbuild/protobuf';
import { expect, test } from '@jest/globals';
import {
  emptyEntry,
  encodeRaftEntries,
  entryAsRoot,
  memberRemovalEntry,
} from '../../../../src/agent/replay/entries.ts';
import { totalBytes } from '../../../../src/etcd/byte-writer.ts';
import { RaftMessageSchema } from '../../../../src/etcd/gen/raft_pb.ts';

const textOf = (...parts: Uint8Array[]): string => Buffer.concat(parts).toString('base64');

test('encoded entries are a raft message that shares the memory of a large request', () => {
  const large = randomBytes(1_000_000);
  const contents = [entryAsRoot(randomBytes(9)), entryAsRoot(large), emptyEntry, memberRemovalEntry(5n)];
  const chunks = encodeRaftEntries(contents, 7n, 10n);
  const { entries } = fromBinary(RaftMessageSchema, Buffer.concat(chunks));
  expect(entries.map(({ type, term, index, data }) => [type, term, index, textOf(data)])).toEqual(
    contents.map(({ type, data, suffix = emptyEntry.data }, at) => [type, 7n, BigInt(11 + at), textOf(data, suffix)]),
  );
  expect(totalBytes(chunks.filter(({ buffer }) => buffer === large.buffer))).toBe(large.length);
});
