// The life of the NetworkPolicy, and what happens when Kubernetes refuses it: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { startClusterController } from '../../../../../src/controllers/cluster/controller.ts';
import { KubeError } from '../../../../../src/errors.ts';
import { networkPolicyKind, podKind } from '../../../../../src/kube/objects.ts';
import { warningsOf } from '../../../../support/loop/accounts.ts';
import { agentSource } from '../../../../support/builders/agents.ts';
import { controllerOptions } from '../../../../support/loop/controller-options.ts';
import { runReconciles, standbySpec, statusIn } from '../../../../support/loop/standbys.ts';
import { flushTasks } from '../../../../support/fakes/clock.ts';
import type { Verb } from '../../../../support/fakes/kube.ts';
import { listAll, createCluster, editSpec, deleteCluster, uidsOf } from '../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { TestOperator, stopAtWrite, type TestEnv } from '../../../../support/loop/loop.ts';
import {
  policyEnabled,
  newCluster,
  operatorPod,
  policyRef,
  runningCluster,
} from '../../../../support/loop/policy-cluster.ts';
import { settings } from '../desired/example.ts';

const stored = (ground: TestEnv) => ground.others.get(networkPolicyKind, policyRef);
const converge = (ground: TestEnv) => untilSettled(ground, new TestOperator(ground));
const addForeign = ({ others }: TestEnv) =>
  others.create(networkPolicyKind, { metadata: policyRef, spec: { ingress: [{}] } });
const disabled = { networkPolicy: { enabled: false } };

test.each([{}, { standby: standbySpec }])('the policy exists before the first Pod: %j', async (more) => {
  const ground = await newCluster({ ...policyEnabled, ...more });
  await converge(ground);
  const kinds = ground.kube.writes.map(({ kind }) => kind).filter((kind) => ['Pod', 'NetworkPolicy'].includes(kind));
  expect([kinds[0], kinds.lastIndexOf('NetworkPolicy')]).toEqual(['NetworkPolicy', 0]);
  expect(await statusIn(ground)).toMatchObject({ networkPolicy: 'shop-members', plan: { kind: 'Settled' } });
});

test('enabling, changing and disabling restart no member', async () => {
  const ground = await runningCluster({});
  const before = await uidsOf(ground, podKind);
  for (const [networkPolicy, count] of [
    [{ enabled: true }, 1],
    [{ clients: [{ podSelector: {} }] }, 1],
    [{ enabled: false }, 0],
    [{ enabled: true }, 1],
    [null, 0],
  ] as const) {
    await editSpec(ground, { networkPolicy });
    await converge(ground);
    expect(await listAll(ground, networkPolicyKind)).toHaveLength(count);
  }
  expect(await uidsOf(ground, podKind)).toEqual(before);
  expect((await statusIn(ground)).networkPolicy).toBeUndefined();
});

test('a policy is deleted also if the operator stopped right after it created the policy', async () => {
  const ground = await runningCluster({});
  await editSpec(ground, policyEnabled);
  await new TestOperator(ground, stopAtWrite(2, 'after')).pass();
  expect(await listAll(ground, networkPolicyKind)).toHaveLength(1);
  await editSpec(ground, { networkPolicy: null });
  await converge(ground);
  expect(await listAll(ground, networkPolicyKind)).toEqual([]);
});

test.each<[string, (rules: object[]) => object]>([
  ['an added rule', (rules) => ({ spec: { ingress: [...rules, {}] } })],
  ['a rule without sources', ([first, ...rest]) => ({ spec: { ingress: [{ ...first, from: [] }, ...rest] } })],
  ['a selector that matches no Pod', () => ({ spec: { podSelector: { matchLabels: { no: 'pod' } } } })],
  ['egress', () => ({ spec: { policyTypes: ['Ingress', 'Egress'], egress: [{}] } })],
  ['a removed label', () => ({ metadata: { labels: { 'app.kubernetes.io/managed-by': null } } })],
])('the operator repairs %s', async (_, patchOf) => {
  const ground = await runningCluster();
  const { spec, metadata } = await stored(ground);
  await ground.others.patch(networkPolicyKind, policyRef, patchOf(spec?.ingress ?? []));
  await converge(ground);
  const after = await stored(ground);
  expect([after.spec, after.metadata?.labels]).toEqual([spec, metadata?.labels]);
});

test('the policy follows inheritedMetadata, and keeps the labels of others', async () => {
  const ground = await runningCluster({ ...policyEnabled, inheritedMetadata: { labels: { team: 'a', old: 'a' } } });
  await ground.others.patch(networkPolicyKind, policyRef, { metadata: { labels: { audit: 'yes' } } });
  await editSpec(ground, { inheritedMetadata: { labels: { team: 'b', old: null } } });
  await converge(ground);
  const { team, old, audit } = { ...(await stored(ground)).metadata?.labels };
  expect([team, old, audit]).toEqual(['b', undefined, 'yes']);
});

test('a new cluster adopts the policy that a deletion with cascade=orphan has left', async () => {
  const ground = await runningCluster({ ...policyEnabled, size: 0 });
  await deleteCluster(ground, 'Orphan');
  await createCluster(ground, { ...policyEnabled, size: 0 });
  await converge(ground);
  expect((await stored(ground)).metadata?.ownerReferences).toMatchObject([
    { uid: (await ground.cluster()).metadata?.uid },
  ]);
});

test('a deleted policy comes back also while Kubernetes refuses a Pod', async () => {
  const ground = await runningCluster();
  const operator = new TestOperator(ground);
  ground.kube.forbid('create', 'Pod');
  await ground.deletePods();
  await runReconciles(ground, operator, 6);
  ground.others.remove(networkPolicyKind, policyRef);
  await runReconciles(ground, operator, 2);
  expect(await listAll(ground, networkPolicyKind)).toHaveLength(1);
});

const forbidding = (verb: Verb, kind: string) => async (ground: TestEnv) => ground.kube.forbid(verb, kind);

const obstacles: [string, (ground: TestEnv) => Promise<unknown>, string][] = [
  ['no permission to read', forbidding('get', 'NetworkPolicy'), 'cannot get'],
  ['no permission to create', forbidding('create', 'NetworkPolicy'), 'cannot create'],
  ['a foreign policy', addForeign, 'does not belong'],
  [
    'an unknown Pod of the operator',
    async ({ others }) => others.remove(podKind, operatorPod.metadata),
    'operators/op',
  ],
];

describe.each(obstacles)('with %s', (_, obstruct, cause) => {
  test('a new cluster gets no Pod and says why, until the spec disables the policy', async () => {
    const ground = await newCluster();
    await obstruct(ground);
    const operator = new TestOperator(ground);
    await runReconciles(ground, operator, 5);
    expect(await listAll(ground, podKind)).toEqual([]);
    expect((await statusIn(ground)).plan?.message).toContain(cause);
    await editSpec(ground, disabled);
    await untilSettled(ground, operator);
    expect(await warningsOf(ground)).toEqual([]);
  });

  test('a running cluster is repaired and grows, and the status says why it has no policy', async () => {
    const ground = await runningCluster({});
    await obstruct(ground);
    const before = await listAll(ground, networkPolicyKind);
    await editSpec(ground, { ...policyEnabled, size: 5 });
    await ground.deletePods();
    const operator = new TestOperator(ground);
    await reconcileUntil(ground, operator, async () => (await statusIn(ground)).readyMembers === 5);
    await runReconciles(ground, operator, 10);
    await expectCompleteCluster(ground, 5);
    expect(JSON.stringify((await statusIn(ground)).plan)).toContain(cause);
    await editSpec(ground, disabled);
    await untilSettled(ground, operator);
    expect(await listAll(ground, networkPolicyKind)).toEqual(before);
  });
});

test('a read that fails does not stall a new cluster, and stops no repair', async () => {
  const outage = { error: new KubeError('Unavailable', 'no answer'), verb: 'get', kind: 'NetworkPolicy' } as const;
  const fresh = await newCluster();
  const running = await runningCluster();
  fresh.kube.fail(outage);
  await new TestOperator(fresh).pass();
  expect((await fresh.cluster()).status?.plan).toBeUndefined();
  for (let n = 0; n < 500; n += 1) running.kube.fail(outage);
  await running.deletePods();
  await converge(running);
  await expectCompleteCluster(running, 3);
});

test.each(['get', 'delete'] as const)(
  'without the permission %s, the status says that a disabled policy is left',
  async (verb) => {
    const ground = await runningCluster();
    ground.kube.forbid(verb, 'NetworkPolicy');
    await editSpec(ground, disabled);
    await runReconciles(ground, new TestOperator(ground), 3);
    expect(JSON.stringify((await statusIn(ground)).plan)).toContain(`cannot ${verb}`);
    ground.kube.permit();
    await converge(ground);
    expect(await listAll(ground, networkPolicyKind)).toEqual([]);
  },
);

test.each([{ metadata: { ...operatorPod.metadata, labels: {} } }, { spec: { containers: [], hostNetwork: true } }])(
  'the status warns if no selector matches the operator: %j',
  async (pod) => {
    const ground = await newCluster();
    ground.others.remove(podKind, operatorPod.metadata);
    await ground.others.create(podKind, { ...operatorPod, spec: { containers: [] }, ...pod });
    await converge(ground);
    expect(await warningsOf(ground)).toMatchObject([{ reason: 'OperatorNotAdmitted' }]);
    expect(JSON.stringify((await stored(ground)).spec)).not.toContain('operators');
  },
);

test.each([{}, disabled])('a cluster with %j makes no request for policies', async (spec) => {
  const ground = await runningCluster(spec);
  expect([...ground.kube.used].filter((call) => call.includes('NetworkPolicy'))).toEqual([]);
});

test('a cluster with a policy rests, and finds an edit that no watch has reported', async () => {
  const ground = await runningCluster();
  const operator = new TestOperator(ground, undefined, { hears: true });
  await runReconciles(ground, operator, 70);
  const calls = { ...ground.kube.calls };
  await runReconciles(ground, operator, 30);
  expect(ground.kube.calls.get).toBe(calls.get);
  expect(operator.memory.beginHealthProbe('prod/shop', ground.now)).toBeDefined();
  ground.others.remove(networkPolicyKind, policyRef);
  await ground.hasChanged();
  await reconcileUntil(ground, operator, async () => (await listAll(ground, networkPolicyKind)).length === 1);
});

describe('the whole controller', () => {
  const start = (ground: TestEnv) => {
    const controller = startClusterController({
      ...controllerOptions(ground.kube),
      etcd: ground.etcd,
      settings,
      agents: agentSource,
    });
    return { ...controller, [Symbol.asyncDispose]: () => controller.stop() };
  };

  test('stays ready without the permissions for policies', async () => {
    const ground = await runningCluster({ size: 0 });
    for (const verb of ['get', 'watch', 'create', 'patch', 'delete'] as const)
      ground.kube.forbid(verb, 'NetworkPolicy');
    await using controller = start(ground);
    await flushTasks();
    expect([controller.denied(), controller.isWatching()]).toEqual([undefined, true]);
  });

  test('creates a deleted policy again at once', async () => {
    const ground = await runningCluster({ ...policyEnabled, size: 0 });
    await using _ = start(ground);
    await flushTasks();
    ground.others.remove(networkPolicyKind, policyRef);
    await flushTasks();
    expect(await listAll(ground, networkPolicyKind)).toHaveLength(1);
  });
});
