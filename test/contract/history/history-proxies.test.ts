/**
 * The recorder and key restores behind gRPC proxies.
 *
 * @level full
 * @builds etcd-3.6
 * @needs apt
 */
import type { ServerHttp2Stream } from 'node:http2';
import { create, toBinary } from '@bufbuild/protobuf';
import { expect, test } from '@jest/globals';
import { fromHex } from '../../../src/etcd/endpoint.ts';
import { RangeResponseSchema } from '../../../src/etcd/gen/rpc_pb.ts';
import { withPrefix } from '../../../src/etcd/raw-grpc.ts';
import { BulkClient, forEachConcurrently } from '../../support/environments/bulk-client.ts';
import { base64, gateway } from '../../support/environments/gateway.ts';
import { isWatch, startGrpcProxy } from '../../support/environments/grpc-proxy.ts';
import { compareKeys, deletePrefix, keysTask, valuesOf } from '../../support/environments/keys.ts';
import { etcdProxyListing, listingProxies, startNginx } from '../../support/environments/real-proxies.ts';
import { Recording } from '../../support/environments/recording.ts';

const expectStored = (recording: Recording, revision: bigint) =>
  recording.until(async () => expect((await recording.recoveryWindows()).map(({ last }) => last)).toEqual([revision]));

test('a watch that goes silent is replaced, and an idle one is not', async () => {
  const recordThroughProxy = async (stack: AsyncDisposableStack) => {
    const recording = stack.use(await Recording.startWithBase('3.6'));
    const watches: ServerHttp2Stream[] = [];
    const proxy = await startGrpcProxy(recording.first.host, (stream, headers) => {
      if (isWatch(headers)) watches.push(stream);
      return false;
    });
    await recording.stop();
    recording.record({ endpoints: [stack.use(proxy).url] });
    await expectStored(recording, await recording.put('first'));
    return { recording, watches };
  };
  await using stack = new AsyncDisposableStack();
  const idle = await recordThroughProxy(stack);
  const { recording, watches } = await recordThroughProxy(stack);
  watches[0]?.cork();
  await expectStored(recording, await recording.put('second'));
  expect([watches.length, idle.watches.length]).toEqual([2, 1]);
});

/** Deletes a key, and expects that a key restore at this URL brings it back. */
async function expectKeyRestored(recording: Recording, url: string): Promise<void> {
  const target = await recording.put('/a/key', 'value');
  const deleted = await deletePrefix(recording, '/a/');
  await expectStored(recording, deleted);
  const task = { ...keysTask(recording, '/a/', target), endpoints: [url], previewRevision: Number(deleted) };
  await expect(compareKeys(recording, task)).resolves.toBeDefined();
  expect(await valuesOf(recording, '/a/')).toEqual({ '/a/key': 'value' });
}

test.each(listingProxies)('writes are recorded and keys are restored behind %s', async (_, start) => {
  await using recording = await Recording.startWithBase('3.6', 3);
  await using proxy = await start(recording.env, recording.members);
  await recording.stop();
  recording.record({ endpoints: [proxy.url] });
  await expectKeyRestored(recording, proxy.url);
});

test('a key restore goes on after a later call has reached another member', async () => {
  await using recording = await Recording.startWithBase('3.6');
  const header = { clusterId: fromHex(recording.clusterID), memberId: 1n };
  let ranges = 0;
  using proxy = await startGrpcProxy(recording.first.host, (stream, headers) => {
    if (headers[':path']?.endsWith('/Range') !== true || ++ranges > 1) return false;
    stream.resume().respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.end(withPrefix(toBinary(RangeResponseSchema, create(RangeResponseSchema, { header }))));
    return true;
  });
  await expectKeyRestored(recording, proxy.url);
});

test('the recorder names a proxy that balances calls and hides the members', async () => {
  await using recording = await Recording.startWithBase('3.6', 3);
  await using proxy = await etcdProxyListing('Itself')(recording.env, recording.members);
  await recording.stop();
  recording.record({ endpoints: [proxy.url] });
  const message = expect.stringContaining('hides the member list');
  await recording.until(() => expect(recording.state?.trouble).toEqual({ reason: 'SourceRefused', message }));
});

test.each([
  ['with', 20],
  ['without', 0],
])('more leases %s keys than nginx allows calls on one connection are recorded', async (_, transactions) => {
  await using recording = await Recording.startWithBase('3.6');
  await using proxy = await startNginx(recording.env, recording.members);
  await recording.stop();
  using client = new BulkClient(recording.first);
  await forEachConcurrently(2_000, 64, (n) => client.grant(BigInt(n + 1), BigInt(n + 1_001)));
  // Few revisions, so that one batch of the watch has all leases.
  await forEachConcurrently(transactions, 4, (n) => {
    const put = (at: number) => ({ request_put: { key: base64(String(at)), lease: 100 * n + at + 1 } });
    return gateway(recording.first, 'kv/txn', { success: Array.from({ length: 100 }, (__, at) => put(at)) });
  });
  recording.record({ endpoints: [proxy.url] });
  await recording.until(async () => {
    const grants = (await recording.entries()).entries.filter((entry) => entry.kind === 'Grant');
    expect(new Set(grants.flatMap(({ lease, ttl }) => (ttl === 1_000n + lease ? lease : []))).size).toBe(2_000);
  });
});
