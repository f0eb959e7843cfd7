/**
 * A recorder stops its whole process while answers gather, but not during an upload, and not right after a call to the
 * member.
 *
 * @level core
 * @builds etcd-3.6
 */
import { setTimeout as delay } from 'node:timers/promises';
import { expect, jest, test } from '@jest/globals';
import { MemberConnection } from '../../../src/agent/history/follow/member-connection.ts';
import { EtcdConnection } from '../../../src/etcd/connection.ts';
import { fromHex } from '../../../src/etcd/endpoint.ts';
import { Recording } from '../../support/environments/recording.ts';

test('a watch does not stand still while other calls follow each other', async () => {
  await using recording = await Recording.open('3.6');
  await recording.startMembers();
  const at = { ...recording.first, clusterID: fromHex(recording.clusterID) };
  const { memberID } = (await recording.env.etcd.status(at)).header;
  using line = new MemberConnection(at, memberID, new EtcdConnection(at, undefined));
  const pause = jest.fn(() => undefined);
  const watch = line.watch((await line.call().linearizableRead()) + 1n, pause);
  const hearOne = () => Promise.all([watch.next(), recording.put('key')]);
  await watch.next();
  for (let count = 0; count < 10; count += 1) {
    await line.call().linearizableRead();
    await hearOne();
  }
  expect(pause).not.toHaveBeenCalled();
  await recording.until(async () => (await hearOne(), pause.mock.calls.length > 0));
});

test('a recorder does not stand still while a segment waits for the store', async () => {
  await using recording = await Recording.open('3.6');
  await recording.startMembers();
  const { store } = recording;
  const write = store.write.bind(store);
  const standStill = jest.fn((milliseconds: number) => delay(milliseconds));
  const begun = Promise.withResolvers<void>();
  const allowed = Promise.withResolvers<void>();
  store.write = async (...all) => (begun.resolve(), await allowed.promise, write(...all));
  const pace = { lookMs: 5_000, firstHashMs: Infinity, hashMs: Infinity, lineMs: 50, listMs: 100, againMs: 50 };
  recording.record({ intervalMs: 2_000 }, { standStill, pace });
  await begun.promise;
  for (let count = 0; count < 200; count += 1) await recording.put('key');
  const whileWaiting = standStill.mock.calls.length;
  allowed.resolve();
  expect(whileWaiting).toBe(0);
  await recording.until(async () => (await recording.put('key'), standStill.mock.calls.length > 0));
});
