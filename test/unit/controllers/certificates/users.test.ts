// Certificates for users of etcd: issued, renewed and deleted with the list in the spec.
import { X509Certificate } from 'node:crypto';
import { beforeEach, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { secretKind, type Secret } from '../../../../src/kube/objects.ts';
import { putGrants } from '../../../support/loop/bindings.ts';
import { CertificateControllerHarness, tlsSpec } from '../../../support/loop/certificates.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { at, TestEnv } from '../../../support/loop/loop.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

const day = 24 * 3_600_000;

let env: TestEnv;
let certificates: CertificateControllerHarness;

beforeEach(async () => {
  env = new TestEnv();
  certificates = new CertificateControllerHarness(env);
  const tls = tlsSpec('Require', 'Require');
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: exampleSpec({ tls, auth: withUsers('app') }) });
});

const withUsers = (...names: readonly string[]) => ({
  enabled: true,
  users: names.map((name) => ({ name, certificate: true })),
});

async function untilIdle(): Promise<void> {
  do await certificates.pass();
  while (certificates.nextMs === 0);
}

const found = async (user: string): Promise<Secret | undefined> =>
  (await env.others.list(secretKind, at)).items.find(({ metadata }) => metadata?.name === `shop-user-${user}`);
const certificateOf = async (user: string) =>
  new X509Certificate(Buffer.from((await found(user))?.data?.['tls.crt'] ?? '', 'base64'));

test('a user gets a certificate with its name, and a new one before the end', async () => {
  await untilIdle();
  const first = await certificateOf('app');
  expect(first.subject).toBe('CN=app');
  expect((await found('app'))?.data?.['ca.crt']).toBeDefined();
  env.now += 61 * day;
  await untilIdle();
  expect((await certificateOf('app')).serialNumber).not.toBe(first.serialNumber);
});

test('the certificate is deleted with the user', async () => {
  await untilIdle();
  await editSpec(env, { auth: withUsers('other') });
  await untilIdle();
  expect(await found('app')).toBeUndefined();
  expect((await certificateOf('other')).subject).toBe('CN=other');
  const { length } = certificates.writes;
  await certificates.pass();
  expect(certificates.writes).toHaveLength(length);
});

test.each([
  ['app', 'Certificate'],
  ['app.alternate', 'Password'],
] as const)('the user %s gets no certificate while an EtcdUser has its name', async (name, login) => {
  const grant = { uid: 'u1', namespace: at.namespace, name: 'app', user: 'app', login };
  await putGrants(env.others, [grant, { ...grant, uid: 'u2', user: 'other', taken: 'other' }]);
  await editSpec(env, { auth: withUsers(name, 'other') });
  await untilIdle();
  expect([await found(name), (await certificateOf('other')).subject]).toEqual([undefined, 'CN=other']);
  await putGrants(env.others, []);
  await untilIdle();
  expect((await certificateOf(name)).subject).toBe(`CN=${name}`);
});

test('a Secret of others stays, and all other certificates are renewed', async () => {
  const theirs = { metadata: { ...at, name: 'shop-user-app' }, data: { theirs: 'AA==' } };
  await env.others.create(secretKind, theirs);
  await untilIdle();
  expect(certificates.events.map(({ message }) => message)).toContainEqual(
    expect.stringContaining('Secret/shop-user-app'),
  );
  await editSpec(env, { auth: withUsers('other') });
  await untilIdle();
  expect((await found('app'))?.data).toEqual(theirs.data);
  expect((await certificateOf('other')).subject).toBe('CN=other');
});
