// Clusters with TLS, through the whole loop. After every pass, each member must be able to reach the others.
import { X509Certificate } from 'node:crypto';
import { describe, expect, test } from '@jest/globals';
import { annotations } from '../../../../../../src/crd/labels.ts';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { claimKind, podKind, secretKind, type Pod, type Secret } from '../../../../../../src/kube/objects.ts';
import { splitPEMCertificates } from '../../../../../../src/pki/certificate.ts';
import { issueAuthority } from '../../../../../../src/pki/issue.ts';
import { encodeSecretData } from '../../../../../../src/pki/secret-data.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../../support/loop/certificates.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  hasOperationSucceeded,
  operationOf,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { loopSpec } from '../../desired/example.ts';

const secure = tlsSpec('Require', 'Require');
const plain = tlsSpec('Disabled', 'Disabled');

const argumentsOf = (pod: Pod): readonly string[] => pod.spec?.containers[0]?.args ?? [];
const podsOf = async (env: TestEnv): Promise<readonly Pod[]> => (await env.others.list(podKind, at)).items;

/** How each member listens: for its peers, and for clients. */
const listening = async (env: TestEnv): Promise<readonly string[]> =>
  (await podsOf(env)).map((pod) =>
    ['peer', 'client']
      .map((side) => argumentsOf(pod).find((each) => each.startsWith(`--listen-${side}-urls=`)) ?? '')
      .map((each) => [...each.matchAll(/https?/g)].join('+'))
      .join(' '),
  );

const secretOf = (env: TestEnv, name: string): Promise<Secret> =>
  env.others.get(secretKind, { ...at, name: `shop-${name}` });
const fieldOf = ({ data }: Secret, field: string): string => Buffer.from(data?.[field] ?? '', 'base64').toString();

describe('a new cluster with TLS', () => {
  test('speaks only https from its first moment', async () => {
    const env = new TestEnv();
    await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls: secure }) });
    const certificates = new CertificateControllerHarness(env);
    await untilSettled(env, withCertificates(new TestOperator(env), certificates));
    await expectCompleteCluster(env, 3);
    expect(certificates.errors).toEqual([]);
    expect(await listening(env)).toEqual(Array(3).fill('https https'));
    const { status } = await env.cluster();
    expect(status?.endpoint).toBe('https://shop-client.prod.svc.cluster.local:2379');
    expect(status?.tls).toEqual({ peerMode: 'Require', clientMode: 'Require', clientSecret: 'shop-client-tls' });
    expect(status?.certificateExpiryTime).toMatch(/^2026-04-01T/);
  });

  test('waits until its certificates exist', async () => {
    const env = new TestEnv();
    await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls: secure }) });
    const operator = new TestOperator(env).withoutCertificateController();
    for (let n = 0; n < 5; n += 1) await operator.pass();
    expect((await env.cluster()).status?.plan?.reason).toBe('WaitingForCertificates');
    expect(await podsOf(env)).toEqual([]);
  });
});

test('the CA lives as long as the PVCs', async () => {
  const env = new TestEnv();
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls: secure }) });
  const certificates = new CertificateControllerHarness(env);
  await untilSettled(env, withCertificates(new TestOperator(env), certificates));
  await certificates.pass();
  const owners = (await secretOf(env, 'peer-ca')).metadata?.ownerReferences ?? [];
  const kept = (await env.others.list(claimKind, at)).items.map(({ metadata }) => metadata?.uid);
  const expected = new Set([...kept, (await env.cluster()).metadata?.uid]);
  expect(new Set(owners.map(({ uid }) => uid))).toEqual(expected);
  expect((await secretOf(env, 'peer-tls')).metadata?.ownerReferences).toHaveLength(1);
});

test('certificates name what clients connect to, and belong to their CA', async () => {
  const env = new TestEnv();
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 1, tls: secure }) });
  await untilSettled(env, withCertificates(new TestOperator(env), new CertificateControllerHarness(env)));
  const server = new X509Certificate(fieldOf(await secretOf(env, 'server-tls'), 'tls.crt'));
  const [pod] = await podsOf(env);
  for (const name of [
    'shop-client.prod.svc',
    'localhost',
    `${pod?.metadata?.name ?? ''}.shop-peers.prod.svc.cluster.local`,
  ])
    expect(server.checkHost(name)).toBeDefined();
  const client = await secretOf(env, 'client-tls');
  const [authority] = fieldOf(client, 'ca.crt').split(/(?<=END CERTIFICATE-----\n)/);
  expect(server.checkIssued(new X509Certificate(authority ?? ''))).toBe(true);
  expect(pod?.metadata?.annotations?.[annotations.clientAuthorities]).toBe(fieldOf(client, 'ca.crt'));
});

describe('a running cluster', () => {
  test.each([3, 1])('of %i goes to https and back, and its members always reach each other', async (size) => {
    const env = new TestEnv();
    await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size, tls: plain }) });
    const operator = withCertificates(new TestOperator(env), new CertificateControllerHarness(env));
    await untilSettled(env, operator);
    const careful = { ...operator, pass: () => operator.pass().then(() => expectConnected(env)), isStopped: false };
    await editSpec(env, { tls: secure });
    await untilSettled(env, careful);
    expect(await listening(env)).toEqual(Array(size).fill('https https'));
    await expectCompleteCluster(env, size);
    await editSpec(env, { tls: plain });
    await untilSettled(env, careful);
    expect(await listening(env)).toEqual(Array(size).fill('http http'));
    await expectCompleteCluster(env, size);
  });
});

describe('all Pods are lost in the middle of a change', () => {
  test.each([1, 2, 3, 4, 5, 6])(
    'after restart %i: the members find each other, and the change continues',
    async (n) => {
      const env = new TestEnv();
      await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls: plain }) });
      const operator = new TestOperator(env);
      const both = withCertificates(operator, new CertificateControllerHarness(env));
      await untilSettled(env, both);
      await editSpec(env, { tls: secure });
      const evicted = () => operator.writes.filter((write) => write.startsWith('evict')).length;
      while (evicted() < n && (await env.cluster()).status?.tls?.peerMode !== 'Require') {
        await both.pass();
        await env.moves();
      }
      await env.deletePods();
      await untilSettled(env, both);
      expect(await listening(env)).toEqual(Array(3).fill('https https'));
      await expectCompleteCluster(env, 3);
    },
  );
});

test('a hibernated cluster wakes as it was, and follows then', async () => {
  const env = new TestEnv();
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls: plain }) });
  const operator = withCertificates(new TestOperator(env), new CertificateControllerHarness(env));
  await untilSettled(env, operator);
  await editSpec(env, { size: 0 });
  for (let n = 0; n < 10; n += 1) {
    await operator.pass();
    await env.moves();
  }
  await editSpec(env, { tls: secure });
  await editSpec(env, { size: 3 });
  await untilSettled(env, operator);
  expect(await listening(env)).toEqual(Array(3).fill('https https'));
  await expectCompleteCluster(env, 3);
});

test('a CA that was lost is replaced, and each member always trusts the certificates of the others', async () => {
  const env = new TestEnv();
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls: secure }) });
  const operator = withCertificates(new TestOperator(env), new CertificateControllerHarness(env));
  await untilSettled(env, operator);
  const before = fieldOf(await secretOf(env, 'peer-tls'), 'tls.crt');
  for (const name of ['peer-ca', 'client-ca']) env.others.remove(secretKind, { ...at, name: `shop-${name}` });
  const careful = { ...operator, pass: () => operator.pass().then(() => expectTrust(env)), isStopped: false };
  for (let n = 0; n < 5; n += 1) await careful.pass();
  await untilSettled(env, careful);
  env.now += 11 * 60_000;
  for (let n = 0; n < 5; n += 1) await careful.pass();
  expect(fieldOf(await secretOf(env, 'peer-tls'), 'tls.crt')).not.toBe(before);
  await expectCompleteCluster(env, 3);
});

/** The cluster and the operation both say what applications must do. */
async function expectAnnounced(env: TestEnv): Promise<void> {
  const notice = (await env.cluster()).status?.plan?.also?.find(({ reason }) => reason === 'CAReloadDue');
  expect(notice?.action).toContain('ca.crt');
  expect((await operationOf(env, 'now'))?.status?.conditions).toContainEqual(
    expect.objectContaining({ reason: 'CAReloadDue', message: expect.stringContaining(notice?.action ?? '') }),
  );
}

test('an EtcdOperation gives the cluster new CAs', async () => {
  const env = new TestEnv();
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls: secure }) });
  const members = new TestOperator(env);
  const certificates = new CertificateControllerHarness(env);
  const operator = withCertificates(members, certificates);
  await untilSettled(env, operator);
  const issuer = async () => new X509Certificate(fieldOf(await secretOf(env, 'server-tls'), 'tls.crt')).issuer;
  const before = await issuer();
  await createOperation(env, 'now', { type: 'RotateCertificates' });
  const operations = new OperationControllerHarness(env);
  const all = {
    isStopped: false,
    async pass(): Promise<void> {
      await operator.pass();
      await operations.pass();
      await expectTrust(env);
    },
  };
  const restarts = () => members.writes.filter((write) => write.startsWith('evict')).length;
  await reconcileUntil(env, all, async () => restarts() === 3);
  await expectAnnounced(env);
  await untilSettled(env, all);
  expect(await issuer()).toBe(before);
  env.now += 11 * 60_000;
  await reconcileUntil(env, all, async () => (await issuer()) !== before);
  await untilSettled(env, all);
  certificates.shown = before;
  env.now += 11 * 60_000;
  await all.pass();
  expect(fieldOf(await secretOf(env, 'client-ca'), 'former.crt')).not.toBe('');
  await untilSettled(env, all);
  expect(await hasOperationSucceeded(env, 'now')).toBe(false);
  certificates.shown = await issuer();
  await reconcileUntil(env, all, () => hasOperationSucceeded(env, 'now'));
  for (const { metadata } of await podsOf(env)) {
    const { [annotations.peerAuthorities]: peer = '', [annotations.clientAuthorities]: client = '' } =
      metadata?.annotations ?? {};
    expect(splitPEMCertificates(peer + client)).toHaveLength(2);
  }
  expect(restarts()).toBe(6);
  expect(operations.errors).toEqual([]);
  await expectCompleteCluster(env, 3);
});

describe('somebody writes another CA into the Secret of a CA', () => {
  const lifetime = { startsAt: Date.parse('2025-01-01T00:00:00Z'), endsAt: Date.parse('2035-01-01T00:00:00Z') };

  test.each(['peer-ca', 'client-ca'])(
    'the new %s issues certificates when every member trusts it, and not before',
    async (name) => {
      const env = new TestEnv();
      await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls: secure }) });
      const certificates = new CertificateControllerHarness(env);
      const operator = withCertificates(new TestOperator(env), certificates);
      await untilSettled(env, operator);
      const theirs = await issueAuthority('company', lifetime);
      const before = fieldOf(await secretOf(env, name), 'tls.crt');
      const data = encodeSecretData({ 'tls.crt': theirs.certificate, 'tls.key': theirs.key, 'former.crt': before });
      await env.others.patch(secretKind, { ...at, name: `shop-${name}` }, { data });
      const careful = { ...operator, pass: () => operator.pass().then(() => expectTrust(env)), isStopped: false };
      for (let n = 0; n < 5; n += 1) await careful.pass();
      await untilSettled(env, careful);
      env.now += 11 * 60_000;
      for (let n = 0; n < 5; n += 1) await careful.pass();
      const leaf = await secretOf(env, name === 'peer-ca' ? 'peer-tls' : 'client-tls');
      expect(new X509Certificate(fieldOf(leaf, 'tls.crt')).issuer).toBe('CN=company');
      const told = certificates.events.filter(({ message }) => message.includes(`shop-${name}`));
      expect(told.map(({ message }) => message)).toMatchSnapshot();
      await expectCompleteCluster(env, 3);
    },
  );
});

/** Each member accepts the others, the operator and applications. */
async function expectTrust(env: TestEnv): Promise<void> {
  for (const [name, authorities] of [
    ['peer-tls', annotations.peerAuthorities],
    ['operator-tls', annotations.clientAuthorities],
    ['client-tls', annotations.clientAuthorities],
  ] as const) {
    const leaf = new X509Certificate(fieldOf(await secretOf(env, name), 'tls.crt'));
    for (const { metadata } of await podsOf(env)) {
      const trusted = splitPEMCertificates(metadata?.annotations?.[authorities] ?? '');
      expect(trusted.some((authority) => leaf.checkIssued(new X509Certificate(authority)))).toBe(true);
    }
  }
}

/**
 * At most one member listens elsewhere than the others look for it, and no member with https has a peer without a
 * certificate.
 */
async function expectConnected(env: TestEnv): Promise<void> {
  const running = (await podsOf(env)).filter(({ status }) => status?.phase === 'Running');
  const host = running.find((pod) => pod.status?.podIP !== undefined)?.status?.podIP ?? '';
  const listed = await env.etcd.members({ host, serverName: host }).catch(() => []);
  const listensTo = (pod: Pod) =>
    argumentsOf(pod).some((each) => each.startsWith('--listen-peer-urls=https')) ? 'https:' : 'http:';
  const elsewhere = running.filter((pod) => {
    const urls = listed.find(({ name }) => name === pod.metadata?.name)?.peerURLs ?? [];
    return urls.some((url) => !url.startsWith(listensTo(pod)));
  });
  expect(elsewhere.length).toBeLessThanOrEqual(1);
  const withoutCertificate = running.filter(
    (pod) => !argumentsOf(pod).some((each) => each.startsWith('--peer-cert-file=')),
  );
  if (withoutCertificate.length > 0) expect(running.map(listensTo)).not.toContain('https:');
}
