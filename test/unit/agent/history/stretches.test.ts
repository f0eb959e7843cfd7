import { describe, expect, test } from '@jest/globals';
import { Chain, mark } from '../../../../src/agent/history/chain.ts';
import { voidMarker } from '../../../../src/agent/history/names.ts';
import { overviewOf } from '../../../../src/agent/history/overview.ts';
import { entriesOf } from '../../../../src/agent/history/reader.ts';
import { allOf, at, WrittenHistory, WrittenPart } from '../../../support/builders/histories.ts';

const time = (second: number) => ({ target: 'Time', time: at(second) }) as const;
const revision = (number: number) => ({ target: 'Revision', revision: BigInt(number) }) as const;
const newest = { target: 'Newest' } as const;

/** Revision 10 at second 0, and one more every 10 s until revision 16. A base has revision 11. */
async function usual() {
  const history = new WrittenHistory();
  const part = await history.part(0, 10);
  for (let step = 1; step <= 6; step += 1) await part.upTo(step * 10, 10 + step);
  const base = history.snapshot(12, 11);
  return { history, part, base, overview: async () => overviewOf(await history.stretches()) };
}

test('a history reaches from its base to its last segment', async () => {
  const { history, overview } = await usual();
  expect(await overview()).toEqual({ span: { from: at(13), until: at(60) }, interruptions: [], late: [] });
  expect(await history.restored(newest)).toEqual([11, 12, 13, 14, 15, 16]);
  expect(await history.restored(time(39))).toEqual([11, 12, 13]);
  expect(await history.restored(revision(11))).toEqual([11]);
  expect(await history.restored(time(12))).toEqual({ kind: 'Outside', after: { time: at(13), revision: 11n } });
  expect(await history.restored(revision(17))).toEqual({ kind: 'Outside', before: { time: at(60), revision: 16n } });
});

test('a list of the snapshots has no segment', async () => {
  const { history } = await usual();
  expect(await history.store.list('backups/eu/prod/etcd/')).toHaveLength(2);
});

test('a restore never crosses a missing segment', async () => {
  const { history, overview } = await usual();
  history.store.objects.delete(history.segments()[3] ?? '');
  expect((await overview()).interruptions).toEqual([{ from: at(20), cause: 'SegmentMissing' }]);
  history.snapshot(51, 15);
  expect((await overview()).interruptions).toEqual([{ from: at(20), until: at(52), cause: 'SegmentMissing' }]);
  expect(await history.restored(time(45))).toEqual({
    kind: 'Outside',
    before: { time: at(20), revision: 12n },
    after: { time: at(52), revision: 15n },
  });
});

test.each([2, 4, 6])('a segment that goes after the list ends the reading with an error: number %i', async (number) => {
  const { history } = await usual();
  const stretches = await history.stretches();
  history.store.objects.delete(history.segments()[number] ?? '');
  const read = stretches.map((stretch) =>
    allOf(entriesOf(history.shelf, { stretch, after: 11n, moment: newest, identities: '' })),
  );
  await expect(Promise.all(read)).rejects.toMatchObject({ reason: 'SnapshotNotFound' });
});

describe('volumes went back in time', () => {
  test('a snapshot is never the base of another history with the same revisions', async () => {
    const { history } = await usual();
    const second = await history.part(100, 10, { cause: 'Diverged' });
    await second.upTo(110, 14);
    expect((await history.stretches()).map(({ bases }) => bases.length)).toEqual([1, 0]);
    history.snapshot(111, 14);
    await second.upTo(120, 15);
    expect(await history.restored(time(60))).toEqual([11, 12, 13, 14, 15, 16]);
    expect(await history.restored(newest)).toEqual([14, 15]);
    expect(await history.restored(revision(15))).toMatchObject({ kind: 'Unclear' });
  });
});

test('a snapshot is no base for a time in its last second', async () => {
  const { history, part } = await usual();
  // The write comes after the last linearizable read, in the second of the snapshot.
  await part.upTo(70, 17, {
    entries: [{ kind: 'Transaction', revision: 17n, time: at(70.1), request: Buffer.alloc(1) }],
  });
  history.snapshot(70, 17);
  await part.upTo(72, 17);
  expect(await history.restored(time(70))).toEqual([11, 12, 13, 14, 15, 16]);
});

test('the base is chosen by revision, never by its time', async () => {
  const { history } = await usual();
  history.snapshot(14, 15);
  expect(await history.restored(time(35))).toEqual([11, 12, 13]);
  expect(await history.restored(time(60))).toEqual([15, 16]);
});

test.each([
  ['lacks its data', { object: { name: 'gone', size: 1, sha256: '', compression: 'Zstd', recipients: [] } }],
  ['is of a corrupt cluster', { contains: ['Corrupt'] }],
  ['is of another cluster ID', { cluster: { namespace: 'prod', name: 'etcd', id: 'beef' } }],
] as const)('a snapshot is no base if it %s', async (_, more) => {
  const { history } = await usual();
  history.snapshot(51, 15, more);
  expect(await history.restored(newest)).toEqual([11, 12, 13, 14, 15, 16]);
});

test('a moment where the recorder was behind needs a revision', async () => {
  const { history, part, overview } = await usual();
  await part.upTo(60, 17, { late: { from: at(60), until: at(90) } });
  await part.upTo(92, 18, { late: { from: at(60), until: at(91) } });
  const span = { from: at(60), until: at(91) };
  expect((await overview()).late).toEqual([span]);
  expect(await history.restored(time(70))).toEqual({ kind: 'Late', span });
  expect(await history.restored(revision(17))).toEqual([11, 12, 13, 14, 15, 16, 17]);
});

test('the time of a segment never goes back', async () => {
  const { part } = await usual();
  expect((await part.upTo(30, 17)).end.time).toBe(at(60));
});

test('what a member with other data has sent since its last equal hash is an interruption', async () => {
  const { history, part, overview } = await usual();
  const member = { id: 'a', name: 'etcd-a', equalRevision: '13' };
  await mark(history.shelf, voidMarker({ ...member, clusterID: 'cafe', time: at(75) }));
  await part.upTo(70, 17, { member: 'b' });
  history.snapshot(71, 17, { member: 'etcd-a' });
  await part.upTo(80, 18, { member: 'b' });
  expect((await overview()).interruptions).toEqual([{ from: at(30), cause: 'MemberDiverged' }]);
  history.snapshot(81, 18, { member: 'etcd-b' });
  await part.upTo(90, 19, { member: 'b' });
  expect(await history.restored(newest)).toEqual([18, 19]);
});

test.each([80, 4000])('of two recorders at once, the one that reaches second %i counts', async (second) => {
  const { history, part, overview } = await usual();
  const { end } = await part.upTo(61, 16);
  const successor = new WrittenPart(new Chain(history.shelf, [], part.chain.part, end), 16);
  await part.upTo(62, 17);
  await part.upTo(64, 18);
  await successor.upTo(second, 19);
  expect(await overview()).toMatchObject({ span: { until: at(second) }, interruptions: [] });
  expect(await history.restored(newest)).toEqual([11, 12, 13, 14, 15, 16, 17, 18, 19]);
});

test('a long history has few runs', async () => {
  const { history, part } = await usual();
  for (let step = 7; step < 1000; step += 1) await part.upTo(step * 10, 10 + step);
  expect((await history.shelf.listing()).runs.length).toBeLessThan(8);
  expect(await history.restored(newest)).toHaveLength(999);
});
