import { createHmac } from 'node:crypto';
import { create, equals, fromBinary, toBinary, type MessageInitShape } from '@bufbuild/protobuf';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { transactionDigest } from '../../../../src/agent/history/follow/transactions.ts';
import { WatchDecoder } from '../../../../src/agent/history/follow/watch-decoder.ts';
import {
  EventSchema,
  InternalRaftRequestSchema,
  WatchResponseSchema,
  Event_EventType as Type,
  type Event,
} from '../../../../src/etcd/gen/stream_pb.ts';
import { withPrefix } from '../../../../src/etcd/raw-grpc.ts';
import { mutationsOf } from '../../../../src/etcd/txn-bytes.ts';

const header = { clusterId: 2n ** 64n - 1n, memberId: 7n, revision: 9n };

const response = (fields: MessageInitShape<typeof WatchResponseSchema>) =>
  withPrefix(toBinary(WatchResponseSchema, create(WatchResponseSchema, Object.assign({ header }, fields))));

const newDecoder = () => new WatchDecoder(() => undefined);

// Each power of two is as likely, so that lengths and numbers have varints of each size.
const anyLength = fc.nat(17).chain((bits) => fc.nat(2 ** bits - 1));
const anyNatural = fc.nat(62).chain((bits) => fc.bigInt({ min: 1n, max: 2n ** BigInt(bits) }));
const anyBytes = fc.tuple(anyLength, fc.nat(255)).map(([size, byte]) => Buffer.alloc(size, byte));
const anyKey = fc.oneof(
  fc.constantFrom('a', 'b').map((key) => Buffer.from(key)),
  anyBytes.filter(({ length }) => length > 0),
);
const anyLease = fc.oneof(
  fc.constantFrom(0n, 5n),
  anyNatural,
  anyNatural.map((lease) => -lease),
);
const anyPut = fc.record({ value: anyBytes, lease: anyLease, createRevision: anyNatural, version: anyNatural });
const anyChanges = fc.array(fc.tuple(anyKey, fc.option(anyPut, { freq: 3 })), { minLength: 1, maxLength: 5 });

/** The events of consecutive revisions. */
const anyRevisions = fc.tuple(anyNatural, fc.array(anyChanges, { minLength: 1, maxLength: 4 })).map(([first, all]) =>
  all.map((changes, n) =>
    changes.map(([key, put]) =>
      create(EventSchema, {
        type: put ? Type.PUT : Type.DELETE,
        kv: { key, ...put, modRevision: first + BigInt(n) },
      }),
    ),
  ),
);

/** The digest as format 1 defines it, on decoded events. */
function format1Digest(events: readonly Event[]): string {
  const last = new Map(events.map((event) => [Buffer.from(event.kv?.key ?? []).toString('latin1'), event]));
  const left = [...last]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .flatMap(([, event]) => (event.type === Type.PUT ? [event] : []));
  const half = (some: readonly Event[]) =>
    some.length === 0
      ? '00000000'
      : createHmac('sha256', 'salt')
          .update(Buffer.concat(some.map((event) => toBinary(EventSchema, event))))
          .digest('hex')
          .slice(0, 8);
  return half(left) + half(events);
}

const requestOf = (success: readonly object[]) => create(InternalRaftRequestSchema, { txn: { success: [...success] } });

const operationOf = ({ type, kv }: Event) =>
  type === Type.PUT
    ? { requestPut: { key: kv?.key, value: kv?.value, lease: kv?.lease } }
    : { requestDeleteRange: { key: kv?.key } };

const put = (modRevision: bigint, value = 'v') => ({
  kv: { key: Buffer.from('key'), value: Buffer.from(value), modRevision },
});

describe('the bytes of a watch', () => {
  test('give the requests, leases and digests of format 1, wherever fragments and reads end', async () => {
    const anyReadSizes = fc.array(anyLength, { maxLength: 60, size: 'max' });
    const property = fc.property(
      anyRevisions,
      fc.array(fc.nat(4)),
      anyReadSizes,
      (revisions, fragmentSizes, readSizes) => {
        const events = revisions.flat();
        const fragments = fragmentSizes.map((size) => response({ events: events.splice(0, size), fragment: true }));
        const bytes = Buffer.concat([response({ created: true }), ...fragments, response({ events })]);
        const decoder = newDecoder();
        let at = 0;
        const found = [...readSizes, bytes.length].flatMap((size) => decoder.push([bytes.subarray(at, (at += size))]));
        expect(found.map(({ revision }) => revision)).toEqual(revisions.map(([first]) => first?.kv?.modRevision));
        expect(found.map((each) => transactionDigest(each, 'salt'))).toEqual(revisions.map(format1Digest));
        for (const [n, { request, leases }] of found.entries()) {
          const sent = revisions[n] ?? [];
          const read = [...mutationsOf(request)].map(({ key, put }) =>
            put ? { requestPut: put } : { requestDeleteRange: { key } },
          );
          for (const each of [fromBinary(InternalRaftRequestSchema, request), requestOf(read)])
            expect(equals(InternalRaftRequestSchema, each, requestOf(sent.map(operationOf)))).toBe(true);
          expect(leases).toEqual([...new Set(sent.map(({ kv }) => kv?.lease))].filter((lease) => lease !== 0n));
        }
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 200 });
  });

  test('give each transaction of a response as soon as it is whole, and never a part of one', () => {
    const decoder = newDecoder();
    const bytes = response({ events: [put(2n), put(3n), put(3n)] });
    const found = [...bytes].map((byte) => decoder.push([Buffer.of(byte)]).map(({ puts }) => puts.length));
    expect([found.slice(0, -1).flat(), found.at(-1)]).toEqual([[1], [2]]);
  });

  test('give the transactions before a cancellation', () => {
    const decoder = newDecoder();
    expect(
      decoder.push([response({ events: [put(2n)] }), response({ canceled: true, compactRevision: 2n ** 32n })]),
    ).toHaveLength(1);
    expect(decoder.cancellation).toMatchObject({ why: 'Compacted' });
  });

  test('count only behind a header, which is verified', () => {
    const seen: unknown[] = [];
    const decoder = new WatchDecoder((each) => seen.push(each));
    decoder.push([response({ events: [put(2n)] })]);
    expect(seen).toEqual([{ clusterID: header.clusterId, memberID: 7n, revision: 9n }]);
    expect(() => decoder.push([response({ header: undefined, events: [put(3n)] })])).toThrow('malformed');
  });

  test('have a digest that confirms a guess of a value only with the salt', () => {
    const digest = (value: string, salt: string) =>
      newDecoder()
        .push([response({ events: [put(2n, value)] })])
        .map((each) => transactionDigest(each, salt))
        .join();
    expect(
      new Set([digest('1234', 'salt'), digest('1234', 'salt'), digest('1235', 'salt'), digest('1234', '')]).size,
    ).toBe(3);
  });
});
