/**
 * Mass deletes, large values, many leases and a slow member, at a size for each run. `npm run bench -- --only large`
 * has the figures.
 *
 * @level extended
 * @builds etcd-3.6
 */
import { expect, jest, test } from '@jest/globals';
import { metricSamples } from '../../../src/values/prometheus.ts';
import { BulkClient, forEachConcurrently, memberMetric } from '../../support/environments/bulk-client.ts';
import { gateway } from '../../support/environments/gateway.ts';
import { startGrpcProxy } from '../../support/environments/grpc-proxy.ts';
import { compareKeys, keysTask } from '../../support/environments/keys.ts';
import { Recording } from '../../support/environments/recording.ts';
import { copyOf, expectExact, sourceOf } from './history-exact.contract.ts';

/** A counter of the member's gRPC server for one method. */
async function grpcCount({ first }: Recording, counter: 'started' | 'msg_sent', method: string): Promise<number> {
  const page = await (await fetch(`http://${first.host}:2379/metrics`)).text();
  return (
    metricSamples(page, `grpc_server_${counter}_total`).find(({ labels }) => labels['grpc_method'] === method)?.value ??
    0
  );
}

const value = () => Buffer.from('v');

test.each(['range', 'lease'])('a mass delete by %s needs no fragments, and can be undone', async (how) => {
  await using recording = await Recording.startWithBase('3.6');
  using client = new BulkClient(recording.first);
  await client.grant(1n);
  // The events of the delete have more than the 2 MiB from which etcd would make fragments.
  await client.putMany({ prefix: '/bulk/', count: 40_000, value, lease: 1n });
  await recording.waitUntilStored();
  const { hash } = await sourceOf(recording);
  const responses = await grpcCount(recording, 'msg_sent', 'Watch');
  await (how === 'range' ? client.deletePrefix('/bulk/') : gateway(recording.first, 'lease/revoke', { ID: '1' }));
  await recording.waitUntilStored();
  expect(await grpcCount(recording, 'msg_sent', 'Watch')).toBe(responses + 1);

  // The next recorder compares the digest of that revision.
  await recording.stop();
  recording.record();
  await expectExact(recording);
  expect(recording.state?.interruptions).toEqual([]);
  expect((await copyOf(recording, { target: 'Revision', revision: hash.revision })).hash).toEqual(hash);
  const task = { ...keysTask(recording, '/bulk/', hash.revision), previewRevision: Number(hash.revision + 1n) };
  expect(await compareKeys(recording, task)).toMatchObject({
    [how === 'range' ? 'missing' : 'leaseEnded']: { count: 40_000 },
  });
});

test('a call that times out does not end the watch', async () => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.stop();
  recording.record();
  await recording.waitUntilStored();
  const watches = await grpcCount(recording, 'started', 'Watch');
  await recording.env.freeze(recording.first);
  await recording
    .until(() => recording.state?.trouble !== undefined)
    .finally(() => recording.env.thaw(recording.first));
  await recording.put('later');
  await recording.until(() => recording.state?.trouble === undefined);
  await expectExact(recording);
  expect(await grpcCount(recording, 'started', 'Watch')).toBe(watches);
});

test('leases are looked up once, and one that ends during a reconnect is revoked', async () => {
  await using recording = await Recording.startWithBase('3.6');
  using client = new BulkClient(recording.first);
  await recording.stop();
  await forEachConcurrently(2_500, 128, (n) => client.grant(BigInt(n + 1), BigInt(1_000 + n)));
  recording.record();
  const grants = async () => (await recording.entries()).entries.filter((entry) => entry.kind === 'Grant');
  await recording.until(async () => (await grants()).length >= 2_500);
  expect(new Set((await grants()).map(({ lease, ttl }) => ttl - lease))).toEqual(new Set([999n]));
  await recording.env.quit(recording.first);
  await recording.startMembers();
  await gateway(recording.first, 'lease/revoke', { ID: '1' });
  await recording.put('leased', 'v', { lease: '2' });
  await expectExact(recording);
  expect(await grpcCount(recording, 'started', 'LeaseTimeToLive')).toBe(0);
});

test('a key restore reads values that have grown in small batches', async () => {
  await using recording = await Recording.startWithBase('3.6');
  using client = new BulkClient(recording.first);
  await client.putMany({ prefix: '/grown/', count: 20, value });
  const task = keysTask(recording, '/grown/', client.revision);
  await client.putMany({ prefix: '/grown/', count: 20, value: () => Buffer.alloc(1e6), perTransaction: 1 });
  const before = await grpcCount(recording, 'started', 'Txn');
  const progress = jest.fn();
  expect(await compareKeys(recording, task, { progress })).toMatchObject({ changed: { count: 20 } });
  expect(progress).toHaveBeenCalledWith({ done: 0, total: 20, unit: 'Keys' });
  expect((await grpcCount(recording, 'started', 'Txn')) - before).toBeGreaterThan(2);
});

test('a key restore counts the live keys in subranges', async () => {
  await using recording = await Recording.startWithBase('3.6');
  using client = new BulkClient(recording.first);
  await client.putMany({ prefix: '/many/', count: 10_000, value });
  const task = keysTask(recording, '/many/', client.revision);
  for (const key of ['/many/', `/many/${'7000'.padStart(42, '0')}-new`, '/many/z', '/other']) await recording.put(key);
  let counts = 0;
  using proxy = await startGrpcProxy(recording.first.host, (stream, headers) => {
    if (headers[':path']?.endsWith('/Range') === true)
      stream.on('data', (request: Buffer) => (counts += Number(request.includes('/many/'))));
    return false;
  });
  expect(await compareKeys(recording, { ...task, endpoints: [proxy.url] })).toMatchObject({ added: 3 });
  expect(counts).toBe(3);
});

test('a key restore reads the many writes since its preview from the history', async () => {
  await using recording = await Recording.startWithBase('3.6');
  using client = new BulkClient(recording.first);
  const target = await recording.put('/one/key');
  const previewRevision = Number(await recording.put('/one/key', 'wrong'));
  await client.deletePrefix('/one/');
  await client.putMany({ prefix: '/other/', count: 1_100, value, perTransaction: 1 }, 32);
  await recording.waitUntilStored();
  const events = await memberMetric(recording.first, 'etcd_debugging_mvcc_events_total');
  await compareKeys(recording, { ...keysTask(recording, '/one/', target), previewRevision });
  // The key stays deleted, and no watch has got the backlog.
  expect(await memberMetric(recording.first, 'etcd_debugging_mvcc_events_total')).toBe(events);
});
