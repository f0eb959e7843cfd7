// Which history and which snapshot a restore to a moment takes, and what it says if it cannot. All times are seconds
// after 03:00:00.
import { describe, expect, test } from '@jest/globals';
import { failureAnswer } from '../../../../src/agent/failure.ts';
import { SegmentChain } from '../../../../src/agent/history/chain.ts';
import { chooseRestore } from '../../../../src/agent/replay/choose.ts';
import type { ReplayOptions, ReplayTarget } from '../../../../src/agent/protocol/replay-task.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import { atSecond, HistoryBuilder, TimelineBuilder } from '../../../support/builders/histories.ts';
import { task } from '../../../support/builders/snapshot-task.ts';

const newest = { target: 'Newest' } as const;
const time = (second: number): ReplayTarget => ({ target: 'Time', time: rfc3339(atSecond(second)) });
const revision = (number: number): ReplayTarget => ({ target: 'Revision', revision: String(number) });
const ofOther = { cluster: { ...task.cluster, id: 'beef' } };

type More = Pick<ReplayOptions, 'orLess' | 'askedTime' | 'ofAnyCluster' | 'lineage'>;

/** The revision of the snapshot and the last one of the stretch, or the refusal. */
async function chosen(history: HistoryBuilder, target: ReplayTarget, named?: string, more: More = {}) {
  const listing = await history.catalog.listAll();
  const given = (await history.catalog.listSnapshots()).find(({ manifestName }) => manifestName === named);
  try {
    const { snapshot, restorePlan, warning } = chooseRestore(listing, { ...target, copy: '', ...more }, given);
    return { base: Number(snapshot.manifest.revision), last: restorePlan && Number(restorePlan.range.last), warning };
  } catch (error) {
    return failureAnswer(error);
  }
}

/** Revisions 10 to 30, from second 5 to 20. */
async function begun() {
  const history = new HistoryBuilder();
  const part = await history.beginTimeline(0, 10);
  const first = history.snapshot(4, 10);
  await part.appendUpTo(10, 20);
  await part.appendUpTo(20, 30);
  return { history, part, first };
}

const refusal = (reason: string, ...words: readonly string[]) => ({
  reason,
  message: expect.stringMatching(new RegExp(`^(?=.{0,140}$).*${words.join('.*')}`)),
});

describe('a moment that the history lacks is refused', () => {
  test.each([time(1), time(21), revision(9), revision(31)])('%j: with the range', async (target) => {
    const { history } = await begun();
    expect(await chosen(history, target)).toMatchObject(
      refusal('MomentNotCovered', '03:00:05Z', '10', '03:00:20Z', '30'),
    );
  });

  test.each([time(25), revision(35)])(
    '%j in an interruption: with the nearest moments on both sides',
    async (target) => {
      const { history } = await begun();
      const next = await history.beginTimeline(30, 40, { cause: 'Compacted' });
      history.snapshot(32, 40);
      await next.appendUpTo(40, 50);
      expect(await chosen(history, target)).toMatchObject(
        refusal('MomentNotCovered', '03:00:20Z', '30', '03:00:33Z', '40'),
      );
    },
  );

  test('in a span where the recorder was late, only a revision counts', async () => {
    const { history, part } = await begun();
    await part.appendUpTo(40, 40, { late: { from: atSecond(20), until: atSecond(40) } });
    expect(await chosen(history, time(30))).toMatchObject(refusal('MomentNotCovered', 'late', 'Revision'));
    expect(await chosen(history, revision(35))).toMatchObject({ base: 10 });
  });

  test('on a node whose clock is behind: with that cause', async () => {
    const listing = { ...(await (await begun()).history.catalog.listAll()), now: atSecond(-600) };
    expect(() => chooseRestore(listing, { ...time(15), copy: '' })).toThrow(/clock.*Revision, from 10 to 30/);
  });

  test('a time after the operation, also when it has come', async () => {
    const { history } = await begun();
    expect(await chosen(history, time(20), '', { askedTime: rfc3339(atSecond(5)) })).toMatchObject({
      reason: 'MomentNotCovered',
    });
    expect(await chosen(history, time(20), '', { askedTime: rfc3339(atSecond(19)) })).toMatchObject({ base: 10 });
  });

  test('without a history, unless nobody can decide', async () => {
    const history = new HistoryBuilder();
    const named = history.snapshot(4, 10);
    expect(await chosen(history, newest, named)).toMatchObject(refusal('MomentNotCovered', 'no history'));
    expect(await chosen(history, newest, named, { orLess: true })).toEqual({ base: 10, warning: expect.any(String) });
  });
});

test.each([
  ['the same cluster', {}],
  ['a restored cluster', ofOther],
])('the newest data is in a later snapshot of %s, also if the clock of its agent was behind', async (_, of) => {
  const { history } = await begun();
  history.snapshot(60, 1000, { ...of, completionTime: rfc3339(atSecond(62 - 600)) });
  expect(await chosen(history, newest)).toMatchObject({ base: 1000, last: undefined });
});

test('the newest data of a restored cluster is its snapshot, unless the store has later writes without a base', async () => {
  const { history } = await begun();
  const named = history.snapshot(60, 1000, ofOther);
  expect(await chosen(history, newest, named)).toEqual({ base: 1000, warning: expect.any(String) });
  await history.beginTimeline(70, 1005, { clusterID: 'beef' });
  expect(await chosen(history, newest, named)).toMatchObject({ reason: 'MomentNotCovered' });
});

test('the revision of the named snapshot needs no history', async () => {
  const { history } = await begun();
  const named = history.snapshot(60, 40);
  expect(await chosen(history, revision(40), named)).toEqual({ base: 40 });
  expect(await chosen(history, revision(39), named)).toMatchObject({ reason: 'MomentNotCovered' });
});

test('a time with a comma is restored, and a text that only Kubernetes takes for a time is refused', async () => {
  const { history } = await begun();
  const written = (text: string) => chosen(history, { target: 'Time', time: text });
  expect(await written('2026-12-18T03:00:15,123456789+00:00')).toMatchObject({ base: 10 });
  expect(await written('2026-12-18T03:00:15:123Z')).toMatchObject(refusal('MomentNotCovered', 'no time'));
});

describe('a snapshot names the history, and the revision chooses the base', () => {
  test('an earlier or a later one', async () => {
    const { history, part, first } = await begun();
    const second = history.snapshot(22, 30);
    await part.appendUpTo(30, 40);
    expect(await chosen(history, revision(25), second)).toMatchObject({ base: 10 });
    expect(await chosen(history, revision(35), first)).toMatchObject({ base: 30 });
  });

  test('of two histories with one cluster ID', async () => {
    const { history, first } = await begun();
    const again = await history.beginTimeline(30, 15, { cause: 'Diverged' });
    const second = history.snapshot(32, 15);
    await again.appendUpTo(40, 27);
    expect(await chosen(history, revision(25))).toMatchObject({
      reason: 'SnapshotUnclear',
      message: expect.stringContaining('Try a time'),
    });
    expect(await chosen(history, revision(25), first)).toMatchObject({ base: 10, last: 30 });
    expect(await chosen(history, revision(25), second)).toMatchObject({ base: 15, last: 27 });
    expect(await chosen(history, newest, first)).toEqual({ base: 10, last: 30 });
    expect(await chosen(history, newest, first, { orLess: true })).toEqual({ base: 15, last: 27 });
  });

  test('of one etcd cluster, unless it only shows the folder', async () => {
    const { history, first } = await begun();
    const restored = await history.beginTimeline(30, 1000, { clusterID: 'beef' });
    const second = history.snapshot(32, 1000, ofOther);
    await restored.appendUpTo(40, 1010);
    expect(await chosen(history, newest, first)).toEqual({ base: 10, last: 30 });
    expect(await chosen(history, newest)).toEqual({ base: 1000, last: 1010 });
    expect(await chosen(history, time(15), second)).toMatchObject({ reason: 'MomentNotCovered' });
    expect(await chosen(history, time(15), second, { ofAnyCluster: true })).toMatchObject({ base: 10 });
  });
});

describe('the newest moment', () => {
  test('is not that of a cluster that was created again, but empty', async () => {
    const { history } = await begun();
    const empty = await history.beginTimeline(30, 1, { clusterID: 'beef' });
    history.snapshot(32, 1, ofOther);
    await empty.appendUpTo(40, 2);
    expect(await chosen(history, newest)).toMatchObject(refusal('SnapshotUnclear', 'cafe'));
  });

  test('is a snapshot, if the recorder has stopped before it', async () => {
    const { history, first } = await begun();
    history.snapshot(3600, 500);
    expect(await chosen(history, newest, first)).toEqual({ base: 500, warning: expect.stringContaining('03:00:20Z') });
  });

  test('is no snapshot from before the volumes went back in time', async () => {
    const { history } = await begun();
    history.snapshot(22, 35);
    await (await history.beginTimeline(30, 15, { cause: 'Diverged' })).appendUpTo(40, 20);
    expect(await chosen(history, newest)).toMatchObject({ reason: 'MomentNotCovered' });
  });

  test('is refused behind an interruption without a snapshot, unless nobody can decide', async () => {
    const { history, first } = await begun();
    await (await history.beginTimeline(30, 40, { cause: 'Compacted' })).appendUpTo(40, 50);
    expect(await chosen(history, newest)).toMatchObject(refusal('MomentNotCovered', '03:00:20Z', '30'));
    const less = await chosen(history, newest, first, { orLess: true });
    expect(less).toEqual({ base: 10, last: 30, warning: expect.any(String) });
  });
});

test('a time is refused where a branch lacks writes that another recorder had earlier', async () => {
  const { history, part } = await begun();
  const { end } = await part.appendUpTo(21, 30);
  await new TimelineBuilder(new SegmentChain(history.catalog, [], part.chain.part, end), 30).appendUpTo(120, 32);
  // The clock is ahead at first.
  await part.appendUpTo(700, 30);
  await part.appendUpTo(760, 32);
  await part.appendUpTo(800, 33);
  expect(await chosen(history, time(730))).toMatchObject({ reason: 'MomentNotCovered' });
  expect(await chosen(history, time(800))).toMatchObject({ last: 33 });
});

describe('with recorders that overlap, the newest moment', () => {
  /** A recorder returns from a lost node at second 30 for 3 s, and the other one goes on to revision 60. */
  async function withStale(cause: 'Compacted' | 'Diverged', ahead = 0) {
    const history = new HistoryBuilder();
    const part = await history.beginTimeline(0, 10, { cause });
    history.snapshot(4, 10);
    await part.appendUpTo(29, 39);
    await (await history.beginTimeline(30 + ahead, 40, { cause })).appendUpTo(33 + ahead, 43);
    await part.appendUpTo(35, 45);
    await part.appendUpTo(60, 60);
    return history;
  }

  test.each(['Compacted', 'Diverged'] as const)('is that of the one that reaches furthest: %s', async (cause) => {
    const history = await withStale(cause);
    expect(await chosen(history, newest)).toEqual({ base: 10, last: 60 });
    history.snapshot(31, 41);
    expect(await chosen(history, newest)).toEqual({ base: 41, last: 60 });
    for (const target of [time(32), revision(42)]) expect(await chosen(history, target)).toMatchObject({ last: 60 });
  });

  test('is so also if the clock of the stale one is ahead', async () => {
    expect(await chosen(await withStale('Compacted', 3600), newest)).toEqual({ base: 10, last: 60 });
  });

  test('is not on a branch that has the later time and fewer writes', async () => {
    const { history, part } = await begun();
    const { end } = await part.appendUpTo(21, 30);
    await new TimelineBuilder(new SegmentChain(history.catalog, [], part.chain.part, end), 30).appendUpTo(3000, 31);
    await part.appendUpTo(40, 50);
    expect(await chosen(history, newest)).toEqual({ base: 10, last: 50 });
  });

  test.each([18, 100])('is unclear beside a rehearsal that ends at second %i, as are their times', async (end) => {
    const { history, part, first } = await begun();
    const rehearsal = await history.beginTimeline(12, 1000, { clusterID: 'beef' });
    history.snapshot(13, 1000, ofOther);
    await rehearsal.appendUpTo(end, 1010);
    await part.appendUpTo(60, 50);
    for (const target of [newest, time(13), time(15)])
      expect(await chosen(history, target)).toMatchObject({ reason: 'SnapshotUnclear' });
    expect(await chosen(history, newest, first)).toEqual({ base: 10, last: 50 });
  });

  test('is that of a restored cluster whose clock is some seconds behind', async () => {
    const { history } = await begun();
    const restored = await history.beginTimeline(12, 1000, { clusterID: 'beef' });
    history.snapshot(14, 1000, ofOther);
    await restored.appendUpTo(60, 1010);
    expect(await chosen(history, newest)).toEqual({ base: 1000, last: 1010 });
  });

  test('is that of a restored cluster, also if a clock was ahead for a snapshot of the one before', async () => {
    const { history } = await begun();
    history.snapshot(615, 25);
    const restored = await history.beginTimeline(30, 1000, { clusterID: 'beef' });
    history.snapshot(32, 1000, ofOther);
    await restored.appendUpTo(60, 1010);
    expect(await chosen(history, newest)).toEqual({ base: 1000, last: 1010 });
  });

  test.each([
    ['a clock was ahead before the restore', 620, 1000],
    ['the restore has skipped no revisions', 25, 12],
  ])('is that of the cluster which the operator names last, also if %s', async (_, end, first) => {
    const { history, part } = await begun();
    await part.appendUpTo(end, 31);
    const restored = await history.beginTimeline(30, first, { clusterID: 'beef' });
    history.snapshot(32, first, ofOther);
    await restored.appendUpTo(60, first + 1);
    expect(await chosen(history, newest, '', { lineage: ['other', 'beef'] })).toMatchObject({
      reason: 'SnapshotUnclear',
    });
    const lineage = [task.cluster.id, 'beef', 'unrecorded'];
    expect(await chosen(history, newest, '', { lineage })).toEqual({ base: first, last: first + 1 });
  });

  test('is unclear if volumes went back in time, and the clock too', async () => {
    const { history, part } = await begun();
    await part.appendUpTo(3600, 30);
    await (await history.beginTimeline(200, 15, { cause: 'Diverged' })).appendUpTo(210, 20);
    expect(await chosen(history, newest)).toMatchObject({ reason: 'SnapshotUnclear' });
  });

  test('is a snapshot with more writes, also if the clock of the recorder was ahead of it', async () => {
    const { history, part } = await begun();
    await part.appendUpTo(7200, 30);
    history.snapshot(3600, 500);
    expect(await chosen(history, newest)).toMatchObject({ base: 500 });
  });
});
