// Writes a write-ahead log as etcd does: frames with a length and padding, and a checksum over all records before.
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { updateCrc32c } from '../../../src/agent/formats/crc32c.ts';

/** The fields of a protobuf message, by field number. */
type Fields = Readonly<Record<number, number | bigint | Uint8Array>>;

/** One record of etcd's write-ahead log in a test: its type and its protobuf fields. */
export interface WalRecord {
  readonly type: 1 | 2 | 3 | 4 | 5;
  readonly fields?: Fields;
}

/** Builds the etcd WAL metadata record for this member ID. */
export const metadataRecord = (id: bigint): WalRecord => ({ type: 1, fields: { 1: id, 2: 1 } });
/** Builds an etcd WAL record of a normal Raft entry, with `size` bytes of filler. */
export const entryRecord = (term: number, index: number, size = 10): WalRecord => ({
  type: 2,
  fields: { 1: 0, 2: term, 3: index, 4: new Uint8Array(size).fill(7) },
});
/** Builds an etcd WAL record of the Raft hard state: term, vote and commit index. */
export const hardStateRecord = (term: number, vote: number, commit: number): WalRecord => ({
  type: 3,
  fields: { 1: term, 2: vote, 3: commit },
});
/** Builds the etcd WAL record that promotes a learner to a voter, which is the last entry of a standby. */
export const promotionRecord = (term: number, index: number, id: bigint): WalRecord => {
  const context = Buffer.from(`{"id":${String(id)},"isPromote":true}`);
  return { type: 2, fields: { 1: 1, 2: term, 3: index, 4: encodeProtobuf({ 1: 0, 2: 0, 3: id, 4: context }) } };
};
/** Builds an etcd WAL record that marks a snapshot at this index and term. */
export const snapshotRecord = (index: number, term: number): WalRecord => ({ type: 5, fields: { 1: index, 2: term } });

/** Encodes records as one etcd WAL file. Also returns the checksum with which the next file begins. */
export function walFile(
  records: readonly WalRecord[],
  before = 0,
): { readonly bytes: Buffer; readonly checksum: number } {
  let checksum = before;
  const frames = [{ type: 4 } as const, ...records].map(({ type, ...rest }) => {
    const data = 'fields' in rest && rest.fields !== undefined ? encodeProtobuf(rest.fields) : new Uint8Array();
    checksum = updateCrc32c(checksum, data);
    return frame(encodeProtobuf({ 1: type, 2: checksum, ...(data.length === 0 ? {} : { 3: data }) }));
  });
  return { bytes: Buffer.concat(frames), checksum };
}

/** Wraps an encoded record in an etcd WAL frame: a length field, and padding to 8 bytes. */
function frame(record: Uint8Array): Buffer {
  const padding = (8 - (record.length % 8)) % 8;
  const length = Buffer.alloc(8);
  length.writeUInt32LE(record.length);
  length.writeUInt8(padding === 0 ? 0 : 0x80 | padding, 7);
  return Buffer.concat([length, record, Buffer.alloc(padding)]);
}

function encodeProtobuf(fields: Fields): Uint8Array {
  const writer = new BinaryWriter();
  for (const [number, value] of Object.entries(fields)) {
    if (typeof value !== 'object') writer.tag(Number(number), WireType.Varint).uint64(value);
    else writer.tag(Number(number), WireType.LengthDelimited).bytes(value);
  }
  return writer.finish();
}

/** Decodes the values of a protobuf message that has only varint fields. */
export function numbersIn(bytes: Uint8Array): readonly number[] {
  const reader = new BinaryReader(bytes);
  const numbers: number[] = [];
  while (reader.pos < reader.len) {
    reader.tag();
    numbers.push(Number(reader.uint64()));
  }
  return numbers;
}

/** The WAL file that etcd's snapshot restore writes for a new member. */
export const restoredLog = (): Buffer =>
  walFile([entryRecord(1, 1), hardStateRecord(1, 1, 1), snapshotRecord(1, 1)]).bytes;
