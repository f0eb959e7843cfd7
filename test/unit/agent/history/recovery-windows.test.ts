// Whatever recorders, clocks and people have done to a store: a restore is exact or is refused, and what the status
// offers can be restored.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { AgentError } from '../../../../src/agent/failure.ts';
import { assertRestorable } from '../../../../src/agent/restore/find-snapshot.ts';
import { readHistoryEntries } from '../../../../src/agent/history/reader.ts';
import type { HistoryState } from '../../../../src/agent/protocol/record-task.ts';
import { HistoryCatalog } from '../../../../src/agent/history/catalog.ts';
import type { HistoryListing, ListedSnapshot } from '../../../../src/agent/history/continuous-ranges.ts';
import { chooseRestore } from '../../../../src/agent/replay/choose.ts';
import { planFromBackup } from '../../../../src/agent/replay/from-backup.ts';
import type { ReplayOptions, ReplayTarget } from '../../../../src/agent/protocol/replay-task.ts';
import { fetchFirstUsableBase } from '../../../../src/agent/replay/usable-base.ts';
import { flattenBatches, atSecond } from '../../../support/builders/histories.ts';
import { keepMs, minuteMs, SimulatedBackup, type ClusterData } from '../../../support/loop/simulated-backup.ts';
import { event, skewMs, Story, type Event } from '../../../support/loop/backup-story.ts';
import { task } from '../../../support/builders/snapshot-task.ts';

/** A target with any options. `named`: the snapshot that the restore names. */
type Request = ReplayTarget & Omit<ReplayOptions, 'target' | 'copy'> & { readonly named?: ListedSnapshot };

/** Restores with the version of the cluster, and with all keys that its history has had. */
class Restorer {
  readonly #world: SimulatedBackup;
  readonly #catalog: HistoryCatalog;
  #listing: Promise<HistoryListing> | undefined;

  constructor(world: SimulatedBackup) {
    this.#world = world;
    this.#catalog = new HistoryCatalog(world.history.store, task.destination, task.cluster, () => world.now);
  }

  list(): Promise<HistoryListing> {
    return (this.#listing ??= this.#catalog.listAll());
  }

  /** The writes of the result, or the refusal. */
  async restore({ named, ...options }: Request, version = this.#world.version) {
    const open = async ({ manifest }: ListedSnapshot): Promise<void> => {
      assertRestorable(manifest, { version, quota: Infinity, acceptsAuth: true });
      if (!manifest.object.recipients.some((key) => this.#world.keys.includes(key)))
        throw new AgentError('DecryptionFailed', '');
    };
    const writesOf = ({ manifestName }: ListedSnapshot) => this.#world.snapshots.get(manifestName)?.writes ?? [];
    try {
      const replay = { ...options, copy: '' };
      const choice =
        replay.fromBackup === undefined
          ? chooseRestore(await this.list(), replay, named)
          : await planFromBackup(this.#catalog, await this.list(), replay);
      if (choice.restorePlan === undefined) return { writes: writesOf(choice.snapshot), warning: choice.warning };
      const restorePlan = await fetchFirstUsableBase(choice.restorePlan, open);
      const entries = await flattenBatches(
        readHistoryEntries(this.#catalog, { ...restorePlan, after: restorePlan.base.revision, identities: '' }),
      );
      const replayed = entries.flatMap((entry) =>
        entry.kind === 'Transaction' ? Buffer.from(entry.request).toString() : [],
      );
      return { writes: [...writesOf(restorePlan.base), ...replayed], warning: choice.warning };
    } catch (error) {
      if (error instanceof AgentError) return { refusal: `${error.reason}: ${error.message}` };
      throw error;
    }
  }

  at(time: number, version?: string) {
    return this.restore({ target: 'Time', time: new Date(time).toISOString() }, version);
  }
}

type Range = Partial<Pick<HistoryState, 'from' | 'until' | 'interruptions' | 'late'>>;

function isOffered({ from = '', until = '', interruptions = [], late = [] }: Range = {}, time: number): boolean {
  const isInside = (gap: { from: string; until?: string }): boolean =>
    Date.parse(gap.from) < time && !(Date.parse(gap.until ?? '') <= time);
  return Date.parse(from) <= time && time <= Date.parse(until) && ![...interruptions, ...late].some(isInside);
}

/** Just before and after each change of the data, and in each quiet minute. */
function timesToTry({ states, now }: SimulatedBackup): readonly number[] {
  const regular = Array.from({ length: Math.floor((now - atSecond(0)) / (3 * minuteMs)) }, (_, n) =>
    atSecond(n * 180 + 40),
  );
  return [...regular, ...states.flatMap(({ since }) => [since - 500, since + 500]), now];
}

const lineageOf = ({ task: { earlierIDs, cluster } }: SimulatedBackup) => [...earlierIDs, cluster.id];

/**
 * If a wrong clock makes a cluster overlap with its successor, only a restore in place knows their order:
 * docs/backup-reference.md#clocks.
 */
function newestTarget(world: SimulatedBackup, events: readonly Event[]) {
  const mayOverlap = events.some(({ kind }) => kind === 'generation with a wrong clock');
  return { target: 'Newest', ...(mayOverlap ? { lineage: lineageOf(world) } : {}) } as const;
}

/** For a longer search: SEED=2 RUNS=2000 npx jest recovery-windows */
const settings = {
  includeErrorInReport: true,
  seed: Number(process.env['SEED'] ?? 1),
  numRuns: Number(process.env['RUNS'] ?? 60),
};
const stories = fc.array(event, { minLength: 1, maxLength: 14, size: 'max' });

test('a restore to a time is exact or is refused, and each time that the status offers is restored', async () => {
  let restored = 0;
  const property = fc.property(stories, async (events) => {
    const { world, recorder, ambiguous } = await Story.of(events);
    const state = await recorder.state();
    const restorer = new Restorer(world);
    for (const time of timesToTry(world).filter((each) => each <= world.now)) {
      const newer = state?.newerVersions?.find((span) => isOffered(span, time));
      const { writes, refusal } = await restorer.at(time, newer && `${newer.version}.0`);
      const second = (time - atSecond(0)) / 1000;
      if (isOffered(state, time) || newer !== undefined) expect({ second, refusal }).toEqual({ second });
      if (writes === undefined || ambiguous.some(({ from, until }) => from <= time && time <= until)) continue;
      expect({ second, writes }).toEqual({ second, writes: world.dataAt(time)?.writes });
      restored += 1;
    }
  });
  await fc.assert(property, settings);
  expect(restored).toBeGreaterThan(settings.numRuns);
});

test('the time after a clock that was behind is not restored if a snapshot of that time lacks its writes', async () => {
  const world = new SimulatedBackup();
  world.snapshot();
  const behind = await world.recorder(-10 * minuteMs);
  await behind.follow();
  await world.advanceMinutes(2, true, behind);
  await world.advanceMinutes(2, false, await world.recorder());
  const restorer = new Restorer(world);
  expect(await restorer.at(atSecond(40))).toHaveProperty('refusal');
  expect(await restorer.at(world.now)).toEqual({ writes: world.data.writes });
});

test('a snapshot of a restored cluster from before its volumes went back is not the newest data', async () => {
  const { world } = await Story.of([
    { kind: 'run', minutes: 1, isBusy: true },
    { kind: 'restore' },
    { kind: 'run', minutes: 2, isBusy: true },
    { kind: 'snapshot with a wrong clock', skewMs: 60 * minuteMs },
    { kind: 'volumes go back', writes: 2 },
  ]);
  expect(await new Restorer(world).restore({ target: 'Newest' })).toHaveProperty('refusal');
});

test('the newest moment and each revision are exact or are refused, and a new base makes the newest moment restorable', async () => {
  const property = fc.property(stories, async (events) => {
    const { world, recorder } = await Story.of(events);
    await recorder.state();
    const restorer = new Restorer(world);
    const { writes = world.data.writes, warning = '' } = await restorer.restore(newestTarget(world, events));
    const admitsLoss = warning.includes('later writes');
    expect(writes).toEqual(world.data.writes.slice(0, admitsLoss ? writes.length : undefined));
    for (const [revision, states] of Map.groupBy(world.states, ({ data }) => data.revision)) {
      const result = await restorer.restore({ target: 'Revision', revision: String(revision) });
      if (result.writes !== undefined) expect(states.map(({ data }) => data.writes)).toContainEqual(result.writes);
    }
    // A wrong clock can have shown the time of the first one in another timeline. The operator then takes a second one.
    for (const _ of [1, 2]) {
      world.snapshot();
      await world.advanceMinutes(5, true, recorder);
    }
    expect(await recorder.state()).not.toHaveProperty('needsBaseSince');
    const newest = await new Restorer(world).restore(newestTarget(world, events));
    // If only the segments of a wrong clock are left of an earlier cluster, it looks like one that ran at the same
    // time.
    const isUnclear = newest.refusal?.startsWith('SnapshotUnclear') && events.some(({ kind }) => kind === 'delete');
    expect(newest).toEqual(isUnclear ? { refusal: newest.refusal } : { writes: world.data.writes });
  });
  await fc.assert(property, settings);
});

type Result = Awaited<ReturnType<Restorer['restore']>>;

/** Expects data that the cluster has had: without a warning, that of one of these states. */
function expectOneOf(
  world: SimulatedBackup,
  wanted: readonly (ClusterData | undefined)[],
  request: Request,
  result: Result,
) {
  const { writes, warning } = result;
  if (writes === undefined) return;
  const allowed = warning === undefined ? wanted : world.states.map(({ data }) => data);
  const asked = JSON.stringify({ ...request, named: request.named?.manifestName });
  expect({ asked, allowed: allowed.map((data) => data?.writes) }).toEqual({
    asked,
    allowed: expect.arrayContaining([writes]),
  });
}

const lossOptions = [{}, { orLess: true }, { acceptLoss: true }] as const;

test('with any options, a restore of the newest data is exact, warns, or is refused', async () => {
  const restored = new Set<string>();
  const property = fc.property(stories, async (events) => {
    const { world, recorder } = await Story.of(events);
    await recorder.state();
    // The cluster is lost, and its backup no longer grows.
    await world.advanceMinutes(2, false);
    const restorer = new Restorer(world);
    const newest = newestTarget(world, events);
    const { snapshots } = await restorer.list();
    const current = snapshots.filter(
      ({ manifestName }) => world.snapshots.get(manifestName)?.timeline === world.data.timeline,
    );
    const sources: readonly Request[] = [
      newest,
      { target: 'Newest', lineage: lineageOf(world) },
      { target: 'Newest', fromBackup: { intervalMs: 2_000 } },
      ...snapshots.slice(0, 1).map((named) => ({ ...newest, named, ofAnyCluster: true }) as const),
      ...current.map((named) => ({ target: 'Newest', named }) as const),
    ];
    for (const request of sources.flatMap((source) => lossOptions.map((loss) => ({ ...source, ...loss })))) {
      const result = await restorer.restore(request);
      expectOneOf(world, [world.data], request, result);
      if (result.writes !== undefined) for (const option of Object.keys(request)) restored.add(option);
    }
    const trial = { target: 'Newest', trialMs: 10 * minuteMs } as const;
    expectOneOf(
      world,
      world.states.map(({ data }) => data),
      trial,
      await restorer.restore(trial),
    );
  });
  await fc.assert(property, settings);
  expect(restored).toEqual(
    new Set(['target', 'lineage', 'fromBackup', 'named', 'ofAnyCluster', 'orLess', 'acceptLoss']),
  );
});

test('a restore that names a snapshot stays in its cluster, and none reaches a time after its request', async () => {
  const property = fc.property(stories, fc.nat(), async (events, pick) => {
    const { world, recorder, ambiguous } = await Story.of(events);
    await recorder.state();
    const restorer = new Restorer(world);
    const times = timesToTry(world).filter(
      (each) => each <= world.now && !ambiguous.some(({ from, until }) => from <= each && each <= until),
    );
    const time = times[pick % times.length] ?? 0;
    const atTime = { target: 'Time', time: new Date(time).toISOString() } as const;
    expect(await restorer.restore({ ...atTime, askedTime: atTime.time })).toEqual(await restorer.at(time));
    const early = new Date(time - 10 * minuteMs).toISOString();
    expect(await restorer.restore({ ...atTime, askedTime: early })).toHaveProperty('refusal');
    for (const named of (await restorer.list()).snapshots) {
      const own = world.states
        .map(({ data }) => data)
        .filter(({ clusterID }) => clusterID === named.manifest.cluster.id);
      const { revision = 0 } = own[pick % own.length] ?? {};
      const targets = [
        [{ target: 'Newest' }, own],
        [{ target: 'Revision', revision: String(revision) }, own.filter((data) => data.revision === revision)],
        [atTime, [world.dataAt(time)]],
      ] as const;
      for (const [target, wanted] of targets)
        for (const request of lossOptions.map((loss) => ({ ...target, ...loss, named })))
          expectOneOf(world, wanted, request, await restorer.restore(request));
    }
  });
  await fc.assert(property, settings);
});

test('with a new base, a restore in place is never ambiguous, unless objects are missing or volumes went back', async () => {
  const isOrdinary = (each: Event) => !['delete', 'volumes go back'].includes(each.kind);
  const property = fc.property(stories, async (events) => {
    const { world } = await Story.of([...events.filter(isOrdinary), { kind: 'snapshot', isForOfflineKey: false }]);
    const { refusal = '' } = await new Restorer(world).restore({ target: 'Newest', lineage: lineageOf(world) });
    expect(refusal).not.toContain('SnapshotUnclear');
  });
  await fc.assert(property, settings);
});

test('retention deletes nothing that an offered time needs, also under a wrong clock', async () => {
  let deleted = 0;
  const property = fc.property(stories, fc.option(skewMs, { nil: 0, freq: 2 }), async (events, skew) => {
    const { world, recorder } = await Story.of([...events, { kind: 'run', minutes: 50, isBusy: false }]);
    const before = await recorder.state();
    const last = await world.recorder(skew);
    await world.advanceMinutes(1, false, last);
    const offered = timesToTry(world).filter((time) => isOffered(before, time));
    const earlier = new Restorer(world);
    const results = await Promise.all(offered.map((time) => earlier.at(time)));
    const during = await last.state();
    await last.deleteExpired();
    const later = new Restorer(world);
    // A jump of less than half an hour counts as time that has passed.
    const isKept = (time: number) =>
      time >= world.now - keepMs + (skew === 10 * minuteMs ? skew : 0) || isOffered(during, time);
    for (const [index, time] of offered.entries())
      if (isKept(time) && results[index]?.writes !== undefined)
        expect({ time, ...(await later.at(time)) }).toEqual({ time, ...results[index] });
    deleted += world.history.store.changes.filter((change) => change.startsWith('delete')).length;
  });
  await fc.assert(property, settings);
  expect(deleted).toBeGreaterThan(0);
});
