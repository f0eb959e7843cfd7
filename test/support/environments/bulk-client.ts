// A client that writes many keys and leases quickly, to a member without TLS.
import { create, toBinary } from '@bufbuild/protobuf';
import { ByteWriter } from '../../../src/etcd/byte-writer.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import { LeaseGrantRequestSchema } from '../../../src/etcd/gen/stream_pb.ts';
import { RawGrpcSession } from '../../../src/etcd/raw-grpc.ts';
import { readerOf, readFieldEnd, readHeader, writePut } from '../../../src/etcd/txn-bytes.ts';
import { metricValue } from '../../../src/values/prometheus.ts';
import type { MemberSite } from './etcd.ts';

/** Describes a bulk write to etcd: how many keys of 48 bytes to put below one prefix, and with which values. */
export interface BulkPuts {
  readonly prefix: string;
  readonly count: number;
  readonly value: () => Uint8Array;
  /** Default: 128, the most that etcd accepts. */
  readonly perTransaction?: number;
  readonly lease?: bigint;
}

/** Calls `work` with each number below `count`, several at a time. */
export async function forEachConcurrently(count: number, concurrency: number, work: (n: number) => Promise<unknown>) {
  let next = 0;
  const worker = async () => {
    while (next < count) await work(next++);
  };
  await Promise.all(Array.from({ length: concurrency }, worker));
}

/** Reads one Prometheus metric of an etcd member. NaN if it is absent. */
export const memberMetric = async ({ host }: MemberSite, name: string): Promise<number> =>
  metricValue(await (await fetch(`http://${host}:2379/metrics`)).text(), name) ?? Number.NaN;

/** A gRPC client that quickly writes many keys and leases to an etcd member without TLS. */
export class BulkClient implements Disposable {
  /** The highest revision of a response. */
  revision = 0n;
  readonly #connection: EtcdConnection;
  readonly #writer = new ByteWriter();
  #session: Promise<RawGrpcSession> | undefined;

  constructor(at: MemberSite) {
    this.#connection = new EtcdConnection(at, undefined);
  }

  putMany({ prefix, count, value, perTransaction = 128, lease = 0n }: BulkPuts, concurrency = 4): Promise<void> {
    return forEachConcurrently(Math.ceil(count / perTransaction), concurrency, (batch) => {
      for (let n = batch * perTransaction; n < Math.min(count, (batch + 1) * perTransaction); n += 1)
        writePut(this.#writer, Buffer.from(prefix + String(n).padStart(48 - prefix.length, '0')), {
          value: value(),
          lease,
        });
      return this.#send('KV/Txn', this.#writer.take());
    });
  }

  deletePrefix(prefix: string): Promise<void> {
    this.#writer.bytesField(1, Buffer.from(prefix)).bytesField(2, Buffer.from(`${prefix}\u{10ffff}`));
    return this.#send('KV/DeleteRange', this.#writer.take());
  }

  grant(ID: bigint, TTL = 3_600n): Promise<void> {
    return this.#send(
      'Lease/LeaseGrant',
      toBinary(LeaseGrantRequestSchema, create(LeaseGrantRequestSchema, { ID, TTL })),
    );
  }

  [Symbol.dispose](): void {
    // Each request has reported a session that did not open.
    this.#session?.then((session) => session[Symbol.dispose]()).catch(() => undefined);
    this.#connection.client.close();
  }

  async #send(method: string, message: Uint8Array): Promise<void> {
    const session = await (this.#session ??= RawGrpcSession.open(this.#connection.client));
    const reader = readerOf(
      await session.unary({ method, message, token: undefined }, { deadline: Date.now() + 60_000 }),
    );
    reader.tag();
    const { revision } = readHeader(reader, readFieldEnd(reader));
    if (revision > this.revision) this.revision = revision;
  }
}
