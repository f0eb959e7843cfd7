// Secrets as people and issuers write them, from the Secret to the status.
import { beforeEach, expect, test } from '@jest/globals';
import { certManagerCertificateKind } from '../../../../src/controllers/certificates/cert-manager.ts';
import { createSecretPoller } from '../../../../src/controllers/certificates/secret-poller.ts';
import { reconcileCertificates } from '../../../../src/controllers/certificates/reconcile.ts';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { configMapKind, podKind, secretKind } from '../../../../src/kube/objects.ts';
import { certificateFacts } from '../../../../src/pki/certificate.ts';
import { secretFieldText, encodeSecretData } from '../../../../src/pki/secret-data.ts';
import {
  der,
  extension,
  caExtension,
  subjectAltNames,
  type BuiltCertificate,
} from '../../../support/builders/any-certificate.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../support/loop/certificates.ts';
import {
  buildCA,
  intermediateCA,
  rootCA,
  serverCertificate,
  serviceName,
} from '../../../support/builders/company-pki.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import { putSecret } from '../../../support/loop/users.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

let env: TestEnv;
let certificates: CertificateControllerHarness;

beforeEach(() => {
  env = new TestEnv();
  env.now = Date.now();
  certificates = new CertificateControllerHarness(env);
  certificates.connects = async () => {
    const { items } = await env.others.list(secretKind, at);
    const trial = items.find(({ metadata }) => metadata?.name?.endsWith('-trial-tls'));
    return { kind: 'Answered', shows: certificateFacts(secretFieldText(trial?.data, 'tls.crt'))?.digest ?? '' };
  };
});

const create = (client: Parameters<typeof tlsSpec>[2]) =>
  env.others.create(etcdClusters, {
    metadata: { ...at },
    spec: exampleSpec({ size: 1, tls: tlsSpec('Require', 'Require', client) }),
  });
const byPerson = { issuer: { type: 'Secret', secretName: 'theirs' } } as const;
const byCertManager = {
  issuer: { type: 'CertManager', issuerRef: { name: 'company', kind: 'Issuer', group: 'cert-manager.io' } },
} as const;

const give = ({ pem, key }: BuiltCertificate, more: Record<string, string> = {}, name = 'theirs') =>
  putSecret(
    env,
    name,
    encodeSecretData({ 'tls.crt': pem + intermediateCA.pem, 'tls.key': key, 'ca.crt': rootCA.pem, ...more }),
  );
const shown = async () =>
  secretFieldText((await env.others.get(secretKind, { ...at, name: 'shop-server-tls' })).data, 'tls.crt');

async function passes(): Promise<void> {
  const both = withCertificates(new TestOperator(env), certificates);
  for (let n = 0; n < 25; n += 1) {
    await both.pass();
    await env.moves();
  }
  expect(certificates.errors).toEqual([]);
}

async function status() {
  const { conditions = [], plan } = { ...(await env.others.get(etcdClusters, at)).status };
  return { stalled: conditions.find(({ type }) => type === 'Stalled')?.status, message: plan?.message };
}

const stalledBy = (text: string) => ({ stalled: 'True', message: expect.stringContaining(text) });

test('members get what was parsed of a renewal, without a wait', async () => {
  await give(serverCertificate());
  await create(byPerson);
  await passes();
  const next = serverCertificate();
  await give(next, { 'tls.crt': `\uFEFF${next.pem.trim()}${intermediateCA.pem}` });
  await passes();
  expect(await shown()).toBe(next.pem + intermediateCA.pem);
});

test('a byte order mark in the stored Secret of the members is removed', async () => {
  const leaf = serverCertificate();
  await give(leaf);
  await create(byPerson);
  await passes();
  await putSecret(env, 'shop-server-tls', encodeSecretData({ 'tls.crt': `\uFEFF${leaf.pem}${intermediateCA.pem}` }));
  await passes();
  expect(await shown()).toBe(leaf.pem + intermediateCA.pem);
});

test('a certificate of a new CA does not wait if the CA of the old one has ended', async () => {
  const of = (issuer: BuiltCertificate) => {
    const leaf = serverCertificate({ issuer });
    return give(leaf, { 'tls.crt': leaf.pem, 'ca.crt': issuer.pem });
  };
  await of(buildCA('ending', { days: [-1, 1] }));
  await create(byPerson);
  await passes();
  const old = await shown();
  env.now += 2 * 86_400_000;
  await of(intermediateCA);
  await passes();
  expect(await shown()).not.toBe(old);
});

test('a renewal keeps the name of status.endpoint until the old certificate is about to end', async () => {
  await give(
    serverCertificate({ extensions: [subjectAltNames(serviceName, `${serviceName}.cluster.local`)], days: [-1, 10] }),
  );
  await create(byPerson);
  await passes();
  const next = serverCertificate();
  await give(next);
  await passes();
  expect(await status()).toEqual(stalledBy(`${serviceName}.cluster.local`));
  env.now += 9.5 * 86_400_000;
  await passes();
  expect(await shown()).toContain(next.pem);
});

test('a person must act if cert-manager writes what members cannot use', async () => {
  await create(byCertManager);
  await passes();
  expect(await status()).toMatchObject({ stalled: 'False' });
  const leaf = serverCertificate();
  await give(leaf, { 'tls.crt': leaf.pem, 'ca.crt': '' }, 'shop-server-issued');
  await passes();
  expect(await status()).toEqual(stalledBy('ca.crt has no CA'));
});

test('a person must act if cert-manager writes nothing for minutes', async () => {
  await create(byCertManager);
  await passes();
  const { metadata } = await env.others.get(certManagerCertificateKind, { ...at, name: 'shop-server-issued' });
  env.now = Date.parse(metadata?.creationTimestamp ?? '') + 6 * 60_000;
  await passes();
  expect(await status()).toEqual(stalledBy('tls.client.issuer.issuerRef'));
});

const large = (kibibytes: number) =>
  Array.from({ length: kibibytes / 10 }, (_, n) =>
    buildCA(String(n), { extensions: [caExtension(), extension('1.2.3', der(0x04, Buffer.alloc(7250)))] }),
  )
    .map(({ pem }) => pem)
    .join('');
const podUIDs = async () => (await env.others.list(podKind, at)).items.map(({ metadata }) => metadata?.uid);
const trust = { ...at, name: 'shop-trust' };
const trusted = async () => (await env.others.get(configMapKind, trust)).data?.['client-ca.crt'] ?? '';

test('CAs that fit into no Pod are a problem, and restart no member', async () => {
  await putSecret(env, 'company', encodeSecretData({ 'ca.crt': large(220) }));
  await create({ trustedCAs: [{ name: 'company', key: 'ca.crt' }] });
  await passes();
  const before = [await podUIDs(), await trusted()] as const;
  expect(before[0]).toHaveLength(1);
  await putSecret(env, 'company', encodeSecretData({ 'ca.crt': large(300) }));
  await passes();
  expect(await status()).toEqual(stalledBy('tls.client.trustedCAs'));
  // A stored ConfigMap can have more than fits.
  await env.others.patch(configMapKind, trust, { metadata: {}, data: { 'client-ca.crt': before[1] + large(80) } });
  await passes();
  expect([await podUIDs(), await trusted()]).toEqual(before);
});

test('between two passes, the operator reads only the Secret of the spec: every 10 s while it is wrong', async () => {
  await give(serverCertificate(), { 'tls.key': '' });
  await create(byPerson);
  await passes();
  const waits: number[] = [];
  let whole = 0;
  const later = (_: string, ms: number) => void waits.push(ms);
  const ports = { kube: env.kube, mayWrite: () => undefined, later, recordEvent: () => undefined };
  const { pollOrReconcile, forget } = createSecretPoller({
    ...certificates.sources,
    later,
    reconcile(key) {
      whole += 1;
      return reconcileCertificates({ ...ports, sources: certificates.sources }, key);
    },
  });
  const key = `${at.namespace}/${at.name}`;
  for (let n = 0; n < 3; n += 1) await pollOrReconcile(key);
  expect([whole, new Set(waits)]).toEqual([1, new Set([10_000])]);
  forget(key);
  await pollOrReconcile(key);
  expect(whole).toBe(2);
  await give(serverCertificate());
  for (let n = 0; n < 9; n += 1) await pollOrReconcile(key);
  expect([await shown(), waits.at(-1)]).toEqual([expect.stringContaining('BEGIN'), 30_000]);
});
