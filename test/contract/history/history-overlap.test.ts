/**
 * Real recorders that overlap or have a wrong clock, and a store that loses its bases.
 *
 * @level core
 * @builds etcd-3.6
 */
import { afterEach, expect, jest, test } from '@jest/globals';
import { failureAnswer } from '../../../src/agent/failure.ts';
import { readHistoryEntries } from '../../../src/agent/history/reader.ts';
import { chooseRestore } from '../../../src/agent/replay/choose.ts';
import type { ReplayTarget } from '../../../src/agent/protocol/replay-task.ts';
import { StoreError } from '../../../src/errors.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { flattenBatches } from '../../support/builders/histories.ts';
import { MemoryStore } from '../../support/fakes/memory-store.ts';
import { withFaults } from '../../support/fakes/store-faults.ts';
import { Recording } from '../../support/environments/recording.ts';

afterEach(() => void jest.restoreAllMocks());

/** The revision that a restore reaches, or the reason of its refusal. */
async function restored({ catalog }: Recording, target: ReplayTarget): Promise<bigint | string> {
  try {
    const { snapshot, restorePlan } = chooseRestore(await catalog.listAll(), { ...target, copy: '' });
    const after = BigInt(snapshot.manifest.revision);
    const entries =
      restorePlan === undefined
        ? []
        : await flattenBatches(readHistoryEntries(catalog, { ...restorePlan, after, identities: '' }));
    return entries.at(-1)?.revision ?? after;
  } catch (error) {
    return JSON.stringify(failureAnswer(error));
  }
}

const now = (): ReplayTarget => ({ target: 'Time', time: new Date().toISOString() });

/** The history has a segment behind this moment. */
async function passed(recording: Recording): Promise<bigint> {
  const time = Date.now();
  await recording.until(() => Date.now() > time + 1);
  const revision = await recording.put('later');
  await recording.waitUntilStored();
  await recording.until(() => Date.parse(recording.state?.until ?? '') > time);
  return revision;
}

test.each([1, 27 * 24])('after one start with a clock %i h ahead, restores are exact or refused', async (hours) => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.put('before');
  await recording.waitUntilStored();
  await recording.stop();
  const real = Date.now.bind(Date);
  const clock = jest.spyOn(Date, 'now').mockImplementation(() => real() + hours * 3_600_000);
  recording.record();
  await recording.waitUntilStored();
  await recording.put('meanwhile');
  const meanwhile = now();
  await recording.waitUntilStored();
  await recording.stop();
  clock.mockRestore();

  recording.record();
  await recording.waitUntilStored();
  const revision = await recording.put('afterwards');
  await recording.waitUntilStored();
  await recording.until(() => recording.state?.revision === String(revision));
  const afterwards = now();
  const last = await passed(recording);
  expect(await restored(recording, afterwards)).toBe(revision);
  expect(await restored(recording, meanwhile)).toContain('wrong clock');
  expect(await restored(recording, { target: 'Newest' })).toBe(last);
  expect(Date.parse(recording.state?.until ?? '')).toBeLessThanOrEqual(Date.now());
  expect(recording.state).toMatchObject({ interruptions: [], late: [expect.anything()] });
});

test('a recorder that returns from a lost node hides no later write', async () => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.stop();
  // The stale recorder knows the store as it is now, and has its own copy until it has ended.
  const stale = new MemoryStore();
  for (const { name } of await recording.store.list('')) await stale.write(name, recording.store.read(name));
  stale.changes.length = 0;
  recording.record();
  for (const key of ['a', 'b']) await recording.put(key);
  const compacted = await recording.put('c');
  await recording.waitUntilStored();
  await recording.stop();
  await recording.env.compact(recording.first, compacted);
  recording.record({}, { store: stale });
  await recording.until(() => recording.state?.interruptions.length === 1);
  await recording.stop();

  recording.record();
  const last = await passed(recording);
  await recording.stop();
  for (const name of stale.changes.map((change) => change.replace('write ', '')))
    await recording.store.write(name, stale.read(name));
  expect(await restored(recording, { target: 'Newest' })).toBe(last);
  recording.record();
  await recording.waitUntilStored();
  expect(recording.state).toMatchObject({ interruptions: [], revision: String(last) });
});

test('a recorder whose bases are deleted asks for a later snapshot, and names none as stored', async () => {
  await using recording = await Recording.startWithBase('3.6');
  const before = recording.storedIDs;
  const time = Date.now();
  for (const { name } of await recording.store.list('')) if (name.endsWith('.db')) await recording.store.delete(name);
  await recording.until(() => recording.state?.needsBaseSince !== undefined);
  expect(Date.parse(recording.state?.needsBaseSince ?? '')).toBeGreaterThanOrEqual(time);
  expect([before, recording.storedIDs]).toEqual([[expect.any(String)], []]);
});

test('a new recorder reports its newest write before it has listed the history', async () => {
  await using recording = await Recording.startWithBase('3.6');
  await recording.stop();
  const { store, catalog } = recording;
  const listed = Promise.withResolvers<void>();
  const list = async (prefix: string) => {
    if (prefix === catalog.snapshotFolder) await listed.promise;
    return store.list(prefix);
  };
  recording.record({}, { store: { ...withFaults(store, {}), list } });
  await recording.put('after');
  const written = Date.now();
  await recording.until(() => Date.parse(recording.state?.resumedCompleteTime ?? '') > written);
  expect(recording.state?.completeTime).toBeUndefined();
  listed.resolve();
  await recording.until(() => recording.state?.from !== undefined);
  expect(recording.state?.resumedCompleteTime).toBeUndefined();
});

test('a snapshot whose agent starts before the recorder is its base', async () => {
  await using recording = await Recording.open('3.6');
  await recording.startMembers();
  const startTime = rfc3339(Date.now() - 60_000);
  const taking = recording.snapshot(recording.first, { startTime, earliestTime: startTime, waitsForRecorder: true });
  await recording.put('before');
  recording.record();
  const manifest = await taking;
  const last = await recording.put('after');
  await recording.waitUntilStored();
  await recording.until(() => recording.state?.newestBase?.manifest === manifest);
  expect(await restored(recording, { target: 'Newest' })).toBe(last);
});

test('a new history asks for a base from its beginning on, so that one which is being taken counts', async () => {
  await using recording = await Recording.open('3.6');
  await recording.startMembers();
  recording.record();
  await recording.until(() => recording.state?.needsBaseSince !== undefined);
  const [range] = await recording.recoveryWindows();
  expect(Date.parse(recording.state?.needsBaseSince ?? '')).toBe(range?.part.begin);
});

test('a recorder that cannot read the manifests says so', async () => {
  await using recording = await Recording.open('3.6');
  await recording.startMembers();
  await recording.snapshot();
  const { store } = recording;
  const read = store.read.bind(store);
  store.read = (name) => {
    if (name.endsWith('Z.json')) throw new StoreError('Refused', 'Access Denied');
    return read(name);
  };
  recording.record();
  await recording.until(() => recording.state?.needsBaseSince !== undefined);
  await recording.waitUntilStored();
  expect(recording.state?.trouble).toEqual({
    reason: 'StoreRefused',
    message: expect.stringContaining('Access Denied'),
  });
});
