// The volume of a new member is bound where its Pod finds no node: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

test('the status has the command, and then another new member gets another volume', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 3 });
  const before = (await listAll(env, podKind)).map(({ metadata }) => metadata?.name);
  await editSpec(env, { size: 5 });
  const operator = new TestOperator(env);
  const firstNew = async () =>
    (await listAll(env, podKind)).find(
      ({ metadata, status }) => !before.includes(metadata?.name) && status?.containerStatuses !== undefined,
    );
  await reconcileUntil(env, operator, async () => (await firstNew()) !== undefined);
  // Its node is drained, and never comes back.
  const { metadata } = (await firstNew()) ?? {};
  const name = metadata?.name ?? '';
  env.kubelet.break(name, { unschedulable: '5 node(s) had volume node affinity conflict' });
  await env.others.delete(podKind, { ...at, name }, metadata?.uid ?? '');
  const actionNow = async () => (await env.cluster()).status?.plan?.action ?? '';
  await reconcileUntil(env, operator, async () => {
    env.now += 20_000;
    return (await actionNow()).includes(`delete pvc ${name}`);
  });
  const { metadata: { uid = '' } = {} } = await env.others.get(claimKind, { ...at, name });
  await env.others.delete(claimKind, { ...at, name }, uid);
  await reconcileUntil(env, operator, () => isSettled(env));
  await expectCompleteCluster(env, 5);
  expect((await env.cluster()).status?.members?.map((member) => member.name)).not.toContain(name);
});
