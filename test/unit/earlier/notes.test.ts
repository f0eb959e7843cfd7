// What bc0428a2 left on PVCs, in ConfigMaps and in its Lease is still understood, and so is the log of its recorder.
import { expect, test } from '@jest/globals';
import { ClusterMemory } from '../../../src/controllers/cluster/memory.ts';
import { latchAnnotations, latchOf } from '../../../src/controllers/cluster/observed/latch.ts';
import { parseHistoryNote } from '../../../src/crd/helpers/history-note.ts';
import { annotations } from '../../../src/crd/labels.ts';
import type { Lease } from '../../../src/kube/objects.ts';
import { replicaOwning, parseHeartbeats } from '../../../src/kube/sharding/shard-table.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { recorderLines } from '../../fixtures/bc0428a2/agents.ts';
import { historyJustEnabled } from '../../support/loop/history.ts';
import { releasedLines, releasedText } from '../../support/released.ts';

test('each latch on a PVC is read', () => {
  for (const line of releasedLines('notes/pvc-annotations.jsonl', 'bc0428a2')) {
    const { [annotations.storageHash]: _, ...latches }: Record<string, string> = JSON.parse(line);
    expect(latchAnnotations(latchOf({ metadata: { annotations: latches } }))).toMatchObject(latches);
  }
});

test('the ConfigMap of a history is read', () => {
  for (const line of releasedLines('notes/history-configmaps.jsonl', 'bc0428a2')) {
    const configMap = JSON.parse(line);
    expect(parseHistoryNote(configMap)).toMatchObject(JSON.parse(configMap.data['history.json']));
  }
});

const withBase = recorderLines.map(({ history }) => history).filter(({ newestBase }) => newestBase !== undefined);

test.each(withBase)('the line of the recorder from $time gives the range that can be restored', async (state) => {
  const { env, histories } = await historyJustEnabled();
  env.now = Date.parse(state.time);
  await histories.pass();
  await env.recorderReports(state);
  await histories.pass();
  expect(await env.verdict()).toBe('True HistoryOnTime');
  const from = rfc3339(Date.parse(state.from ?? ''));
  expect((await env.note())?.backup).toMatchObject({ from, oldestBase: state.oldestBase });
});

test('the Lease says which replica works in a namespace', () => {
  const lease: Lease = JSON.parse(releasedText('notes/lease.json', 'bc0428a2'));
  const [other, leader] = parseHeartbeats(lease);
  expect([other?.state, leader?.identity]).toEqual(['Working', lease.spec?.holderIdentity]);
  expect([replicaOwning(lease, 'prod'), replicaOwning(lease, 'default')]).toEqual([leader?.identity, other?.identity]);
});

test('the timers of a member that is down continue', () => {
  const note = releasedText('notes/timers.json', 'bc0428a2');
  const memory = new ClusterMemory(() => true);
  memory.inherit(note, 0);
  expect(JSON.parse(memory.handoverNote(0) ?? '')).toEqual(JSON.parse(note));
});
