// Values as kube-apiserver stores them. test/contract/history/kubernetes-namespace.test.ts has the real ones.
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { rfc3339 } from '../../../src/values/time.ts';

/** Times are whole seconds, in milliseconds. */
export interface StoredMetadata {
  readonly uid: string;
  readonly createdAt: number;
  readonly deletedAt?: number | undefined;
}

const field = (number: number, ...parts: readonly Uint8Array[]): Uint8Array =>
  new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(Buffer.concat(parts)).finish();

const timeField = (number: number, ms: number): Uint8Array =>
  field(
    number,
    new BinaryWriter()
      .tag(1, WireType.Varint)
      .int64(ms / 1000)
      .finish(),
  );

/** `label` is text that a reader must skip. */
export function protobufObject({ uid, createdAt, deletedAt }: StoredMetadata, label = ''): Buffer {
  const deleted = deletedAt === undefined ? [] : [timeField(9, deletedAt)];
  const text = Buffer.from(label);
  const metadata = field(
    1,
    field(1, text),
    field(5, Buffer.from(uid)),
    timeField(8, createdAt),
    ...deleted,
    field(11, text),
  );
  return Buffer.concat([
    Buffer.from('k8s\0'),
    field(1, field(1, Buffer.from('v1'))),
    field(2, metadata, field(2, text)),
  ]);
}

export function jsonObject({ uid, createdAt, deletedAt }: StoredMetadata, label = ''): Buffer {
  const deletionTimestamp = deletedAt === undefined ? undefined : rfc3339(deletedAt);
  const metadata = { uid, creationTimestamp: rfc3339(createdAt), deletionTimestamp };
  return Buffer.from(JSON.stringify({ apiVersion: 'v1', metadata, spec: { deletionTimestamp: label } }));
}
