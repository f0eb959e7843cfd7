// A CA that a person writes into the Secret of the operator: RSA, P-384, an intermediate, or one that is unusable.
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { annotations, labels } from '../../../../src/crd/labels.ts';
import { secretKind } from '../../../../src/kube/objects.ts';
import { splitPEMCertificates } from '../../../../src/pki/certificate.ts';
import { chainProblem } from '../../../../src/pki/chain.ts';
import { encodeSecretData } from '../../../../src/pki/secret-data.ts';
import {
  caExtension,
  damagedECKey,
  der,
  ecKeyPair,
  extension,
  nameConstraints,
  onlyForClients,
  type CertificateOptions,
} from '../../../support/builders/any-certificate.ts';
import { buildCA, rootCA } from '../../../support/builders/company-pki.ts';
import { at } from '../../../support/loop/loop.ts';
import { SecuredCluster } from '../../../support/loop/secured-cluster.ts';

const dayMs = 86_400_000;
const rsaKeys = generateKeyPairSync('rsa', { modulusLength: 2048 });
const root = buildCA('company root', { days: [-2, 4000] });
/** Its key identifier is no hash of its key. */
const intermediate = (wishes: CertificateOptions = {}) =>
  buildCA('team', {
    issuer: root,
    days: [-2, 2000],
    extensions: [caExtension(), extension('2.5.29.14', der(0x04, [1, 2, 3, 4]))],
    ...wishes,
  });
const filesOf = ({ pem, key }: typeof root) => ({ 'tls.crt': pem + root.pem, 'tls.key': key });

async function supplyAtCreation(files: Record<string, string>): Promise<SecuredCluster> {
  const cluster = new SecuredCluster();
  const ours = { [labels.managedBy]: 'etcd-operator', [labels.cluster]: at.name };
  for (const name of ['shop-peer-ca', 'shop-client-ca'])
    await cluster.env.others.create(secretKind, {
      metadata: { ...at, name, labels: ours },
      data: encodeSecretData(files),
    });
  await cluster.create();
  return cluster;
}

test.each([
  ['RSA', rsaKeys],
  ['P-384', ecKeyPair('P-384')],
])('an intermediate CA with %s issues the certificates, and members never trust its root', async (_, keys) => {
  const authority = intermediate({ keys });
  const cluster = await supplyAtCreation(filesOf(authority));
  const served = splitPEMCertificates(await cluster.fileOf('shop-server-tls', 'tls.crt'));
  expect(served.slice(1)).toEqual([authority.pem]);
  expect(
    chainProblem(
      [...served, root.pem].map((pem) => new X509Certificate(pem)),
      cluster.env.now,
    ),
  ).toBeUndefined();
  expect(await cluster.notesOfPods(annotations.peerAuthorities)).toEqual([authority.pem]);
  expect(await cluster.notesOfPods(annotations.clientAuthorities)).toEqual([authority.pem]);
  expect(await cluster.fileOf('shop-peer-tls', 'ca.crt')).toBe(authority.pem);
  expect(await cluster.fileOf('shop-client-ca', 'bundle.crt')).toBe(authority.pem);
  expect(await cluster.fileOf('shop-client-tls', 'ca.crt')).toBe(authority.pem + root.pem);
  expect(await cluster.warning('SuppliedCAReplaced')).toBeUndefined();
});

test('a running cluster changes to an intermediate CA, and is warned when the operator rotates it', async () => {
  const cluster = new SecuredCluster();
  await cluster.create();
  const authority = intermediate({ keys: rsaKeys });
  await cluster.write('shop-peer-ca', filesOf(authority));
  for (const days of [0, 1, 91, 1]) await cluster.settle(days * dayMs);
  expect(await cluster.notesOfPods(annotations.peerAuthorities)).toEqual([authority.pem]);
  expect((await cluster.peerCertificate())?.issuer).toBe('CN=team');

  for (const days of [1200, 91]) await cluster.settle(days * dayMs);
  expect((await cluster.peerCertificate())?.issuer).not.toBe('CN=team');
  expect((await cluster.notesOfPods(annotations.peerAuthorities)).join()).not.toContain(root.pem);
  expect(await cluster.warning('SuppliedCAReplaced')).toContain('expires within two years');
});

describe('a CA that the operator cannot use', () => {
  const withExtension = (more: Buffer) => filesOf(intermediate({ extensions: [caExtension(), more] }));

  test.each([
    ['neither RSA, P-256 nor P-384', filesOf(intermediate({ keys: generateKeyPairSync('ed25519') }))],
    ['less than two more years', filesOf(intermediate({ days: [-2, 365] }))],
    ['is no CA', filesOf(intermediate({ extensions: [] }))],
    ['is not for servers', withExtension(onlyForClients)],
    ['name constraints', withExtension(nameConstraints(der(0x82, 'example.com')))],
    ['tls.key is not the key', { ...filesOf(intermediate()), 'tls.key': rootCA.key }],
    ['tls.key has a key that is damaged', { ...filesOf(intermediate({ keys: root })), 'tls.key': damagedECKey(root) }],
  ])('is replaced with the warning "%s"', async (cause, files) => {
    const cluster = await supplyAtCreation(files);
    expect((await cluster.peerCertificate())?.issuer).toContain('shop peer CA');
    expect(await cluster.warning('SuppliedCAReplaced')).toMatch(new RegExp(`shop-peer-ca.*${cause}`));
  });

  test('has no warning any more when a usable one follows', async () => {
    const cluster = await supplyAtCreation(filesOf(intermediate({ days: [-2, 365] })));
    for (const name of ['shop-peer-ca', 'shop-client-ca']) await cluster.write(name, filesOf(intermediate()));
    await cluster.settle();
    expect(await cluster.warning('SuppliedCAReplaced')).toBeUndefined();
  });
});
