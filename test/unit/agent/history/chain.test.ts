import { describe, expect, test } from '@jest/globals';
import { SegmentChain, writeMarker } from '../../../../src/agent/history/chain.ts';
import { invalidationMarker } from '../../../../src/agent/history/names.ts';
import { recoveryOverviewOf } from '../../../../src/agent/history/overview.ts';
import { readHistoryEntries } from '../../../../src/agent/history/reader.ts';
import { flattenBatches, atSecond, HistoryBuilder, TimelineBuilder } from '../../../support/builders/histories.ts';

const time = (second: number) => ({ target: 'Time', time: atSecond(second) }) as const;
const revision = (number: number) => ({ target: 'Revision', revision: BigInt(number) }) as const;
const newest = { target: 'Newest' } as const;

/** Revision 10 at second 0, and one more every 10 s until revision 16. A base has revision 11. */
async function usual() {
  const history = new HistoryBuilder();
  const part = await history.beginTimeline(0, 10);
  for (let step = 1; step <= 6; step += 1) await part.appendUpTo(step * 10, 10 + step);
  const base = history.snapshot(12, 11);
  return { history, part, base, overview: async () => recoveryOverviewOf(await history.recoveryWindows()) };
}

test('a history reaches from its base to its last segment', async () => {
  const { history, overview } = await usual();
  expect(await overview()).toEqual({ span: { from: atSecond(13), until: atSecond(60) }, interruptions: [], late: [] });
  expect(await history.restoredRevisions(newest)).toEqual([11, 12, 13, 14, 15, 16]);
  expect(await history.restoredRevisions(time(39))).toEqual([11, 12, 13]);
  expect(await history.restoredRevisions(revision(11))).toEqual([11]);
  expect(await history.restoredRevisions(time(12))).toEqual({
    kind: 'Outside',
    after: { time: atSecond(13), revision: 11n },
  });
  expect(await history.restoredRevisions(revision(17))).toEqual({
    kind: 'Outside',
    before: { time: atSecond(60), revision: 16n },
  });
});

test('a list of the snapshots has no segment', async () => {
  const { history } = await usual();
  expect(await history.store.list('backups/eu/prod/etcd/')).toHaveLength(2);
});

test('a restore never crosses a missing segment', async () => {
  const { history, overview } = await usual();
  history.store.objects.delete(history.segments()[3] ?? '');
  expect((await overview()).interruptions).toEqual([{ from: atSecond(20), cause: 'SegmentMissing' }]);
  history.snapshot(51, 15);
  expect((await overview()).interruptions).toEqual([
    { from: atSecond(20), until: atSecond(52), cause: 'SegmentMissing' },
  ]);
  expect(await history.restoredRevisions(time(45))).toEqual({
    kind: 'Outside',
    before: { time: atSecond(20), revision: 12n },
    after: { time: atSecond(52), revision: 15n },
  });
});

test.each([2, 4, 6])('a segment that goes after the list ends the reading with an error: number %i', async (number) => {
  const { history } = await usual();
  const ranges = await history.recoveryWindows();
  history.store.objects.delete(history.segments()[number] ?? '');
  const read = ranges.map((range) =>
    flattenBatches(readHistoryEntries(history.catalog, { range, after: 11n, target: newest, identities: '' })),
  );
  await expect(Promise.all(read)).rejects.toMatchObject({ reason: 'SnapshotNotFound' });
});

describe('volumes went back in time', () => {
  test('a snapshot is never the base of another history with the same revisions', async () => {
    const { history } = await usual();
    const second = await history.beginTimeline(100, 10, { cause: 'Diverged' });
    await second.appendUpTo(110, 14);
    expect((await history.recoveryWindows()).map(({ bases }) => bases.length)).toEqual([1, 0]);
    history.snapshot(111, 14);
    await second.appendUpTo(120, 15);
    expect(await history.restoredRevisions(time(60))).toEqual([11, 12, 13, 14, 15, 16]);
    expect(await history.restoredRevisions(newest)).toEqual([14, 15]);
    expect(await history.restoredRevisions(revision(15))).toMatchObject({ kind: 'Unclear' });
  });
});

test('a snapshot is no base for a time in its last second', async () => {
  const { history, part } = await usual();
  // The write comes after the last linearizable read, in the second of the snapshot.
  await part.appendUpTo(70, 17, {
    entries: [{ kind: 'Transaction', revision: 17n, time: atSecond(70.1), request: Buffer.alloc(1) }],
  });
  history.snapshot(70, 17);
  await part.appendUpTo(72, 17);
  expect(await history.restoredRevisions(time(70))).toEqual([11, 12, 13, 14, 15, 16]);
});

test('the base is chosen by revision, never by its time', async () => {
  const { history } = await usual();
  history.snapshot(14, 15);
  expect(await history.restoredRevisions(time(35))).toEqual([11, 12, 13]);
  expect(await history.restoredRevisions(time(60))).toEqual([15, 16]);
});

test.each([
  ['lacks its data', { object: { name: 'gone', size: 1, sha256: '', compression: 'Zstd', recipients: [] } }],
  ['is of a corrupt cluster', { contains: ['Corrupt'] }],
  ['is of another cluster ID', { cluster: { namespace: 'prod', name: 'etcd', id: 'beef' } }],
] as const)('a snapshot is no base if it %s', async (_, more) => {
  const { history } = await usual();
  history.snapshot(51, 15, more);
  expect(await history.restoredRevisions(newest)).toEqual([11, 12, 13, 14, 15, 16]);
});

test('a moment where the recorder was behind needs a revision', async () => {
  const { history, part, overview } = await usual();
  await part.appendUpTo(60, 17, { late: { from: atSecond(60), until: atSecond(90) } });
  await part.appendUpTo(92, 18, { late: { from: atSecond(60), until: atSecond(91) } });
  const span = { from: atSecond(60), until: atSecond(91) };
  expect((await overview()).late).toEqual([span]);
  expect(await history.restoredRevisions(time(70))).toEqual({ kind: 'Late', span });
  expect(await history.restoredRevisions(revision(17))).toEqual([11, 12, 13, 14, 15, 16, 17]);
});

test('the time of a segment never goes back', async () => {
  const { part } = await usual();
  expect((await part.appendUpTo(30, 17)).end.time).toBe(atSecond(60));
});

test('what a member with other data has sent since its last equal hash is an interruption', async () => {
  const { history, part, overview } = await usual();
  const member = { id: 'a', name: 'etcd-a', equalRevision: '13' };
  await writeMarker(history.catalog, invalidationMarker({ ...member, clusterID: 'cafe', time: atSecond(75) }));
  await part.appendUpTo(70, 17, { member: 'b' });
  history.snapshot(71, 17, { member: 'etcd-a' });
  await part.appendUpTo(80, 18, { member: 'b' });
  expect((await overview()).interruptions).toEqual([{ from: atSecond(30), cause: 'MemberDiverged' }]);
  history.snapshot(81, 18, { member: 'etcd-b' });
  await part.appendUpTo(90, 19, { member: 'b' });
  expect(await history.restoredRevisions(newest)).toEqual([18, 19]);
});

test.each([80, 4000])('of two recorders at once, the one that reaches second %i counts', async (second) => {
  const { history, part, overview } = await usual();
  const { end } = await part.appendUpTo(61, 16);
  const successor = new TimelineBuilder(new SegmentChain(history.catalog, [], part.chain.part, end), 16);
  await part.appendUpTo(62, 17);
  await part.appendUpTo(64, 18);
  await successor.appendUpTo(second, 19);
  expect(await overview()).toMatchObject({ span: { until: atSecond(second) }, interruptions: [] });
  expect(await history.restoredRevisions(newest)).toEqual([11, 12, 13, 14, 15, 16, 17, 18, 19]);
});

test('a long history has few runs', async () => {
  const { history, part } = await usual();
  for (let step = 7; step < 1000; step += 1) await part.appendUpTo(step * 10, 10 + step);
  expect((await history.catalog.listAll()).runs.length).toBeLessThan(8);
  expect(await history.restoredRevisions(newest)).toHaveLength(999);
});
