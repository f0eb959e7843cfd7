import { expect, test } from '@jest/globals';
import type { SegmentBatch } from '../../../../src/agent/history/chain.ts';
import { noDigest } from '../../../../src/agent/history/follow/transactions.ts';
import { SegmentBatcher } from '../../../../src/agent/history/record/segment-batcher.ts';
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
  for (let n = 0; n < 2; n += 1) hear(1, 'b', 2 ** 21);
  expect(batches.map(({ member, after, last }) => [member, after, last])).toEqual([
    ['a', 1n, 2n],
    ['b', 2n, 4n],
  ]);
});
