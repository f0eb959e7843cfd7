// The status is true where the operator knows little, and does not change with every number.
import { describe, expect, test } from '@jest/globals';
import type { MemberStatus } from '../../../../../src/crd/schema/etcdcluster.ts';
import { fromHex } from '../../../../../src/etcd/endpoint.ts';
import { claimKind } from '../../../../../src/kube/objects.ts';
import { editSpec } from '../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const status = async (env: TestEnv) => (await env.cluster()).status;
const condition = async (env: TestEnv, type: string) =>
  (await status(env))?.conditions?.find((each) => each.type === type);

async function settledAt(size: number): Promise<{ env: TestEnv; operator: TestOperator; names: readonly string[] }> {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(size);
  await untilSettled(env, operator);
  const names = ((await status(env))?.members ?? []).map((m) => m.name);
  return { env, operator, names };
}

test('UpToDate is Unknown while only the operator cannot reach the members', async () => {
  const { env, operator, names } = await settledAt(3);
  for (const name of names) env.etcd.cutOff(env.kubelet.addressOf(name));
  await operator.pass();
  expect(await condition(env, 'Available')).toMatchObject({ status: 'Unknown' });
  expect(await condition(env, 'UpToDate')).toMatchObject({ status: 'Unknown', reason: 'MembershipUnknown' });
});

test('objects of a member that another tool removed do not make the cluster Degraded', async () => {
  const { env, operator, names } = await settledAt(3);
  const members = (await status(env))?.members ?? [];
  const gone = members.filter((m) => m.leader !== true)[0]?.id ?? '';
  const host = members.filter((m) => m.leader === true).map((m) => env.kubelet.addressOf(m.name))[0] ?? '';
  await env.etcd.removeMember({ host, serverName: host }, fromHex(gone));
  await env.moves();
  await reconcileUntil(env, operator, async () => (await status(env))?.size === 3);
  await operator.pass();
  expect((await status(env))?.members).toHaveLength(names.length);
  expect(await condition(env, 'Degraded')).toMatchObject({ status: 'False' });
});

describe('a learner that catches up', () => {
  const addressOf = async (env: TestEnv, is: (m: MemberStatus) => boolean): Promise<string> => {
    const [found] = ((await status(env))?.members ?? []).filter(is).map((m) => m.name);
    return env.kubelet.addressOf(found ?? '');
  };
  const learner = (m: MemberStatus) => m.role === 'learner';

  test('has round numbers in the status, so the operator does not write its progress at every look', async () => {
    const { env, operator } = await settledAt(1);
    await env.resize(3);
    await reconcileUntil(env, operator, async () => (await addressOf(env, learner)) !== '');
    env.etcd.holdBack(await addressOf(env, learner), 10_000);
    const host = await addressOf(env, (m) => m.leader === true);
    for (let i = 0; i < 2_400; i += 1) await env.etcd.write({ host, serverName: host }, `more-${String(i)}`);
    const plan = async () => (await status(env))?.plan;
    await reconcileUntil(env, operator, async () => (await plan())?.reason === 'LearnerCatchingUp');
    expect((await plan())?.message).toMatch(/\b2000\b/);
    const before = env.kube.writes.length;
    const looks = 5;
    for (let i = 0; i < looks; i += 1) {
      await env.moves();
      await operator.pass();
    }
    expect(env.kube.writes.length - before).toBeLessThan(looks);
    expect((await plan())?.progress?.unit).toBe('Entries');
  });
});

test('after all Pods are deleted, the plan begins with the outage', async () => {
  const { env, operator } = await settledAt(3);
  await env.deletePods();
  for (const reason of ['WaitingForDeletedPods', 'CreatingPods']) {
    await operator.pass();
    const message = expect.stringMatching(/^The cluster accepts no writes/);
    expect((await status(env))?.plan).toMatchObject({ reason, message });
    await env.moves();
  }
});

test('an invalid spec does not hide a lost quorum', async () => {
  const { env, operator, names } = await settledAt(3);
  await editSpec(env, { maintenance: { windows: [{ schedule: '0 0 30 2 *', duration: '1h' }] } });
  await env.deletePods();
  await env.moves();
  for (const name of names.slice(1)) env.others.remove(claimKind, { ...at, name });
  await reconcileUntil(env, operator, async () => (await status(env))?.plan?.reason === 'InvalidSpec');
  await operator.pass();
  expect((await status(env))?.plan).toMatchObject({
    message: expect.stringMatching(/quorum is lost.*spec is invalid/),
    next: expect.stringContaining('recovery'),
  });
});
