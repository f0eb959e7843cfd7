/**
 * The recorder behind an HTTP/2 proxy that fails single calls.
 *
 * @level extended
 * @builds etcd-3.6
 */
import type { ServerHttp2Stream } from 'node:http2';
import { expect, test } from '@jest/globals';
import { defaultRecorderIntervals } from '../../../src/agent/history/record/recorder.ts';
import { gateway } from '../../support/environments/gateway.ts';
import {
  failLeaseLookups,
  isLeaseLookup,
  startGrpcProxy,
  type Interceptor,
} from '../../support/environments/grpc-proxy.ts';
import { Recording } from '../../support/environments/recording.ts';

/** Restarts the recorder behind a proxy to the first member. */
async function recordThroughProxy(recording: Recording, intercepts: Interceptor): Promise<Disposable> {
  const proxy = await startGrpcProxy(recording.first.host, intercepts);
  await recording.stop();
  // Each poll runs only once, so that none of them notices the fault instead.
  const pace = { ...defaultRecorderIntervals, lookMs: 3_600_000, lineMs: 50 };
  const startedAt = Date.now();
  recording.record({ endpoints: [proxy.url] }, { pace });
  await recording.until(() => Date.parse(recording.state?.completeTime ?? '') >= startedAt);
  return proxy;
}

async function putWithNewLease(recording: Recording): Promise<bigint> {
  await gateway(recording.first, 'lease/grant', { ID: '7', TTL: '600' });
  return recording.put('leased', 'v', { lease: '7' });
}

const expectStored = (recording: Recording, revision: bigint) =>
  recording.until(async () => expect((await recording.recoveryWindows()).map(({ last }) => last)).toEqual([revision]));

test('reconnects if its connection ends while a full queue waits for a lease', async () => {
  await using recording = await Recording.startWithBase('3.6');
  const held: ServerHttp2Stream[] = [];
  using _ = await recordThroughProxy(recording, (stream, headers) => isLeaseLookup(headers) && held.push(stream) === 1);
  let revision = await putWithNewLease(recording);
  await recording.until(() => held.length > 0);
  for (let n = 0; n < 12; n += 1) revision = await recording.put('large', 'x'.repeat(1e6));
  // Flow control lets so much through only after the queue has taken five values.
  await recording.until(() => (held[0]?.session?.socket.bytesWritten ?? 0) > 6.2e6);
  held[0]?.session?.destroy();
  await expectStored(recording, revision);
});

test('leaves a member that serves reads, and cannot ask the leader for a lease', async () => {
  await using recording = await Recording.startWithBase('3.6', 3);
  using _ = await recordThroughProxy(recording, failLeaseLookups);
  await expectStored(recording, await putWithNewLease(recording));
});

test('keeps its watch when a proxy ends the idle stream beside it', async () => {
  await using recording = await Recording.startWithBase('3.6');
  const idle: ServerHttp2Stream[] = [];
  using _ = await recordThroughProxy(
    recording,
    (stream, headers) => 'x-request-id' in headers && idle.push(stream) > 0,
  );
  idle[0]?.respond({ ':status': 504 }, { endStream: true });
  idle[0]?.close();
  for (const key of ['first', 'second']) await expectStored(recording, await recording.put(key));
  expect(idle.length).toBe(1);
});
