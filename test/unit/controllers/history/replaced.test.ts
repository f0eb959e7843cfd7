// A takeover goes from the annotation to the recorder, and from the store to the note of the history.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { annotations } from '../../../../src/crd/labels.ts';
import { at, HistoryControllerHarness, historyRecording, taskOf } from '../../../support/loop/history.ts';
import { runningPodStatus } from '../../../support/loop/snapshots.ts';

const replacedBy = { clusterID: 'beef', name: 'next' };

test.each([
  ['cafe/beef/next', replacedBy],
  ['abc/beef/next', undefined],
])('the recorder of a paused cluster with the annotation %s stores %j', async (note, stored) => {
  const { env, histories } = await historyRecording();
  await env.edit({ paused: true });
  await env.others.patch(etcdClusters, at, { metadata: { annotations: { [annotations.replacedBy]: note } } });
  await histories.pass();
  await env.setRecorderStatus(runningPodStatus);
  await histories.pass();
  expect(taskOf(await env.recorder()).replacedBy).toEqual(stored);
});

test('the note has the takeover at once, and for as long as the store has it', async () => {
  const { env, histories } = await historyRecording();
  const noted = async () => [await env.verdict(), (await env.note())?.replacedBy];
  await env.recorderReports({ replacedBy });
  await histories.pass();
  expect(await noted()).toEqual(['False Replaced', 'cafe/beef/next']);
  await env.recorderReports({ completeTime: undefined, trouble: { reason: 'StoreUnreachable', message: 'Away.' } });
  await new HistoryControllerHarness(env).pass();
  expect(await noted()).toEqual(['False Replaced', 'cafe/beef/next']);
  await env.recorderReports();
  await histories.pass();
  expect(await noted()).toEqual(['True HistoryOnTime', undefined]);
});
