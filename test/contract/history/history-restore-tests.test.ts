/**
 * A trial replays the last hours of a history into a real etcd, and compares the hashes on the way.
 *
 * @level full
 * @builds etcd-3.6
 */
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { realEtcd, type RealTestEnv } from '../../support/environments/etcd.ts';
import { ManualHistory, restoreAsPod } from '../../support/environments/manual-history.ts';
import { Recording } from '../../support/environments/recording.ts';

let env: RealTestEnv;
beforeAll(async () => {
  env = await realEtcd('3.6');
});
afterAll(() => env.close());

const hourSeconds = 3600;

/** Four snapshots, two hours apart, with a write behind each of the first three. A hash follows the second write. */
async function sixHours(name: string, error: number) {
  const source = new ManualHistory(env, name);
  await source.start();
  const manifests = [await source.snapshot()];
  for (const key of ['a', 'b', 'c']) {
    await source.put(key);
    if (key === 'b') await source.hash(error);
    await source.flushSegment();
    await source.put(`${key}, again`);
    await source.flushSegment();
    source.second += 2 * hourSeconds;
    manifests.push(await source.snapshot());
  }
  const replay = async (hours: number) => {
    const asked = { replay: { target: 'Newest', trialMs: hours * hourSeconds * 1000 } } as const;
    return (await restoreAsPod(env, '3.6', source.store, asked)).answer;
  };
  return { source, manifests, replay };
}

test('a trial begins with a snapshot from before its hours, or with the oldest one, and compares the hash', async () => {
  const { manifests, replay } = await sixHours('good', 0);
  const reached = { revision: '7', comparedRevision: '4' };
  expect(await replay(3)).toMatchObject({ manifestName: manifests[1], reached });
  expect(await replay(24)).toMatchObject({ manifestName: manifests[0], reached });
});

test('a hash from before the first replayed write counts as no comparison', async () => {
  const source = new ManualHistory(env, 'early');
  await source.start();
  await source.snapshot();
  await source.hash();
  await source.put('a');
  await source.flushSegment();
  const { answer } = await restoreAsPod(env, '3.6', source.store, { replay: { target: 'Newest', trialMs: 1000 } });
  expect(answer).toMatchObject({ reached: { revision: '2' } });
  expect(answer).not.toHaveProperty('reached.comparedRevision');
});

test('a trial finds a wrong hash and a damaged segment that a restore of the newest moment never reads', async () => {
  const { source, replay } = await sixHours('bad', 1);
  const newest = await restoreAsPod(env, '3.6', source.store, { replay: { target: 'Newest' } });
  expect(newest.answer).toMatchObject({ reached: { revision: '7' } });
  await expect(replay(3)).rejects.toMatchObject({ reason: 'VerificationFailed' });
  const segments = [...source.store.objects].filter(([name]) => name.includes('_history/') && name.endsWith('.zst'));
  segments[5]?.[1].fill(0, 5, 9);
  await expect(replay(3)).rejects.toMatchObject({ reason: 'SnapshotDamaged' });
});

test('a young recorder follows the hash of the empty database with one of the first writes', async () => {
  await using recording = await Recording.open('3.6');
  await recording.startMembers();
  const pace = { lookMs: 50, firstHashMs: 0, hashMs: hourSeconds * 1000, lineMs: 50, listMs: 100, againMs: 50 };
  recording.record({}, { pace });
  await recording.takeBase();
  const revision = await recording.put('first');
  await recording.until(async () =>
    expect((await recording.entries()).entries).toContainEqual(
      expect.objectContaining({ hash: expect.objectContaining({ revision }) }),
    ),
  );
});
