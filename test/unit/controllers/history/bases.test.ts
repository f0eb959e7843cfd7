// The snapshots that the operator takes for a history, and deletes again.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters, etcdSnapshots } from '../../../../src/crd/kinds.ts';
import { labels } from '../../../../src/crd/labels.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import {
  at,
  condition,
  day,
  HistoryControllerHarness,
  hour,
  manifestOf,
  minute,
  historyRecording,
  historyJustEnabled,
  type HistoryTestEnv,
  type RecorderReport,
} from '../../../support/loop/history.ts';
import { destination, SnapshotControllerHarness } from '../../../support/loop/snapshots.ts';

const count = async (ground: HistoryTestEnv): Promise<number> => (await ground.bases()).length;

const replaying = (ground: HistoryTestEnv, transactions: number, bytes = 1): RecorderReport => ({
  newestBase: { manifest: manifestOf('first', ground.begin), time: rfc3339(ground.begin), transactions, bytes },
});

const asking = (since: number): RecorderReport => ({ needsBaseSince: rfc3339(since), newestBase: undefined });

test('the first base follows the start of the recorder', async () => {
  const { ground, histories } = await historyJustEnabled();
  await histories.pass();
  await histories.pass();
  expect(await count(ground)).toBe(0);
  await ground.recorderReports({ ...asking(ground.now), from: undefined, until: undefined });
  await histories.pass();
  expect(await ground.bases()).toMatchObject([{ spec: { clusterName: 'shop', deletionPolicy: 'Delete' } }]);
  expect((await ground.bases())[0]?.metadata?.ownerReferences).toBeUndefined();
});

test.each<[string, number, (ground: HistoryTestEnv) => RecorderReport, number]>([
  ['none while all is well', 23 * hour, () => ({}), 0],
  ['one after a day', day + 1_000, () => ({}), 1],
  ['one for a new part', minute, (g) => asking(g.now), 1],
  ['none for a time that has not come on this clock', minute, (g) => asking(g.now + minute), 0],
  ['none for a short replay', hour, (g) => replaying(g, 1_400_000), 0],
  ['one for a long replay', hour, (g) => replaying(g, 2_000_000), 1],
  ['one if transactions and bytes add up to a long replay', hour, (g) => replaying(g, 1_400_000, 2e9), 1],
  ['one for a replay of large values', hour, (g) => replaying(g, 10_000, 4e9), 1],
])('%s, also with another operator, and while the recorder has not found it yet', async (_, ms, said, wanted) => {
  const { ground, histories } = await historyRecording();
  ground.now += ms;
  await ground.recorderReports(said(ground));
  await Promise.all([histories.pass(), new HistoryControllerHarness(ground).pass()]);
  await histories.pass();
  await ground.completeSnapshots();
  await new HistoryControllerHarness(ground).pass();
  expect([await count(ground), histories.errors]).toEqual([wanted, []]);
});

test.each([
  ['is not saved again for a replay that is short beside its size', 2_000_000, []],
  ['gets more time for its snapshot', 20_000_000, ['4h']],
])('a large database %s', async (_, transactions, timeouts) => {
  const { ground, histories } = await historyRecording();
  const { members = [] } = (await ground.others.get(etcdClusters, at)).status ?? {};
  await ground.patchClusterStatus({ members: members.map((member) => ({ ...member, dbSize: '7Gi' })) });
  ground.now += hour;
  await ground.recorderReports(replaying(ground, transactions));
  await histories.pass();
  expect((await ground.bases()).map(({ spec }) => spec.timeout)).toEqual(timeouts);
});

test.each([
  ['many encrypted segments need a base', ['age1key'], 100_000, 1],
  ['plain segments do not', [], 100_000, 0],
  ['nor do the few segments of an idle cluster', ['age1key'], 100, 0],
])('%s', async (_, recipients, transactions, wanted) => {
  const { ground, histories } = await historyJustEnabled();
  await ground.edit({ backup: { history: { interval: '1s' }, encryption: { recipients } } });
  await histories.pass();
  ground.now += 23 * hour;
  await ground.recorderReports(replaying(ground, transactions));
  await histories.pass();
  expect(await count(ground)).toBe(wanted);
});

test('a snapshot follows at once when a member had other data', async () => {
  const { ground, histories } = await historyRecording();
  ground.now += hour;
  const member = { name: 'shop-b', id: '2a', equalRevision: '7' };
  await ground.patchClusterStatus({ integrity: { divergent: [{ ...member, time: rfc3339(ground.now) }] } });
  await histories.pass();
  expect(await count(ground)).toBe(1);
  await ground.completeSnapshots();
  ground.now += hour;
  await histories.pass();
  expect(await count(ground)).toBe(1);
});

test('after a restore, the first base waits for the new recorder', async () => {
  const { ground, histories } = await historyRecording();
  const before = await count(ground);
  ground.now += hour;
  await ground.patchClusterStatus({ clusterID: 'beef' });
  await histories.pass();
  expect(await count(ground)).toBe(before);
});

test('a recorder that never starts leaves a snapshot for each day', async () => {
  const { ground, histories } = await historyJustEnabled();
  for (let hours = 0; hours < 60; hours += 1) {
    await histories.pass();
    await ground.completeSnapshots();
    ground.now += hour;
  }
  expect(await count(ground)).toBe(3);
});

test('snapshots that the recorder never finds become rare', async () => {
  const { ground, histories } = await historyRecording();
  const said = asking(ground.now);
  for (let minutes = 0; minutes < 120; minutes += 1) {
    await ground.recorderReports(said);
    await histories.pass();
    await ground.completeSnapshots();
    ground.now += minute;
  }
  expect(await count(ground)).toBe(5);
});

test('a base that has failed gets a successor, and then goes', async () => {
  const { ground, histories } = await historyRecording();
  await ground.recorderReports(asking(ground.now));
  await histories.pass();
  ground.now += hour;
  await ground.completeSnapshots({ result: 'Failed' });
  await histories.pass();
  await histories.pass();
  expect((await ground.bases()).map(({ status }) => status?.result)).toEqual([undefined]);
});

test.each<[string, object, number]>([
  ['counts', {}, 0],
  ['does not count in another store', { location: { destination: { type: 'S3' }, manifest: 'prod/shop/a' } }, 1],
  ['does not count under another prefix', { location: { destination, manifest: 'x/prod/shop/a' } }, 1],
  ['does not count with another cluster ID', { clusterID: 'beef' }, 1],
  ['does not count with wrong data', { contains: ['Corrupt'] }, 1],
  ['does not count from before the new part', { startTime: rfc3339(0) }, 1],
  ['counts while it runs', { result: null, incompleteLocation: { destination, manifest: 'prod/shop/a' } }, 0],
  ['does not count while it waits', { result: null }, 1],
])('the snapshot of a person %s', async (_, status, wanted) => {
  const { ground, histories } = await historyRecording();
  await ground.recorderReports(asking(ground.now));
  await ground.create();
  await ground.completeSnapshots(status);
  await histories.pass();
  expect(await count(ground)).toBe(wanted);
});

test.each([
  [['age1offline'], 1],
  [['age1offline', 'age1online'], 0],
])('beside a daily snapshot for %j, the operator takes %i bases', async (recipients, wanted) => {
  const { ground, histories } = await historyRecording();
  await ground.edit({ backup: { encryption: { recipients: ['age1online'] } } });
  await histories.pass();
  ground.now += day + minute;
  await ground.recorderReports();
  await ground.create({ encryption: { recipients } });
  await ground.completeSnapshots();
  await histories.pass();
  expect(await count(ground)).toBe(wanted);
});

test('a snapshot whose data has left the store is not Ready until the data is back', async () => {
  const { ground, histories } = await historyRecording();
  const snapshots = new SnapshotControllerHarness(ground);
  await ground.create();
  await ground.completeSnapshots({
    observedGeneration: 1,
    conditions: [condition('Ready', 'True', 'SnapshotComplete')],
  });
  const readyWith = async (ids: readonly string[], afterMs: number) => {
    ground.now += afterMs;
    await ground.recorderReports({ storedSnapshots: { time: rfc3339(ground.now), ids } });
    await histories.pass();
    await snapshots.pass();
    const { status } = await ground.others.get(etcdSnapshots, { ...at, name: 'first' });
    const ready = status?.conditions?.find(({ type }) => type === 'Ready');
    return `${status?.result} ${ready?.status} ${ready?.reason}`;
  };
  // The recorder has possibly listed the store before the snapshot was complete.
  expect(await readyWith([], 1_000)).toBe('Succeeded True SnapshotComplete');
  expect(await readyWith([], minute)).toBe('Succeeded False SnapshotNotFound');
  expect(await readyWith(['0123abcd'], minute)).toBe('Succeeded True SnapshotComplete');
});

describe('deletion', () => {
  /** Bases of five days in a row. The recorder needs those from the second day on, and the status says so. */
  async function afterDays() {
    const { ground, histories } = await historyRecording();
    const manifests: string[] = [];
    for (let days = 0; days < 5; days += 1) {
      ground.now += day + minute;
      await ground.recorderReports();
      await histories.pass();
      manifests.push(await ground.completeSnapshots());
    }
    const [oldest = '', oldestBase = ''] = manifests;
    await ground.recorderReports({ oldestBase });
    await ground.patchClusterStatus({ backup: { oldestBase } });
    const passes = async (): Promise<number> => {
      for (let times = 0; times < 4; times += 1) await histories.pass();
      return count(ground);
    };
    return { ground, passes, oldest, manifests };
  }

  test('the operator never deletes the base of the oldest moment', async () => {
    const { ground, passes, manifests } = await afterDays();
    await passes();
    expect((await ground.bases()).map(({ status }) => status?.location?.manifest)).toEqual(manifests.slice(1));
  });

  type Days = Awaited<ReturnType<typeof afterDays>>;
  const firstName = async ({ ground }: Days) => ({ ...at, name: (await ground.bases())[0]?.metadata?.name ?? '' });

  test.each<[string, (days: Days) => Promise<unknown>]>([
    ['the recorder names it', ({ ground, oldest }) => ground.recorderReports({ oldestBase: oldest })],
    ['the status names it', ({ ground, oldest }) => ground.patchClusterStatus({ backup: { oldestBase: oldest } })],
    ['the recorder names none', ({ ground }) => ground.recorderReports({ oldestBase: undefined })],
    ['the recorder has an earlier keep', ({ ground }) => ground.edit({ backup: { history: { keep: '80h' } } })],
    [
      'the newest stored write is not `keep` later',
      ({ ground, manifests }) =>
        ground.recorderReports({ oldestBase: manifests[1], until: rfc3339(ground.begin + 2 * day) }),
    ],
    [
      'it has the label keep',
      async (days) =>
        days.ground.others.patch(etcdSnapshots, await firstName(days), { metadata: { labels: { [labels.keep]: '' } } }),
    ],
    [
      'it is of a deleted cluster with the same name',
      async (days) => {
        const patch = { metadata: {}, status: { clusterID: 'beef' } };
        await days.ground.others.patch(etcdSnapshots, await firstName(days), patch, 'status');
      },
    ],
  ])('a base stays while %s', async (_, change) => {
    const days = await afterDays();
    await change(days);
    expect(await days.passes()).toBe(5);
  });
});
