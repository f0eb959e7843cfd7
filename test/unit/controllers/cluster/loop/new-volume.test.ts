// The volume of a new member is bound where its Pod finds no node: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { claimKind, podKind } from '../../../../../src/kube/objects.ts';
import { listAll, editSpec, isSettled, createSettled } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

test('the status has the command, and then another new member gets another volume', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 3 });
  const before = (await listAll(ground, podKind)).map(({ metadata }) => metadata?.name);
  await editSpec(ground, { size: 5 });
  const operator = new TestOperator(ground);
  const firstNew = async () =>
    (await listAll(ground, podKind)).find(
      ({ metadata, status }) => !before.includes(metadata?.name) && status?.containerStatuses !== undefined,
    );
  await reconcileUntil(ground, operator, async () => (await firstNew()) !== undefined);
  // Its node is drained, and never comes back.
  const { metadata } = (await firstNew()) ?? {};
  const name = metadata?.name ?? '';
  ground.kubelet.break(name, { unschedulable: '5 node(s) had volume node affinity conflict' });
  await ground.others.delete(podKind, { ...at, name }, metadata?.uid ?? '');
  const actionNow = async () => (await ground.cluster()).status?.plan?.action ?? '';
  await reconcileUntil(ground, operator, async () => {
    ground.now += 20_000;
    return (await actionNow()).includes(`delete pvc ${name}`);
  });
  const { metadata: { uid = '' } = {} } = await ground.others.get(claimKind, { ...at, name });
  await ground.others.delete(claimKind, { ...at, name }, uid);
  await reconcileUntil(ground, operator, () => isSettled(ground));
  await expectCompleteCluster(ground, 5);
  expect((await ground.cluster()).status?.members?.map((member) => member.name)).not.toContain(name);
});
