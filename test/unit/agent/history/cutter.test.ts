import { create, equals, fromBinary } from '@bufbuild/protobuf';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { SegmentBatch } from '../../../../src/agent/history/chain.ts';
import {
  transactionDigest,
  groupByRevision,
  noDigest,
  encodeTxnRequest,
  type Transaction,
} from '../../../../src/agent/history/follow/transactions.ts';
import { SegmentBatcher } from '../../../../src/agent/history/record/segment-batcher.ts';
import { EventSchema, InternalRaftRequestSchema } from '../../../../src/etcd/gen/stream_pb.ts';
import { atSecond } from '../../../support/builders/histories.ts';

function cutting() {
  const batches: SegmentBatch[] = [];
  const batcher = new SegmentBatcher({ revision: 1n, digest: () => noDigest, time: atSecond(0) }, 'a', (batch) =>
    batches.push(batch),
  );
  let revision = 1n;
  function hear(second: number, member = 'a', size = 1): void {
    const position = { revision: (revision += 1n), digest: () => noDigest, time: atSecond(second) };
    batcher.addEntries([{ kind: 'Transaction', request: Buffer.alloc(size), ...position }], position, member);
  }
  function tick(second: number): void {
    batcher.markComplete(atSecond(second));
    batcher.flushIfDue();
  }
  return { batches, batcher, hear, tick };
}

test('a segment has the time of the last linearizable read, and a later one passes the last write', () => {
  const { batches, batcher, hear, tick } = cutting();
  batcher.markComplete(atSecond(1));
  hear(1.5);
  batcher.flushIfDue();
  for (const second of [3, 5, 7]) tick(second);
  expect(batches.map(({ time, last }) => [time, last])).toEqual([
    [atSecond(1), 2n],
    [atSecond(3), 2n],
  ]);
});

test('a quiet cluster gets one segment a minute, and one behind a new snapshot', () => {
  const { batches, batcher, tick } = cutting();
  batcher.requestSegmentAfter(atSecond(131));
  for (let second = 2; second < 180; second += 2) tick(second);
  expect(batches.map(({ time }) => time)).toEqual([atSecond(60), atSecond(120), atSecond(132)]);
});

test('a transaction that comes more than 5 s after the last read is late', () => {
  const { batches, hear, tick } = cutting();
  hear(5);
  tick(6);
  hear(12);
  hear(13);
  tick(14);
  expect(batches.map(({ late }) => late)).toEqual([undefined, { from: atSecond(6), until: atSecond(13) }]);
});

test('a segment has the entries of one member, and a bounded size', () => {
  const { batches, hear } = cutting();
  hear(1, 'a');
  for (let n = 0; n < 2; n += 1) hear(1, 'b', 2 ** 20);
  expect(batches.map(({ member, after, last }) => [member, after, last])).toEqual([
    ['a', 1n, 2n],
    ['b', 2n, 4n],
  ]);
});

describe('transactions', () => {
  const put = (revision: number, value = 'v') =>
    create(EventSchema, { kv: { key: Buffer.from('key'), value: Buffer.from(value), modRevision: BigInt(revision) } });

  test('are the same wherever the messages of a watch end', () => {
    const anyEventCounts = fc.array(fc.integer({ min: 1, max: 4 }), { maxLength: 8 });
    const anyMessageSizes = fc.array(fc.nat(4), { maxLength: 32, size: 'max' });
    const property = fc.property(anyEventCounts, anyMessageSizes, (eventCounts, messageSizes) => {
      const all = eventCounts.map((length, n) => ({
        revision: BigInt(n),
        events: Array.from({ length }, () => put(n)),
      }));
      const events = all.flatMap((each) => each.events);
      const gathered: Transaction[] = [];
      for (const size of messageSizes) groupByRevision(gathered, events.splice(0, size));
      groupByRevision(gathered, events);
      expect(gathered).toEqual(all);
    });
    fc.assert(property, { seed: 1, numRuns: 100 });
  });

  test('become requests that the general decoder reads', () => {
    // Each power of two is as likely, so that lengths and leases have varints of each size.
    const length = fc.nat(15).chain((bits) => fc.nat(2 ** bits - 1));
    const lease = fc.nat(63).chain((bits) => fc.bigInt({ min: -(2n ** BigInt(bits)), max: 2n ** BigInt(bits) - 1n }));
    const bytes = fc.tuple(length, fc.nat(255)).map(([size, byte]) => Buffer.alloc(size, byte));
    const keyValue = fc.record({ key: bytes, value: bytes, lease: fc.oneof(fc.constant(0n), lease, lease) });
    const property = fc.property(fc.array(keyValue, { minLength: 1, maxLength: 4 }), (all) => {
      const events = all.map((kv, n) => create(EventSchema, { kv, type: n % 2 === 0 ? 0 : 1 }));
      const success = all.map((kv, n) => (n % 2 === 0 ? { requestPut: kv } : { requestDeleteRange: { key: kv.key } }));
      const read = fromBinary(InternalRaftRequestSchema, encodeTxnRequest({ revision: 2n, events }));
      expect(equals(InternalRaftRequestSchema, read, create(InternalRaftRequestSchema, { txn: { success } }))).toBe(
        true,
      );
    });
    fc.assert(property, { seed: 1, numRuns: 100 });
  });

  test('have a digest that confirms a guess of a value only with the salt', () => {
    const digest = (value: string, salt: string) => transactionDigest({ revision: 2n, events: [put(2, value)] }, salt);
    expect(
      new Set([digest('1234', 'salt'), digest('1234', 'salt'), digest('1235', 'salt'), digest('1234', '')]).size,
    ).toBe(3);
  });
});
