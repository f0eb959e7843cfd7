// A member with TLS: each agent gets a certificate of its own, which ends soon after the agent.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from '@jest/globals';
import { readClientIdentity } from '../../../../src/agent/identity.ts';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { annotations } from '../../../../src/crd/labels.ts';
import { KubeError } from '../../../../src/errors.ts';
import { podKind, secretKind } from '../../../../src/kube/objects.ts';
import { certificateFacts, parseCertificateBundle } from '../../../../src/pki/certificate.ts';
import { issueAuthority } from '../../../../src/pki/issue.ts';
import { secretFieldText, encodeSecretData } from '../../../../src/pki/secret-data.ts';
import { at, SnapshotTestEnv, SnapshotControllerHarness, taskOf } from '../../../support/loop/snapshots.ts';

const hour = 3_600_000;
const start = Date.parse('2026-01-01T00:00:00Z');
const authority = await issueAuthority('CA', { startsAt: start - hour, endsAt: start + 1000 * hour });
/** Issues the certificates of the members. */
const company = await issueAuthority('Company CA', { startsAt: start - hour, endsAt: start + 1000 * hour });

/** A cluster whose members need TLS, and a snapshot that has just begun. */
async function begun(password?: string): Promise<SnapshotTestEnv> {
  const env = new SnapshotTestEnv();
  await env.createSurroundings();
  await env.createCluster();
  const data = encodeSecretData({ 'tls.crt': authority.certificate, 'tls.key': authority.key });
  await env.others.create(secretKind, { metadata: { ...at, name: 'shop-client-ca' }, data });
  const known = encodeSecretData({ 'ca.crt': `${company.certificate}${authority.certificate}` });
  await env.others.create(secretKind, { metadata: { ...at, name: 'shop-operator-tls' }, data: known });
  for (const name of ['shop-a', 'shop-b', 'shop-c']) {
    const notes = { [annotations.clientTLS]: 'Require' };
    await env.others.patch(podKind, { ...at, name }, { metadata: { annotations: notes } });
  }
  if (password !== undefined)
    await env.others.create(secretKind, {
      metadata: { ...at, name: 'shop-operator-login' },
      data: encodeSecretData({ password }),
    });
  await env.create();
  await new SnapshotControllerHarness(env).pass();
  return env;
}

test('the Secret of the agent belongs to its Pod, and is not the one of the operator', async () => {
  const env = await begun();
  const [agent] = await env.agents();
  if (agent === undefined) throw new Error('no agent');
  const { name = '', uid } = agent.metadata ?? {};
  const secret = await env.others.get(secretKind, { ...at, name });
  expect(secret.metadata?.ownerReferences).toMatchObject([{ kind: 'Pod', name, uid }]);
  expect(agent.spec?.volumes).toContainEqual(expect.objectContaining({ name: 'member' }));
  expect(taskOf(agent)).toMatchObject({ member: { tls: name } });
  const leaf = certificateFacts(secretFieldText(secret.data, 'tls.crt'));
  expect(leaf).toMatchObject({ subject: 'CN=root', issuer: 'CN=CA' });
  expect(leaf?.endsAt).toBeLessThan(env.now + 2 * hour);
  expect(parseCertificateBundle(secretFieldText(secret.data, 'ca.crt')).map(({ subject }) => subject)).toEqual([
    'CN=Company CA',
    'CN=CA',
  ]);
  expect(JSON.stringify(agent)).not.toMatch(/PRIVATE|BEGIN/);
});

test.each([
  ['of-the-operator', [{ user: '_operator', password: 'of-the-operator' }]],
  [undefined, []],
])('the agent finds the password %s as a file of its Secret, and nowhere else', async (password, logins) => {
  const env = await begun(password);
  const [agent] = await env.agents();
  const { data = {} } = await env.others.get(secretKind, { ...at, name: agent?.metadata?.name ?? '' });
  const folder = await mkdtemp(join(tmpdir(), 'agent-'));
  for (const key of Object.keys(data)) await writeFile(join(folder, key), secretFieldText(data, key));
  expect(await (await readClientIdentity(folder)).logins?.()).toEqual(logins);
  await rm(folder, { recursive: true });
  expect(JSON.stringify(agent)).not.toMatch(/of-the-operator|operator-login/);
});

test('a Pod that replaces another one gets its own Secret, also before Kubernetes has deleted the old one', async () => {
  const env = await begun();
  env.kube.holdCollector();
  const inheritedMetadata = { labels: { team: 'db' }, annotations: { owner: 'db' } };
  await env.others.patch(etcdClusters, { ...at, name: 'shop' }, { spec: { inheritedMetadata } });
  const operator = new SnapshotControllerHarness(env);
  for (const _ of [1, 2]) await operator.pass();
  const [{ metadata: { name = '', uid } = {} } = {}] = await env.agents();
  const { metadata } = await env.others.get(secretKind, { ...at, name });
  expect(metadata).toMatchObject({ ...inheritedMetadata, ownerReferences: [{ uid }] });
});

test('a Pod whose Secret Kubernetes refuses does not stay, so the next attempt has both', async () => {
  const env = await begun();
  await env.create({}, 'second');
  const operator = new SnapshotControllerHarness(env);
  env.kube.fail({ verb: 'create', kind: 'Secret', error: new KubeError('Forbidden', 'exceeded quota') });
  const staying = async () => (await env.agents()).filter(({ metadata }) => !metadata?.deletionTimestamp);
  await operator.pass();
  expect((await env.snapshot('second'))?.status?.lastFailure?.message).toContain('exceeded quota');
  expect(await staying()).toHaveLength(1);
  env.now += 10_000;
  await operator.pass();
  expect(await staying()).toHaveLength(2);
});

test('a Pod whose creation times out but succeeds gets its Secret at the next reconcile', async () => {
  const env = await begun();
  await env.create({}, 'second');
  const operator = new SnapshotControllerHarness(env);
  env.kube.fail({ verb: 'create', kind: 'Pod', happens: true, error: new KubeError('Timeout', 'no answer') });
  for (const _ of [1, 2, 3]) await operator.pass();
  const { items } = await env.others.list(secretKind, { namespace: at.namespace });
  const owners = items.flatMap(({ metadata }) => metadata?.ownerReferences ?? []).map(({ uid }) => uid);
  expect(owners).toEqual((await env.agents()).map(({ metadata }) => metadata?.uid));
  expect(env.kube.writes.filter(({ kind }) => kind === 'Secret')).toHaveLength(2);
});
