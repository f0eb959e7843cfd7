// The bytes of a segment: the format, then kind, revision, time and content of each entry. One frame of zstd, in age if there are recipients.
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';
import { errorMessage } from '../../errors.ts';
import { AgentError } from '../failure.ts';
import type { HistoryEntryContent, HistoryEntry } from './entry.ts';
import { historyFormat, nameBeforeHash, segmentName, type Segment } from './names.ts';

/** A backup segment as it is stored: its metadata, and its compressed and possibly encrypted bytes. */
export interface PackedSegment {
  readonly segment: Segment;
  readonly bytes: Uint8Array;
}

/** Encodes, compresses, optionally encrypts and hashes history entries into one segment. */
export async function packSegment(
  about: Omit<Segment, 'hash' | 'isEncrypted'>,
  entries: readonly HistoryEntry[],
  recipients: readonly string[],
): Promise<PackedSegment> {
  const writer = new BinaryWriter().uint32(historyFormat);
  for (const entry of entries) {
    writeContent(writer.uint32(entryKinds.indexOf(entry.kind)).int64(entry.revision).int64(entry.time), entry);
  }
  const compressed = zstdCompressSync(writer.finish(), { params: { [constants.ZSTD_c_compressionLevel]: 1 } });
  const isEncrypted = recipients.length > 0;
  const bytes = isEncrypted
    ? await buffer((await import('../formats/encryption.ts')).encrypt(singleChunk(compressed), recipients))
    : compressed;
  const unhashed = { ...about, isEncrypted };
  return { segment: { ...unhashed, hash: segmentHash(unhashed, bytes) }, bytes };
}

/** Verifies, decrypts and decodes a segment: all of its entries, or an `AgentError`. `identities`: a folder with the identities of age. */
export async function unpackSegment(
  { segment, bytes }: PackedSegment,
  identities: string,
): Promise<readonly HistoryEntry[]> {
  if (segmentHash(segment, bytes) !== segment.hash)
    throw damagedSegmentError(segment, 'it does not have the hash in its name');
  const content = segment.isEncrypted
    ? await (await import('../formats/decryption.ts')).decrypt(singleChunk(bytes), identities)
    : singleChunk(bytes);
  try {
    const entries = decodeEntries(new BinaryReader(zstdDecompressSync(await buffer(content))));
    checkRevisions(segment, entries);
    return entries;
  } catch (error) {
    throw damagedSegmentError(segment, errorMessage(error));
  }
}

/** Wraps bytes as a stream of one chunk. */
export async function* singleChunk(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

const segmentHash = (segment: Omit<Segment, 'hash'>, bytes: Uint8Array): string =>
  createHash('sha256')
    .update(`${nameBeforeHash(segment)}\n`)
    .update(bytes)
    .digest('hex')
    .slice(0, 16);

const damagedSegmentError = (segment: Segment, words: string): AgentError =>
  new AgentError(
    'SnapshotDamaged',
    `The history is damaged after revision ${segment.after}: ${words}. The segment is ${segmentName(segment)}.`,
  );

/** Throws unless the entries of a segment have exactly the consecutive revisions that its name says. */
function checkRevisions({ after, last }: Segment, entries: readonly HistoryEntry[]): void {
  let expected = after;
  for (const { kind, revision } of entries) {
    if (kind === 'Transaction') expected += 1n;
    if (revision !== expected) throw new Error(`it has revision ${revision} in the place of ${expected}`);
  }
  if (expected !== last) throw new Error(`it ends with revision ${expected} instead of ${last}`);
}

/** The kinds of entries. The index in this list is stored in segments. */
const entryKinds = ['Transaction', 'Grant', 'Revoke', 'Leases', 'Compaction', 'Auth', 'Hash'] as const;

/** Encodes the payload of a history entry for a segment. */
function writeContent(writer: BinaryWriter, content: HistoryEntryContent): unknown {
  switch (content.kind) {
    case 'Transaction':
      return writer.bytes(content.request);
    case 'Grant':
      return writer.int64(content.lease).int64(content.ttl);
    case 'Revoke':
      return writer.int64(content.lease);
    case 'Leases':
      return content.leases.reduce((each, lease) => each.int64(lease), writer.uint32(content.leases.length));
    case 'Compaction':
      return writer.int64(content.limit);
    case 'Auth':
      return writer.string(JSON.stringify(content.auth));
    default:
      return writer.uint32(content.hash.hash).int64(content.hash.revision).int64(content.hash.compactRevision);
  }
}

const readInt64 = (reader: BinaryReader): bigint => BigInt(reader.int64());

/** For each kind of history entry, the decoder of its payload in a segment. */
const contentReaders: Readonly<Record<HistoryEntryContent['kind'], (reader: BinaryReader) => HistoryEntryContent>> = {
  Transaction: (reader) => ({ kind: 'Transaction', request: reader.bytes() }),
  Grant: (reader) => ({ kind: 'Grant', lease: readInt64(reader), ttl: readInt64(reader) }),
  Revoke: (reader) => ({ kind: 'Revoke', lease: readInt64(reader) }),
  Leases: (reader) => ({ kind: 'Leases', leases: Array.from({ length: reader.uint32() }, () => readInt64(reader)) }),
  Compaction: (reader) => ({ kind: 'Compaction', limit: readInt64(reader) }),
  Auth: (reader) => ({ kind: 'Auth', auth: JSON.parse(reader.string()) }),
  Hash: (reader) => ({
    kind: 'Hash',
    hash: { hash: reader.uint32(), revision: readInt64(reader), compactRevision: readInt64(reader) },
  }),
};

/** Decodes the history entries in a decompressed segment. */
function decodeEntries(reader: BinaryReader): readonly HistoryEntry[] {
  if (reader.uint32() !== historyFormat) throw new Error('it has another format');
  const entries: HistoryEntry[] = [];
  while (reader.pos < reader.len) {
    const kind = entryKinds[reader.uint32()];
    if (kind === undefined) throw new Error('it has an unknown kind of entry');
    entries.push({ revision: readInt64(reader), time: Number(reader.int64()), ...contentReaders[kind](reader) });
  }
  return entries;
}
