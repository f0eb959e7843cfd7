// The samples control-plane and events share their certificates, because a kube-apiserver has one set of files for
// both.
import { readFileSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { parse } from 'yaml';
import type { EtcdCluster } from '../../../../src/crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { configMapKind, secretKind } from '../../../../src/kube/objects.ts';
import { certificateFacts, parseCertificateBundle } from '../../../../src/pki/certificate.ts';
import { secretFieldText } from '../../../../src/pki/secret-data.ts';
import { CertificateControllerHarness, tlsSpec } from '../../../support/loop/certificates.ts';
import { at, TestEnv } from '../../../support/loop/loop.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

const day = 24 * 3_600_000;
const { namespace } = at;
const names = ['control-plane', 'events'];

/** Its certificates, with the defaults of the API server. */
function sample(name: string): EtcdCluster {
  const text = readFileSync(`manifests/samples/${name}.yaml`, 'utf8').replaceAll('.default.', `.${namespace}.`);
  const { client } = parse(text).spec.tls;
  const trustedCAs = (client.trustedCAs ?? []).map((each: object) => ({ key: 'ca.crt', ...each }));
  const tls = tlsSpec('Require', 'Require', { ...client, trustedCAs });
  return { metadata: { namespace, name }, spec: exampleSpec({ size: 3, tls }) };
}

const subjectsIn = (bundle = '') => parseCertificateBundle(bundle).map(({ subject }) => subject);

test('a client of control-plane and the members of events accept each other throughout a replacement of the CA', async () => {
  const env = new TestEnv();
  const certificates = new CertificateControllerHarness(env);
  for (const name of names) await env.others.create(etcdClusters, sample(name));
  const read = async (name: string, key: string) =>
    secretFieldText((await env.others.get(secretKind, { namespace, name })).data, key);
  const issuers = new Set<string | undefined>();
  let trusted: readonly string[] = [];
  for (const days of [0, 8 * 365 - 5, ...Array.from({ length: 50 }, () => 5)]) {
    env.now += days * day;
    for (const name of names) {
      do await certificates.pass({ namespace, name });
      while (certificates.nextMs === 0);
    }
    const shown = certificateFacts(await read('events-server-tls', 'tls.crt'));
    trusted = subjectsIn(await read('control-plane-client-tls', 'ca.crt'));
    expect(trusted).toContain(shown?.issuer);
    expect(shown?.endsAt).toBeGreaterThan(env.now);
    const client = certificateFacts(await read('control-plane-client-tls', 'tls.crt'));
    const { data } = await env.others.get(configMapKind, { namespace, name: 'events-trust' });
    expect(subjectsIn(data?.['client-ca.crt'])).toContain(client?.issuer);
    issuers.add(shown?.issuer);
  }
  expect([issuers.size, trusted.length]).toEqual([2, 1]);
});
