// Databases that reach their quota: the loop against fakes. The operator stops after each write, and another one continues. The end is always the
// same: etcd accepts writes again, no leader was defragmented, and never two members at once.
import { describe, expect, test } from '@jest/globals';
import { pods, storageClasses } from '../../../../../src/kube/objects.ts';
import { edit, isSettled, settled, uidsOf } from '../../../../support/loop/lifecycle.ts';
import { finishedByAnother } from '../../../../support/loop/left.ts';
import { expectWhole, untilTrue } from '../../../../support/loop/loop-end.ts';
import { at, Ground, Operator } from '../../../../support/loop/loop.ts';
import { ask, both, isDone, operationOf, Operations } from '../../../../support/loop/operations.ts';

const hostsOf = async (ground: Ground): Promise<readonly string[]> =>
  (await ground.others.list(pods, { namespace: at.namespace })).items.map(({ status }) => status?.podIP ?? '');

const mebi = 1024 ** 2;

const alarmsOf = async (ground: Ground) => (await ground.cluster()).status?.alarms;
const reasonOf = async (ground: Ground) => (await ground.cluster()).status?.plan?.reason;

/** Clients write through all members in turn, until etcd refuses. */
async function filled(size: number, full: number): Promise<Ground> {
  const ground = new Ground();
  await settled(ground, { size });
  for (const host of (await hostsOf(ground)).slice(0, full)) ground.etcd.bloat(host);
  for (let i = 0; i <= size; i += 1) await ground.moves();
  return ground;
}

const isCured = async (ground: Ground): Promise<boolean> =>
  (await isSettled(ground)) && (await alarmsOf(ground)) === undefined;

async function accepts(ground: Ground): Promise<void> {
  for (const host of await hostsOf(ground)) await ground.etcd.write({ host, serverName: host }, `after-${host}`);
}

/** `stride`: the operator stops after every so many writes. */
describe.each([
  { size: 1, full: 1, stride: 1 },
  { size: 3, full: 1, stride: 3 },
  { size: 3, full: 2, stride: 3 },
  { size: 3, full: 3, stride: 1 },
])('$full of $size members full', ({ size, full, stride }) => {
  test('etcd accepts writes again, and no Pod restarts', async () => {
    const ground = await filled(size, full);
    const before = await uidsOf(ground, pods);
    const operator = new Operator(ground);
    await untilTrue(ground, operator, () => isCured(ground));
    await accepts(ground);
    await expectWhole(ground, size);
    expect(operator.writes.filter((write) => write === 'defragment')).toHaveLength(full);
    expect([await uidsOf(ground, pods), operator.errors]).toEqual([before, []]);
  });

  test('also if the operator stops after any write', async () => {
    await finishedByAnother(await filled(size, full), stride, {
      go: (ground, operator) => untilTrue(ground, operator, () => isCured(ground)),
      async check(ground, when) {
        await accepts(ground);
        await expectWhole(ground, size, when);
      },
    });
  });
});

test('a member that is silent for long is neither replaced nor restarted', async () => {
  const ground = await filled(3, 3);
  const before = await uidsOf(ground, pods);
  ground.etcd.space.ticks = 20;
  const reasons = new Set<string | undefined>();
  await untilTrue(ground, new Operator(ground), async () => {
    ground.now += 28_000;
    reasons.add(await reasonOf(ground));
    return isCured(ground);
  });
  expect(await uidsOf(ground, pods)).toEqual(before);
  const repairs = ['MemberDown', 'CreatingMembers', 'RecreatingPods', 'RestartingMember', 'RemovingVoter'];
  expect(repairs.filter((reason) => reasons.has(reason))).toEqual([]);
});

test('live keys fill the database: after an edit of the size, etcd accepts writes again', async () => {
  const ground = new Ground();
  const metadata = { name: 'grows' };
  await ground.others.create(storageClasses, { metadata, provisioner: 'test', allowVolumeExpansion: true });
  await settled(ground, { size: 3, storage: { storageClassName: 'grows', size: '8Gi' } });
  const [host = ''] = await hostsOf(ground);
  ground.etcd.fill(host, { live: 3300 * mebi, old: 200 * mebi });
  for (let i = 0; i < 4; i += 1) await ground.moves();
  const operator = new Operator(ground);
  await untilTrue(ground, operator, async () => (await reasonOf(ground)) === 'NoSpace');
  const { status } = await ground.cluster();
  expect(status).toMatchObject({
    phase: 'ActionNeeded',
    neededStorageSize: '14Gi',
    plan: { action: expect.stringContaining('14Gi') },
  });
  await edit(ground, { storage: { size: status?.neededStorageSize } });
  await untilTrue(ground, operator, () => isCured(ground));
  await accepts(ground);
  await expectWhole(ground, 3);
  expect((await ground.cluster()).status).not.toHaveProperty('neededStorageSize');
});

describe('an EtcdOperation', () => {
  test('defragments all members, the leader last, and says so', async () => {
    const ground = new Ground();
    await settled(ground, { size: 3 });
    await ask(ground, 'now', { type: 'Defragment', compact: true });
    const operator = new Operator(ground);
    await untilTrue(ground, both(operator, new Operations(ground)), () => isDone(ground, 'now'));
    expect((await operationOf(ground, 'now'))?.status?.message).toContain('3 of 3');
    expect(operator.writes.filter((write) => write === 'defragment')).toHaveLength(3);
    await expectWhole(ground, 3);
  });

  test('moves leadership', async () => {
    const ground = new Ground();
    await settled(ground, { size: 3 });
    const { members = [], leader } = (await ground.cluster()).status ?? {};
    const next = members.find(({ name }) => name !== leader)?.name ?? '';
    await ask(ground, 'now', { type: 'MoveLeader', member: next });
    await untilTrue(ground, both(new Operator(ground), new Operations(ground)), () => isDone(ground, 'now'));
    expect((await ground.cluster()).status?.leader).toBe(next);
  });

  test('waits while the cluster is paused, and begins afterwards', async () => {
    const ground = new Ground();
    await settled(ground, { size: 3 });
    await edit(ground, { paused: true });
    const controllers = both(new Operator(ground), new Operations(ground));
    await untilTrue(ground, controllers, async () => (await ground.cluster()).status?.phase === 'Paused');
    await ask(ground, 'now', { type: 'Defragment' });
    const result = async () => (await operationOf(ground, 'now'))?.status?.result;
    const defragmented = async () => (await ground.cluster()).status?.members?.[0]?.defragmentedTime;
    await untilTrue(ground, controllers, async () => (await operationOf(ground, 'now'))?.status !== undefined);
    expect([await result(), await defragmented()]).toEqual([undefined, undefined]);
    await edit(ground, { paused: false });
    await untilTrue(ground, controllers, async () => (await result()) === 'Succeeded');
    expect(await defragmented()).toBeDefined();
  });
});
