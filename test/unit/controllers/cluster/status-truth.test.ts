// The status is true where the operator knows little, and does not change with every number.
import { describe, expect, test } from '@jest/globals';
import type { MemberStatus } from '../../../../src/crd/schema/etcdcluster.ts';
import { fromHex } from '../../../../src/etcd/endpoint.ts';
import { untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../support/loop/loop.ts';

const status = async (ground: TestEnv) => (await ground.cluster()).status;
const condition = async (ground: TestEnv, type: string) =>
  (await status(ground))?.conditions?.find((each) => each.type === type);

async function settledAt(size: number): Promise<{ ground: TestEnv; operator: TestOperator; names: readonly string[] }> {
  const ground = new TestEnv();
  const operator = new TestOperator(ground);
  await ground.create(size);
  await untilSettled(ground, operator);
  const names = ((await status(ground))?.members ?? []).map((m) => m.name);
  return { ground, operator, names };
}

test('UpToDate is Unknown while only the operator cannot reach the members', async () => {
  const { ground, operator, names } = await settledAt(3);
  for (const name of names) ground.etcd.cutOff(ground.kubelet.addressOf(name));
  await operator.pass();
  expect(await condition(ground, 'Available')).toMatchObject({ status: 'Unknown' });
  expect(await condition(ground, 'UpToDate')).toMatchObject({ status: 'Unknown', reason: 'MembershipUnknown' });
});

test('objects of a member that another tool removed do not make the cluster Degraded', async () => {
  const { ground, operator, names } = await settledAt(3);
  const members = (await status(ground))?.members ?? [];
  const gone = members.filter((m) => m.leader !== true)[0]?.id ?? '';
  const host = members.filter((m) => m.leader === true).map((m) => ground.kubelet.addressOf(m.name))[0] ?? '';
  await ground.etcd.removeMember({ host, serverName: host }, fromHex(gone));
  await ground.moves();
  await reconcileUntil(ground, operator, async () => (await status(ground))?.size === 3);
  await operator.pass();
  expect((await status(ground))?.members).toHaveLength(names.length);
  expect(await condition(ground, 'Degraded')).toMatchObject({ status: 'False' });
});

describe('a learner that catches up', () => {
  const addressOf = async (ground: TestEnv, is: (m: MemberStatus) => boolean): Promise<string> => {
    const [found] = ((await status(ground))?.members ?? []).filter(is).map((m) => m.name);
    return ground.kubelet.addressOf(found ?? '');
  };
  const learner = (m: MemberStatus) => m.role === 'learner';

  test('has round numbers in the status, so the operator does not write its progress at every look', async () => {
    const { ground, operator } = await settledAt(1);
    await ground.resize(3);
    await reconcileUntil(ground, operator, async () => (await addressOf(ground, learner)) !== '');
    ground.etcd.holdBack(await addressOf(ground, learner), 10_000);
    const host = await addressOf(ground, (m) => m.leader === true);
    for (let i = 0; i < 2_400; i += 1) await ground.etcd.write({ host, serverName: host }, `more-${String(i)}`);
    const plan = async () => (await status(ground))?.plan;
    await reconcileUntil(ground, operator, async () => (await plan())?.reason === 'LearnerCatchingUp');
    expect((await plan())?.message).toMatch(/\b2000\b/);
    const before = ground.kube.writes.length;
    const looks = 5;
    for (let i = 0; i < looks; i += 1) {
      await ground.moves();
      await operator.pass();
    }
    expect(ground.kube.writes.length - before).toBeLessThan(looks);
    expect((await plan())?.progress?.unit).toBe('Entries');
  });
});
