// Secrets with certificates that others have rewritten, restored, deleted or made immutable.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { labels } from '../../../../../../src/crd/labels.ts';
import { podKind, secretKind, type Secret } from '../../../../../../src/kube/objects.ts';
import { certificateFacts } from '../../../../../../src/pki/certificate.ts';
import { kubeRefusal } from '../../../../../support/fakes/apiserver-rules.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import { editSpec, listAll, uidsOf } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at } from '../../../../../support/loop/loop.ts';
import { createOperation } from '../../../../../support/loop/operations.ts';
import { SecuredCluster } from '../../../../../support/loop/secured-cluster.ts';
import { commandsIn, lintMessages } from '../../../../../support/wording.ts';
import { loopSpec } from '../../desired/example.ts';

const minute = 60_000;
const nameOf = ({ metadata }: Secret) => ({ ...at, name: metadata?.name ?? '' });

async function running(): Promise<SecuredCluster> {
  const cluster = new SecuredCluster();
  await cluster.create();
  await cluster.settle(20 * minute);
  return cluster;
}

async function stallOf({ env, operator }: SecuredCluster) {
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.kind === 'Stalled');
  const { plan } = (await env.cluster()).status ?? {};
  expect(lintMessages(plan)).toEqual([]);
  return plan;
}

test('Secrets that have lost their labels and owners are taken back, with their CAs', async () => {
  const cluster = await running();
  const { env } = cluster;
  const [pods, ca] = [await uidsOf(env, podKind), await cluster.fileOf('shop-client-tls', 'ca.crt')];
  for (const secret of await listAll(env, secretKind)) {
    env.others.remove(secretKind, nameOf(secret));
    await env.others.create(secretKind, { metadata: nameOf(secret), data: secret.data ?? {} });
  }
  await cluster.settle();
  await cluster.settle(20 * minute);
  expect([await uidsOf(env, podKind), await cluster.fileOf('shop-client-tls', 'ca.crt')]).toEqual([pods, ca]);
  const marks = (await listAll(env, secretKind)).map(({ metadata }) => [
    metadata?.labels?.[labels.cluster],
    metadata?.ownerReferences?.[0]?.kind,
  ]);
  expect(marks).toEqual(Array.from({ length: 6 }, () => ['shop', 'EtcdCluster']));
});

test('with all keys lost, the status names the restart that helps, and no member is touched before', async () => {
  const { env } = await running();
  const pods = await uidsOf(env, podKind);
  for (const secret of await listAll(env, secretKind)) env.others.remove(secretKind, nameOf(secret));
  const restarted = new SecuredCluster(env);
  const plan = await stallOf(restarted);
  for (let n = 0; n < 20; n += 1) await restarted.operator.pass().then(() => env.moves());
  expect(await uidsOf(env, podKind)).toEqual(pods);
  const names = (await restarted.pods()).map(({ metadata }) => metadata?.name);
  expect([plan?.reason, commandsIn(plan)]).toEqual(['TLSFailed', [`kubectl -n prod delete pod ${names.join(' ')}`]]);
  await env.deletePods();
  await restarted.settle();
  expect(await listAll(env, secretKind)).toHaveLength(6);
  expect(await restarted.warning('CAReloadDue')).toContain('cannot connect');
});

test('the Secrets of an earlier cluster stall with the restart, also outside of a maintenance window', async () => {
  const [earlier, cluster] = [await running(), await running()];
  const { env } = cluster;
  await editSpec(env, { rollout: { paused: true } });
  for (const secret of await listAll(earlier.env, secretKind))
    await env.others.patch(secretKind, nameOf(secret), { metadata: {}, data: secret.data ?? {} });
  const plan = await stallOf(cluster);
  expect(plan).toMatchObject({ reason: 'TLSFailed', next: expect.stringContaining('restart the applications') });
  expect(commandsIn(plan)).toEqual([expect.stringContaining('delete pod shop-')]);
  await env.deletePods();
  await editSpec(env, { rollout: { paused: false } });
  await cluster.settle();
  expect((await env.cluster()).status?.phase).toBe('Healthy');
});

test.each([
  ['shop-server-tls', true],
  ['shop-client-ca', false],
])('the immutable Secret %s is named. The advice deletes it: %s', async (name, isDeleted) => {
  const cluster = await running();
  const { env } = cluster;
  const patch = { metadata: {}, immutable: true };
  await env.others.patch(secretKind, { ...at, name }, patch);
  env.policy = ({ object, old }) => {
    if (old === undefined || !('immutable' in old)) return object;
    throw kubeRefusal(
      'Invalid',
      `Secret "${object.metadata.name ?? ''}" is invalid: data: Forbidden: field is immutable`,
    );
  };
  await editSpec(env, { tls: { client: { extraNames: ['etcd.example.com'] } } });
  if (!isDeleted) await createOperation(env, 'now', { type: 'RotateCertificates' });
  const plan = await stallOf(cluster);
  expect(plan).toMatchObject({
    reason: 'WrongSecret',
    message: expect.stringContaining(`${name} is immutable`),
  });
  expect(plan?.action?.includes('delete')).toBe(isDeleted);
});

test.each([
  ['client', 'shop-server-tls', 2379],
  ['peer', 'shop-peer-tls', 2380],
])('members that keep their old %s certificate stall after ten minutes, and stay healthy', async (_, secret, port) => {
  const cluster = await running();
  const { env, certificates } = cluster;
  const shows = certificateFacts(await cluster.fileOf(secret, 'tls.crt'))?.digest ?? '';
  env.others.remove(secretKind, { ...at, name: secret });
  await cluster.settle();
  certificates.connects = async (_host, endpoint) =>
    (endpoint.port ?? 2379) === port ? { kind: 'Answered', shows } : { kind: 'Silent' };
  await cluster.settle(5 * minute);
  env.now += 6 * minute;
  const plan = await stallOf(cluster);
  expect(plan).toMatchObject({ reason: 'WrongSecret', message: expect.stringContaining(secret) });
  expect(plan?.action).toContain('"type":"Restart"');
  expect((await env.cluster()).status?.members?.map(({ healthy }) => healthy)).toEqual([true, true, true]);
  await env.deletePods();
  await env.moves();
  await cluster.settle();
});

test('no advice deletes a Secret that the spec names, and a stored issuer with a name of ours gets a warning', async () => {
  const cluster = new SecuredCluster();
  const tls = tlsSpec('Require', 'Require', { issuer: { type: 'Secret', secretName: 'shop-server-tls' } });
  await cluster.env.others.create(secretKind, { metadata: { ...at, name: 'shop-server-tls' }, data: {} });
  await cluster.env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 1, tls }) });
  const plan = await stallOf(cluster);
  expect(plan?.message).toContain('Copy it to another name');
  expect(plan?.message).not.toContain('delete');
  expect(await cluster.warning('IssuerSecretConflict')).toContain('spec.tls.client.issuer.secretName');
});
