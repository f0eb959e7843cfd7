/**
 * The recorder of a cluster from which another one has taken over, beside a real member and with a volume as store.
 *
 * @level full
 * @builds etcd-3.6
 */
import { buffer } from 'node:stream/consumers';
import { expect, test } from '@jest/globals';
import { defaultRecorderIntervals } from '../../../src/agent/history/record/recorder.ts';
import { replacedFileName, writeSuccessor } from '../../../src/agent/history/replaced.ts';
import { singleChunk } from '../../../src/agent/history/segment.ts';
import { fenceRolePrefix } from '../../../src/etcd/auth.ts';
import { gateway } from '../../support/environments/gateway.ts';
import { Recording } from '../../support/environments/recording.ts';

const replacedBy = { clusterID: 'beef', name: 'next' };
const fileOf = ({ catalog, clusterID }: Recording) => replacedFileName(catalog, clusterID);

const untilFenced = (recording: Recording) =>
  recording.until(() =>
    recording.put('probe').then(
      () => false,
      (error: Error) => error.message.includes('corrupt cluster'),
    ),
  );

const disarm = ({ env, first }: Recording) => env.etcd.disarm(first, { type: 'CORRUPT', memberID: 0xbeefn });

test('the recorder leaves the file while no member runs, and a later one stops the cluster that comes back', async () => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.stop();
  await recording.env.stop(recording.first);
  const before = await recording.recoveryWindows();
  await recording.store.write(fileOf(recording), singleChunk(Buffer.from('{"format":')));
  recording.record({ replacedBy });
  await recording.until(() => expect(recording.state?.replacedBy).toEqual(replacedBy));
  await recording.stop();
  const stored = JSON.parse(String(await buffer(recording.store.read(fileOf(recording)))));
  expect(stored).toEqual({ format: 1, clusterID: recording.clusterID, replacedBy });
  expect(await recording.recoveryWindows()).toEqual(before);

  await recording.startMembers();
  const said: unknown[] = [];
  recording.record({}, { say: ({ history }) => said.push(history.replacedBy) });
  await untilFenced(recording);
  await recording.until(() => expect(said[0]).toEqual(replacedBy));
  expect((await gateway(recording.first, 'auth/role/list')).roles).toEqual([`${fenceRolePrefix}beef`]);
});

test('an upload finds the file, and the fence comes back until a person deletes the file', async () => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.stop();
  recording.record({}, { pace: { ...defaultRecorderIntervals, lookMs: 50, lineMs: 50, listMs: 3_600_000 } });
  await recording.waitUntilStored();
  await writeSuccessor(recording.catalog, recording.clusterID, replacedBy);
  await untilFenced(recording);
  await disarm(recording);
  await untilFenced(recording);
  await recording.stop();

  await recording.store.delete(fileOf(recording));
  await disarm(recording);
  recording.record();
  await recording.put('again');
  await recording.waitUntilStored();
  expect(recording.state?.replacedBy).toBeUndefined();
  // The source still has the role of the fence.
  expect(
    JSON.stringify((await recording.entries()).entries.flatMap((e) => (e.kind === 'Auth' ? e.auth : []))),
  ).toContain(fenceRolePrefix);
  expect((await recording.replay()).auth).toEqual([]);
});

test('a file from the history of another cluster stops nothing', async () => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.stop();
  await writeSuccessor(recording.catalog, 'abc', replacedBy);
  await recording.store.write(fileOf(recording), recording.store.read(replacedFileName(recording.catalog, 'abc')));
  recording.record();
  for (const key of ['a', 'b']) await recording.put(key).then(() => recording.waitUntilStored());
  expect([recording.state?.replacedBy, recording.state?.trouble]).toEqual([undefined, undefined]);
});
