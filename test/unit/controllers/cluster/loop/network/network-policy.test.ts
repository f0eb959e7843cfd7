// The life of the NetworkPolicy, and what happens when Kubernetes refuses it: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { startClusterController } from '../../../../../../src/controllers/cluster/controller.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { networkPolicyKind, podKind } from '../../../../../../src/kube/objects.ts';
import { warningsOf } from '../../../../../support/loop/accounts.ts';
import { agentSource } from '../../../../../support/builders/agents.ts';
import { controllerOptions } from '../../../../../support/loop/controller-options.ts';
import { runReconciles, standbySpec, statusIn } from '../../../../../support/loop/standbys.ts';
import { flushTasks } from '../../../../../support/fakes/clock.ts';
import type { Verb } from '../../../../../support/fakes/kube.ts';
import { listAll, createCluster, editSpec, deleteCluster, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestOperator, stopAtWrite, type TestEnv } from '../../../../../support/loop/loop.ts';
import {
  policyEnabled,
  newCluster,
  operatorPod,
  policyRef,
  runningCluster,
} from '../../../../../support/loop/policy-cluster.ts';
import { settings } from '../../desired/example.ts';

const stored = (env: TestEnv) => env.others.get(networkPolicyKind, policyRef);
const converge = (env: TestEnv) => untilSettled(env, new TestOperator(env));
const addForeign = ({ others }: TestEnv) =>
  others.create(networkPolicyKind, { metadata: policyRef, spec: { ingress: [{}] } });
const disabled = { networkPolicy: { enabled: false } };

test.each([{}, { standby: standbySpec }])('the policy exists before the first Pod: %j', async (more) => {
  const env = await newCluster({ ...policyEnabled, ...more });
  await converge(env);
  const kinds = env.kube.writes.map(({ kind }) => kind).filter((kind) => ['Pod', 'NetworkPolicy'].includes(kind));
  expect([kinds[0], kinds.lastIndexOf('NetworkPolicy')]).toEqual(['NetworkPolicy', 0]);
  expect(await statusIn(env)).toMatchObject({ networkPolicy: 'shop-members', plan: { kind: 'Settled' } });
});

test('enabling, changing and disabling restart no member', async () => {
  const env = await runningCluster({});
  const before = await uidsOf(env, podKind);
  for (const [networkPolicy, count] of [
    [{ enabled: true }, 1],
    [{ clients: [{ podSelector: {} }] }, 1],
    [{ enabled: false }, 0],
    [{ enabled: true }, 1],
    [null, 0],
  ] as const) {
    await editSpec(env, { networkPolicy });
    await converge(env);
    expect(await listAll(env, networkPolicyKind)).toHaveLength(count);
  }
  expect(await uidsOf(env, podKind)).toEqual(before);
  expect((await statusIn(env)).networkPolicy).toBeUndefined();
});

test('a policy is deleted also if the operator stopped right after it created the policy', async () => {
  const env = await runningCluster({});
  await editSpec(env, policyEnabled);
  await new TestOperator(env, stopAtWrite(2, 'after')).pass();
  expect(await listAll(env, networkPolicyKind)).toHaveLength(1);
  await editSpec(env, { networkPolicy: null });
  await converge(env);
  expect(await listAll(env, networkPolicyKind)).toEqual([]);
});

test.each<[string, (rules: object[]) => object]>([
  ['an added rule', (rules) => ({ spec: { ingress: [...rules, {}] } })],
  ['a rule without sources', ([first, ...rest]) => ({ spec: { ingress: [{ ...first, from: [] }, ...rest] } })],
  ['a selector that matches no Pod', () => ({ spec: { podSelector: { matchLabels: { no: 'pod' } } } })],
  ['egress', () => ({ spec: { policyTypes: ['Ingress', 'Egress'], egress: [{}] } })],
  ['a removed label', () => ({ metadata: { labels: { 'app.kubernetes.io/managed-by': null } } })],
])('the operator repairs %s', async (_, patchOf) => {
  const env = await runningCluster();
  const { spec, metadata } = await stored(env);
  await env.others.patch(networkPolicyKind, policyRef, patchOf(spec?.ingress ?? []));
  await converge(env);
  const after = await stored(env);
  expect([after.spec, after.metadata?.labels]).toEqual([spec, metadata?.labels]);
});

test('the policy follows inheritedMetadata, and keeps the labels of others', async () => {
  const env = await runningCluster({ ...policyEnabled, inheritedMetadata: { labels: { team: 'a', old: 'a' } } });
  await env.others.patch(networkPolicyKind, policyRef, { metadata: { labels: { audit: 'yes' } } });
  await editSpec(env, { inheritedMetadata: { labels: { team: 'b', old: null } } });
  await converge(env);
  const { team, old, audit } = { ...(await stored(env)).metadata?.labels };
  expect([team, old, audit]).toEqual(['b', undefined, 'yes']);
});

test('a new cluster adopts the policy that a deletion with cascade=orphan has left', async () => {
  const env = await runningCluster({ ...policyEnabled, size: 0 });
  await deleteCluster(env, 'Orphan');
  await createCluster(env, { ...policyEnabled, size: 0 });
  await converge(env);
  expect((await stored(env)).metadata?.ownerReferences).toMatchObject([{ uid: (await env.cluster()).metadata?.uid }]);
});

test('a deleted policy comes back also while Kubernetes refuses a Pod', async () => {
  const env = await runningCluster();
  const operator = new TestOperator(env);
  env.kube.forbid('create', 'Pod');
  await env.deletePods();
  await runReconciles(env, operator, 6);
  env.others.remove(networkPolicyKind, policyRef);
  await runReconciles(env, operator, 2);
  expect(await listAll(env, networkPolicyKind)).toHaveLength(1);
});

const forbidding = (verb: Verb, kind: string) => async (env: TestEnv) => env.kube.forbid(verb, kind);

const obstacles: [string, (env: TestEnv) => Promise<unknown>, string][] = [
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
    const env = await newCluster();
    await obstruct(env);
    const operator = new TestOperator(env);
    await runReconciles(env, operator, 5);
    expect(await listAll(env, podKind)).toEqual([]);
    expect((await statusIn(env)).plan?.message).toContain(cause);
    await editSpec(env, disabled);
    await untilSettled(env, operator);
    expect(await warningsOf(env)).toEqual([]);
  });

  test('a running cluster is repaired and grows, and the status says why it has no policy', async () => {
    const env = await runningCluster({});
    await obstruct(env);
    const before = await listAll(env, networkPolicyKind);
    await editSpec(env, { ...policyEnabled, size: 5 });
    await env.deletePods();
    const operator = new TestOperator(env);
    await reconcileUntil(env, operator, async () => (await statusIn(env)).readyMembers === 5);
    await runReconciles(env, operator, 10);
    await expectCompleteCluster(env, 5);
    expect(JSON.stringify((await statusIn(env)).plan)).toContain(cause);
    await editSpec(env, disabled);
    await untilSettled(env, operator);
    expect(await listAll(env, networkPolicyKind)).toEqual(before);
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
    const env = await runningCluster();
    env.kube.forbid(verb, 'NetworkPolicy');
    await editSpec(env, disabled);
    await runReconciles(env, new TestOperator(env), 3);
    expect(JSON.stringify((await statusIn(env)).plan)).toContain(`cannot ${verb}`);
    env.kube.permit();
    await converge(env);
    expect(await listAll(env, networkPolicyKind)).toEqual([]);
  },
);

test.each([{ metadata: { ...operatorPod.metadata, labels: {} } }, { spec: { containers: [], hostNetwork: true } }])(
  'the status warns if no selector matches the operator: %j',
  async (pod) => {
    const env = await newCluster();
    env.others.remove(podKind, operatorPod.metadata);
    await env.others.create(podKind, { ...operatorPod, spec: { containers: [] }, ...pod });
    await converge(env);
    expect(await warningsOf(env)).toMatchObject([{ reason: 'OperatorNotAdmitted' }]);
    expect(JSON.stringify((await stored(env)).spec)).not.toContain('operators');
  },
);

test.each([{}, disabled])('a cluster with %j makes no request for policies', async (spec) => {
  const env = await runningCluster(spec);
  expect([...env.kube.used].filter((call) => call.includes('NetworkPolicy'))).toEqual([]);
});

test('a cluster with a policy rests, and finds an edit that no watch has reported', async () => {
  const env = await runningCluster();
  const operator = new TestOperator(env, undefined, { hears: true });
  await runReconciles(env, operator, 70);
  const calls = { ...env.kube.calls };
  await runReconciles(env, operator, 30);
  expect(env.kube.calls.get).toBe(calls.get);
  expect(operator.memory.beginHealthProbe('prod/shop', env.now)).toBeDefined();
  env.others.remove(networkPolicyKind, policyRef);
  await env.hasChanged();
  await reconcileUntil(env, operator, async () => (await listAll(env, networkPolicyKind)).length === 1);
});

describe('the whole controller', () => {
  const start = (env: TestEnv) => {
    const controller = startClusterController({
      ...controllerOptions(env.kube),
      etcd: env.etcd,
      settings,
      agents: agentSource,
    });
    return { ...controller, [Symbol.asyncDispose]: () => controller.stop() };
  };

  test('stays ready without the permissions for policies', async () => {
    const env = await runningCluster({ size: 0 });
    for (const verb of ['get', 'watch', 'create', 'patch', 'delete'] as const) env.kube.forbid(verb, 'NetworkPolicy');
    await using controller = start(env);
    await flushTasks();
    expect([controller.denied(), controller.isWatching()]).toEqual([undefined, true]);
  });

  test('creates a deleted policy again at once', async () => {
    const env = await runningCluster({ ...policyEnabled, size: 0 });
    await using _ = start(env);
    await flushTasks();
    env.others.remove(networkPolicyKind, policyRef);
    await flushTasks();
    expect(await listAll(env, networkPolicyKind)).toHaveLength(1);
  });
});
