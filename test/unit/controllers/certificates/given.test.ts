// Certificates of others: of a person, of cert-manager, and the CAs and lists that the spec names.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { X509Certificate } from 'node:crypto';
import { certManagerCertificateKind } from '../../../../src/controllers/certificates/cert-manager.ts';
import { findTrustedCAs as certificatesInCluster } from '../../../../src/controllers/cluster/observed/certificates.ts';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { configMapKind, secretKind, type Secret } from '../../../../src/kube/objects.ts';
import { certificateFacts, parseCertificateBundle, type KeyPair } from '../../../../src/pki/certificate.ts';
import { issueAuthority, issueLeaf, issueRevocationList } from '../../../../src/pki/issue.ts';
import { secretFieldText, encodeSecretData } from '../../../../src/pki/secret-data.ts';
import * as x509 from '../../../../src/pki/x509.ts';
import { CertificateControllerHarness, tlsSpec } from '../../../support/loop/certificates.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { at, TestEnv } from '../../../support/loop/loop.ts';
import {
  revocationListOf,
  revocationListPEM,
  withMoreEntries,
  withoutVersion,
} from '../../../support/builders/revocation-lists.ts';
import { truncatedCertificate, specialCertificate } from '../../../support/builders/special-certificate.ts';
import { putSecret } from '../../../support/loop/users.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

const hour = 3_600_000;
const start = Date.parse('2026-01-01T00:00:00Z');
const lifetime = { startsAt: start - hour, endsAt: start + 5000 * hour };
const service = 'shop-client.prod.svc';
const [first, second] = await Promise.all(['first', 'second'].map((name) => issueAuthority(name, lifetime)));

const byPerson = tlsSpec('Require', 'Require', { issuer: { type: 'Secret', secretName: 'theirs' } });

let env: TestEnv;
let certificates: CertificateControllerHarness;

beforeEach(() => {
  env = new TestEnv();
  certificates = new CertificateControllerHarness(env);
});

const create = (tls: ReturnType<typeof tlsSpec>) =>
  env.others.create(etcdClusters, { metadata: { ...at }, spec: exampleSpec({ size: 3, tls }) });

async function untilIdle(): Promise<void> {
  for (let n = 0; n < 20; n += 1) {
    await certificates.pass();
    if (certificates.nextMs !== 0) return;
  }
  throw new Error(`still busy: ${certificates.writes.slice(-4).join()}`);
}

interface Given {
  readonly names?: readonly string[];
  /** What ca.crt has. */
  readonly trusted?: string;
  readonly startsAt?: number;
  readonly endsAt?: number;
}

/** A person or cert-manager writes a certificate of this CA. */
async function give(
  authority: KeyPair | undefined,
  name = 'theirs',
  { names = [service], trusted = authority?.certificate ?? '', ...times }: Given = {},
): Promise<string> {
  if (authority === undefined) throw new Error('no CA');
  const leaf = await issueLeaf(authority, { commonName: 'server', names, ...lifetime, ...times });
  await put(name, encodeSecretData({ 'tls.crt': leaf.certificate, 'tls.key': leaf.key, 'ca.crt': trusted }));
  return certificateFacts(leaf.certificate)?.digest ?? '';
}

const put = (name: string, data: Record<string, string>) => putSecret(env, name, data);
const find = (name: string): Promise<Secret> => env.others.get(secretKind, { ...at, name: `shop-${name}` });
const shown = async () => certificateFacts(secretFieldText((await find('server-tls')).data, 'tls.crt'))?.digest;
const authoritiesOf = async (name: string) =>
  parseCertificateBundle(secretFieldText((await find(name)).data, 'ca.crt')).map(({ subject }) => subject);
const trusted = async () =>
  parseCertificateBundle(
    (await env.others.get(configMapKind, { ...at, name: 'shop-trust' })).data?.['client-ca.crt'] ?? '',
  );
const problems = async () => certificatesInCluster(at.name, (await env.others.list(configMapKind, at)).items)?.problems;
const said = () => certificates.events.filter(({ type }) => type === 'Warning').map(({ message }) => message);

describe('a certificate in a Secret', () => {
  test('gets to the members, and its CA to the clients', async () => {
    const digest = await give(first);
    await create(byPerson);
    await untilIdle();
    expect(await shown()).toBe(digest);
    expect(await authoritiesOf('client-tls')).toContain('CN=first');
    expect(await authoritiesOf('operator-tls')).toContain('CN=first');
  });

  test('never lets the clients of its CA in', async () => {
    await give(first);
    await create(byPerson);
    await untilIdle();
    expect((await trusted()).map(({ subject }) => subject)).not.toContain('CN=first');
  });

  test('of another CA comes after that CA, and the former CA stays until all members changed', async () => {
    const old = await give(first);
    await create(byPerson);
    await untilIdle();
    const next = await give(second);
    await untilIdle();
    expect(await shown()).toBe(old);
    expect(await authoritiesOf('client-tls')).toEqual(expect.arrayContaining(['CN=first', 'CN=second']));
    env.now += 11 * 60_000;
    await untilIdle();
    expect(await shown()).toBe(next);
    expect(await authoritiesOf('client-tls')).toEqual(expect.arrayContaining(['CN=first', 'CN=second']));
    env.now += 11 * 60_000;
    await untilIdle();
    expect(await authoritiesOf('client-tls')).not.toContain('CN=first');
  });

  test('gets to the members again with other CAs between it and the root', async () => {
    await give(first);
    await create(byPerson);
    await untilIdle();
    const { data = {} } = await env.others.get(secretKind, { ...at, name: 'theirs' });
    const chain = `${secretFieldText(data, 'tls.crt')}${second?.certificate ?? ''}`;
    await put('theirs', { ...data, ...encodeSecretData({ 'tls.crt': chain }) });
    env.now += 11 * 60_000;
    await untilIdle();
    expect(secretFieldText((await find('server-tls')).data, 'tls.crt')).toBe(chain);
    await put('theirs', { ...data, ...encodeSecretData({ 'tls.crt': `${chain}${truncatedCertificate}` }) });
    await untilIdle();
    expect(await problems()).toEqual([expect.stringContaining('tls.crt')]);
    expect(await problems()).toMatchSnapshot();
  });

  test('replaces one that has ended at once', async () => {
    await give(first, 'theirs', { endsAt: start + hour });
    await create(byPerson);
    await untilIdle();
    env.now += 2 * hour;
    await untilIdle();
    expect(await problems()).toMatchSnapshot();
    const next = await give(second);
    await untilIdle();
    expect(await shown()).toBe(next);
  });

  test('that is missing or wrong is an Event, and no member starts without one', async () => {
    await create(byPerson);
    await untilIdle();
    await give(first, 'theirs', { names: ['other.example.com'] });
    await untilIdle();
    expect(said()).toMatchSnapshot();
    expect(await trusted()).toEqual([]);
  });

  test('that is wrong is in the ConfigMap for the status, until somebody corrects it', async () => {
    await create(byPerson);
    await untilIdle();
    expect(await problems()).toMatchSnapshot();
    expect(certificates.nextMs).toBeLessThan(15_000);
    await give(first);
    await untilIdle();
    expect(await problems()).toBeUndefined();
    expect(certificates.nextMs).toBeGreaterThan(60_000);
  });

  test.each<[string, Given]>([
    ['with the CA of others', { trusted: second?.certificate ?? '' }],
    ['with a damaged CA', { trusted: `${first?.certificate ?? ''}${truncatedCertificate}` }],
    ['that starts later', { startsAt: start + hour }],
    ['that has ended', { endsAt: start }],
  ])('%s never replaces the one of the members', async (_, wrong) => {
    const digest = await give(first);
    await create(byPerson);
    await untilIdle();
    await give(first, 'theirs', wrong);
    env.now += 11 * 60_000;
    await untilIdle();
    env.now += 11 * 60_000;
    await untilIdle();
    expect(await shown()).toBe(digest);
    expect(await problems()).toMatchSnapshot();
  });

  test('that is only for clients never gets to the members', async () => {
    if (first === undefined) throw new Error('no CA');
    const pair = await specialCertificate(first, lifetime, [
      new x509.SubjectAlternativeNameExtension([{ type: 'dns', value: service }]),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.clientAuth]),
    ]);
    await put(
      'theirs',
      encodeSecretData({ 'tls.crt': pair.certificate, 'tls.key': pair.key, 'ca.crt': first.certificate }),
    );
    await create(byPerson);
    await untilIdle();
    expect(await trusted()).toEqual([]);
    expect(await problems()).toMatchSnapshot();
  });

  test('that is lost is still checked with its whole ca.crt', async () => {
    await give(first, 'theirs', { trusted: `${first?.certificate ?? ''}${second?.certificate ?? ''}` });
    await create(byPerson);
    await untilIdle();
    env.others.remove(secretKind, { ...at, name: 'theirs' });
    env.now += 11 * 60_000;
    await untilIdle();
    expect(await authoritiesOf('client-tls')).toEqual(expect.arrayContaining(['CN=first', 'CN=second']));
  });

  test('that ends soon never replaces one that ends later', async () => {
    const digest = await give(first);
    await create(byPerson);
    await untilIdle();
    await give(first, 'theirs', { endsAt: start + hour / 4 });
    env.now += 11 * 60_000;
    await untilIdle();
    expect(await shown()).toBe(digest);
    expect(await problems()).toMatchSnapshot();
  });

  test('that is valid for three days is no problem until its last hours', async () => {
    await give(first, 'theirs', { startsAt: start, endsAt: start + 72 * hour });
    await create(byPerson);
    await untilIdle();
    expect(await problems()).toBeUndefined();
    env.now += 66 * hour;
    await untilIdle();
    expect(await problems()).toHaveLength(1);
  });

  test('that its issuer does not renew is an Event', async () => {
    await give(first);
    await create(byPerson);
    env.now = lifetime.endsAt - 24 * hour;
    await untilIdle();
    expect(said()).toMatchSnapshot();
  });
});

test('cert-manager gets days as hours, because it knows no days', async () => {
  const issuerRef = { name: 'company', kind: 'ClusterIssuer', group: 'cert-manager.io' };
  const tls = tlsSpec('Require', 'Require', { issuer: { type: 'CertManager', issuerRef } });
  await create({ ...tls, duration: '30d', renewBefore: '1w' });
  await untilIdle();
  const { spec } = await env.others.get(certManagerCertificateKind, { ...at, name: 'shop-server-issued' });
  expect(spec).toMatchObject({ duration: '720h', renewBefore: '168h' });
});

test('cert-manager is asked for a certificate, and again after an edit', async () => {
  const issuerRef = { name: 'company', kind: 'ClusterIssuer', group: 'cert-manager.io' };
  const tls = tlsSpec('Require', 'Require', { issuer: { type: 'CertManager', issuerRef } });
  await create(tls);
  await untilIdle();
  const request = () => env.others.get(certManagerCertificateKind, { ...at, name: 'shop-server-issued' });
  expect((await request()).spec).toMatchObject({ secretName: 'shop-server-issued', issuerRef, duration: '2160h' });
  await editSpec(env, { tls: { ...tls, client: { ...tls.client, extraNames: ['etcd.example.com'] } } });
  await untilIdle();
  expect((await request()).spec?.['dnsNames']).toContain('etcd.example.com');
  const digest = await give(first, 'shop-server-issued');
  await untilIdle();
  expect(await shown()).toBe(digest);
});

test('members with TLS between each other do not restart for a client certificate that is missing', async () => {
  await create(tlsSpec('Disabled', 'Require'));
  await untilIdle();
  const toClients = { ...byPerson, peer: { mode: 'Require' as const } };
  await editSpec(env, { tls: toClients });
  await untilIdle();
  const published = async () => (await env.others.get(configMapKind, { ...at, name: 'shop-trust' })).data;
  expect(await published()).toEqual({ 'peer-ca.crt': expect.stringContaining('BEGIN'), 'client-ca.crt': '' });
  expect(await problems()).toEqual([expect.stringContaining('theirs')]);
  await give(first);
  await untilIdle();
  expect((await published())?.['client-ca.crt']).toContain('BEGIN');
});

describe('more CAs for clients', () => {
  const tls = tlsSpec('Require', 'Require', { trustedCAs: [{ name: 'company', key: 'ca.crt' }] });

  test('are trusted by the members', async () => {
    await put('company', encodeSecretData({ 'ca.crt': first?.certificate ?? '' }));
    await create(tls);
    await untilIdle();
    expect((await trusted()).map(({ subject }) => subject)).toContain('CN=first');
  });

  test('are published without a key that is in the same file', async () => {
    await put('company', encodeSecretData({ 'ca.crt': `${first?.key ?? ''}${first?.certificate ?? ''}` }));
    await create(tls);
    await untilIdle();
    expect((await trusted()).map(({ subject }) => subject)).toContain('CN=first');
    const { items } = await env.others.list(configMapKind, at);
    expect(JSON.stringify(items)).not.toContain('PRIVATE KEY');
  });

  test('stay trusted while their Secret is missing', async () => {
    await put('company', encodeSecretData({ 'ca.crt': first?.certificate ?? '' }));
    await create(tls);
    await untilIdle();
    env.others.remove(secretKind, { ...at, name: 'company' });
    await untilIdle();
    expect((await trusted()).map(({ subject }) => subject)).toContain('CN=first');
    expect(said()).toMatchSnapshot();
  });
});

describe('a revocation list that etcd cannot read never reaches the members', () => {
  const tls = tlsSpec('Require', 'Require', { revocationListSecret: { name: 'refused', key: 'ca.crl' } });

  const authority = first?.certificate ?? '';

  test.each<[string, (good: Buffer) => Buffer | string]>([
    ['the certificate of a CA', () => authority],
    ['the binary certificate of a CA', () => new X509Certificate(authority).raw],
    ['an empty file', () => ''],
    ['a list that was cut off', (good) => revocationListPEM(good.subarray(0, 80))],
    ['a second list that was cut off', (good) => revocationListPEM(good) + revocationListPEM(good).slice(0, 80)],
    ['a list of version 1', (good) => revocationListPEM(withoutVersion(good))],
  ])('%s', async (_, wrong) => {
    const good = await revocationListOf(first, start);
    await put('refused', encodeSecretData({ 'ca.crl': revocationListPEM(good) }));
    await create(tls);
    await untilIdle();
    await put('refused', { 'ca.crl': Buffer.from(wrong(good)).toString('base64') });
    await untilIdle();
    expect((await find('server-tls')).data?.['ca.crl']).toBe(good.toString('base64'));
    expect(await problems()).toEqual([expect.stringMatching(/refused.*ca\.crl/)]);
  });
});

test('members always have a revocation list, and get the one of the spec in its binary form', async () => {
  await create(tlsSpec('Require', 'Require'));
  await untilIdle();
  const empty = (await find('server-tls')).data?.['ca.crl'];
  expect(empty?.length).toBeGreaterThan(100);
  const list = await revocationListOf(first, start);
  await put('refused', encodeSecretData({ 'ca.crl': revocationListPEM(list) }));
  await editSpec(env, {
    tls: tlsSpec('Require', 'Require', { revocationListSecret: { name: 'refused', key: 'ca.crl' } }),
  });
  await untilIdle();
  expect((await find('server-tls')).data?.['ca.crl']).toBe(list.toString('base64'));
});

test('the cluster learns the length of the list that etcd reads', async () => {
  const published = async () => {
    await untilIdle();
    return certificatesInCluster(at.name, (await env.others.list(configMapKind, {})).items)?.revokedClients;
  };
  const list = await issueRevocationList(await issueAuthority('list', lifetime), start, ['01']);
  await put('refused', encodeSecretData({ 'ca.crl': revocationListPEM(withMoreEntries(list, 2_999)) }));
  await create(tlsSpec('Require', 'Require', { revocationListSecret: { name: 'refused', key: 'ca.crl' } }));
  expect(await published()).toBe(3_000);
  await put('refused', encodeSecretData({ 'ca.crl': 'unreadable' }));
  expect(await published()).toBe(3_000);
  await editSpec(env, { tls: { client: { revocationListSecret: null } } });
  expect(await published()).toBeUndefined();
});
