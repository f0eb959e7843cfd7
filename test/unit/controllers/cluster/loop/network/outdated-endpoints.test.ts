// Kubernetes cannot update the EndpointSlices of the client Service. Clients keep a member, and the status says why.
import { expect, test } from '@jest/globals';
import { availableConditionOf } from '../../../../../../src/crd/helpers/recovery.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { compactTwice, corruptDisk } from '../../../../../support/loop/corrupt.ts';
import { createSettled, editSpec, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const settled = new TestEnv();
await createSettled(settled, { size: 3 });
const firstPods = await uidsOf(settled, podKind);
const edit = { etcd: { snapshotCount: 20_000 } };

function begin() {
  const env = new TestEnv(settled);
  const operator = new TestOperator(env, undefined, { hears: true });
  env.kube.holdEndpoints();
  /** Reconciles for so long, and resolves to the status. */
  async function after(seconds: number) {
    for (const end = env.now + seconds * 1000; env.now < end; env.now += seconds > 60 ? 6_000 : 0) {
      await operator.pass();
      await env.moves();
    }
    return (await env.cluster()).status;
  }
  const oldPods = async () => (await uidsOf(env, podKind)).filter((uid) => firstPods.includes(uid));
  return { env, operator, after, oldPods };
}

test('a rollout stops after the first member, and continues when Kubernetes has caught up', async () => {
  const { env, operator, after, oldPods } = begin();
  await editSpec(env, edit);
  const status = await after(480);
  expect(await oldPods()).toHaveLength(2);
  expect(status).toMatchObject({ membersReady: '2/3', plan: { kind: 'Stalled', reason: 'MemberNotReady' } });
  expect(status?.members?.flatMap(({ heldBackBy }) => heldBackBy ?? [])).toEqual(['EndpointSlices']);
  expect(status?.plan?.action).toContain('kubectl -n prod annotate service shop-client');
  expect(JSON.stringify([status, operator.events])).not.toMatch(/revert|RolloutStalled/);
  expect(availableConditionOf(status)?.status).toBe('True');

  env.kube.letEndpointsGo();
  await untilSettled(env, operator);
  expect(await oldPods()).toEqual([]);
});

test('without any endpoint the cluster is not Available, and no member restarts for it', async () => {
  const { env, operator, after } = begin();
  await env.deletePods();
  expect(availableConditionOf(await after(30))?.status).toBe('True');
  const pods = await uidsOf(env, podKind);
  expect(availableConditionOf(await after(30))).toMatchObject({ status: 'False', reason: 'NoReadyMember' });
  await editSpec(env, edit);
  expect(await after(400)).toMatchObject({ membersReady: '0/3', plan: { reason: 'MemberNotReady' } });
  expect(await uidsOf(env, podKind)).toEqual(pods);

  env.kube.letEndpointsGo();
  await untilSettled(env, operator);
  expect((await env.cluster()).status?.phase).toBe('Healthy');
});

test('a member that has lost its data is replaced all the same', async () => {
  const { env, after } = begin();
  await env.deletePods();
  const lost = { ...at, name: (await after(60))?.members?.[0]?.name ?? '' };
  env.others.remove(claimKind, lost);
  env.others.remove(podKind, lost);
  expect((await after(240))?.members?.map(({ name }) => name)).not.toContain(lost.name);
  await expectCompleteCluster(env, 3);
});

test('so is a member whose data differs', async () => {
  const { env, operator, after } = begin();
  await env.deletePods();
  const corrupt = (await after(60))?.members?.find(({ leader }) => leader !== true)?.name ?? '';
  await corruptDisk(env, corrupt);
  await compactTwice(env, operator);
  expect((await after(240))?.members?.map(({ name }) => name)).not.toContain(corrupt);
});

test('an only member stays until its replacement is an endpoint', async () => {
  const { env, operator, after, oldPods } = begin();
  await editSpec(env, { size: 1 });
  await untilSettled(env, operator);
  await editSpec(env, edit);
  await after(240);
  expect(await oldPods()).toHaveLength(1);

  env.kube.letEndpointsGo();
  await untilSettled(env, operator);
  expect(await oldPods()).toEqual([]);
});

test.each<[string, (env: TestEnv) => void]>([
  ['is forbidden', ({ kube }) => kube.forbid('list', 'EndpointSlice')],
  [
    'fails',
    ({ kube }) => {
      for (let n = 0; n < 500; n += 1) kube.fail({ error: new KubeError('Unavailable', ''), kind: 'EndpointSlice' });
    },
  ],
])('a read that %s holds back nothing', async (_, breakReads) => {
  const { env, operator, after, oldPods } = begin();
  breakReads(env);
  await editSpec(env, edit);
  expect((await after(300))?.phase).toBe('Healthy');
  expect(await oldPods()).toEqual([]);
  expect(operator.errors).toEqual([]);
});

test.each([true, false])('an idle cluster does not read them again; permitted: %s', async (isPermitted) => {
  const { env, operator } = begin();
  if (!isPermitted) env.kube.forbid('list', 'EndpointSlice');
  for (let n = 0; n < 3; n += 1) await operator.pass();
  env.kube.used.clear();
  // Shorter than the time after which volumes are read again, and with them everything.
  for (const end = env.now + 50_000; env.now < end; env.now += 5_000) await operator.pass();
  expect([...env.kube.used]).not.toContain('list EndpointSlice');
});
