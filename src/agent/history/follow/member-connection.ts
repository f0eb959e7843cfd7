// One connection to one member of the source. Each answer must come from that member.
import { setTimeout as delay } from 'node:timers/promises';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { EtcdError } from '../../../errors.ts';
import { MemberCall } from '../../../etcd/call.ts';
import type { EtcdConnection } from '../../../etcd/connection.ts';
import type { Endpoint } from '../../../etcd/etcd.ts';
import { KV } from '../../../etcd/gen/rpc_pb.ts';
import { Watch, WatchRequestSchema, WatchResponseSchema } from '../../../etcd/gen/stream_pb.ts';
import type { WatchRequest, WatchResponse } from '../../../etcd/gen/stream_pb.ts';
import { toEtcdError } from '../../../etcd/grpc-errors.ts';
import { WatchBatching } from './watch-batching.ts';
import type { PauseFunction } from './listener.ts';

/** The timeout of a call, longer than an election. After it, another member is tried. */
export const memberCallTimeoutMs = 3_000;

/** As the beginning and the end of a range: all keys. */
const allKeys = new Uint8Array([0]);

/** A gRPC connection to one etcd member, for calls and a watch. Each answer must come from that member. */
export class MemberConnection implements Disposable {
  readonly memberID: bigint;
  readonly #at: Endpoint;
  readonly #connection: EtcdConnection;
  #cancel: (() => void) | undefined;
  /** Since the last pause of the watch began. */
  #hasCalled = false;

  constructor(at: Endpoint, memberID: bigint, connection: EtcdConnection) {
    this.memberID = memberID;
    this.#at = { ...at, memberID };
    this.#connection = connection;
  }

  call(milliseconds = memberCallTimeoutMs): MemberCall {
    this.#hasCalled = true;
    return new MemberCall(this.#at, this.#connection, Date.now() + milliseconds);
  }

  /** Whether this revision is compacted, found by a read at it: no cheap call tells the last compaction. */
  async isCompacted(revision: bigint): Promise<boolean> {
    try {
      await this.call().sendUnary(KV.method.range, { key: allKeys, countOnly: true, serializable: true, revision });
      return false;
    } catch (error) {
      if (toEtcdError('read', error).code === 'Compacted') return true;
      throw error;
    }
  }

  /** All events from this revision on. Call it right after a linearizable read, which logs in. */
  async *watch(startRevision: bigint, pause: PauseFunction = delay): AsyncGenerator<WatchResponse> {
    const gathering = new WatchBatching();
    const stream = this.#connection.client.makeBidiStreamRequest(
      `/${Watch.typeName}/${Watch.method.watch.name}`,
      (request: WatchRequest) => Buffer.from(toBinary(WatchRequestSchema, request)),
      (bytes) => ({ answer: fromBinary(WatchResponseSchema, bytes), size: bytes.length }),
      // Without requiring a leader, a member that is cut off from the others is silent for ever.
      this.call().streamMetadata(true),
    );
    this.#cancel = () => stream.cancel();
    // By itself the stream reads 16 answers ahead, and each can have megabytes. So only this loop asks, and one answer ahead.
    Object.assign(stream, { _read: () => undefined });
    const askForNext = () => stream.call?.startRead();
    // The loop gets the error. The early question makes grpc-js slow the member down, as in `serverStream`.
    stream.on('error', () => undefined);
    askForNext();
    const createRequest = { key: allKeys, rangeEnd: allKeys, startRevision, fragment: true };
    stream.write(create(WatchRequestSchema, { createRequest }));
    const answers: AsyncIterable<{ readonly answer: WatchResponse; readonly size: number }> = stream;
    let askedAt = performance.now();
    for await (const { answer, size } of answers) {
      const pauseMs = gathering.pauseAfter(size, performance.now() - askedAt);
      const { clusterId, memberId } = answer.header ?? {};
      if (clusterId !== this.#at.clusterID || memberId !== this.memberID) {
        throw new EtcdError('WrongMember', 'another member answers the watch');
      }
      askForNext();
      yield answer;
      if (pauseMs > 0) await this.#pause(pauseMs, pause);
      askedAt = performance.now();
    }
    throw new EtcdError('Unavailable', 'the member has ended the watch');
  }

  /** Pauses the watch, with a timer if other calls are active: a poll of 100,000 leases needs 3,000 rounds, which must not each wait for a blocking pause. */
  async #pause(milliseconds: number, pause: PauseFunction): Promise<void> {
    const isQuiet = !this.#hasCalled;
    this.#hasCalled = false;
    await (isQuiet ? pause(milliseconds) : delay(milliseconds));
  }

  [Symbol.dispose](): void {
    this.#cancel?.();
    this.#connection.client.close();
  }
}
