// Members lose their data during a switch: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { fenceRolePrefix } from '../../../../../src/etcd/auth.ts';
import { claimKind, podKind, serviceKind } from '../../../../../src/kube/objects.ts';
import { deleteNamed, runReconciles, statusIn, untilReason } from '../../../../support/loop/standbys.ts';
import { sourceLabels } from '../../../../support/fakes/switch.ts';
import { clusterOf, deleteCluster } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestOperator, type TestEnv } from '../../../../support/loop/loop.ts';
import { requestSwitch, sourceRef, readyStandbyTestEnv } from '../../../../support/loop/ready-standby.ts';

/** `Slow`: the feeder has the order TakeOver, and no member leads. `Promoted`: clients were let in. */
async function switching(upTo: 'Fenced' | 'Slow' | 'Promoted') {
  const ground = await readyStandbyTestEnv();
  await requestSwitch(ground);
  ground.feeders.switch.isSlow = upTo === 'Slow';
  const operator = new TestOperator(ground);
  const phase = upTo === 'Fenced' ? 'Fencing' : 'TakingOver';
  for (let left = 5; left > 0 && (await statusIn(ground)).standby?.phase !== phase; left -= 1) await operator.pass();
  ground.feeders.switch.isSlow = false;
  const { standby, bootstrap } = await statusIn(ground);
  expect([standby?.phase, ground.feeders.switch.isPromoted]).toEqual([phase, upTo === 'Promoted']);
  return { ground, operator: new TestOperator(ground), names: bootstrap?.members ?? [] };
}

async function lose(ground: TestEnv, names: readonly string[], feeder: 'ends' | 'runs'): Promise<void> {
  for (const name of names) {
    ground.others.remove(claimKind, { ...at, name });
    ground.others.remove(podKind, { ...at, name });
  }
  if (feeder === 'ends') await deleteNamed(ground, podKind, 'shop-feeder-1');
  await ground.moves();
}

const untilComplete = (ground: TestEnv, operator: TestOperator) =>
  reconcileUntil(ground, operator, async () => (await statusIn(ground)).switch?.completionTime !== undefined);

describe.each(['ends', 'runs'] as const)('the feeder %s', (feeder) => {
  test.each(['Slow', 'Promoted'] as const)('two members take over, and the third is replaced (%s)', async (upTo) => {
    const { ground, operator, names } = await switching(upTo);
    await lose(ground, names.slice(0, 1), feeder);
    await untilComplete(ground, operator);
    await untilSettled(ground, operator);
    expect(ground.feeders.switch).toMatchObject({ isFenced: true, isPromoted: true, violations: [] });
    await expectCompleteCluster(ground, 3);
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
    await deleteCluster(ground, 'Background');
    await runReconciles(ground, operator, 10);
    expect((await statusIn(ground)).plan?.action).toContain(`etcdctl role delete ${fenceRolePrefix}${clusterID}`);
    expect([
      ground.feeders.orders.slice(length),
      (await ground.others.get(serviceKind, sourceRef)).spec?.selector,
    ]).toEqual([[], sourceLabels]);
    ground.feeders.source = { ...ground.feeders.source, fencedFor: [] };
    await reconcileUntil(ground, operator, async () => (await clusterOf(ground)) === undefined);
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
  await deleteNamed(ground, podKind, name);
  await deleteNamed(ground, podKind, 'shop-feeder-1');
  const isAdvised = async () => (await statusIn(ground)).plan?.action?.includes(`pvc/${name}`) === true;
  await reconcileUntil(ground, operator, isAdvised);
  expect(ground.feeders.switch.isPromoted).toBe(false);
  await lose(ground, [name], 'runs');
  await untilComplete(ground, operator);
});

test('each plan names the refusal while neither a feeder nor a member gets a Pod', async () => {
  const { ground, operator, names } = await switching('Slow');
  for (const name of ['shop-feeder-1', ...names.slice(0, 1)]) ground.others.remove(podKind, { ...at, name });
  ground.kube.forbid('create', 'Pod');
  await runReconciles(ground, operator, 3);
  for (let count = 0; count < 4; count += 1) {
    await operator.pass();
    expect((await statusIn(ground)).plan?.message).toContain('create Pod');
  }
});
