// Summaries save requests, and do not change what a restore chooses.
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { AgentError } from '../../../../src/agent/failure.ts';
import { HistoryCatalog } from '../../../../src/agent/history/catalog.ts';
import { SegmentChain } from '../../../../src/agent/history/chain.ts';
import { readHistoryEntries } from '../../../../src/agent/history/reader.ts';
import { deletionGraceMs, RetentionManager } from '../../../../src/agent/history/record/retention-manager.ts';
import type { RestorePlan } from '../../../../src/agent/history/restore-plan.ts';
import type { ReplayOptions } from '../../../../src/agent/protocol/replay-task.ts';
import { chooseRestore } from '../../../../src/agent/replay/choose.ts';
import { confirmedChoice } from '../../../../src/agent/replay/confirmed-choice.ts';
import { planFromBackup } from '../../../../src/agent/replay/from-backup.ts';
import type { Store } from '../../../../src/stores/store.ts';
import { atSecond, flattenBatches, TimelineBuilder } from '../../../support/builders/histories.ts';
import { task } from '../../../support/builders/snapshot-task.ts';
import { MemoryStore } from '../../../support/fakes/memory-store.ts';
import { withFaults } from '../../../support/fakes/store-faults.ts';
import { event, Story } from '../../../support/loop/backup-story.ts';
import { minuteMs, SimulatedBackup } from '../../../support/loop/simulated-backup.ts';

const hourMs = 60 * minuteMs;
const isSummary = (name: string): boolean => name.includes('_summary_');
const isHint = (name: string): boolean => /_summary_|_reopened$|_stop_/.test(name);
const namesOf = ({ history }: SimulatedBackup): readonly string[] => [...history.store.objects.keys()];

const catalogOf = (world: SimulatedBackup, store: Store = world.history.store) =>
  new HistoryCatalog(store, task.destination, task.cluster, () => world.now);

const withoutHints = ({ history }: SimulatedBackup): Store =>
  new MemoryStore(new Map([...history.store.objects].filter(([name]) => !isHint(name))));

const sourceOf = ({ range, target }: RestorePlan) => ({
  part: range.part,
  end: target.target === 'Newest' ? range.runs.at(-1)?.end.hash : undefined,
});

/** All that decides the data of a restore, or its refusal. `replays`: also reads the segments. */
async function choiceOf(catalog: HistoryCatalog, replay: ReplayOptions, replays = false) {
  try {
    const { choice } = await confirmedChoice(
      catalog,
      replay,
      () => catalog.listAll(),
      (listing) => (replay.fromBackup ? planFromBackup(catalog, listing, replay) : chooseRestore(listing, replay)),
    );
    const plan = choice.restorePlan;
    if (replays && plan)
      await flattenBatches(readHistoryEntries(catalog, { ...plan, after: plan.base.revision, identities: '' }));
    return { base: choice.snapshot.manifestName, ...(plan && sourceOf(plan)), warning: choice.warning };
  } catch (error) {
    if (error instanceof AgentError) return { refusal: error.reason };
    throw error;
  }
}

/** The hours that a list of everything asks the store for. */
async function listedHours(world: SimulatedBackup): Promise<number> {
  let count = 0;
  const list = (prefix: string) => void (count += Number(/T\d\d\/$/.test(prefix)));
  await catalogOf(world, withFaults(world.history.store, { list })).listAll();
  return count;
}

const newest = { target: 'Newest', copy: '' } as const;

describe('in a random story', () => {
  const minutes = fc.integer({ min: 50, max: 170 });
  const step = fc.oneof(
    { weight: 5, arbitrary: event.filter(({ kind }) => kind !== 'delete') },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('run'), minutes, isBusy: fc.boolean() }) },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('summary') }) },
    fc.record({ kind: fc.constant('paused recorder'), minutes, goesOn: fc.integer({ min: 1, max: 70 }) }),
    fc.record({ kind: fc.constant('clock behind'), hours: fc.integer({ min: 2, max: 5 }), returns: fc.boolean() }),
    fc.record({ kind: fc.constant('clean restart') }),
  );
  type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

  async function take(story: Story, each: Step): Promise<void> {
    const { world, recorder } = story;
    if (each.kind === 'summary') return recorder.keeper.listOpenHours();
    if (each.kind === 'clock behind') {
      recorder.skewMs -= each.hours * hourMs;
      await world.advanceMinutes(2, true, recorder);
      if (each.returns) recorder.skewMs = 0;
    } else if (each.kind === 'clean restart') {
      await recorder.stop();
      story.recorder = await world.recorder();
    } else if (each.kind === 'paused recorder') {
      // Its clock stands still too, so its late segments are in an old hour.
      story.recorder = await world.recorder();
      await world.advanceMinutes(each.minutes, true, story.recorder);
      await story.recorder.keeper.listOpenHours();
      recorder.skewMs -= each.minutes * minuteMs;
      await world.advanceMinutes(each.goesOn, true, recorder);
    } else await story.add(each);
  }

  async function worldOf(steps: readonly Step[]): Promise<SimulatedBackup> {
    const story = await Story.of([{ kind: 'run', minutes: 190, isBusy: true }]);
    await story.recorder.keeper.listAll();
    for (const each of steps) await take(story, each);
    return story.world;
  }

  /** For a longer search: SEED=2 RUNS=2000 npx jest history/summary */
  const settings = {
    includeErrorInReport: true,
    // Shrinking takes minutes.
    endOnFailure: true,
    seed: Number(process.env['SEED'] ?? 1),
    numRuns: Number(process.env['RUNS'] ?? 40),
  };
  const stories = fc.array(step, { minLength: 1, maxLength: 10, size: 'max' });

  test('with branches, clock steps and late segments, summaries give the runs of the full list', async () => {
    let summarized = 0;
    const property = fc.property(stories, async (steps) => {
      const world = await worldOf(steps);
      const catalog = catalogOf(world);
      expect(await catalog.listAll()).toEqual(await catalogOf(world, withoutHints(world)).listAll());
      summarized += Number(catalog.hasUsedSummaries);
    });
    await fc.assert(property, settings);
    expect(summarized).toBeGreaterThan(settings.numRuns / 3);
  });

  test('after somebody has deleted objects, a restore chooses the same as from the full list', async () => {
    let restored = 0;
    const picks = fc.array(fc.noBias(fc.nat()), { minLength: 1, maxLength: 3 });
    const property = fc.property(stories, picks, picks, async (steps, deleted, targets) => {
      const world = await worldOf(steps);
      await world.advanceMinutes(2, false);
      const intact = withoutHints(world);
      const names = namesOf(world).filter((name) => !name.endsWith('_reopened'));
      for (const pick of deleted) world.history.store.objects.delete(names[pick % names.length] ?? '');
      const states = targets.flatMap((pick) => world.states[pick % world.states.length] ?? []);
      const requests: readonly ReplayOptions[] = [
        newest,
        { ...newest, acceptLoss: true },
        { ...newest, trialMs: hourMs },
        { ...newest, fromBackup: { intervalMs: 2_000 } },
        ...states.map(({ since }) => ({ target: 'Time', time: new Date(since).toISOString(), copy: '' }) as const),
        ...states.map(({ data }) => ({ target: 'Revision', revision: String(data.revision), copy: '' }) as const),
      ];
      const full = withoutHints(world);
      for (const request of requests) {
        const choice = await choiceOf(catalogOf(world), request);
        const fromFull = await choiceOf(catalogOf(world, full), request);
        // A gap in an hour that the restore does not replay can make the full list doubt a time.
        const isSpared = request.target === 'Time' && fromFull.refusal !== undefined && choice.refusal === undefined;
        const [actual, expected] = isSpared
          ? [await choiceOf(catalogOf(world), request, true), await choiceOf(catalogOf(world, intact), request)]
          : [choice, fromFull];
        expect({ request, ...actual }).toEqual({ request, ...expected });
        restored += Number(choice.refusal === undefined);
      }
    });
    await fc.assert(property, settings);
    expect(restored).toBeGreaterThan(settings.numRuns);
  });
});

/** Ten hours of writes with a base at each end, and their summary. */
async function summarizedBackup() {
  const world = new SimulatedBackup();
  const recorder = await world.recorder();
  await recorder.follow();
  world.snapshot();
  await world.advanceMinutes(600, true, recorder);
  world.snapshot();
  await world.advanceMinutes(10, true, recorder);
  await recorder.keeper.listAll();
  return { world, recorder };
}

/** As in a store that was written without hints. */
async function withoutNewHints(world: SimulatedBackup, record: () => Promise<unknown>): Promise<void> {
  const before = new Set(namesOf(world));
  await record();
  for (const name of namesOf(world)) if (isHint(name) && !before.has(name)) world.history.store.objects.delete(name);
}

const expectFullList = async (world: SimulatedBackup) =>
  expect(await catalogOf(world).listAll()).toEqual(await catalogOf(world, withoutHints(world)).listAll());

test('only the first and the last hour are listed, and the one after it', async () => {
  const { world } = await summarizedBackup();
  expect(await listedHours(world)).toBe(3);
});

test.each([
  ['stopped', 3],
  ['killed', 4],
])('after a recorder was %s, %i hours are listed', async (how, hours) => {
  const { world, recorder } = await summarizedBackup();
  if (how === 'stopped') await recorder.stop();
  const next = await world.recorder();
  for (const _ of [1, 2, 3]) {
    await world.advanceMinutes(60, true, next);
    await next.keeper.listOpenHours();
  }
  expect(await listedHours(world)).toBe(hours);
  expect(namesOf(world).filter(isSummary)).toHaveLength(2);
});

test('the history of a lost cluster in the same folder is summarized too', async () => {
  const { world } = await summarizedBackup();
  for (const name of namesOf(world).filter(isHint)) world.history.store.objects.delete(name);
  const other = { ...world.task, cluster: { ...task.cluster, id: 'beef' } };
  await new RetentionManager(catalogOf(world), other).listWhatIsDue(30_000, true);
  expect(await listedHours(world)).toBe(3);
});

test.each<[string, (store: MemoryStore, name: string) => Store]>([
  ['damaged', (store, name) => (store.objects.set(name, Buffer.from('<html>')), store)],
  ['refused', (store, name) => withFaults(store, { read: (each) => (each === name ? 'Refused' : undefined) })],
])('with a %s summary, all hours are listed', async (_, spoil) => {
  const { world } = await summarizedBackup();
  const catalog = catalogOf(world, spoil(world.history.store, namesOf(world).find(isSummary) ?? ''));
  expect(await catalog.listAll()).toEqual(await catalogOf(world, withoutHints(world)).listAll());
  expect(catalog.hasUsedSummaries).toBe(false);
});

test('a store that refuses lists still gets segments, and their hours are never closed', async () => {
  const world = new SimulatedBackup();
  const catalog = catalogOf(world, withFaults(world.history.store, { list: 'Refused' }));
  const chain = new SegmentChain(catalog, [], { clusterID: 'cafe', begin: atSecond(0), cause: 'NewCluster' });
  for (const second of [0, 3_600]) await new TimelineBuilder(chain, 1).appendUpTo(second, 1);
  expect(world.history.segments()).toHaveLength(2);
  expect((await catalogOf(world).listIndex()).reopened.size).toBe(1);
});

test('a restore finds a segment that was deleted between its base and its target', async () => {
  const { world } = await summarizedBackup();
  world.history.store.objects.delete(world.history.segments()[200] ?? '');
  const at = (minute: number) =>
    choiceOf(catalogOf(world), { target: 'Time', time: new Date(atSecond(minute * 60)).toISOString(), copy: '' });
  expect(await at(400)).toEqual({ refusal: 'MomentNotCovered' });
  expect(await at(100)).toHaveProperty('base');
});

test('a history whose segments were deleted without its index is gone', async () => {
  const { world } = await summarizedBackup();
  for (const name of world.history.segments()) world.history.store.objects.delete(name);
  expect((await catalogOf(world).listAll()).runs).toEqual([]);
});

test('retention deletes nothing before it has listed each hour', async () => {
  const { world, recorder } = await summarizedBackup();
  await world.advanceMinutes(70, true, recorder);
  let uptimeMs = 0;
  const keeper = new RetentionManager(catalogOf(world), world.task, () => uptimeMs);
  keeper.etcdVersion = world.version;
  const { length } = world.history.segments();
  await keeper.listWhatIsDue(30_000, false);
  uptimeMs += deletionGraceMs;
  await keeper.deleteExpired();
  expect(world.history.segments()).toHaveLength(length);
  await keeper.listWhatIsDue(30_000, true);
  await keeper.deleteExpired();
  expect(world.history.segments().length).toBeLessThan(length);
});

describe('after a rollback of the operator', () => {
  test('segments in a summarized hour are found if later ones follow them', async () => {
    const { world, recorder } = await summarizedBackup();
    await withoutNewHints(world, async () => {
      for (const skewMs of [-5 * hourMs, 0]) {
        recorder.skewMs = skewMs;
        await world.advanceMinutes(2, true, recorder);
      }
    });
    await expectFullList(world);
  });

  test('the summary no longer counts after three hours, and the next upgrade renews it', async () => {
    const { world, recorder } = await summarizedBackup();
    await withoutNewHints(world, async () => {
      await world.advanceMinutes(180, true, recorder);
      recorder.skewMs = -8 * hourMs;
      await world.advanceMinutes(2, true, recorder);
    });
    await expectFullList(world);
    await (await world.recorder()).keeper.listOpenHours();
    await expectFullList(world);
    expect(await listedHours(world)).toBe(4);
  });

  test('hours that its retention has deleted are gone, also the one that it was deleting', async () => {
    const { world } = await summarizedBackup();
    const isGone = (name: string): boolean => /T0[345](\/|$)/.test(name) && !isHint(name);
    for (const name of namesOf(world).filter(isGone)) world.history.store.objects.delete(name);
    for (const name of world.history.segments().slice(0, 10)) world.history.store.objects.delete(name);
    await expectFullList(world);
    expect(await listedHours(world)).toBe(3);
  });
});
