// The Secret of an EtcdUser while the CAs of its cluster change: its login works at each moment.
import { X509Certificate } from 'node:crypto';
import { beforeEach, expect, test } from '@jest/globals';
import { configMapKind, secretKind } from '../../../../src/kube/objects.ts';
import { splitPEMCertificates, isSignedByCA } from '../../../../src/pki/certificate.ts';
import { issueAuthority, issueLeaf } from '../../../../src/pki/issue.ts';
import { encodeSecretData } from '../../../../src/pki/secret-data.ts';
import { UserControllerHarness, tenantSecret, valuesOf } from '../../../support/loop/bindings.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { at } from '../../../support/loop/loop.ts';
import { createOperation } from '../../../support/loop/operations.ts';

const minute = 60_000;
let b: UserControllerHarness;

beforeEach(async () => {
  b = new UserControllerHarness();
  await b.ready();
  b.env.now += 60 * minute;
});

const trusted = async () =>
  splitPEMCertificates(
    (await b.env.others.get(configMapKind, { ...at, name: 'shop-trust' })).data?.['client-ca.crt'] ?? '',
  );
const shown = async () =>
  valuesOf(await b.env.others.get(secretKind, { ...at, name: 'shop-server-tls' }))['tls.crt'] ?? '';

/** Both sides accept each other. */
async function works(values: Record<string, string> = {}): Promise<boolean> {
  const server = await shown();
  const knowsServer = splitPEMCertificates(values['ca.crt'] ?? '').some((authority) => isSignedByCA(server, authority));
  return knowsServer && (await trusted()).some((authority) => isSignedByCA(values['tls.crt'] ?? '', authority));
}

/**
 * Steps of three minutes, in which the controller of users has its pass or not. The application has the Secret of three
 * steps ago.
 */
async function goOn(steps: number, hasPass: (step: number) => boolean = () => true): Promise<void> {
  const seen = [await b.secretValues()];
  for (let step = 0; step < steps; step += 1) {
    await b.issueCertificates();
    if (hasPass(step)) await b.settle();
    seen.push(await b.secretValues());
    expect([step, await works(seen.at(-4) ?? seen[0]), await works(seen.at(-1))]).toEqual([step, true, true]);
    b.env.now += 3 * minute;
  }
}

test.each([
  ['at once', () => true],
  ['half an hour late at each step', (step: number) => step % 14 === 10],
])(
  'RotateCertificates locks nobody out if the Secret follows %s',
  async (_, hasPass) => {
    const [before] = await trusted();
    await createOperation(b.env, 'now', { type: 'RotateCertificates' });
    await goOn(32, hasPass);
    expect(await trusted()).toHaveLength(1);
    expect(await trusted()).not.toContain(before);
  },
  60_000,
);

test('members show a certificate of another issuer only when the Secret has its CA', async () => {
  const lifetime = { startsAt: b.env.now - minute, endsAt: b.env.now + 100_000 * minute };
  const authority = await issueAuthority('company', lifetime);
  const leaf = await issueLeaf(authority, {
    commonName: 'etcd',
    names: ['shop-client.prod.svc', '*.shop-peers.prod.svc', 'shop-client.prod.svc.cluster.local'],
    ...lifetime,
  });
  const data = encodeSecretData({ 'tls.crt': leaf.certificate, 'tls.key': leaf.key, 'ca.crt': authority.certificate });
  await b.env.others.create(secretKind, { metadata: { ...at, name: 'own' }, data });
  await editSpec(b.env, { tls: { client: { issuer: { type: 'Secret', secretName: 'own' } } } });
  await goOn(14, (step) => step >= 7);
  const server = new X509Certificate(await shown());
  expect([server.issuer, server.checkHost((await b.secretValues())?.['host'] ?? '')]).toEqual([
    'CN=company',
    'shop-client.prod.svc',
  ]);
}, 60_000);

async function rotateWithoutUser(steps: number, minutes: number): Promise<void> {
  await createOperation(b.env, 'now', { type: 'RotateCertificates' });
  for (let step = 0; step < steps; step += 1) {
    await b.issueCertificates();
    await b.settle();
    b.env.now += minutes * minute;
  }
}

test('a user that is refused holds up each step for six hours, and no longer', async () => {
  const [before] = await trusted();
  await b.edit({ permissions: [{ access: 'Read', prefix: '/outside/' }] });
  await rotateWithoutUser(4, 175);
  expect(await trusted()).toContain(before);
  b.env.now += 6 * 60 * minute;
  await b.issueCertificates();
  expect(await trusted()).not.toContain(before);
});

test('a user without a delegation holds up nothing', async () => {
  const [before] = await trusted();
  await editSpec(b.env, { auth: { delegations: [] } });
  await rotateWithoutUser(3, 11);
  expect(await trusted()).not.toContain(before);
});

test('a user that needs the lost key of a CA does not hold up the next one', async () => {
  b.env.others.remove(secretKind, { ...at, name: 'shop-client-ca' });
  b.env.others.remove(secretKind, tenantSecret);
  await b.issueCertificates();
  await b.settle();
  await b.grant({ replacements: 1 });
  expect(await b.settle()).toBe('Reconciling WaitingForKeys');
  b.env.now += 11 * minute;
  await b.issueCertificates();
  expect([await b.settle(), await works(await b.secretValues())]).toEqual(['Ready LoginWorks', true]);
});

test('a renewed certificate begins by the earlier clock', async () => {
  const before = (await b.secretValues())?.['tls.crt'];
  b.env.now += 61 * 24 * 60 * minute;
  b.certificates.operatorSkewMs = -15 * minute;
  await b.settle();
  const renewed = (await b.secretValues())?.['tls.crt'] ?? '';
  expect(renewed).not.toBe(before);
  expect(Date.parse(new X509Certificate(renewed).validFrom)).toBeLessThan(b.env.now - 15 * minute);
});

test('a certificate that nothing can renew stays until it has expired by both clocks', async () => {
  const before = (await b.secretValues())?.['tls.crt'];
  b.env.others.remove(secretKind, { ...at, name: 'shop-client-ca' });
  b.certificates.operatorSkewMs = -100 * 24 * 60 * minute;
  b.env.now -= b.certificates.operatorSkewMs;
  expect([await b.settle(), (await b.secretValues())?.['tls.crt']]).toEqual(['Ready LoginWorks', before]);
});
