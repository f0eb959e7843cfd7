// The life of the NetworkPolicy, and what happens when Kubernetes refuses it: the whole loop against fakes.
import { describe, expect, test } from '@jest/globals';
import { startClusters } from '../../../../../src/controllers/cluster/controller.ts';
import { KubeError } from '../../../../../src/errors.ts';
import { networkPolicies, pods } from '../../../../../src/kube/objects.ts';
import { warningsOf } from '../../../../support/loop/accounts.ts';
import { agents } from '../../../../support/builders/agents.ts';
import { controllerOptions } from '../../../../support/loop/controller-options.ts';
import { passes, standbySpec, statusIn } from '../../../../support/loop/copies.ts';
import { settle } from '../../../../support/fakes/clock.ts';
import type { Verb } from '../../../../support/fakes/kube.ts';
import { all, apply, edit, remove, uidsOf } from '../../../../support/loop/lifecycle.ts';
import { expectWhole, untilSettled, untilTrue } from '../../../../support/loop/loop-end.ts';
import { Operator, stopping, type Ground } from '../../../../support/loop/loop.ts';
import { enabled, newCluster, operatorPod, policyAt, runningCluster } from '../../../../support/loop/policy-cluster.ts';
import { settings } from '../desired/example.ts';

const stored = (ground: Ground) => ground.others.get(networkPolicies, policyAt);
const converge = (ground: Ground) => untilSettled(ground, new Operator(ground));
const addForeign = ({ others }: Ground) =>
  others.create(networkPolicies, { metadata: policyAt, spec: { ingress: [{}] } });
const disabled = { networkPolicy: { enabled: false } };

test.each([{}, { standby: standbySpec }])('the policy exists before the first Pod: %j', async (more) => {
  const ground = await newCluster({ ...enabled, ...more });
  await converge(ground);
  const kinds = ground.kube.writes.map(({ kind }) => kind).filter((kind) => ['Pod', 'NetworkPolicy'].includes(kind));
  expect([kinds[0], kinds.lastIndexOf('NetworkPolicy')]).toEqual(['NetworkPolicy', 0]);
  expect(await statusIn(ground)).toMatchObject({ networkPolicy: 'shop-members', plan: { kind: 'Settled' } });
});

test('enabling, changing and disabling restart no member', async () => {
  const ground = await runningCluster({});
  const before = await uidsOf(ground, pods);
  for (const [networkPolicy, count] of [
    [{ enabled: true }, 1],
    [{ clients: [{ podSelector: {} }] }, 1],
    [{ enabled: false }, 0],
    [{ enabled: true }, 1],
    [null, 0],
  ] as const) {
    await edit(ground, { networkPolicy });
    await converge(ground);
    expect(await all(ground, networkPolicies)).toHaveLength(count);
  }
  expect(await uidsOf(ground, pods)).toEqual(before);
  expect((await statusIn(ground)).networkPolicy).toBeUndefined();
});

test('a policy is deleted also if the operator stopped right after it created the policy', async () => {
  const ground = await runningCluster({});
  await edit(ground, enabled);
  await new Operator(ground, stopping(2, 'after')).pass();
  expect(await all(ground, networkPolicies)).toHaveLength(1);
  await edit(ground, { networkPolicy: null });
  await converge(ground);
  expect(await all(ground, networkPolicies)).toEqual([]);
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
  await ground.others.patch(networkPolicies, policyAt, patchOf(spec?.ingress ?? []));
  await converge(ground);
  const after = await stored(ground);
  expect([after.spec, after.metadata?.labels]).toEqual([spec, metadata?.labels]);
});

test('the policy follows inheritedMetadata, and keeps the labels of others', async () => {
  const ground = await runningCluster({ ...enabled, inheritedMetadata: { labels: { team: 'a', old: 'a' } } });
  await ground.others.patch(networkPolicies, policyAt, { metadata: { labels: { audit: 'yes' } } });
  await edit(ground, { inheritedMetadata: { labels: { team: 'b', old: null } } });
  await converge(ground);
  const { team, old, audit } = { ...(await stored(ground)).metadata?.labels };
  expect([team, old, audit]).toEqual(['b', undefined, 'yes']);
});

test('a new cluster adopts the policy that a deletion with cascade=orphan has left', async () => {
  const ground = await runningCluster({ ...enabled, size: 0 });
  await remove(ground, 'Orphan');
  await apply(ground, { ...enabled, size: 0 });
  await converge(ground);
  expect((await stored(ground)).metadata?.ownerReferences).toMatchObject([
    { uid: (await ground.cluster()).metadata?.uid },
  ]);
});

test('a deleted policy comes back also while Kubernetes refuses a Pod', async () => {
  const ground = await runningCluster();
  const operator = new Operator(ground);
  ground.kube.forbid('create', 'Pod');
  await ground.deletePods();
  await passes(ground, operator, 6);
  ground.others.remove(networkPolicies, policyAt);
  await passes(ground, operator, 2);
  expect(await all(ground, networkPolicies)).toHaveLength(1);
});

const forbidding = (verb: Verb, kind: string) => async (ground: Ground) => ground.kube.forbid(verb, kind);

const obstacles: [string, (ground: Ground) => Promise<unknown>, string][] = [
  ['no permission to read', forbidding('get', 'NetworkPolicy'), 'cannot get'],
  ['no permission to create', forbidding('create', 'NetworkPolicy'), 'cannot create'],
  ['a foreign policy', addForeign, 'does not belong'],
  ['an unknown Pod of the operator', async ({ others }) => others.remove(pods, operatorPod.metadata), 'operators/op'],
];

describe.each(obstacles)('with %s', (_, obstruct, cause) => {
  test('a new cluster gets no Pod and says why, until the spec disables the policy', async () => {
    const ground = await newCluster();
    await obstruct(ground);
    const operator = new Operator(ground);
    await passes(ground, operator, 5);
    expect(await all(ground, pods)).toEqual([]);
    expect((await statusIn(ground)).plan?.message).toContain(cause);
    await edit(ground, disabled);
    await untilSettled(ground, operator);
    expect(await warningsOf(ground)).toEqual([]);
  });

  test('a running cluster is repaired and grows, and the status says why it has no policy', async () => {
    const ground = await runningCluster({});
    await obstruct(ground);
    const before = await all(ground, networkPolicies);
    await edit(ground, { ...enabled, size: 5 });
    await ground.deletePods();
    const operator = new Operator(ground);
    await untilTrue(ground, operator, async () => (await statusIn(ground)).readyMembers === 5);
    await passes(ground, operator, 10);
    await expectWhole(ground, 5);
    expect(JSON.stringify((await statusIn(ground)).plan)).toContain(cause);
    await edit(ground, disabled);
    await untilSettled(ground, operator);
    expect(await all(ground, networkPolicies)).toEqual(before);
  });
});

test('a read that fails does not stall a new cluster, and stops no repair', async () => {
  const outage = { error: new KubeError('Unavailable', 'no answer'), verb: 'get', kind: 'NetworkPolicy' } as const;
  const [fresh, running] = [await newCluster(), await runningCluster()];
  fresh.kube.fail(outage);
  await new Operator(fresh).pass();
  expect((await fresh.cluster()).status?.plan).toBeUndefined();
  for (let n = 0; n < 500; n += 1) running.kube.fail(outage);
  await running.deletePods();
  await converge(running);
  await expectWhole(running, 3);
});

test.each(['get', 'delete'] as const)(
  'without the permission %s, the status says that a disabled policy is left',
  async (verb) => {
    const ground = await runningCluster();
    ground.kube.forbid(verb, 'NetworkPolicy');
    await edit(ground, disabled);
    await passes(ground, new Operator(ground), 3);
    expect(JSON.stringify((await statusIn(ground)).plan)).toContain(`cannot ${verb}`);
    ground.kube.permit();
    await converge(ground);
    expect(await all(ground, networkPolicies)).toEqual([]);
  },
);

test.each([{ metadata: { ...operatorPod.metadata, labels: {} } }, { spec: { containers: [], hostNetwork: true } }])(
  'the status warns if no selector matches the operator: %j',
  async (pod) => {
    const ground = await newCluster();
    ground.others.remove(pods, operatorPod.metadata);
    await ground.others.create(pods, { ...operatorPod, spec: { containers: [] }, ...pod });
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
  const operator = new Operator(ground, undefined, { hears: true });
  await passes(ground, operator, 70);
  const calls = { ...ground.kube.calls };
  await passes(ground, operator, 30);
  expect(ground.kube.calls.get).toBe(calls.get);
  expect(operator.memory.pulse('prod/shop', ground.now)).toBeDefined();
  ground.others.remove(networkPolicies, policyAt);
  await ground.hasChanged();
  await untilTrue(ground, operator, async () => (await all(ground, networkPolicies)).length === 1);
});

describe('the whole controller', () => {
  const start = (ground: Ground) => {
    const controller = startClusters({ ...controllerOptions(ground.kube), etcd: ground.etcd, settings, agents });
    return { ...controller, [Symbol.asyncDispose]: () => controller.stop() };
  };

  test('stays ready without the permissions for policies', async () => {
    const ground = await runningCluster({ size: 0 });
    for (const verb of ['get', 'watch', 'create', 'patch', 'delete'] as const)
      ground.kube.forbid(verb, 'NetworkPolicy');
    await using controller = start(ground);
    await settle();
    expect([controller.denied(), controller.isWatching()]).toEqual([undefined, true]);
  });

  test('creates a deleted policy again at once', async () => {
    const ground = await runningCluster({ ...enabled, size: 0 });
    await using _ = start(ground);
    await settle();
    ground.others.remove(networkPolicies, policyAt);
    await settle();
    expect(await all(ground, networkPolicies)).toHaveLength(1);
  });
});
