// Objects that do not become what the operator writes block only what needs the differing field.
import { expect, test } from '@jest/globals';
import { labels } from '../../../../../../src/crd/labels.ts';
import { tlsNames } from '../../../../../../src/crd/tls-names.ts';
import {
  claimKind,
  configMapKind,
  disruptionBudgetKind,
  networkPolicyKind,
  podKind,
  serviceKind,
  type Kind,
  type KubeObject,
  type Service,
} from '../../../../../../src/kube/objects.ts';
import { admitsAll, mutating, refusing } from '../../../../../support/fakes/admission.ts';
import { editSpec, identityOf, listAll } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster } from '../../../../../support/loop/loop-end.ts';
import { at } from '../../../../../support/loop/loop.ts';
import { UnderPolicy } from '../../../../../support/loop/under-policy.ts';

const inherited = { inheritedMetadata: { labels: { team: 'a' } }, storage: { claimLabels: { team: 'a' } } };
const overridesLabel = (kind: Kind<KubeObject>) =>
  mutating(kind, ({ metadata }) => Object.assign(metadata?.labels ?? {}, { team: 'b' }));
const setsInBudget = (fields: object) =>
  mutating(disruptionBudgetKind, ({ spec }) => Object.assign(spec ?? {}, fields));

/** Without the ConfigMap of the CAs, which gets inherited labels only with its next content. */
const relabelledObjects = async ({ env }: UnderPolicy, kind: Kind<KubeObject>) =>
  (await listAll(env, kind)).filter(({ metadata }) => metadata?.name !== tlsNames(at.name).trust);

async function loseMember({ env }: UnderPolicy): Promise<string> {
  const name = (await listAll(env, podKind))[0]?.metadata?.name ?? '';
  env.others.deleteBy(claimKind, { ...at, name }, 'Background');
  env.others.deleteBy(podKind, { ...at, name }, 'Background');
  return name;
}

test.each([
  [
    'spec.unhealthyPodEvictionPolicy of PodDisruptionBudget',
    setsInBudget({ unhealthyPodEvictionPolicy: 'AlwaysAllow' }),
  ],
  [
    'spec.ports of Service',
    mutating(serviceKind, ({ spec }) => Object.assign(spec?.ports?.[0] ?? {}, { name: 'tcp' })),
  ],
  ['spec.ingress of NetworkPolicy', mutating(networkPolicyKind, ({ spec }) => spec?.ingress?.push({}))],
  ...[podKind, claimKind, configMapKind, serviceKind, disruptionBudgetKind].map(
    (kind) => [`metadata.labels.team of ${kind.kind}`, overridesLabel(kind)] as const,
  ),
])('an overridden %s is a warning, and a lost member is replaced', async (field, policy) => {
  const run = await UnderPolicy.create(policy);
  const ownPod = { namespace: 'operators', name: 'op', labels: { [labels.name]: 'etcd-operator' } };
  await run.env.others.create(podKind, { metadata: ownPod, spec: { containers: [] } });
  await editSpec(run.env, { ...inherited, networkPolicy: { enabled: true } });
  const lost = await loseMember(run);
  await run.untilSettled();
  await expectCompleteCluster(run.env, 3);
  expect((await run.pods()).map(({ name }) => name)).not.toContain(lost);
  const warning = { reason: 'FieldOverridden', message: expect.stringContaining(`${field} shop`) };
  const { phase, plan } = (await run.status()) ?? {};
  expect([phase, plan?.also]).toEqual(['Healthy', expect.arrayContaining([expect.objectContaining(warning)])]);
  expect(run.operator.errors).toEqual([]);
});

test('the retries back off, change no status, and end the warning when the policy is gone', async () => {
  const run = await UnderPolicy.create(setsInBudget({ unhealthyPodEvictionPolicy: 'AlwaysAllow' }));
  await run.env.others.patch(disruptionBudgetKind, at, { metadata: {} });
  await run.passes(2);
  const history = (await run.status())?.history;
  await run.passes(90);
  expect(run.operator.writes.filter((write) => write === 'apply PodDisruptionBudget')).toHaveLength(8);
  expect((await run.status())?.history).toEqual(history);
  run.env.policy = admitsAll;
  await run.passes(31);
  expect(JSON.stringify((await run.status())?.plan)).not.toContain('FieldOverridden');
});

test.each([podKind, claimKind, configMapKind, serviceKind, disruptionBudgetKind])(
  'each $kind gets the label of the watches back when the policy is gone',
  async (kind: Kind<KubeObject>) => {
    const run = await UnderPolicy.create(
      mutating(kind, ({ metadata }) => Object.assign(metadata?.labels ?? {}, { [labels.managedBy]: 'platform' })),
    );
    const managers = async () =>
      new Set((await relabelledObjects(run, kind)).map(({ metadata }) => metadata?.labels?.[labels.managedBy]));
    await editSpec(run.env, inherited);
    await run.untilSettled();
    expect(await managers()).toEqual(new Set(['platform']));
    run.env.policy = admitsAll;
    await run.passes(35);
    expect(await managers()).toEqual(new Set(['etcd-operator']));
  },
);

test('a budget that keeps no quorum holds back a growth, and the stall names the field', async () => {
  const run = await UnderPolicy.create(setsInBudget({ minAvailable: 2 }));
  await run.env.resize(5);
  await run.passes(50);
  const plan = { kind: 'Stalled', message: expect.stringContaining('spec.minAvailable of PodDisruptionBudget shop') };
  expect(await run.status()).toMatchObject({ size: 3, plan });
});

test.each([
  ['spec.ports', (spec: Service['spec']) => Object.assign(spec?.ports?.[0] ?? {}, { targetPort: 8080 })],
  ['spec.selector', (spec: Service['spec']) => Object.assign(spec?.selector ?? {}, { mesh: 'on' })],
])('a client Service that leads to no member stalls the cluster, and the stall names %s', async (field, change) => {
  const policy = mutating(serviceKind, ({ metadata, spec }) => metadata?.name === 'shop-client' && change(spec));
  const run = await UnderPolicy.create(policy);
  await run.env.others.patch(serviceKind, { ...at, name: 'shop-client' }, { metadata: {} });
  await run.passes(50);
  const { phase, plan } = (await run.status()) ?? {};
  expect([phase, plan?.message]).toEqual(['ActionNeeded', expect.stringContaining(field)]);
  run.env.policy = admitsAll;
  await run.untilSettled();
});

test('labels that Kubernetes refuses on one PVC reach all other objects', async () => {
  const run = await UnderPolicy.create(admitsAll);
  const [first] = await run.pods();
  run.env.policy = refusing(claimKind, ({ object }) => object.metadata.name === first?.name);
  await editSpec(run.env, inherited);
  await run.passes(10);
  const kinds: readonly Kind<KubeObject>[] = [claimKind, podKind, configMapKind];
  const all = (await Promise.all(kinds.map((kind) => relabelledObjects(run, kind)))).flat();
  expect(all.filter(({ metadata }) => metadata?.labels?.['team'] !== 'a')).toMatchObject([
    { kind: 'PersistentVolumeClaim', metadata: { name: first?.name } },
  ]);
});

test.each([{ [labels.clusterUID]: 'earlier', 'velero.io/restore-name': 'again' }, { [labels.cluster]: null }])(
  'the operator puts its labels back after %j, and no member restarts',
  async (changed) => {
    const run = await UnderPolicy.create(admitsAll);
    const kinds: readonly Kind<KubeObject>[] = [configMapKind, serviceKind, disruptionBudgetKind, podKind];
    const all = async () => (await Promise.all(kinds.map((kind) => listAll(run.env, kind)))).flat();
    const before = [await identityOf(run.env), (await all()).map(({ metadata }) => metadata?.labels)];
    for (const kind of kinds)
      for (const { metadata } of await listAll(run.env, kind))
        await run.env.others.patch(kind, { ...at, name: metadata?.name ?? '' }, { metadata: { labels: changed } });
    await run.passes(8);
    expect([await identityOf(run.env), (await all()).map(({ metadata }) => metadata?.labels)]).toMatchObject(before);
    expect((await run.status())?.phase).toBe('Healthy');
  },
);
