// The stream of a whole database from one member. Only the agent needs it, so it is not a part of `Etcd`.
import { EtcdError } from '../errors.ts';
import { MemberCall } from './call.ts';
import { EtcdConnection } from './connection.ts';
import { identityFor, rejectIdentityLookup, type FindIdentity } from './credentials.ts';
import type { Endpoint } from './etcd.ts';
import { Maintenance } from './gen/rpc_pb.ts';
import { toEtcdError } from './grpc-errors.ts';
import { serverStream } from './wire.ts';

/** An open stream of a member's database file, with the revision that it must contain, and a way to cancel it. */
export interface SnapshotStream {
  /**
   * The revision of the member right before the stream, after a linearizable read. The snapshot must contain this
   * revision.
   */
  readonly revision: bigint;
  /** The bytes of the database file, and then their SHA-256. Throws an EtcdError. */
  readonly pieces: AsyncIterable<Buffer>;
  /** Must be called in the end. Otherwise etcd keeps a read transaction, and its database grows. */
  cancel(): void;
}

/**
 * Opens the snapshot stream of a member. `behindMs`: how much longer than usual a lagging member can need to catch up.
 */
export type OpenSnapshot = (at: Endpoint, behindMs?: number) => Promise<SnapshotStream>;

/** How long a member gets to catch up with the leader before it streams a snapshot. */
const catchUpTimeoutMs = 10_000;

/**
 * The gRPC channel option for a flow control window of 1 MiB on snapshot streams: the default of 64 KiB makes the
 * member wait for us.
 */
const flowControlOptions = { 'grpc-node.flow_control_window': 1024 * 1024 };

/** Returns the function that opens the snapshot stream of a member. `findIdentity`: for members that need TLS. */
export const snapshotOpener =
  (findIdentity: FindIdentity = rejectIdentityLookup): OpenSnapshot =>
  async (at, behindMs = 0) =>
    openSnapshotStream(at, new EtcdConnection(at, await identityFor(findIdentity, at), flowControlOptions), behindMs);

/**
 * Starts streaming a snapshot from a member, after a linearizable read has ensured that the member has all acknowledged
 * writes.
 */
async function openSnapshotStream(at: Endpoint, connection: EtcdConnection, behindMs: number): Promise<SnapshotStream> {
  try {
    // A follower can lack writes that were acknowledged. So it has to catch up first.
    const call = new MemberCall(at, connection, Date.now() + catchUpTimeoutMs + behindMs);
    const revision = await call.linearizableRead();
    const { identity } = connection;
    const stream = serverStream(connection.client, Maintenance.method.snapshot, {}, call.streamMetadata());
    const isSameMember = () => identity !== undefined && connection.identity === identity;
    return {
      revision,
      pieces: verifiedChunksOf(stream, at, isSameMember),
      cancel() {
        stream.cancel();
        connection.client.close();
      },
    };
  } catch (error) {
    connection.client.close();
    throw toEtcdError(`snapshot at ${at.host}`, error);
  }
}

/** The chunks of a snapshot stream. Throws if the stream possibly comes from another member than the expected one. */
async function* verifiedChunksOf(
  stream: AsyncIterable<{ readonly blob: Uint8Array }>,
  { host }: Endpoint,
  isSameMember: () => boolean,
): AsyncGenerator<Buffer> {
  let isFirst = true;
  try {
    for await (const piece of blobsOf(stream)) {
      // The stream names no member. If it began on a new connection, another member possibly sends it.
      if (isFirst && !isSameMember())
        throw new EtcdError('Unavailable', `snapshot at ${host}: the connection was lost`);
      isFirst = false;
      yield piece;
    }
  } catch (error) {
    throw toEtcdError(`snapshot at ${host}`, error);
  }
}

/** The non-empty data chunks of a snapshot stream. */
export async function* blobsOf(stream: AsyncIterable<{ readonly blob: Uint8Array }>): AsyncGenerator<Buffer> {
  // When etcd cannot read its file, it sends empty messages without an end.
  for await (const { blob } of stream)
    if (blob.length > 0) yield Buffer.from(blob.buffer, blob.byteOffset, blob.length);
}
