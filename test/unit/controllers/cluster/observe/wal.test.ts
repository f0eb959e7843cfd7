// The WAL of members under a load, from etcd's counters to the warning and the growth of the volumes.
import { expect, test } from '@jest/globals';
import { observeWAL } from '../../../../../src/controllers/cluster/observe/wal.ts';
import type { Observed } from '../../../../../src/controllers/cluster/observed/observed.ts';
import { nextWALEstimate, type WALFacts } from '../../../../../src/controllers/cluster/observed/wal.ts';
import { warningsOf } from '../../../../../src/controllers/cluster/report/warnings.ts';
import { growthRule } from '../../../../../src/controllers/cluster/rules/storage/growth.rule.ts';
import type { MemberMetrics } from '../../../../../src/etcd/etcd.ts';
import { members, nameOf, now, observed, running, withSpec } from '../../../../support/builders/observed.ts';
import { classesAre, onVolume, sized, wantsSize } from '../../../../support/builders/on-volumes.ts';
import { FakeEtcd } from '../../../../support/fakes/etcd.ts';
import { commandsIn, lintMessages } from '../../../../support/wording.ts';
import { exampleSpec } from '../desired/example.ts';

const shorts = ['a', 'b', 'c'];
const asked = shorts.map((short) => ({ name: nameOf(short), host: short, serverName: short }));
const MB = 1e6;

interface Load {
  readonly valueBytes: number;
  readonly perSecond: number;
  /** That of the running processes. Their spec has none. */
  readonly snapshotCount: number;
  readonly endsAfter?: number;
}

class Loaded extends FakeEtcd {
  counters: Partial<MemberMetrics> | undefined;
  reads = 0;

  override async metrics(): Promise<MemberMetrics> {
    this.reads += 1;
    if (this.counters === undefined) throw new Error('no answer');
    return { active: [], probes: [], ...this.counters };
  }
}

const afterEntries = (raftIndex: number, seconds: number): Observed => ({
  ...observed(
    wantsSize('1Gi'),
    classesAre({ standard: true }),
    members(...shorts.map((short) => onVolume(short, sized('1Gi'), running({ raftIndex, dbSize: 50 * MB })))),
  ),
  now: now + 1000 * seconds,
});

/** Ten minutes on volumes of 1Gi, by default with the one observation a minute of an idle cluster. */
async function observeUnder(load: Load, everySeconds = 60, etcd = new Loaded()): Promise<readonly Observed[]> {
  const all: Observed[] = [];
  for (let seconds = everySeconds; seconds <= 600; seconds += everySeconds) {
    const entries = Math.min(seconds, load.endsAfter ?? Infinity) * load.perSecond;
    const raftSnapshots = Math.floor(entries / load.snapshotCount);
    etcd.counters = { walWrittenBytes: entries * load.valueBytes, raftSnapshots };
    const o = afterEntries(entries, seconds);
    all.push({ ...o, ...(await observeWAL(etcd, asked, o, all.at(-1)?.wal)) });
  }
  return all;
}

const warningOf = (o: Observed | undefined) => o && warningsOf(o).find(({ reason }) => reason === 'WALFillsVolume');
const large = { valueBytes: 500_000, perSecond: 4 };
const outrun = { ...large, snapshotCount: 10_000 };

test.each<[string, Load, number, number | undefined]>([
  ['large values with the default count', { ...large, snapshotCount: 512 }, 5, undefined],
  ['many small values', { valueBytes: 300, perSecond: 5_000, snapshotCount: 100_000 }, 5, undefined],
  // The volume is full after 450 s.
  ['large values with a high count', outrun, 5, 165],
  ['the same in an idle cluster', outrun, 60, 180],
  ['a burst that no count helps against', { ...large, perSecond: 40, snapshotCount: 100 }, 5, 20],
])('%s', async (_, load, everySeconds, warnsAfter) => {
  const first = (await observeUnder(load, everySeconds)).find(warningOf);
  expect(first && (first.now - now) / 1000).toBe(warnsAfter);
});

test('the warning ends after a burst, but not while the WAL stays', async () => {
  const burst = { ...large, perSecond: 40, endsAfter: 30 };
  expect(warningOf((await observeUnder({ ...burst, snapshotCount: 100 }, 5)).at(-1))).toBeUndefined();
  expect(warningOf((await observeUnder({ ...burst, snapshotCount: 10_000 }, 5)).at(-1))).toBeDefined();
});

test.each([
  [undefined, 256],
  [100_000, 512],
  [100, 50],
  [10, 10],
])('with snapshotCount %s, the warning advises %s', async (snapshotCount, advised) => {
  const edit = withSpec({ etcd: { ...exampleSpec().etcd, ...(snapshotCount && { snapshotCount }) } });
  const warning = warningOf((await observeUnder(outrun)).map(edit).at(-1));
  expect(commandsIn(warning)).toEqual([expect.stringContaining(`{"spec":{"etcd":{"snapshotCount":${advised}}}}`)]);
  expect(lintMessages(warning)).toEqual([]);
});

test.each([
  ['doubles', '1Gi', '8Gi', true, '2Gi'],
  ['ends at maxSize', '1Gi', '1536Mi', true, '1536Mi'],
  ['stays while the last growth is under way', '2Gi', '8Gi', true, undefined],
  ['stays if the StorageClass refuses', '1Gi', '8Gi', false, undefined],
])('for the WAL, the size %s', async (_, size, maxSize, standard, grownSize) => {
  const [o = observed()] = (await observeUnder(outrun)).filter(warningOf);
  const verdict = growthRule.decide(classesAre({ standard })(wantsSize(size, { maxSize })(o)));
  expect(verdict?.kind === 'act' ? verdict.steps[0] : undefined).toEqual(
    grownSize && expect.objectContaining({ latch: { grownSize } }),
  );
});

test.each([
  ['never without writes', 0, 0],
  ['at most four times a minute', 1_000, 3 * 40],
])('the metrics are read %s', async (_, perSecond, reads) => {
  const etcd = new Loaded();
  await observeUnder({ valueBytes: 300, perSecond, snapshotCount: 512 }, 5, etcd);
  expect(etcd.reads).toBe(reads);
});

const before = {
  at: now,
  containerID: 'first',
  writtenBytes: 300 * MB,
  raftSnapshots: 2,
  retainedBytes: 200 * MB,
  purgeLagBytes: 0,
};

test.each([
  ['frees no WAL', 'second', 0, 210 * MB],
  ['frees none before the kubelet reports it', 'first', 0, 210 * MB],
  ['frees it with its first raft snapshot', 'second', 1, 0],
])('a restart %s', (_, containerID, raftSnapshots, retainedBytes) => {
  const counters = { at: now + 20_000, containerID, writtenBytes: 10 * MB, raftSnapshots };
  expect(nextWALEstimate(before, counters)).toMatchObject({ retainedBytes });
});

test('a member whose metrics do not answer keeps its estimate, and a former member has none', async () => {
  const last: WALFacts = { at: now, raftIndex: 0, members: { [nameOf('a')]: before, [nameOf('z')]: before } };
  const { wal } = await observeWAL(new Loaded(), asked, afterEntries(1_000, 60), last);
  expect(wal?.members).toEqual({ [nameOf('a')]: before });
});
