// Members lose their data during a switch: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { fenceRoles } from '../../../../../src/etcd/auth.ts';
import { claims, pods, services } from '../../../../../src/kube/objects.ts';
import { deleteNamed, passes, statusIn, untilReason } from '../../../../support/loop/copies.ts';
import { oldLabels } from '../../../../support/fakes/switch.ts';
import { clusterOf, remove } from '../../../../support/loop/lifecycle.ts';
import { expectWhole, untilSettled, untilTrue } from '../../../../support/loop/loop-end.ts';
import { at, Operator, type Ground } from '../../../../support/loop/loop.ts';
import { askSwitch, old, ready } from '../../../../support/loop/ready-copy.ts';

/** `Slow`: the feeder has the order TakeOver, and no member leads. `Promoted`: clients were let in. */
async function switching(upTo: 'Fenced' | 'Slow' | 'Promoted') {
  const ground = await ready();
  await askSwitch(ground);
  ground.feeders.switch.isSlow = upTo === 'Slow';
  const [operator, phase] = [new Operator(ground), upTo === 'Fenced' ? 'Fencing' : 'TakingOver'];
  for (let left = 5; left > 0 && (await statusIn(ground)).standby?.phase !== phase; left -= 1) await operator.pass();
  ground.feeders.switch.isSlow = false;
  const { standby, bootstrap } = await statusIn(ground);
  expect([standby?.phase, ground.feeders.switch.isPromoted]).toEqual([phase, upTo === 'Promoted']);
  return { ground, operator: new Operator(ground), names: bootstrap?.members ?? [] };
}

async function lose(ground: Ground, names: readonly string[], feeder: 'ends' | 'runs'): Promise<void> {
  for (const name of names) {
    ground.others.remove(claims, { ...at, name });
    ground.others.remove(pods, { ...at, name });
  }
  if (feeder === 'ends') await deleteNamed(ground, pods, 'shop-feeder-1');
  await ground.moves();
}

const untilComplete = (ground: Ground, operator: Operator) =>
  untilTrue(ground, operator, async () => (await statusIn(ground)).switch?.completionTime !== undefined);

describe.each(['ends', 'runs'] as const)('the feeder %s', (feeder) => {
  test.each(['Slow', 'Promoted'] as const)('two members take over, and the third is replaced (%s)', async (upTo) => {
    const { ground, operator, names } = await switching(upTo);
    await lose(ground, names.slice(0, 1), feeder);
    await untilComplete(ground, operator);
    await untilSettled(ground, operator);
    expect(ground.feeders.switch).toMatchObject({ isFenced: true, isPromoted: true, violations: [] });
    await expectWhole(ground, 3);
  });

  test.each([1, 3])('the switch is taken back if %i members are lost behind the fence', async (count) => {
    const { ground, operator, names } = await switching('Fenced');
    await lose(ground, names.slice(0, count), feeder);
    await untilComplete(ground, operator);
    expect(ground.feeders.switch).toMatchObject({ isFenced: false, isPromoted: false, violations: [] });
    await untilReason(ground, operator, 'Following');
  });

  test.each([2, 3])('without %i members, a person ends the fence, and a deletion waits for that', async (count) => {
    const { ground, operator, names } = await switching('Slow');
    const { clusterID = '' } = await statusIn(ground);
    ground.feeders.source = { ...ground.feeders.source, fencedFor: [clusterID] };
    await lose(ground, names.slice(0, count), feeder);
    const { length } = ground.feeders.orders;
    await untilReason(ground, operator, 'TakeoverFailed');
    await remove(ground, 'Background');
    await passes(ground, operator, 10);
    expect((await statusIn(ground)).plan?.action).toContain(`etcdctl role delete ${fenceRoles}${clusterID}`);
    expect([ground.feeders.orders.slice(length), (await ground.others.get(services, old)).spec?.selector]).toEqual([
      [],
      oldLabels,
    ]);
    ground.feeders.source = { ...ground.feeders.source, fencedFor: [] };
    await untilTrue(ground, operator, async () => (await clusterOf(ground)) === undefined);
  });

  test('after clients were let in, the loss of most members is a lost quorum, and no way back', async () => {
    const { ground, operator, names } = await switching('Promoted');
    await lose(ground, names.slice(0, 2), feeder);
    await untilReason(ground, operator, 'QuorumLost');
    expect((await statusIn(ground)).quorumLoss?.survivors).toMatchObject([{ name: names[2] }]);
  });
});

test('a member that does not start is awaited, and the status names the PVC to delete', async () => {
  const { ground, operator, names } = await switching('Slow');
  const [name = ''] = names;
  ground.kubelet.break(name);
  await deleteNamed(ground, pods, name);
  await deleteNamed(ground, pods, 'shop-feeder-1');
  const isAdvised = async () => (await statusIn(ground)).plan?.action?.includes(`pvc/${name}`) === true;
  await untilTrue(ground, operator, isAdvised);
  expect(ground.feeders.switch.isPromoted).toBe(false);
  await lose(ground, [name], 'runs');
  await untilComplete(ground, operator);
});
