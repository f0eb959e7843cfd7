// Reads the metadata of a Kubernetes object from its value in etcd: protobuf for built-in kinds, JSON for custom
// resources. Pure.
import type { BinaryReader } from '@bufbuild/protobuf/wire';
import { bytesTag, varintTag } from '../../etcd/byte-writer.ts';
import { readerOf, readFieldEnd, readInt64, seekField, skipField } from '../../etcd/txn-bytes.ts';
import { parseTimeMs } from '../../values/time.ts';

/** Times are milliseconds since the epoch. */
interface ObjectMetadata {
  uid?: string;
  createdAt?: number;
  deletedAt?: number;
}

/** `Terminating`: it has a `deletionTimestamp`. `Encrypted`: encrypted at rest, so its metadata is unknown. */
export type StoredObject = Readonly<ObjectMetadata> & { readonly state: 'Active' | 'Terminating' | 'Encrypted' };

const protobufMagic = 'k8s\0';

/** Undefined for a value that is no Kubernetes object, or has an encoding such as CBOR. */
export function readKubernetesObject(value: Uint8Array): StoredObject | undefined {
  const head = Buffer.from(value.subarray(0, 16)).toString('latin1');
  if (head.startsWith('k8s:enc:')) return { state: 'Encrypted' };
  try {
    const metadata = head.startsWith(protobufMagic)
      ? readProtobufMetadata(readerOf(value.subarray(protobufMagic.length)))
      : /^\{"(apiVersion|kind)":/.test(head) && readJsonMetadata(value);
    if (!metadata || metadata.uid === undefined) return undefined;
    return { ...metadata, state: metadata.deletedAt === undefined ? 'Active' : 'Terminating' };
  } catch {
    // Any application can store a value that only begins like an object.
    return undefined;
  }
}

function readJsonMetadata(value: Uint8Array): ObjectMetadata {
  const { uid, creationTimestamp, deletionTimestamp } = JSON.parse(new TextDecoder().decode(value)).metadata;
  return {
    ...(typeof uid === 'string' && { uid }),
    ...(typeof creationTimestamp === 'string' && { createdAt: parseTimeMs(creationTimestamp) }),
    ...(typeof deletionTimestamp === 'string' && { deletedAt: parseTimeMs(deletionTimestamp) }),
  };
}

/** Reads `raw` of a runtime.Unknown. Field 1 of each built-in kind is its ObjectMeta. */
function readProtobufMetadata(reader: BinaryReader): ObjectMetadata {
  const metadata: ObjectMetadata = {};
  if (!seekField(reader, bytesTag(2), reader.len) || !seekField(reader, bytesTag(1), readFieldEnd(reader))) return {};
  for (const end = readFieldEnd(reader); reader.pos < end;) {
    const tag = reader.uint32();
    if (tag === bytesTag(5)) metadata.uid = reader.string();
    else if (tag === bytesTag(8)) metadata.createdAt = readTime(reader);
    else if (tag === bytesTag(9)) metadata.deletedAt = readTime(reader);
    else skipField(reader, tag);
  }
  return metadata;
}

function readTime(reader: BinaryReader): number {
  const time = readerOf(reader.bytes());
  return seekField(time, varintTag(1), time.len) ? Number(readInt64(time)) * 1000 : 0;
}
