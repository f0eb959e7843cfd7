// Backup tools and admission change the objects with certificates, and the Pods that mount them.
import { expect, test } from '@jest/globals';
import { triggerKubeletSync } from '../../../../src/controllers/certificates/canary-io.ts';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { annotations, labels } from '../../../../src/crd/labels.ts';
import { configMapKind, podKind, secretKind, type Kind, type KubeObject } from '../../../../src/kube/objects.ts';
import { mutating, rewritesImages } from '../../../support/fakes/admission.ts';
import { CertificateControllerHarness, tlsSpec } from '../../../support/loop/certificates.ts';
import { at, TestEnv } from '../../../support/loop/loop.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

async function withCertificates() {
  const env = new TestEnv();
  const certificates = new CertificateControllerHarness(env);
  await env.others.create(etcdClusters, { metadata: at, spec: exampleSpec({ tls: tlsSpec('Require', 'Require') }) });
  for (let pass = 0; pass < 12; pass += 1) await certificates.pass();
  return { env, certificates };
}

const kinds: readonly Kind<KubeObject>[] = [secretKind, configMapKind];

async function objectsOf(env: TestEnv) {
  const lists = await Promise.all(kinds.map((kind) => env.others.list(kind, {})));
  return lists.flatMap(({ items }) => items).map((o) => ({ ...o, metadata: { ...o.metadata, resourceVersion: '' } }));
}

async function relabel(env: TestEnv, changed: Record<string, string | null>): Promise<void> {
  for (const kind of kinds)
    for (const { metadata } of (await env.others.list(kind, {})).items)
      await env.others.patch(kind, { ...at, name: metadata?.name ?? '' }, { metadata: { labels: changed } });
}

test.each([{ [labels.clusterUID]: 'earlier' }, { [labels.managedBy]: 'Helm', [labels.cluster]: null }])(
  'the operator puts its labels back after %j, and changes nothing else',
  async (changed) => {
    const { env, certificates } = await withCertificates();
    const before = await objectsOf(env);
    await relabel(env, changed);
    await certificates.pass();
    expect(await objectsOf(env)).toEqual(before);
  },
);

test('a label that admission overrides is a warning, and the next attempt is minutes later', async () => {
  const { env, certificates } = await withCertificates();
  env.policy = mutating(configMapKind, ({ metadata }) =>
    Object.assign(metadata?.labels ?? {}, { [labels.name]: 'db' }),
  );
  await relabel(env, { [labels.name]: 'db' });
  await certificates.pass();
  expect(JSON.stringify(certificates.events.at(-1))).toMatch(/ConfigMap shop-trust.*app\.kubernetes\.io\/name/);
  expect(certificates.nextMs).toBe(300_000);
});

test('data that admission overrides fails the reconcile with the name of the field, so that the queue backs off', async () => {
  const { env, certificates } = await withCertificates();
  env.policy = mutating(secretKind, ({ data }) => Object.assign(data ?? {}, { 'ca.crt': 'b3RoZXI=' }));
  await env.others.patch(secretKind, { ...at, name: 'shop-client-tls' }, { metadata: {} });
  await certificates.pass();
  expect(certificates.errors).toHaveLength(1);
  const { metadata } = await env.others.get(configMapKind, { ...at, name: 'shop-trust' });
  expect(metadata?.annotations?.[annotations.certificateRefusal]).toContain('data.ca.crt of Secret shop-client-tls');
});

test('a kubelet is not notified of a new certificate if the patch would restart its Pod', async () => {
  const env = new TestEnv();
  const create = (name: string) =>
    env.others.create(podKind, { metadata: { ...at, name }, spec: { containers: [{ name: 'etcd', image: 'etcd' }] } });
  const older = await create('older');
  env.policy = rewritesImages;
  await triggerKubeletSync(env.kube, [older, await create('newer')], env.now);
  expect(await env.others.get(podKind, { ...at, name: 'older' })).toEqual(older);
  const newer = await env.others.get(podKind, { ...at, name: 'newer' });
  expect(newer.metadata?.annotations).toHaveProperty([annotations.certificateChangedAt]);
});
