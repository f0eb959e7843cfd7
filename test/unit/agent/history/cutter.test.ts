import { create, equals, fromBinary } from '@bufbuild/protobuf';
import { describe, expect, test } from '@jest/globals';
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
import { atSecond, seededIntegers } from '../../../support/builders/histories.ts';

function cutting() {
  const batches: SegmentBatch[] = [];
  const cutter = new SegmentBatcher({ revision: 1n, digest: () => noDigest, time: atSecond(0) }, 'a', (batch) =>
    batches.push(batch),
  );
  let revision = 1n;
  function hear(second: number, member = 'a', size = 1): void {
    const position = { revision: (revision += 1n), digest: () => noDigest, time: atSecond(second) };
    cutter.addEntries([{ kind: 'Transaction', request: Buffer.alloc(size), ...position }], position, member);
  }
  function tick(second: number): void {
    cutter.markComplete(atSecond(second));
    cutter.flushIfDue();
  }
  return { batches, cutter, hear, tick };
}

test('a segment has the time of the last linearizable read, and a later one passes the last write', () => {
  const { batches, cutter, hear, tick } = cutting();
  cutter.markComplete(atSecond(1));
  hear(1.5);
  cutter.flushIfDue();
  for (const second of [3, 5, 7]) tick(second);
  expect(batches.map(({ time, last }) => [time, last])).toEqual([
    [atSecond(1), 2n],
    [atSecond(3), 2n],
  ]);
});

test('a quiet cluster gets one segment a minute, and one behind a new snapshot', () => {
  const { batches, cutter, tick } = cutting();
  cutter.requestSegmentAfter(atSecond(131));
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
    for (let seed = 0; seed < 100; seed += 1) {
      const next = seededIntegers(seed);
      const all = Array.from({ length: next(9) }, (_, n) => ({
        revision: BigInt(n),
        events: Array.from({ length: 1 + next(4) }, () => put(n)),
      }));
      const events = all.flatMap((each) => each.events);
      const gathered = [] as Transaction[];
      while (events.length > 0) groupByRevision(gathered, events.splice(0, next(5)));
      expect(gathered).toEqual(all);
    }
  });

  test('become requests that the general decoder reads', () => {
    for (let seed = 0; seed < 100; seed += 1) {
      const next = seededIntegers(seed);
      const bytes = () => Buffer.alloc(next(2 ** next(16)), next(256));
      const lease = () => BigInt(next(3) - 1) * (BigInt(next(2 ** 31)) << BigInt(next(33)));
      const all = Array.from({ length: 1 + next(4) }, () => ({ key: bytes(), value: bytes(), lease: lease() }));
      const events = all.map((kv, n) => create(EventSchema, { kv, type: n % 2 === 0 ? 0 : 1 }));
      const success = all.map((kv, n) => (n % 2 === 0 ? { requestPut: kv } : { requestDeleteRange: { key: kv.key } }));
      const read = fromBinary(InternalRaftRequestSchema, encodeTxnRequest({ revision: 2n, events }));
      expect(equals(InternalRaftRequestSchema, read, create(InternalRaftRequestSchema, { txn: { success } }))).toBe(
        true,
      );
    }
  });

  test('have a digest that confirms a guess of a value only with the salt', () => {
    const digest = (value: string, salt: string) => transactionDigest({ revision: 2n, events: [put(2, value)] }, salt);
    expect(
      new Set([digest('1234', 'salt'), digest('1234', 'salt'), digest('1235', 'salt'), digest('1234', '')]).size,
    ).toBe(3);
  });
});
