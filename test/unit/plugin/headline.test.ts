// The first line of `status` says what clients get, and the screen says no more than the operator knows.
import { expect, test } from '@jest/globals';
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import { serviceKind } from '../../../src/kube/objects.ts';
import { statusScreen } from '../../../src/plugin/status-screen.ts';
import { workingOperator } from '../../support/builders/heartbeats.ts';
import { untilSettled } from '../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../support/loop/loop.ts';

test('healthy members without their client Service are unreachable', async () => {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(1);
  await untilSettled(env, operator);
  env.others.remove(serviceKind, { ...at, name: 'shop-client' });
  await operator.pass();
  expect(statusScreen(await env.cluster(), env)).toMatch(/^prod\/shop +UNREACHABLE/);
  await untilSettled(env, operator);
  expect(statusScreen(await env.cluster(), env)).toMatch(/^prod\/shop +WORKS/);
});

async function settled() {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(3);
  await untilSettled(env, operator);
  return { env, operator, cluster: await env.cluster() };
}

/** The cluster with another reason and status in one condition, which it gets if it lacks it. */
function withCondition({ status, ...cluster }: EtcdCluster, type: string, reason: string): EtcdCluster {
  const others = (status?.conditions ?? []).filter((each) => each.type !== type);
  const changed = { type, status: 'False', reason, message: reason, lastTransitionTime: '' } as const;
  return { ...cluster, status: { observedGeneration: 1, ...status, conditions: [...others, changed] } };
}

test('members that only answer late are slow, and the screen leads to their latency', async () => {
  const { env, cluster } = await settled();
  const screen = statusScreen(withCondition(cluster, 'Available', 'MembersSlow'), env);
  expect(screen).toMatch(/^prod\/shop +SLOW/);
  expect(screen).toContain('`kubectl etcdc status shop -n prod --latency`');
});

test('an operator that renews its Lease, but observes nothing, has an old status', async () => {
  const { env, cluster } = await settled();
  const screenAfter = (ms: number) =>
    statusScreen(cluster, { now: env.now, operator: workingOperator(env.now, 'shop', ms) });
  expect(screenAfter(30_000)).toMatch(/^prod\/shop +WORKS[^]*observed within the last 30s/);
  expect(screenAfter(240_000)).toMatch(/^prod\/shop +UNKNOWN: the operator last observed this cluster 4m ago/);
  expect(statusScreen(cluster, env)).toContain('last observation unknown');
});

test('a cluster that waits for a choice is not being created', async () => {
  const { env, cluster } = await settled();
  const { status, ...rest } = withCondition(cluster, 'Available', 'NotBootstrapped');
  const plan = { kind: 'Stalled', reason: 'BackupsFound', message: '', sinceTime: '' } as const;
  expect(statusScreen({ ...rest, status: { observedGeneration: 1, ...status, plan } }, env)).toMatch(
    /^prod\/shop +NOT CREATED/,
  );
});

test('a new cluster has time for its first backup', async () => {
  const { cluster } = await settled();
  const createdAt = Date.parse(cluster.metadata?.creationTimestamp ?? '');
  const screenAt = (reason: string, ms: number) =>
    statusScreen(withCondition(cluster, 'BackedUp', reason), { now: createdAt + ms });
  expect(screenAt('NoSnapshot', 4_000)).not.toContain('NoSnapshot');
  expect(screenAt('NoSnapshot', 600_000)).toContain('NoSnapshot');
  expect(screenAt('StoreRefused', 4_000)).toContain('StoreRefused');
});
