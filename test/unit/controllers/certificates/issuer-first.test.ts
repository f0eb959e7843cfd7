// Kamaji issues certificates itself, with one file for the CAs that it trusts and for the CA that signs.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { secretKind } from '../../../../src/kube/objects.ts';
import { keyMatchesCertificate, splitPEMCertificates } from '../../../../src/pki/certificate.ts';
import { issueAuthority } from '../../../../src/pki/issue.ts';
import { caBundleOf, secretFieldText, encodeSecretData, issuerFirstBundleOf } from '../../../../src/pki/secret-data.ts';
import { CertificateControllerHarness, tlsSpec } from '../../../support/loop/certificates.ts';
import { at, TestEnv } from '../../../support/loop/loop.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

const day = 24 * 3_600_000;

test('the CA that issues comes first, however the CAs are sorted', async () => {
  const lifetime = { startsAt: 0, endsAt: day };
  const both = [await issueAuthority('a', lifetime), await issueAuthority('b', lifetime)] as const;
  for (const [issuer, former] of [both, [both[1], both[0]] as const]) {
    const data = encodeSecretData({
      'tls.crt': issuer.certificate,
      'tls.key': issuer.key,
      'former.crt': former.certificate,
    });
    expect(issuerFirstBundleOf(data)).toBe(issuer.certificate + former.certificate);
  }
});

test('bundle.crt has all CAs and fits tls.key, at each step of a replacement', async () => {
  const env = new TestEnv();
  const certificates = new CertificateControllerHarness(env);
  const spec = exampleSpec({ size: 3, tls: tlsSpec('Require', 'Require') });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec });
  const seen: [authorities: number, key: string][] = [];
  for (const days of [0, 8 * 365 + 1, 91, 91]) {
    env.now += days * day;
    for (let n = 0; n < 20; n += 1) await certificates.pass();
    const { data } = await env.others.get(secretKind, { ...at, name: 'shop-client-ca' });
    const blocks = splitPEMCertificates(secretFieldText(data, 'bundle.crt'));
    const key = secretFieldText(data, 'tls.key');
    expect(blocks.toSorted().join('')).toBe(caBundleOf(data));
    expect(keyMatchesCertificate({ certificate: blocks[0] ?? '', key })).toBe(true);
    seen.push([blocks.length, key]);
  }
  const first = seen[0]?.[1];
  const last = seen[3]?.[1];
  expect(last).not.toBe(first);
  expect(seen).toEqual([
    [1, first],
    [2, first],
    [2, last],
    [1, last],
  ]);
});
