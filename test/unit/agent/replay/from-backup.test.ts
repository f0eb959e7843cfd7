// What `bootstrap.fromBackup` and `acceptLoss` choose in a store. All times are seconds after 03:00:00.
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { failureAnswer } from '../../../../src/agent/failure.ts';
import { HistoryCatalog } from '../../../../src/agent/history/catalog.ts';
import { inventoryOf } from '../../../../src/agent/history/inventory.ts';
import { storedHistoryStateOf } from '../../../../src/agent/history/record/state.ts';
import { chooseRestore } from '../../../../src/agent/replay/choose.ts';
import {
  assertBackupUnchanged,
  backupFingerprint,
  hasBackups,
  planFromBackup,
} from '../../../../src/agent/replay/from-backup.ts';
import { findEarlierClusterID } from '../../../../src/agent/snapshot/earlier-cluster.ts';
import { StoreError } from '../../../../src/errors.ts';
import { selectBackup } from '../../../../src/plugin/backups/stored-restore.ts';
import { atSecond, HistoryBuilder } from '../../../support/builders/histories.ts';
import { task } from '../../../support/builders/snapshot-task.ts';

const newest = { target: 'Newest', copy: '' } as const;
const lossy = { acceptLoss: true } as const;
const ofNext = { cluster: { ...task.cluster, id: 'beef' } };
const jumped = 2e9;

/** The revision that the restore reaches, or the refusal. */
async function planned({ store }: HistoryBuilder, more: Partial<typeof lossy> = {}, second = 100_000) {
  const catalog = new HistoryCatalog(store, task.destination, task.cluster, () => atSecond(second));
  try {
    const replay = { ...newest, fromBackup: { intervalMs: 2_000 }, ...more };
    const { snapshot, restorePlan, warning } = await planFromBackup(catalog, await catalog.listAll(), replay);
    return { revision: Number(restorePlan?.range.last ?? snapshot.manifest.revision), warning };
  } catch (error) {
    return failureAnswer(error);
  }
}

/** A base at revision 10, and a segment every 10 s up to revision 40. */
async function recorded() {
  const history = new HistoryBuilder();
  const timeline = await history.beginTimeline(0, 10);
  const base = history.snapshot(4, 10);
  for (const second of [10, 20, 30]) await timeline.appendUpTo(second, second + 10);
  return { history, timeline, base };
}

function deleteWhere({ store: { objects } }: HistoryBuilder, matches: (name: string) => boolean): void {
  for (const name of objects.keys()) if (matches(name)) objects.delete(name);
}

test('a snapshot from the future does not outrank a higher revision', async () => {
  const history = new HistoryBuilder();
  history.snapshot(4_000_000, 10);
  history.snapshot(500, 70);
  const catalog = new HistoryCatalog(history.store, task.destination, task.cluster, () => atSecond(100_000));
  expect(chooseRestore(await catalog.listAll(), { ...newest, ...lossy }).snapshot.manifest.revision).toBe('70');
  expect(await planned(history)).toMatchObject({ reason: 'BackupStillGrowing' });
});

test('the newest state is the end of the history, or a later snapshot, or the newest of snapshots alone', async () => {
  const { history } = await recorded();
  expect(await planned(history)).toEqual({ revision: 40 });
  history.snapshot(500, 70);
  expect(await planned(history)).toMatchObject({ revision: 70 });
  deleteWhere(history, (name) => name.includes('_history/'));
  expect(await planned(history)).toEqual({ revision: 70 });
});

describe('a store counts as empty', () => {
  test('if it has only other clusters', async () => {
    const history = new HistoryBuilder();
    const folder = history.catalog.snapshotFolder;
    for (const name of [folder, folder.replace(/\/$/, '-2/a.json')]) history.store.objects.set(name, Buffer.alloc(0));
    expect(await planned(history)).toMatchObject({ reason: 'NoBackup', message: expect.stringContaining(folder) });
    expect(await hasBackups(history.catalog)).toBe(false);
  });

  test('not if any one object is left', async () => {
    for (const left of (await recorded()).history.store.objects.keys()) {
      const { history } = await recorded();
      deleteWhere(history, (name) => name !== left);
      expect(await planned(history, lossy)).toMatchObject({ reason: 'SnapshotNotFound' });
      expect(await hasBackups(history.catalog)).toBe(true);
    }
  });

  test('not if it refuses the list', async () => {
    const history = new HistoryBuilder();
    history.store.list = () => Promise.reject(new StoreError('Refused', 'NoSuchBucket'));
    expect(await planned(history, lossy)).toMatchObject({ reason: 'StoreRefused' });
    await expect(hasBackups(history.catalog)).rejects.toThrow('NoSuchBucket');
  });
});

test('the original counts as alive while an idle recorder could still write, and if the store grows', async () => {
  const { history, timeline } = await recorded();
  expect(await planned(history, lossy, 95)).toMatchObject({ reason: 'BackupStillGrowing' });
  expect(await planned(history, lossy, -500)).toMatchObject({ reason: 'BackupStillGrowing' });
  expect(await planned(history, {}, 105)).toEqual({ revision: 40 });
  const fingerprint = await backupFingerprint(history.catalog);
  await assertBackupUnchanged(history.catalog, fingerprint);
  await timeline.appendUpTo(90, 40);
  await expect(assertBackupUnchanged(history.catalog, fingerprint)).rejects.toMatchObject({
    reason: 'BackupStillGrowing',
  });
});

test.each<[string, readonly number[], number, object]>([
  ['was restored', [500], jumped, { revision: jumped }],
  ['started empty', [500], 1, { reason: 'SnapshotUnclear' }],
  ['started empty, and has more revisions by now', [500], 9_000, { reason: 'SnapshotUnclear' }],
  ['ran at the same time', [-100, 500], jumped, { reason: 'SnapshotUnclear' }],
  ['ran only in between', [15], jumped, { reason: 'SnapshotUnclear' }],
])('beside a second cluster that %s', async (_, seconds, revision, expected) => {
  const { history } = await recorded();
  for (const second of seconds) history.snapshot(second, revision, ofNext);
  expect(await planned(history, lossy)).toMatchObject(expected);
});

test.each([
  ['a restore, and an empty start', [jumped, 5], 'lacks the data of b0'],
  ['an empty start with writes, and a restore', [5, jumped], 'data of cafe, or that of b0'],
])('after %s, the refusal names the other data', async (_, revisions, text) => {
  const { history } = await recorded();
  for (const [at, revision] of revisions.entries())
    history.snapshot(500 + 100 * at, revision, { cluster: { ...task.cluster, id: `b${at}` } });
  expect(await planned(history, lossy)).toMatchObject({
    reason: 'SnapshotUnclear',
    message: expect.stringContaining(text),
  });
});

test('a second disaster before the first base restores the earlier backup, and a later one needs acceptLoss', async () => {
  const { history } = await recorded();
  const next = await history.beginTimeline(500, jumped, { clusterID: 'beef' });
  await next.appendUpTo(510, jumped + 5);
  const restored = { revision: 40, warning: expect.stringContaining('03:00:30Z (revision 40)') };
  expect(await planned(history)).toEqual(restored);
  await next.appendUpTo(5_000, jumped + 9);
  expect(await planned(history)).toMatchObject({ reason: 'BackupIncomplete' });
  expect(await planned(history, lossy)).toEqual(restored);
});

test.each<[string, (history: HistoryBuilder) => string | undefined, number]>([
  ['the index', (history) => `${history.catalog.folder}index/`, 10],
  ['a segment', (history) => history.segments()[2], 20],
  ['the segment that continues the base', (history) => history.segments()[1], 10],
  ['the data of the newest snapshot', (history) => history.snapshot(500, 70).replace('.json', '.db'), 40],
])('without %s, only acceptLoss restores', async (_, missing, revision) => {
  const { history } = await recorded();
  const prefix = missing(history) ?? '';
  deleteWhere(history, (name) => name.startsWith(prefix));
  const text = expect.stringContaining(`(revision ${revision})`);
  expect(await planned(history)).toMatchObject({ reason: 'BackupIncomplete', message: text });
  expect(await planned(history, lossy)).toEqual({ revision, warning: text });
});

test('in each state of a bucket that gets segments up to ten intervals late, acceptLoss reaches the first missing one', async () => {
  const delays = fc.array(fc.nat(10), { minLength: 20, maxLength: 20 });
  const property = fc.property(delays, fc.nat(30), async (late, now) => {
    const history = new HistoryBuilder();
    const timeline = await history.beginTimeline(0, 10);
    history.snapshot(1, 10);
    for (const at of late.keys()) await timeline.appendUpTo(2 * at + 2, 11 + at);
    const isMissing = late.map((delay, at) => at + delay > now);
    const missing = history
      .segments()
      .slice(1)
      .filter((_, at) => isMissing[at]);
    deleteWhere(history, (name) => missing.includes(name));
    const revision = 10 + [...isMissing, true].indexOf(true);
    expect(await planned(history, lossy)).toMatchObject({ revision });
    const { snapshot, restorePlan } = chooseRestore(await history.catalog.listAll(), { ...newest, ...lossy });
    expect(Number(restorePlan?.range.last ?? snapshot.manifest.revision)).toBe(revision);
  });
  await fc.assert(property, { seed: 59, numRuns: 120 });
});

test('segments count that have arrived before the marker of their hour', async () => {
  const { history, timeline } = await recorded();
  await timeline.appendUpTo(3_700, 50);
  deleteWhere(history, (name) => name.endsWith('T04'));
  expect(await planned(history)).toEqual({ revision: 50 });
});

test('of several earlier clusters, the warning names the one with the highest revision', async () => {
  const { history } = await recorded();
  history.snapshot(500, jumped, ofNext);
  history.snapshot(600, 1, { cluster: { ...task.cluster, id: 'c' } });
  history.snapshot(700, 1, { cluster: { ...task.cluster, id: 'd' } });
  const listing = await history.catalog.listAll();
  const [own] = listing.snapshots;
  expect(own && (await findEarlierClusterID(own, history.store))).toBe('beef');
  expect(storedHistoryStateOf(listing, 'd').earlierClusterID).toBe('beef');
});

test('recorder and snapshot agent find the earlier cluster', async () => {
  const { history } = await recorded();
  history.snapshot(500, 1, ofNext);
  const listing = await history.catalog.listAll();
  const found = await Promise.all(listing.snapshots.map((each) => findEarlierClusterID(each, history.store)));
  expect(found).toEqual([task.cluster.id, 'beef']);
  expect(['beef', task.cluster.id].map((id) => storedHistoryStateOf(listing, id).earlierClusterID)).toEqual(found);
});

test('the plugin selects a backup of any cluster ID, and never guesses', async () => {
  const { history, base } = await recorded();
  const manifest = history.snapshot(500, 1, ofNext);
  const inventory = inventoryOf(await history.catalog.listAll());
  expect(inventory[0]?.windows).toEqual([{ from: '2026-12-18T03:00:05Z', until: '2026-12-18T03:00:30Z' }]);
  expect(() => selectBackup(inventory, {})).toThrow('--cluster-id');
  expect(selectBackup(inventory, { clusterID: 'cafe' })).toMatchObject({
    snapshot: { manifest: base },
    target: { target: 'Newest' },
  });
  expect(selectBackup(inventory, { clusterID: 'beef' })).toMatchObject({ snapshot: { manifest }, target: undefined });
  expect(selectBackup(inventory, { manifest: base }).target).toBeUndefined();
  const at = (second: number) => ({ target: { target: 'Time', time: atSecond(second) } }) as const;
  expect(selectBackup(inventory, at(20)).clusterID).toBe('cafe');
  expect(() => selectBackup(inventory, at(40))).toThrow('no such backup');
});

test('the inventory says when a snapshot was complete, because it can have the writes until then', async () => {
  const { history } = await recorded();
  const times = { startTime: '2026-12-18T03:01:00Z', completionTime: '2026-12-18T03:09:00Z' };
  history.snapshot(500, 60, times);
  const [inventory] = inventoryOf(await history.catalog.listAll());
  expect(inventory?.snapshots[0]).toMatchObject({ time: times.startTime, completionTime: times.completionTime });
});

test('a backup with a future date is blamed on a clock, and still not restored', async () => {
  const { history } = await recorded();
  const refusal = { reason: 'BackupStillGrowing', message: expect.stringContaining('clock') };
  expect(await planned(history, lossy, -500)).toMatchObject(refusal);
  expect(await planned(history, lossy, 29)).not.toMatchObject(refusal);
  history.snapshot(200_000, 70);
  expect(await planned(history, lossy)).toMatchObject(refusal);
});

test.each<[string, (history: HistoryBuilder) => unknown]>([
  ['damaged manifest', (history) => history.store.objects.set(history.snapshot(500, 70), Buffer.from('{'))],
  ['CORRUPT', (history) => history.snapshot(500, 70, { contains: ['Corrupt'] })],
])('the refusal names a defect of the newest snapshot: %s', async (text, damage) => {
  const { history } = await recorded();
  damage(history);
  const message = expect.stringContaining(text);
  expect(await planned(history)).toMatchObject({ reason: 'BackupIncomplete', message });
  expect(await planned(history, lossy)).toMatchObject({ revision: 40 });
});

test.each([
  ['Compacted', {}, 60],
  ['NewCluster', { clusterID: 'beef' }, jumped],
] as const)('the refusal names the interruption %s, unless an object is missing', async (cause, more, revision) => {
  const { history } = await recorded();
  const before = history.segments();
  const next = await history.beginTimeline(500, revision, { cause, ...more });
  const first = history.segments().find((name) => !before.includes(name));
  await next.appendUpTo(2_000, revision + 5);
  expect(await planned(history)).toMatchObject({ reason: 'BackupIncomplete', message: expect.stringContaining(cause) });
  deleteWhere(history, (name) => name === first);
  expect(await planned(history)).toMatchObject({ message: expect.not.stringContaining(cause) });
});

test('a recorder that has moved to a node whose clock is ahead does not count as silent', async () => {
  const { history, timeline } = await recorded();
  await timeline.appendUpTo(4_000, 50);
  expect(await planned(history, lossy, 400)).toMatchObject({ reason: 'BackupStillGrowing' });
  expect(await planned(history, lossy, 4_100)).toMatchObject({ revision: 50 });
});
