// The data of running members differs: the loop against fakes. Most voters decide, and the others are replaced. Without a majority a person decides.
import { describe, expect, test } from '@jest/globals';
import {
  createOperation,
  withOperations,
  isDone,
  operationOf,
  OperationControllerHarness,
} from '../../../../support/loop/operations.ts';
import { compactTwice, corruptDisk, expectHealed, membersOf } from '../../../../support/loop/corrupt.ts';
import { editSpec, isSettled, createSettled } from '../../../../support/loop/lifecycle.ts';
import { captureInterruptions } from '../../../../support/loop/interruptions.ts';
import { reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const planOf = async (ground: TestEnv) => (await ground.cluster()).status?.plan;
const reasonsOf = async (ground: TestEnv) => {
  const { history = [], plan } = (await ground.cluster()).status ?? {};
  return [plan, ...history].map((each) => each?.reason);
};

async function begun(size = 3): Promise<{ ground: TestEnv; leader: string; followers: readonly string[] }> {
  const ground = new TestEnv();
  await createSettled(ground, { size });
  const members = await membersOf(ground);
  const leader = members.find((m) => m.leader)?.name ?? '';
  return { ground, leader, followers: members.map(({ name }) => name).filter((name) => name !== leader) };
}

const isHealed =
  (ground: TestEnv, ...wrong: readonly string[]) =>
  async (): Promise<boolean> =>
    (await isSettled(ground)) && !(await membersOf(ground)).some(({ name }) => wrong.includes(name));

const idOf = async (ground: TestEnv) => (await ground.cluster()).status?.clusterID ?? '';

describe('a compaction shows it', () => {
  test.each([
    { who: 'a follower', size: 3, wrong: (_: string, [first = '']: readonly string[]) => [first] },
    { who: 'the leader', size: 3, wrong: (leader: string) => [leader] },
    {
      who: 'the leader and another one of five',
      size: 5,
      wrong: (leader: string, [first = '']: readonly string[]) => [leader, first],
    },
  ])('$who has other data than most voters', async ({ size, wrong }) => {
    const { ground, leader, followers } = await begun(size);
    const names = wrong(leader, followers);
    for (const name of names) await corruptDisk(ground, name);
    const operator = new TestOperator(ground);
    await compactTwice(ground, operator);
    await reconcileUntil(ground, operator, isHealed(ground, ...names));
    await expectHealed(ground, size, names);
    expect(operator.errors).toEqual([]);
    expect(await reasonsOf(ground)).toContain('RemovingVoter');
  });

  test('another operator continues after each write', async () => {
    const { ground: whole, leader } = await begun();
    await corruptDisk(whole, leader);
    await compactTwice(whole, new TestOperator(whole));
    // From here on, the note on the PVC has to do.
    const { operator, left } = captureInterruptions(whole, 'after');
    await compactTwice(whole, operator);
    await reconcileUntil(whole, operator, isHealed(whole, leader));
    for (const { ground } of left) {
      const second = new TestOperator(ground);
      await compactTwice(ground, second);
      await reconcileUntil(ground, second, isHealed(ground, leader));
      await expectHealed(ground, 3, [leader]);
    }
  }, 300_000);

  test('with onCorruption: Report, the user decides', async () => {
    const { ground, leader } = await begun();
    await editSpec(ground, { integrity: { onCorruption: 'Report' } });
    await corruptDisk(ground, leader);
    const operator = new TestOperator(ground);
    await compactTwice(ground, operator);
    await reconcileUntil(ground, operator, async () => (await planOf(ground))?.reason === 'Corrupt');
    expect((await membersOf(ground)).map(({ name }) => name)).toContain(leader);
    await editSpec(ground, { integrity: { onCorruption: 'Replace' } });
    await reconcileUntil(ground, operator, isHealed(ground, leader));
    await expectHealed(ground, 3, [leader]);
  });
});

describe('an alarm', () => {
  test('that is false ends', async () => {
    const { ground, followers } = await begun();
    ground.etcd.raiseAlarm(ground.kubelet.addressOf(followers[0] ?? ''), { type: 'CORRUPT' });
    const operator = new TestOperator(ground);
    await reconcileUntil(
      ground,
      operator,
      async () => (await reasonsOf(ground)).includes('FalseAlarm') && isSettled(ground),
    );
    expect((await ground.cluster()).status?.alarms).toBeUndefined();
  });

  test('that names the wrong member does no harm', async () => {
    const { ground, leader, followers } = await begun();
    await corruptDisk(ground, leader);
    const host = ground.kubelet.addressOf(followers[0] ?? '');
    const { memberID } = (await ground.etcd.status({ host, serverName: '' })).header;
    ground.etcd.raiseAlarm(host, { memberID, type: 'CORRUPT' });
    ground.etcd.raiseAlarm(host, { type: 'CORRUPT' });
    await reconcileUntil(ground, new TestOperator(ground), isHealed(ground, leader));
    await expectHealed(ground, 3, [leader]);
    expect(await reasonsOf(ground)).toContain('DisarmingAlarm');
  });
});

test('without a majority nothing changes, until a person has named the wrong members', async () => {
  const { ground, leader, followers } = await begun();
  const [right = '', other = ''] = followers;
  await corruptDisk(ground, leader, 'a value');
  await corruptDisk(ground, other, 'another value');
  const controllers = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
  await compactTwice(ground, controllers);
  await reconcileUntil(ground, controllers, async () => (await planOf(ground))?.reason === 'Corrupt');
  const { integrity, members = [] } = (await ground.cluster()).status ?? {};
  expect([members.length, new Set(integrity?.members?.map(({ hash }) => hash)).size]).toEqual([3, 3]);
  const clusterID = await idOf(ground);
  await createOperation(ground, 'first', { type: 'ReplaceMember', clusterID, member: leader });
  await createOperation(ground, 'second', { type: 'ReplaceMember', clusterID, member: other });
  await reconcileUntil(ground, controllers, async () => (await isDone(ground, 'first')) && isDone(ground, 'second'));
  await reconcileUntil(ground, controllers, isHealed(ground, leader, other));
  await expectHealed(ground, 3, [leader, other]);
  expect((await membersOf(ground)).map(({ name }) => name)).toContain(right);
});

describe('an EtcdOperation', () => {
  test('compares the data now, and has the hash of each member', async () => {
    const { ground, leader, followers } = await begun();
    const controllers = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
    await createOperation(ground, 'now', { type: 'CheckIntegrity' });
    await reconcileUntil(ground, controllers, () => isDone(ground, 'now'));
    const { message = '' } = (await operationOf(ground, 'now'))?.status ?? {};
    expect(message).not.toContain('differ');
    expect(message).toMatch(/(shop-\w+ [0-9a-f]+.*){3}/);
    for (const name of [leader, ...followers]) expect(message).toContain(name);
  });

  test('that finds other data is enough: the member is replaced without a new compaction', async () => {
    const { ground, followers } = await begun();
    const [wrong = ''] = followers;
    await corruptDisk(ground, wrong);
    await createOperation(ground, 'now', { type: 'CheckIntegrity' });
    await reconcileUntil(
      ground,
      withOperations(new TestOperator(ground), new OperationControllerHarness(ground)),
      isHealed(ground, wrong),
    );
    expect((await operationOf(ground, 'now'))?.status?.message).toContain('differ');
    await expectHealed(ground, 3, [wrong]);
  });

  test.each([{ size: 1 }, { size: 3 }])('replaces a healthy member of $size', async ({ size }) => {
    const { ground, leader } = await begun(size);
    const controllers = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
    await createOperation(ground, 'now', { type: 'ReplaceMember', clusterID: await idOf(ground), member: leader });
    await reconcileUntil(ground, controllers, async () => (await isDone(ground, 'now')) && isSettled(ground));
    expect((await membersOf(ground)).map(({ name }) => name)).not.toContain(leader);
    expect([(await membersOf(ground)).length, ground.etcd.violations, ground.etcd.missingWrites()]).toEqual([
      size,
      [],
      [],
    ]);
  });

  test('that cannot begin is refused for good', async () => {
    const { ground, leader } = await begun();
    const controllers = withOperations(new TestOperator(ground), new OperationControllerHarness(ground));
    await createOperation(ground, 'now', { type: 'ReplaceMember', clusterID: 'beef', member: leader });
    await reconcileUntil(
      ground,
      controllers,
      async () => (await operationOf(ground, 'now'))?.status?.result === 'Refused',
    );
    await reconcileUntil(ground, controllers, () => isSettled(ground));
    expect((await membersOf(ground)).map(({ name }) => name)).toContain(leader);
  });
});
