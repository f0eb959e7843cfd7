// The bytes of a segment: the format, then kind, revision, time and content of each entry. One frame of zstd, in age if there are recipients.
import { createHash } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { BinaryReader, BinaryWriter } from '@bufbuild/protobuf/wire';
import { Failure } from '../failure.ts';
import type { Content, Entry } from './entry.ts';
import { format, nameBeforeHash, segmentName, type Segment } from './names.ts';

export interface Packed {
  readonly segment: Segment;
  readonly bytes: Uint8Array;
}

export async function packSegment(
  about: Omit<Segment, 'hash' | 'isEncrypted'>,
  entries: readonly Entry[],
  recipients: readonly string[],
): Promise<Packed> {
  const writer = new BinaryWriter().uint32(format);
  for (const entry of entries) {
    writeContent(writer.uint32(kinds.indexOf(entry.kind)).int64(entry.revision).int64(entry.time), entry);
  }
  const compressed = zstdCompressSync(writer.finish(), { params: { [constants.ZSTD_c_compressionLevel]: 1 } });
  const isEncrypted = recipients.length > 0;
  const bytes = isEncrypted
    ? await buffer((await import('../formats/encryption.ts')).encrypt(onePiece(compressed), recipients))
    : compressed;
  const unhashed = { ...about, isEncrypted };
  return { segment: { ...unhashed, hash: hashOf(unhashed, bytes) }, bytes };
}

/** Verifies, decrypts and decodes a segment: all of its entries, or an `AgentError`. `identities`: a folder with the identities of age. */
export async function unpackSegment({ segment, bytes }: Packed, identities: string): Promise<readonly Entry[]> {
  if (hashOf(segment, bytes) !== segment.hash) throw damaged(segment, 'it does not have the hash in its name');
  const content = segment.isEncrypted
    ? await (await import('../formats/decryption.ts')).decrypt(onePiece(bytes), identities)
    : onePiece(bytes);
  try {
    const entries = entriesIn(new BinaryReader(zstdDecompressSync(await buffer(content))));
    checkRevisions(segment, entries);
    return entries;
  } catch (error) {
    throw damaged(segment, error instanceof Error ? error.message : String(error));
  }
}

export async function* onePiece(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  yield bytes;
}

const hashOf = (segment: Omit<Segment, 'hash'>, bytes: Uint8Array): string =>
  createHash('sha256')
    .update(`${nameBeforeHash(segment)}\n`)
    .update(bytes)
    .digest('hex')
    .slice(0, 16);

const damaged = (segment: Segment, words: string): Failure =>
  new Failure(
    'SnapshotDamaged',
    `The history is damaged after revision ${segment.after}: ${words}. The segment is ${segmentName(segment)}.`,
  );

function checkRevisions({ after, last }: Segment, entries: readonly Entry[]): void {
  let expected = after;
  for (const { kind, revision } of entries) {
    if (kind === 'Transaction') expected += 1n;
    if (revision !== expected) throw new Error(`it has revision ${revision} in the place of ${expected}`);
  }
  if (expected !== last) throw new Error(`it ends with revision ${expected} instead of ${last}`);
}

/** The kinds of entries. The index in this list is stored in segments. */
const kinds = ['Transaction', 'Grant', 'Revoke', 'Leases', 'Compaction', 'Auth', 'Hash'] as const;

function writeContent(writer: BinaryWriter, content: Content): unknown {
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

const long = (reader: BinaryReader): bigint => BigInt(reader.int64());

const readers: Readonly<Record<Content['kind'], (reader: BinaryReader) => Content>> = {
  Transaction: (reader) => ({ kind: 'Transaction', request: reader.bytes() }),
  Grant: (reader) => ({ kind: 'Grant', lease: long(reader), ttl: long(reader) }),
  Revoke: (reader) => ({ kind: 'Revoke', lease: long(reader) }),
  Leases: (reader) => ({ kind: 'Leases', leases: Array.from({ length: reader.uint32() }, () => long(reader)) }),
  Compaction: (reader) => ({ kind: 'Compaction', limit: long(reader) }),
  Auth: (reader) => ({ kind: 'Auth', auth: JSON.parse(reader.string()) }),
  Hash: (reader) => ({
    kind: 'Hash',
    hash: { hash: reader.uint32(), revision: long(reader), compactRevision: long(reader) },
  }),
};

function entriesIn(reader: BinaryReader): readonly Entry[] {
  if (reader.uint32() !== format) throw new Error('it has another format');
  const entries: Entry[] = [];
  while (reader.pos < reader.len) {
    const kind = kinds[reader.uint32()];
    if (kind === undefined) throw new Error('it has an unknown kind of entry');
    entries.push({ revision: long(reader), time: Number(reader.int64()), ...readers[kind](reader) });
  }
  return entries;
}
