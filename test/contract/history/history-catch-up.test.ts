/**
 * A recorder with a backlog, under small limits: it catches up within them, and begins with a new base beyond them.
 *
 * @level full
 * @builds etcd-3.6
 */
import { expect, test } from '@jest/globals';
import { toHex } from '../../../src/etcd/endpoint.ts';
import { BulkClient, memberMetric } from '../../support/environments/bulk-client.ts';
import { isWatch, startGrpcProxy } from '../../support/environments/grpc-proxy.ts';
import { Recording } from '../../support/environments/recording.ts';
import { expectExact } from './history-exact.contract.ts';
import { causes, followed, placeOf, writingBy } from './history-faults.contract.ts';

const backlogLimits = { revisions: 300, bytes: 1e6 };

/** Writes values of this size, and waits until the size of the database has them. */
async function write(recording: Recording, count: number, size: number, perTransaction = 1): Promise<void> {
  using client = new BulkClient(recording.first);
  await client.putMany({ prefix: '/bulk/', count, perTransaction, value: () => Buffer.alloc(size) }, 16);
  for (const member of recording.members)
    await recording.until(async () => (await recording.env.etcd.status(member)).dbSizeInUse > count * size);
}

const sentBytes = ({ first }: Recording) => memberMetric(first, 'etcd_network_client_grpc_sent_bytes_total');

test.each([
  ['revisions', 400, 1_000],
  ['bytes', 100, 40_000],
])('does not ask for a backlog with too many %s', async (_, count, size) => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.stop();
  await write(recording, count, size);
  const before = await sentBytes(recording);
  recording.record({}, { backlogLimits });
  await recording.waitUntilStored();
  expect((await sentBytes(recording)) - before).toBeLessThan((count * size) / 2);
  expect(causes(recording)).toEqual(['Backlog']);
  await recording.takeBase();
  await recording.put('later');
  await expectExact(recording);
});

test('catches up with small writes and a mass delete in a large database, at a follower', async () => {
  await using recording = await Recording.startWithBase('3.6', 3);
  await write(recording, 22_000, 1, 128);
  await recording.waitUntilStored();
  await recording.stop();
  await write(recording, 200, 100);
  using client = new BulkClient(recording.first);
  await client.deletePrefix('/bulk/');
  await write(recording, 3, 100);
  const leader = toHex((await recording.env.etcd.status(recording.first)).leader);
  recording.record({ endpoints: [`http://${(await placeOf(recording, leader)).host}:2379`] }, { backlogLimits });
  await recording.waitUntilStored();
  expect(await followed(recording)).not.toBe(leader);
  const follower = await placeOf(recording, await followed(recording));
  await recording.until(async () => expect(await memberMetric(follower, 'etcd_debugging_mvcc_watcher_total')).toBe(1));
  await expectExact(recording);
  expect(causes(recording)).toEqual([]);
});

test.each([
  ['resumes a stalled watch whose backlog etcd has buffered', 100, []],
  ['does not resume a stalled watch whose backlog has grown too large', 400, ['Backlog']],
])('%s', async (_, count, expected) => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.stop();
  const real = recording.store;
  let outage: PromiseWithResolvers<void> | undefined;
  const store = writingBy(real, async (name, body) => (await outage?.promise, real.write(name, body)));
  recording.record({}, { store, waitingBytes: 1, backlogLimits: { revisions: 10_000, bytes: 8e6 } });
  await recording.waitUntilStored();
  outage = Promise.withResolvers();
  await write(recording, count, 30e6 / count);
  const writtenAt = Date.now();
  await recording.until(() => Date.parse(recording.state?.time ?? '') > writtenAt + 500);
  outage.resolve();
  await recording.waitUntilStored();
  expect(causes(recording)).toEqual(expected);
});

test.each([
  ['goes on after one member has', 1, []],
  ['gives up after two members have', 2, ['Backlog']],
])('%s died under its backlog', async (_, deaths, expected) => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.stop();
  await write(recording, 5, 100_000);
  let died = 0;
  let stopping: Promise<void> | undefined;
  // The member is killed at a watch, and stays down until the recorder has tried again.
  using proxy = await startGrpcProxy(recording.first.host, (_stream, headers) => {
    if (died === deaths || !isWatch(headers)) return false;
    died += 1;
    stopping = recording.env.stop(recording.first);
    return true;
  });
  proxy.server.on('connection', () => {
    void stopping?.then(() => recording.startMember(recording.first));
    stopping = undefined;
  });
  recording.record({ endpoints: [proxy.url] }, { backlogLimits });
  await recording.waitUntilStored();
  expect([died, causes(recording)]).toEqual([deaths, expected]);
});
