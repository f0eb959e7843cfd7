/**
 * cert-manager itself issues the certificate of the members: for a new cluster, again later, and from another CA. Only
 * the clock of the operator is not real: applications get ten minutes to read a new CA.
 *
 * @level full
 * @builds kubernetes, etcd-3.6, cert-manager
 */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals';
import { parse } from 'yaml';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { orAbsent } from '../../../src/kube/absent.ts';
import { createKube, type KubeClient } from '../../../src/kube/client.ts';
import { configMapKind, secretKind, type Kind, type KubeObject, type Secret } from '../../../src/kube/objects.ts';
import { certificateFacts, parseCertificateBundle } from '../../../src/pki/certificate.ts';
import { secretFieldText } from '../../../src/pki/secret-data.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { peerNamesOf } from '../../support/builders/company-pki.ts';
import { CertificateControllerHarness, tlsSpec } from '../../support/loop/certificates.ts';
import { startCrdTestEnv, type CrdTestEnv } from '../../support/environments/crd.ts';
import { moduleFolder } from '../../support/environments/go-module.ts';

jest.setTimeout(600_000);

const namespace = 'default';
type Any = Kind<KubeObject & { readonly spec: object }>;
const issuers: Any = { apiVersion: 'cert-manager.io/v1', kind: 'Issuer', plural: 'issuers', namespaced: true };
const requests: Any = { ...issuers, kind: 'Certificate', plural: 'certificates' };

let env: CrdTestEnv;
let kube: KubeClient;
let issuing: ChildProcess;
/** In milliseconds: how far the clock of the operator is ahead. */
let ahead = 0;

beforeAll(async () => {
  env = await startCrdTestEnv();
  kube = await createKube({ kubeConfig: env.kubeconfig, userAgent: 'contract' });
  const program = await ensureBinaries(['cert-manager'], (line) => process.stderr.write(`${line}\n`));
  await installDefinitions();
  const args = ['--pdeathsig', 'KILL', program('cert-manager', 'cert-manager'), env.kubeconfig, namespace];
  issuing = spawn('setpriv', args, { stdio: 'ignore' });
  await kube.create(issuers, { metadata: { namespace, name: 'itself' }, spec: { selfSigned: {} } });
  await createAuthority('first');
  await createAuthority('second');
  await kube.create(issuers, { metadata: { namespace, name: 'company' }, spec: { ca: { secretName: 'first' } } });
});

afterAll(async () => {
  const ended = once(issuing, 'close');
  issuing.kill();
  await ended;
  kube.close();
  await env.stop();
});

async function installDefinitions(): Promise<void> {
  const folder = await moduleFolder('cert-manager', 'github.com/cert-manager/cert-manager');
  for (const plural of ['certificates', 'certificaterequests', 'issuers', 'clusterissuers']) {
    const file = join(folder, 'deploy/crds', `cert-manager.io_${plural}.yaml`);
    await env.install(parse(await readFile(file, 'utf8')), `/apis/cert-manager.io/v1/${plural}`);
  }
}

const createAuthority = (name: string) =>
  kube.create(requests, {
    metadata: { namespace, name },
    spec: { secretName: name, commonName: name, isCA: true, issuerRef: { name: 'itself' } },
  });

const find = (name: string): Promise<Secret | undefined> => orAbsent(kube.get(secretKind, { namespace, name }));
const leafIn = (secret: Secret | undefined) => certificateFacts(secretFieldText(secret?.data, 'tls.crt'));
const shown = async () => leafIn(await find('etcd-server-tls'));

/** Both controllers work until it is so. */
async function until(isSo: () => Promise<boolean>): Promise<void> {
  const operator = new CertificateControllerHarness({
    kube,
    get now() {
      return Date.now() + ahead;
    },
  });
  while (!(await isSo())) {
    await operator.pass({ namespace, name: 'etcd' });
    if (operator.errors.length > 0) throw operator.errors[0];
    await delay(100);
  }
}

/** As cert-manager does before the end of a certificate: it issues another one. */
async function renew(): Promise<string | undefined> {
  const found = await find('etcd-server-issued');
  const before = leafIn(found)?.digest;
  await kube.delete(secretKind, { namespace, name: 'etcd-server-issued' }, found?.metadata?.uid ?? '');
  await until(async () => ![undefined, before].includes(leafIn(await find('etcd-server-issued'))?.digest));
  return leafIn(await find('etcd-server-issued'))?.digest;
}

const trusted = async () => (await orAbsent(kube.get(configMapKind, { namespace, name: 'etcd-trust' })))?.data;
const known = async () =>
  parseCertificateBundle(secretFieldText((await find('etcd-client-tls'))?.data, 'ca.crt')).map(
    ({ subject }) => subject,
  );

test('a new cluster gets its certificate', async () => {
  const issuerRef = { name: 'company', kind: 'Issuer', group: 'cert-manager.io' };
  const tls = tlsSpec('Require', 'Require', { issuer: { type: 'CertManager', issuerRef } });
  expect((await env.create({ size: 3, tls })).message).toBe('');
  await until(async () => (await shown()) !== undefined && (await trusted()) !== undefined);
  expect(await shown()).toMatchObject({
    issuer: 'CN=first',
    names: expect.arrayContaining(['etcd-client.default.svc']),
  });
  expect(await known()).toContain('CN=first');
});

test('members get a renewed certificate, and no reason to restart', async () => {
  const before = await trusted();
  const digest = await renew();
  ahead += 11 * 60_000;
  await until(async () => (await shown())?.digest === digest);
  expect(await trusted()).toEqual(before);
});

test('clients know another CA before members show a certificate of it', async () => {
  const before = await shown();
  await kube.patch(issuers, { namespace, name: 'company' }, { metadata: {}, spec: { ca: { secretName: 'second' } } });
  await renew();
  await until(async () => (await known()).includes('CN=second'));
  expect(await shown()).toEqual(before);
  ahead += 11 * 60_000;
  await until(async () => (await shown())?.issuer === 'CN=second');
  expect(await known()).toEqual(expect.arrayContaining(['CN=first', 'CN=second']));
});

test('members get a peer certificate of an RSA intermediate CA, and trust its root', async () => {
  const at = { namespace, name: 'etcd' };
  const privateKey = { algorithm: 'RSA', size: 2048 };
  const spec = { secretName: 'team', commonName: 'team', isCA: true, privateKey, issuerRef: { name: 'company' } };
  await kube.create(requests, { metadata: { namespace, name: 'team' }, spec });
  await kube.create(issuers, { metadata: { namespace, name: 'team' }, spec: { ca: { secretName: 'team' } } });
  const issuer = { type: 'CertManager', issuerRef: { name: 'team' } };
  await kube.patch(etcdClusters, at, { metadata: {}, spec: { tls: { peer: { issuer } } } });
  await until(async () => leafIn(await find('etcd-peer-tls'))?.issuer === 'CN=team');
  const { data } = { ...(await find('etcd-peer-tls')) };
  const subjectsIn = (file: string) =>
    parseCertificateBundle(secretFieldText(data, file)).map(({ subject }) => subject);
  expect(subjectsIn('tls.crt')).toEqual(['CN=peer', 'CN=team']);
  expect(subjectsIn('ca.crt')).toEqual([expect.stringContaining('etcd peer CA'), 'CN=second']);
  expect(leafIn(await find('etcd-peer-tls'))?.names).toEqual(peerNamesOf('etcd', namespace).toSorted());
});
