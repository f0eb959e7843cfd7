/**
 * The recorder and key restores behind gRPC proxies.
 *
 * @level full
 * @builds etcd-3.6
 */
import type { ServerHttp2Stream } from 'node:http2';
import { expect, test } from '@jest/globals';
import { isWatch, startGrpcProxy } from '../../support/environments/grpc-proxy.ts';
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
