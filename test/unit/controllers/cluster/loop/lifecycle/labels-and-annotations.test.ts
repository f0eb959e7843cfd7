// The whole loop against fakes: the operator adds and removes labels, annotations and fields of the spec, and changes
// nothing else.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import {
  disruptionBudgetKind,
  claimKind,
  configMapKind,
  podKind,
  serviceKind,
  type Kind,
  type KubeObject,
} from '../../../../../../src/kube/objects.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { untilSettled } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

async function settledAt(size: number): Promise<{ env: TestEnv; operator: TestOperator }> {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(size);
  await untilSettled(env, operator);
  return { env, operator };
}

async function change(env: TestEnv, spec: object): Promise<void> {
  await env.others.patch(etcdClusters, at, { spec });
}

const given = {
  storage: { claimLabels: { team: 'a' }, claimAnnotations: { note: 'x' } },
  service: { type: 'LoadBalancer', labels: { team: 'a' }, externalTrafficPolicy: 'Local' },
};

const takenBack = {
  storage: { claimLabels: null, claimAnnotations: { note: null } },
  service: { type: 'ClusterIP', labels: { team: null }, externalTrafficPolicy: null },
};

async function objects(env: TestEnv) {
  const clean = ({ metadata, ...rest }: KubeObject) => ({
    ...rest,
    metadata: { ...metadata, annotations: { ...metadata?.annotations }, resourceVersion: '' },
  });
  const { items: ofClaims } = await env.others.list(claimKind, {});
  const { items: ofServices } = await env.others.list(serviceKind, {});
  return [...ofClaims, ...ofServices].map(clean);
}

const uids = async (env: TestEnv) => (await env.others.list(podKind, {})).items.map(({ metadata }) => metadata?.uid);

test('labels change without a restart, and the notes about members stay', async () => {
  const { env, operator } = await settledAt(3);
  const before = await objects(env);
  const members = await uids(env);
  await change(env, given);
  await untilSettled(env, operator);
  for (const claim of (await env.others.list(claimKind, {})).items) {
    expect(claim.metadata).toMatchObject({ labels: { team: 'a' }, annotations: { note: 'x' } });
  }
  const client = await env.others.get(serviceKind, { ...at, name: 'shop-client' });
  expect(client).toMatchObject({
    metadata: { labels: { team: 'a' } },
    spec: { externalTrafficPolicy: 'Local', type: 'LoadBalancer' },
  });

  await change(env, takenBack);
  await untilSettled(env, operator);
  expect(await objects(env)).toEqual(before);
  expect(await uids(env)).toEqual(members);
});

const allKinds: readonly Kind<KubeObject>[] = [podKind, serviceKind, configMapKind, disruptionBudgetKind, claimKind];

test('all objects get the inherited labels and lose them again, except PVCs, and no member restarts', async () => {
  const { env, operator } = await settledAt(3);
  const members = await uids(env);
  const labelled = async () => {
    const lists = await Promise.all(allKinds.map((kind) => env.others.list(kind, {})));
    const all = lists.flatMap(({ items }) => items);
    return [all.length, all.filter(({ metadata }) => /team.*given/.test(JSON.stringify(metadata))).length];
  };
  await change(env, { inheritedMetadata: { labels: { team: 'a' }, annotations: { note: 'x' } } });
  await untilSettled(env, operator);
  // 3 Pods, 5 Services, 4 ConfigMaps, 1 budget, and 3 PVCs. That of the CAs gets labels only with its next content.
  expect(await labelled()).toEqual([16, 12]);
  await change(env, { inheritedMetadata: null });
  await untilSettled(env, operator);
  expect(await labelled()).toEqual([16, 0]);
  expect(await uids(env)).toEqual(members);
});

test('new objects have the inherited labels from the start, because a policy can require them', async () => {
  const env = new TestEnv();
  const unlabelled = new Set<string>();
  const operator = new TestOperator(env, async (write, go) => {
    const made = await go();
    if (write.startsWith('create ') && !JSON.stringify(made).includes('"team":"a"')) unlabelled.add(write);
    return made;
  });
  await env.create(3);
  await change(env, { inheritedMetadata: { labels: { team: 'a' } } });
  await untilSettled(env, operator);
  // Pods that check the new image come first.
  await change(env, { version: '3.7.3' });
  await untilSettled(env, operator);
  expect([...unlabelled]).toEqual(['create PersistentVolumeClaim']);
  expect(operator.writes.filter((write) => write === 'create Pod').length).toBeGreaterThan(3);
});

test('the operator also removes fields that an object was created with', async () => {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(1);
  await change(env, given);
  await untilSettled(env, operator);
  await change(env, takenBack);
  await untilSettled(env, operator);
  for (const { metadata } of await objects(env)) expect(JSON.stringify(metadata)).not.toMatch(/team|note|given/);
});

test('if Kubernetes refuses a load balancer, the operator still scales and repairs', async () => {
  const { env } = await settledAt(1);
  const refused: string[] = [];
  const operator = new TestOperator(env, (write, go) => {
    if (write !== 'patch Service') return go();
    refused.push(write);
    return Promise.reject(new KubeError('Forbidden', 'exceeded quota'));
  });
  await change(env, { ...given, size: 3 });
  for (let i = 0; i < 60; i += 1) {
    await operator.pass();
    await env.moves();
  }
  const { status } = await env.cluster();
  expect(status).toMatchObject({ size: 3, readyMembers: 3, plan: { reason: 'ApplyingServices' } });
  expect(status?.conditions).toContainEqual(expect.objectContaining({ type: 'Degraded', reason: 'Forbidden' }));
  expect(refused.length).toBeGreaterThan(1);
});

test.each([1, 3] as const)('no member of %i advertises a node port that Kubernetes refuses', async (size) => {
  const { env, operator: allowed } = await settledAt(size);
  const before = await uids(env);
  const operator = new TestOperator(env, (write, go) =>
    write === 'patch Service' ? Promise.reject(new KubeError('Invalid', 'provided port is already allocated')) : go(),
  );
  const advertiseURLs = ['http://node.example.com:30379'];
  await change(env, { service: { type: 'NodePort', nodePort: 30_379, advertiseURLs } });
  for (let i = 0; i < 20; i += 1) {
    await operator.pass();
    await env.moves();
  }
  expect([await uids(env), (await env.cluster()).status?.externalEndpoints]).toEqual([before, undefined]);
  expect(JSON.stringify((await env.cluster()).status?.plan)).toContain('port is already allocated');
  await untilSettled(env, allowed);
  expect(await uids(env)).not.toEqual(before);
  expect((await env.cluster()).status?.externalEndpoints).toEqual(advertiseURLs);
});

test.each([{ 'etcdoperator.dev/cluster': 'other' }, { app: 'other' }])(
  'a paused cluster says that the selector %j finds other Pods',
  async (selector) => {
    const { env, operator } = await settledAt(1);
    await change(env, { paused: true });
    const edit = { metadata: {}, spec: { selector } };
    await env.others.patch(serviceKind, { ...at, name: 'shop-client' }, edit);
    await operator.pass();
    expect((await env.cluster()).status?.plan?.also).toMatchObject([{ reason: 'NoClientService' }]);
  },
);
