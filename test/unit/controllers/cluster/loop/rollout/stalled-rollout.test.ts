// A change of the spec that no member can start with stops at the first one. Meanwhile, repairs of the others continue.
import { expect, test } from '@jest/globals';
import { podKind } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator, type WriteInterceptor } from '../../../../../support/loop/loop.ts';

/** Members that restart cannot start with their new spec. */
function refusingNewPods(env: TestEnv): WriteInterceptor {
  const refused = { reason: 'CreateContainerConfigError', message: 'image will run as root' };
  return async (write, go) => {
    const { step, members = [] } = (await env.cluster()).status ?? {};
    const restarting = members.find(({ name }) => name === step?.target);
    if (write.endsWith(' Pod') && restarting !== undefined) env.kubelet.break(restarting.name, refused);
    return go();
  };
}

test('a full database accepts writes again', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const statusNow = async () => (await env.cluster()).status;
  const reasonNow = async () => (await statusNow())?.plan?.reason;
  const running = await listAll(env, podKind);
  const operator = new TestOperator(env, refusingNewPods(env));
  await editSpec(env, { pod: { containerSecurityContext: { runAsUser: 0 } } });
  await reconcileUntil(env, operator, async () => (await reasonNow()) === 'RolloutStalled');
  const healthy = ((await statusNow())?.members ?? []).filter((member) => member.healthy).map(({ name }) => name);
  expect(healthy).toHaveLength(2);
  const serving = running.filter(({ metadata }) => healthy.includes(metadata?.name ?? ''));
  for (const { status } of serving) env.etcd.bloat(status?.podIP ?? '');
  await reconcileUntil(env, operator, async () => (await statusNow())?.alarms !== undefined);
  await reconcileUntil(env, operator, async () => (await statusNow())?.alarms === undefined);
  // The last member that was defragmented returns to the client Service.
  await reconcileUntil(env, operator, async () => (await reasonNow()) !== 'UpdatingPods');
  expect(await reasonNow()).toBe('RolloutStalled');
});
