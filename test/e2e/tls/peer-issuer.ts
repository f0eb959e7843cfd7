// Peer certificates from cert-manager and from a Secret, and their revocation.
import { generateKeyPairSync } from 'node:crypto';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { labels } from '../../../src/crd/labels.ts';
import type { ClientIdentity } from '../../../src/etcd/credentials.ts';
import type { TLSProbeResult } from '../../../src/etcd/tls-probe.ts';
import { secretKind } from '../../../src/kube/objects.ts';
import { certificateFacts } from '../../../src/pki/certificate.ts';
import { encodeSecretData, secretFieldText } from '../../../src/pki/secret-data.ts';
import { buildCA, peerFiles } from '../../support/builders/company-pki.ts';
import { listRevoking } from '../../support/builders/revocation-lists.ts';
import { startCertManager } from '../../support/e2e/cert-manager.ts';
import { applyCluster, deleteCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, uidsOf, watchMaxUnavailable } from '../../support/e2e/members.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import {
  createBackupClaim,
  createSnapshot,
  restoreFirstSnapshot,
  waitForSnapshot,
} from '../../support/e2e/snapshots.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

const issuer = { type: 'CertManager', issuerRef: { name: 'company' } };
const tlsWith = (peer: object) => ({ client: { mode: 'Require' }, peer: { mode: 'Require', ...peer } }) as const;

export const peerIssuer: Scenario = {
  name: 'peer-issuer',
  level: 'full',
  group: 'namespace',
  builds: ['cert-manager'],
  onlyLocal: true,
  timeoutSeconds: 1200,
  causes: { stalls: ['WrongSecret'] },
  run: async (run) => {
    await startCertManager(run);
    await applyCluster(run, 'etcd', { size: 3, tls: tlsWith({}) });
    await applyCluster(run, 'other', { size: 1, tls: tlsWith({ issuer }) });
    await waitUntilSettled(run, 'other');
    const neighbor = await identityIn(run, 'other-peer-tls');
    await deleteCluster(run, 'other');
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd', { rate: 5 });
    const mostUnavailable = watchMaxUnavailable(run, 'etcd', 3);

    await applyCluster(run, 'etcd', { size: 3, tls: tlsWith({ issuer }) });
    const first = await allShow(run, 'CN=team');
    await expectRefused(run, 'the certificate of another cluster', { ...neighbor, authorities: first.authorities });

    const before = uidsOf(await memberPods(run, 'etcd')).join();
    const second = await renew(run, first);
    assertInvariant(uidsOf(await memberPods(run, 'etcd')).join() === before, 'a renewal has restarted a member');

    await createSecret(run, 'revoked', { 'ca.crl': await listRevoking(second.certificate) });
    await applyCluster(run, 'etcd', { size: 3, tls: tlsWith({ issuer, revocationListSecret: { name: 'revoked' } }) });
    const { message = '' } = { ...(await waitForPlan(run, 'etcd', 'WrongSecret')).status?.plan };
    assertInvariant(message.includes('not applied yet'), `the status says: ${message}`);
    await renew(run, second);
    await expectRefused(run, 'the revoked certificate', second);

    await applyCluster(run, 'etcd', { size: 3, tls: tlsWith({}) });
    const own = await allShow(run, 'CN=etcd peer CA');
    await expectRefused(run, 'a certificate of the former issuer', { ...first, authorities: own.authorities });
    await waitUntilSettled(run, 'etcd');
    const most = await mostUnavailable();
    assertInvariant(most <= 1, `${String(most)} members were down at once`);
    await expectServedThroughout(writer, 3);
  },
};

/** The CA for clients is a supplied RSA intermediate too, with which the agents get their certificates. */
export const peerSecret: Scenario = {
  name: 'peer-secret',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const root = buildCA('root', { days: [-2, 4000] });
    const { pem, key } = buildCA('clients', {
      issuer: root,
      days: [-2, 2000],
      keys: generateKeyPairSync('rsa', { modulusLength: 2048 }),
    });
    const ours = { [labels.managedBy]: 'etcd-operator', [labels.cluster]: 'etcd' };
    await run.api.create(secretKind, {
      metadata: { namespace: run.namespace, name: 'etcd-client-ca', labels: ours },
      data: encodeSecretData({ 'tls.crt': pem + root.pem, 'tls.key': key }),
    });
    await createSecret(run, 'theirs', peerFiles('etcd', run.namespace));
    const tls = tlsWith({ issuer: { type: 'Secret', secretName: 'theirs' } });
    await applyCluster(run, 'etcd', { size: 3, tls });
    const { clusterID = '' } = { ...(await waitUntilSettled(run, 'etcd')).status };
    const served = certificateFacts((await identityIn(run, 'etcd-server-tls')).certificate)?.issuer;
    assertInvariant(served === 'CN=clients', `the server certificate is from ${served ?? ''}`);
    await etcdctl(run, 'svc/etcd-client', 'put', 'greeting', 'hello');
    await createBackupClaim(run);
    await createSnapshot(run, 'first');
    await waitForSnapshot(run, 'first');
    const result = await restoreFirstSnapshot(run, 'restore', clusterID);
    assertInvariant(result === 'Succeeded', `the restore has ${result}`);
    await waitUntilSettled(run, 'etcd');

    await applyCluster(run, 'etcd', { size: 0, tls });
    await waitForPlan(run, 'etcd', 'Hibernated');
    await applyCluster(run, 'etcd', { size: 3, tls });
    await waitUntilSettled(run, 'etcd');
    const answer = await etcdctl(run, 'svc/etcd-client', 'get', 'greeting', '--print-value-only');
    assertInvariant(answer === 'hello', `etcdctl says ${answer}`);
  },
};

async function identityIn({ api, namespace }: ScenarioRun, name: string): Promise<ClientIdentity> {
  const { data } = await api.get(secretKind, { namespace, name });
  const [certificate = '', key = '', authorities = ''] = ['tls.crt', 'tls.key', 'ca.crt'].map((file) =>
    secretFieldText(data, file),
  );
  return { certificate, key, authorities };
}

/** What a new connection to the peer port of each member gets. */
async function probePeers(run: ScenarioRun, identity: ClientIdentity): Promise<readonly TLSProbeResult[]> {
  const endpoints = (await memberPods(run, 'etcd')).flatMap(({ metadata: { name }, status }) =>
    status?.podIP === undefined
      ? []
      : { host: status.podIP, port: 2380, serverName: `${name}.${run.namespace}.svc.cluster.local` },
  );
  const script = join(import.meta.dirname, '../../support/e2e/probe-peers.ts');
  assertInvariant(run.local !== undefined, 'the cluster is not ours');
  const { stdin, stdout } = run.local.run([process.execPath, script], { stdio: 'pipe' }).child;
  stdin?.end(JSON.stringify({ endpoints, identity }));
  return stdout ? JSON.parse(await text(stdout)) : [];
}

/** Waits until all members show a certificate of this CA other than `former`, and accept it. */
async function allShow(run: ScenarioRun, authority: string, former?: ClientIdentity): Promise<ClientIdentity> {
  const identity = await until(`all members to show a certificate of ${authority}`, async () => {
    const found = await identityIn(run, 'etcd-peer-tls');
    const { issuer: name = '', digest } = { ...certificateFacts(found.certificate) };
    if (!name.startsWith(authority) || found.certificate === former?.certificate) return { seen: `one of ${name}` };
    const results = await probePeers(run, found);
    const showing = results.filter((each) => each.kind === 'Answered' && each.shows === digest);
    return showing.length === 3 ? { is: found } : { seen: JSON.stringify(results) };
  });
  run.logProgress(`all members show a new certificate of ${authority}`);
  await waitUntilSettled(run, 'etcd');
  return identity;
}

/** cert-manager issues another certificate when its Secret is gone. */
async function renew(run: ScenarioRun, former: ClientIdentity): Promise<ClientIdentity> {
  await run.api.delete(secretKind, { namespace: run.namespace, name: 'etcd-peer-issued' });
  return allShow(run, 'CN=team', former);
}

async function expectRefused(run: ScenarioRun, what: string, identity: ClientIdentity): Promise<void> {
  const results = await until(`all members to refuse ${what}`, async () => {
    const found = await probePeers(run, identity);
    return found.filter(({ kind }) => kind === 'Refused').length === 3
      ? { is: found }
      : { seen: JSON.stringify(found) };
  });
  run.logProgress(`${what}: ${JSON.stringify(results[0])}`);
}
