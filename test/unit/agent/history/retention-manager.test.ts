import { expect, test } from '@jest/globals';
import type { RecordTask } from '../../../../src/agent/protocol/record-task.ts';
import { deletionGraceMs, RetentionManager } from '../../../../src/agent/history/record/retention-manager.ts';
import { formatTimeWithMs, storedHistoryStateOf } from '../../../../src/agent/history/record/state.ts';
import { HistoryCatalog } from '../../../../src/agent/history/catalog.ts';
import { atSecond, HistoryBuilder } from '../../../support/builders/histories.ts';
import { task as example } from '../../../support/builders/snapshot-task.ts';

const hour = 3_600;

const task: RecordTask = {
  kind: 'Record',
  cluster: example.cluster,
  destination: example.destination,
  earlierIDs: [],
  endpoints: [],
  recipients: [],
  salt: '',
  intervalMs: 2_000,
  keepMs: 3 * hour * 1000,
  divergent: [],
};

/** Two segments an hour. `step`: the revisions that each adds. */
async function hours(history: HistoryBuilder, from: number, until: number, clusterID = 'cafe', step = 1) {
  const part = await history.beginTimeline(from * hour, 100, { clusterID });
  for (let half = 1; half <= (until - from) * 2; half += 1)
    await part.appendUpTo((from + half / 2) * hour, 100 + half * step);
  return part;
}

/** Of the recorder, in milliseconds. */
let now = 0;

async function started(history: HistoryBuilder, more: Partial<RecordTask> = {}): Promise<RetentionManager> {
  const keeper = new RetentionManager(history.catalog, { ...task, ...more }, () => now);
  keeper.etcdVersion = '3.6.16';
  await keeper.start();
  await keeper.listAll();
  return keeper;
}

const stateOf = ({ listing, expired, abilities }: RetentionManager) =>
  listing && storedHistoryStateOf(listing, 'cafe', expired, abilities);

/** The hours that are left, counted from the first one. */
async function kept(history: HistoryBuilder, more: Partial<RecordTask> = {}): Promise<readonly number[]> {
  const keeper = await started(history, more);
  now += deletionGraceMs;
  for (let round = 0; round < 20; round += 1) await keeper.deleteExpired();
  const left = (await history.catalog.listIndex()).hours.map((each) => each.hour);
  expect(new Set(history.segments().map((name) => name.split('/').at(-2)))).toEqual(new Set(left));
  // What the keeper remembers is what a new one finds.
  expect(stateOf(keeper)).toEqual(stateOf(await started(history, more)));
  return left.map((name) => Number(name.slice(-2)) - 3);
}

test('the hours before the base of the oldest moment go, whatever the clock says', async () => {
  const history = new HistoryBuilder();
  await hours(history, 0, 9);
  const [, base] = [1, 4, 8].map((when) => history.snapshot(when * hour + 1900, 101 + when * 2));
  expect(await kept(history)).toEqual([4, 5, 6, 7, 8, 9]);
  expect(stateOf(await started(history))).toMatchObject({
    oldestBase: base,
    from: formatTimeWithMs(atSecond(4 * hour + 1901)),
  });
  expect(await history.restoredRevisions({ target: 'Time', time: atSecond(6 * hour) })).toEqual([109, 110, 111, 112]);
});

test('a recorder that has never reached its cluster deletes nothing', async () => {
  const history = new HistoryBuilder();
  await hours(history, 0, 9);
  history.snapshot(4 * hour + 1900, 109);
  const before = history.segments();
  const keeper = await started(history);
  keeper.etcdVersion = undefined;
  now += deletionGraceMs;
  await keeper.deleteExpired();
  expect(history.segments()).toEqual(before);
});

test('a restore that has begun in the range keeps its base and its segments for an hour', async () => {
  const history = new HistoryBuilder();
  const part = await hours(history, 0, 5);
  const [first, second] = [0, 2].map((when) => history.snapshot(when * hour + 1900, 101 + when * 2));
  const keeper = await started(history);
  const moment = { target: 'Time', time: atSecond(hour) } as const;
  expect(stateOf(keeper)).toMatchObject({ oldestBase: first, from: formatTimeWithMs(atSecond(1901)) });
  now += 10 * deletionGraceMs;
  // After a hibernation, the newest segment and a new base are days later at once.
  keeper.addStoredRun(await part.appendUpTo(100 * hour, 111));
  history.snapshot(100 * hour - 2, 111);
  await keeper.listSnapshots();
  for (const ms of [0, deletionGraceMs - 1]) {
    now += ms;
    await keeper.deleteExpired();
    expect(stateOf(keeper)).toMatchObject({ oldestBase: first, from: formatTimeWithMs(atSecond(2 * hour + 1901)) });
    expect(await history.restoredRevisions(moment)).toEqual([101, 102]);
  }
  expect(stateOf(await started(history))).toEqual(stateOf(keeper));
  now += 1;
  for (const _ of [0, 1]) await keeper.deleteExpired();
  expect(stateOf(keeper)).toMatchObject({ oldestBase: second, from: formatTimeWithMs(atSecond(2 * hour + 1901)) });
});

test('a quiet cluster loses its old hours, too', async () => {
  const history = new HistoryBuilder();
  await hours(history, 0, 9, 'cafe', 0);
  for (const when of [1, 4]) history.snapshot(when * hour + 1900, 100);
  expect(await kept(history)).toEqual([4, 5, 6, 7, 8, 9]);
  expect(await history.restoredRevisions({ target: 'Newest' })).toEqual([100]);
});

test('nothing goes while no snapshot is a base', async () => {
  const history = new HistoryBuilder();
  await hours(history, 0, 5);
  expect(await kept(history)).toEqual([0, 1, 2, 3, 4, 5]);
});

test('the last moments that can be restored stay, however old they are', async () => {
  const history = new HistoryBuilder();
  await hours(history, 0, 1);
  history.snapshot(1900, 101);
  await hours(history, 1.5, 10);
  expect(await kept(history)).toEqual([0, 1, 7, 8, 9, 10]);
});

test.each([
  [[], [0, 1, 8, 9]],
  [['beef'], [8, 9]],
])('with the earlier cluster IDs %j, the hours %j stay', async (earlierIDs, left) => {
  const history = new HistoryBuilder();
  await hours(history, 0, 1, 'beef');
  await hours(history, 8, 9);
  history.snapshot(8 * hour + 1900, 101);
  expect(await kept(history, { earlierIDs })).toEqual(left);
});

test('the state says what a restore has to replay, and when a base is needed', async () => {
  const history = new HistoryBuilder();
  await hours(history, 0, 2);
  const keeper = await started(history);
  expect(stateOf(keeper)).toMatchObject({ needsBaseSince: formatTimeWithMs(atSecond(0)), revision: '104' });
  const manifest = history.snapshot(1900, 101);
  await keeper.listSnapshots();
  expect(stateOf(keeper)).toMatchObject({
    newestBase: { manifest, transactions: 3 },
    until: formatTimeWithMs(atSecond(2 * hour)),
  });
  expect(stateOf(keeper)?.needsBaseSince).toBeUndefined();
});

test('segments that come during a list count once', async () => {
  const history = new HistoryBuilder();
  const part = await hours(history, 0, 1);
  history.snapshot(1900, 101);
  const keeper = await started(history);
  const listing = keeper.listAll();
  for (const run of [await part.appendUpTo(hour + 1, 103), await part.appendUpTo(2 * hour, 104)])
    keeper.addStoredRun(run);
  await listing;
  await keeper.listAll();
  expect(stateOf(keeper)).toEqual(stateOf(await started(history)));
});

test('after somebody has emptied the store, the history begins again and asks for a base', async () => {
  const history = new HistoryBuilder();
  const part = await hours(history, 0, 1);
  history.snapshot(1900, 101);
  const keeper = await started(history);
  history.store.objects.clear();
  await keeper.listAll();
  keeper.addStoredRun(await part.appendUpTo(hour + 10, 103));
  expect(stateOf(keeper)).toMatchObject({ needsBaseSince: formatTimeWithMs(atSecond(hour + 10)) });
  expect(stateOf(keeper)).toEqual(stateOf(await started(history)));
});

test('a history of a newer format is left alone', async () => {
  const history = new HistoryBuilder();
  history.store.objects.set(`${history.catalog.folder}index/2_cafe`, Buffer.alloc(1));
  await expect(started(history)).rejects.toMatchObject({ reason: 'SnapshotTooNew' });
});

test('one segment of a clock that is 27 days ahead expires nothing', async () => {
  const history = new HistoryBuilder();
  const part = await hours(history, 0, 3);
  for (const when of [0, 1, 2]) history.snapshot(when * hour + 1900, 101 + when * 2);
  await part.appendUpTo(27 * 24 * hour, 106);
  expect(await kept(history)).toEqual([0, 1, 2, 3, 0]);
});

test('an hour that a wrong clock has named goes with its neighbors', async () => {
  const history = new HistoryBuilder();
  const part = await history.beginTimeline(0, 100);
  await part.appendUpTo(20 * hour, 100);
  await part.appendUpTo(10, 100, { late: { from: atSecond(9), until: atSecond(11) } });
  for (let half = 1; half <= 12; half += 1) await part.appendUpTo((half / 2) * hour, 100 + half);
  history.snapshot(2 * hour + 1900, 105);
  expect(await kept(history)).toEqual([2, 3, 4, 5, 6]);
});

test.each([30, hour + 30])(
  'a new recorder continues the part that reaches furthest, not one of second %i',
  async (second) => {
    const history = new HistoryBuilder();
    const part = await history.beginTimeline(0, 100);
    await history.beginTimeline(second, 110, { cause: 'Compacted' });
    const { end } = await part.appendUpTo(60, 120);
    expect((await new RetentionManager(history.catalog, task).start())?.end).toEqual(end);
  },
);

test('after a downgrade, the state asks for a base, and says which times need the newer version', async () => {
  const history = new HistoryBuilder();
  await hours(history, 0, 5);
  const old = history.snapshot(1900, 101, { etcdVersion: '3.6.18', storageVersion: '3.6.0' });
  const keeper = await started(history);
  keeper.etcdVersion = '3.5.37';
  expect(stateOf(keeper)).toHaveProperty('needsBaseSince');
  expect(stateOf(keeper)).not.toHaveProperty('from');
  history.snapshot(4 * hour + 1900, 109, { etcdVersion: '3.5.37', storageVersion: '3.5.0' });
  await keeper.listAll();
  const newerVersions = [
    { from: formatTimeWithMs(atSecond(1901)), until: formatTimeWithMs(atSecond(4 * hour + 1901) - 1), version: '3.6' },
  ];
  expect(stateOf(keeper)).toMatchObject({
    from: formatTimeWithMs(atSecond(4 * hour + 1901)),
    newerVersions,
    oldestBase: old,
  });
  expect(await kept(history)).toEqual([0, 1, 2, 3, 4, 5]);
});

test('a snapshot for another key is no base, and retention keeps the writes behind the one before it', async () => {
  const history = new HistoryBuilder();
  await hours(history, 0, 6);
  const manifest = history.snapshot(1900, 101, {}, ['age1online', 'age1offline']);
  history.snapshot(2 * hour + 1900, 105, {}, ['age1offline']);
  const settings = { recipients: ['age1online'] };
  expect(stateOf(await started(history, settings))).toMatchObject({ newestBase: { manifest } });
  expect(await kept(history, settings)).toEqual([0, 1, 2, 3, 4, 5, 6]);
  // The history has had this key, so its snapshots still count.
  expect(stateOf(await started(history, { recipients: ['age1new'] }))).toMatchObject({ newestBase: { manifest } });
});

test('a snapshot that comes back gives its times at once', async () => {
  const history = new HistoryBuilder();
  const part = await history.beginTimeline(0, 100);
  for (let step = 1; step <= 20; step += 1) await part.appendUpTo(step * 10, 100 + step);
  const keeper = await started(history);
  history.snapshot(51, 105);
  await keeper.listSnapshots();
  expect(stateOf(keeper)).toMatchObject({ from: formatTimeWithMs(atSecond(52)) });
});

test('the range does not begin with a window that has no whole second', async () => {
  const history = new HistoryBuilder();
  const part = await history.beginTimeline(0, 100);
  history.snapshot(4, 101);
  await part.appendUpTo(10.5, 101);
  const next = await history.beginTimeline(30, 110, { cause: 'Compacted' });
  history.snapshot(31, 110);
  await next.appendUpTo(40, 111);
  expect(stateOf(await started(history))).toMatchObject({ from: formatTimeWithMs(atSecond(32)), interruptions: [] });
});

test('a snapshot for a key that the history no longer has is no base, whatever its name', async () => {
  const history = new HistoryBuilder();
  await hours(history, 0, 3);
  const manifest = history.snapshot(1900, 101, {}, ['age1old']);
  const snapshot = { name: `${example.cluster.name}-base-0123abc`, uid: '' };
  history.snapshot(2 * hour + 1900, 105, { snapshot }, ['age1old']);
  const recorderAt = async (second: number, recipient: string) => {
    const catalog = new HistoryCatalog(history.store, task.destination, task.cluster, () => atSecond(second));
    await new RetentionManager(catalog, { ...task, recipients: [recipient] }).listAll();
  };
  await recorderAt(0, 'age1old');
  await recorderAt(hour, 'age1new');
  expect(stateOf(await started(history, { recipients: ['age1new'] }))).toMatchObject({ newestBase: { manifest } });
});
