// What earlier releases left in annotations, ConfigMaps and Leases is still understood, and so are their recorders.
import { expect, test } from '@jest/globals';
import { ClusterMemory } from '../../../src/controllers/cluster/memory.ts';
import { findTrustedCAs } from '../../../src/controllers/cluster/observed/certificates.ts';
import {
  latchAnnotations,
  latchOf,
  notedDamageOf,
  type Latch,
} from '../../../src/controllers/cluster/observed/latch.ts';
import { stopTimeOf } from '../../../src/controllers/history/recorder.ts';
import { parsePublishedHistory } from '../../../src/crd/helpers/published-history.ts';
import { annotations, isDataMissing } from '../../../src/crd/labels.ts';
import type { Lease } from '../../../src/kube/objects.ts';
import { replicaOwning, parseHeartbeats } from '../../../src/kube/sharding/shard-table.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { recorderLines as laterLines } from '../../fixtures/492795a5/agents.ts';
import { recorderLines as summarizedLines } from '../../fixtures/63d94ddaf/agents.ts';
import { recorderLines } from '../../fixtures/bc0428a2/agents.ts';
import { recorderLines as backlogLines } from '../../fixtures/d08fb86c/agents.ts';
import { historyJustEnabled } from '../../support/loop/history.ts';
import { releasedLines, releasedText, releasesWithNotes } from '../../support/released.ts';

/** These annotations describe the PVC itself, and are no latches. */
const ofClaim: readonly string[] = [annotations.storageHash, annotations.requestedClass, annotations.shrinkGeneration];

test.each(releasesWithNotes)('each latch of %s on a PVC is read', (release) => {
  for (const line of releasedLines('notes/pvc-annotations.jsonl', release)) {
    const stored: Record<string, string> = JSON.parse(line);
    const latches = Object.fromEntries(Object.entries(stored).filter(([name]) => !ofClaim.includes(name)));
    expect(latchAnnotations(latchOf({ metadata: { annotations: latches } }))).toMatchObject(latches);
  }
});

test.each<[keyof Latch, string, unknown]>([
  ['restored', 'No', { state: 'pending' }],
  ['restored', 'nightly.json', { state: 'done', manifest: 'nightly.json' }],
  ['damage', '', { state: 'none' }],
  ['damage', 'WAL 1700000000000', { state: 'suspected', file: 'WAL', crashedAt: 1_700_000_000_000 }],
  ['damage', 'WAL undefined', { state: 'suspected', file: 'WAL' }],
  ['damage', 'Database', { state: 'confirmed', file: 'Database' }],
  ['lastEntry', '2/399', { term: 2, index: 399 }],
  ['copyOf', '{}', null],
])('the note %s=%s is read, and written with the same text', (name, text, note) => {
  const stored = { [annotations[name]]: text };
  const latch = latchOf({ metadata: { annotations: stored } });
  expect([latch, latchAnnotations(latch)]).toEqual([{ [name]: note }, stored]);
});

test('the incident of a stuck member is read, with its restart', () => {
  const incidents = releasedLines('notes/pvc-annotations.jsonl', 'd08fb86c').map(
    (line) => latchOf({ metadata: { annotations: JSON.parse(line) } }).degraded,
  );
  const restart = { at: expect.any(Number), pod: expect.any(String) };
  expect(incidents).toContainEqual(expect.objectContaining({ cause: 'Stuck', relapses: 0, restart }));
});

test('a file counts as damaged only by the note of its second crash', () => {
  const files = releasedLines('notes/pvc-annotations.jsonl', 'e83b45fb').map((line) =>
    notedDamageOf(latchOf({ metadata: { annotations: JSON.parse(line) } })),
  );
  expect(files.filter((file) => file !== undefined)).toEqual(['WAL', 'Database']);
});

test.each(releasesWithNotes)('the ConfigMap of a history of %s is read', (release) => {
  for (const line of releasedLines('notes/history-configmaps.jsonl', release)) {
    const configMap = JSON.parse(line);
    expect(parsePublishedHistory(configMap)).toMatchObject(JSON.parse(configMap.data['history.json']));
  }
});

const withBase = [...recorderLines, ...laterLines, ...backlogLines, ...summarizedLines]
  .map(({ history }) => history)
  .filter(({ newestBase }) => newestBase !== undefined);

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

test('the Lease says how many shards each replica serves', () => {
  const lease: Lease = JSON.parse(releasedText('notes/lease.json', 'd08fb86c'));
  const serving = { state: 'Working', servedShards: 120 };
  expect(parseHeartbeats(lease)).toMatchObject([serving, serving]);
  expect([replicaOwning(lease, 'prod'), replicaOwning(lease, 'default')]).toEqual(['a', 'b']);
});

test.each(['bc0428a2', 'e83b45fb', '63d94ddaf'] as const)(
  'the timers of %s for a member that is down continue',
  (release) => {
    const note = releasedText('notes/timers.json', release);
    const memory = new ClusterMemory(() => true);
    memory.inherit(note, { now: () => 0 });
    expect(JSON.parse(memory.handoverState({ now: () => 0 }) ?? '')).toEqual(JSON.parse(note));
  },
);

test('the notes of a CA rotation, of missing data and of a recorder out of memory are read', () => {
  const { trust, snapshot, recorder } = JSON.parse(releasedText('notes/annotated.json', '492795a5'));
  expect(findTrustedCAs('shop', [trust])?.notice?.reason).toBe('CAReloadDue');
  expect(isDataMissing(snapshot)).toBe(true);
  expect(stopTimeOf(recorder)).toBe('2026-01-01T00:00:00Z');
});
