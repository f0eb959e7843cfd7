// The volume of a new member is bound where its Pod finds no node: the whole loop against fakes.
import { expect, test } from '@jest/globals';
import { claims, pods } from '../../../../../src/kube/objects.ts';
import { all, edit, isSettled, settled } from '../../../../support/loop/lifecycle.ts';
import { expectWhole, untilTrue } from '../../../../support/loop/loop-end.ts';
import { at, Ground, Operator } from '../../../../support/loop/loop.ts';

test('the status has the command, and then another new member gets another volume', async () => {
  const ground = new Ground();
  await settled(ground, { size: 3 });
  const before = (await all(ground, pods)).map(({ metadata }) => metadata?.name);
  await edit(ground, { size: 5 });
  const operator = new Operator(ground);
  const firstNew = async () =>
    (await all(ground, pods)).find(
      ({ metadata, status }) => !before.includes(metadata?.name) && status?.containerStatuses !== undefined,
    );
  await untilTrue(ground, operator, async () => (await firstNew()) !== undefined);
  // Its node is drained, and never comes back.
  const { metadata } = (await firstNew()) ?? {};
  const name = metadata?.name ?? '';
  ground.kubelet.break(name, { unschedulable: '5 node(s) had volume node affinity conflict' });
  await ground.others.delete(pods, { ...at, name }, metadata?.uid ?? '');
  const actionNow = async () => (await ground.cluster()).status?.plan?.action ?? '';
  await untilTrue(ground, operator, async () => {
    ground.now += 20_000;
    return (await actionNow()).includes(`delete pvc ${name}`);
  });
  const { metadata: { uid = '' } = {} } = await ground.others.get(claims, { ...at, name });
  await ground.others.delete(claims, { ...at, name }, uid);
  await untilTrue(ground, operator, () => isSettled(ground));
  await expectWhole(ground, 5);
  expect((await ground.cluster()).status?.members?.map((member) => member.name)).not.toContain(name);
});
