/**
 * The watch streams of a real recorder. The operator subtracts them after a revocation, so a recorder with fewer would
 * hide the watch of a revoked user.
 *
 * @level extended
 * @builds etcd-3.6
 */
import { expect, test } from '@jest/globals';
import { recorderWatchStreams } from '../../../src/agent/protocol/record-task.ts';
import { Recording } from '../../support/environments/recording.ts';

test('a recorder has as many watch streams as the operator expects, and leaves none behind', async () => {
  await using recording = await Recording.startWithBase('3.6');
  const streams = async () => (await recording.env.etcd.metrics(recording.first)).watchStreams;
  await recording.put('key');
  await recording.waitUntilStored();
  expect(await streams()).toBe(recorderWatchStreams);
  await recording.stop();
  await recording.until(async () => expect(await streams()).toBe(0));
});
