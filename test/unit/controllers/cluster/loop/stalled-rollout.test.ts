// A change of the spec that no member can start with stops at the first one. Meanwhile, repairs of the others continue.
import { expect, test } from '@jest/globals';
import { pods } from '../../../../../src/kube/objects.ts';
import { all, edit, settled } from '../../../../support/loop/lifecycle.ts';
import { untilTrue } from '../../../../support/loop/loop-end.ts';
import { Ground, Operator, type Around } from '../../../../support/loop/loop.ts';

/** Members that restart cannot start with their new spec. */
function refusingNewPods(ground: Ground): Around {
  const refused = { reason: 'CreateContainerConfigError', message: 'image will run as root' };
  return async (write, go) => {
    const { step, members = [] } = (await ground.cluster()).status ?? {};
    const restarting = members.find(({ name }) => name === step?.target);
    if (write.endsWith(' Pod') && restarting !== undefined) ground.kubelet.break(restarting.name, refused);
    return go();
  };
}

test('a full database accepts writes again', async () => {
  const ground = new Ground();
  await settled(ground, { size: 3 });
  const statusNow = async () => (await ground.cluster()).status;
  const reasonNow = async () => (await statusNow())?.plan?.reason;
  const running = await all(ground, pods);
  const operator = new Operator(ground, refusingNewPods(ground));
  await edit(ground, { pod: { containerSecurityContext: { runAsUser: 0 } } });
  await untilTrue(ground, operator, async () => (await reasonNow()) === 'RolloutStalled');
  const healthy = ((await statusNow())?.members ?? []).filter((member) => member.healthy).map(({ name }) => name);
  expect(healthy).toHaveLength(2);
  const serving = running.filter(({ metadata }) => healthy.includes(metadata?.name ?? ''));
  for (const { status } of serving) ground.etcd.bloat(status?.podIP ?? '');
  await untilTrue(ground, operator, async () => (await statusNow())?.alarms !== undefined);
  await untilTrue(ground, operator, async () => (await statusNow())?.alarms === undefined);
  expect(await reasonNow()).toBe('RolloutStalled');
});
