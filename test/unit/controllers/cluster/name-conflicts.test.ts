// Other objects have names that the cluster needs. This holds back only the rules that need the names, and never the repair of members.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { disruptionBudgetKind, claimKind, serviceKind } from '../../../../src/kube/objects.ts';
import { exampleSpec } from './desired/example.ts';
import { untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';

const plan = async (ground: TestEnv) => (await ground.cluster()).status?.plan;

async function settledAt(size: number): Promise<{ ground: TestEnv; operator: TestOperator }> {
  const ground = new TestEnv();
  const operator = new TestOperator(ground);
  await ground.create(size);
  await untilSettled(ground, operator);
  return { ground, operator };
}

test("a user's PodDisruptionBudget with the name of the cluster does not stop the repair of a Pod", async () => {
  const { ground, operator } = await settledAt(1);
  await ground.others.create(disruptionBudgetKind, { metadata: { ...at } });
  await ground.deletePods();
  await reconcileUntil(ground, operator, async () => {
    const { status } = await ground.cluster();
    return status?.readyMembers === 1 && status.plan?.reason === 'NameTaken';
  });
  expect(await plan(ground)).toMatchObject({ kind: 'Stalled' });
  expect(ground.kube.writes.filter((w) => w.kind === 'PodDisruptionBudget')).toEqual([]);
});

describe('a cluster that is created again while the old cluster is being deleted', () => {
  test('waits until the old Pods are deleted, and then starts by itself', async () => {
    const { ground, operator } = await settledAt(1);
    ground.others.remove(etcdClusters, at);
    for (const { metadata } of (await ground.others.list(claimKind, {})).items) {
      ground.others.remove(claimKind, { ...at, name: metadata?.name ?? '' });
    }
    await ground.others.create(etcdClusters, { metadata: { ...at }, spec: exampleSpec({ size: 1 }) });
    await operator.pass();
    expect(await plan(ground)).toMatchObject({ kind: 'Wait', reason: 'WaitingForOldCluster' });
    await ground.moves();
    await untilSettled(ground, operator);
  });

  test('waits until the old Services are deleted', async () => {
    const ground = new TestEnv();
    const uid = 'an-earlier-one';
    const owner = { apiVersion: 'etcdoperator.dev/v1alpha1', kind: 'EtcdCluster', name: at.name, uid };
    const service = { ...at, name: 'shop-client' };
    // For example of a load balancer. The Service stays until the finalizer is removed.
    const finalizers = ['example.org/load-balancer'];
    await ground.others.create(serviceKind, { metadata: { ...service, finalizers, ownerReferences: [owner] } });
    await ground.create(1);
    const operator = new TestOperator(ground);
    await operator.pass();
    expect(await plan(ground)).toMatchObject({ kind: 'Wait', reason: 'WaitingForOldCluster' });
    expect(ground.kube.writes.filter((w) => w.kind !== 'EtcdCluster')).toEqual([]);
    ground.others.remove(serviceKind, service);
    await untilSettled(ground, operator);
  });
});
