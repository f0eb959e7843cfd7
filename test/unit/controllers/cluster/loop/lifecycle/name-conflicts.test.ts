// Other objects have names that the cluster needs. This holds back only the rules that need the names, and never the
// repair of members.
import { describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { disruptionBudgetKind, claimKind, serviceKind } from '../../../../../../src/kube/objects.ts';
import { loopSpec } from '../../desired/example.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const plan = async (env: TestEnv) => (await env.cluster()).status?.plan;

async function settledAt(size: number): Promise<{ env: TestEnv; operator: TestOperator }> {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(size);
  await untilSettled(env, operator);
  return { env, operator };
}

test("a user's PodDisruptionBudget with the name of the cluster does not stop the repair of a Pod", async () => {
  const { env, operator } = await settledAt(1);
  await env.others.create(disruptionBudgetKind, { metadata: { ...at } });
  await env.deletePods();
  await reconcileUntil(env, operator, async () => {
    const { status } = await env.cluster();
    return status?.readyMembers === 1 && status.plan?.reason === 'NameTaken';
  });
  expect(await plan(env)).toMatchObject({ kind: 'Stalled' });
  expect(env.kube.writes.filter((w) => w.kind === 'PodDisruptionBudget')).toEqual([]);
});

describe('a cluster that is created again while the old cluster is being deleted', () => {
  test('waits until the old Pods are deleted, and then starts by itself', async () => {
    const { env, operator } = await settledAt(1);
    env.others.remove(etcdClusters, at);
    for (const { metadata } of (await env.others.list(claimKind, {})).items) {
      env.others.remove(claimKind, { ...at, name: metadata?.name ?? '' });
    }
    await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 1 }) });
    await operator.pass();
    expect(await plan(env)).toMatchObject({ kind: 'Wait', reason: 'WaitingForOldCluster' });
    await env.moves();
    await untilSettled(env, operator);
  });

  test('waits until the old Services are deleted', async () => {
    const env = new TestEnv();
    const uid = 'an-earlier-one';
    const owner = { apiVersion: 'etcdoperator.dev/v1alpha1', kind: 'EtcdCluster', name: at.name, uid };
    const service = { ...at, name: 'shop-client' };
    // For example of a load balancer. The Service stays until the finalizer is removed.
    const finalizers = ['example.org/load-balancer'];
    await env.others.create(serviceKind, { metadata: { ...service, finalizers, ownerReferences: [owner] } });
    await env.create(1);
    const operator = new TestOperator(env);
    await operator.pass();
    expect(await plan(env)).toMatchObject({ kind: 'Wait', reason: 'WaitingForOldCluster' });
    expect(env.kube.writes.filter((w) => w.kind !== 'EtcdCluster')).toEqual([]);
    env.others.remove(serviceKind, service);
    await untilSettled(env, operator);
  });
});
