// `tls.peer.issuer` and `tls.peer.revocationListSecret` through both controllers. After every reconcile, each member
// must accept each other one, and none the certificate of another cluster.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { annotations } from '../../../../src/crd/labels.ts';
import { configMapKind, secretKind } from '../../../../src/kube/objects.ts';
import { encodeSecretData } from '../../../../src/pki/secret-data.ts';
import { der, extension, objectIdentifier, subjectAltNames } from '../../../support/builders/any-certificate.ts';
import { buildCA, intermediateCA, peerFiles, peerNamesOf } from '../../../support/builders/company-pki.ts';
import { listRevoking } from '../../../support/builders/revocation-lists.ts';
import { tlsSpec } from '../../../support/loop/certificates.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { at } from '../../../support/loop/loop.ts';
import { createOperation } from '../../../support/loop/operations.ts';
import { PeerPorts } from '../../../support/loop/peer-ports.ts';
import { SecuredCluster } from '../../../support/loop/secured-cluster.ts';
import { putSecret } from '../../../support/loop/users.ts';
import { exampleSpec } from '../cluster/desired/example.ts';

const dayMs = 86_400_000;
const issuer = { type: 'Secret', secretName: 'theirs' } as const;
const revocationListSecret = { name: 'revoked', key: 'ca.crl' };
const tlsWith = (peer: object) => ({ ...tlsSpec('Disabled', 'Require'), peer: { mode: 'Require' as const, ...peer } });
const neighbor = peerFiles('other', 'prod')['tls.crt'];

let cluster: SecuredCluster;
let ports: PeerPorts;

beforeEach(() => {
  cluster = new SecuredCluster();
  ports = new PeerPorts(cluster);
});

const planOf = async () => (await cluster.env.cluster()).status?.plan;
const podUIDs = async () => (await cluster.pods()).map(({ metadata }) => metadata?.uid);

/** Runs until nothing has been written for some rounds. */
async function run(): Promise<void> {
  const { env, certificates, operator } = cluster;
  for (let round = 0, idle = 0; idle < 4; round += 1) {
    if (round > 200)
      throw new Error(`still busy: ${certificates.writes.slice(-4).join()} ${(await planOf())?.message ?? ''}`);
    const before = certificates.writes.length;
    await operator.pass();
    await env.moves();
    await ports.sync();
    expect(ports.acceptedBy(neighbor)).toBe(0);
    const { kind, reason = '' } = { ...(await planOf()) };
    const isAtRest = kind === 'Settled' || ['WrongSecret', 'WaitingForCertificates', 'Hibernated'].includes(reason);
    idle = isAtRest && certificates.writes.length === before ? idle + 1 : 0;
  }
  expect(certificates.errors).toEqual([]);
}

async function create(peer: object): Promise<void> {
  await cluster.env.others.create(etcdClusters, {
    metadata: { ...at },
    spec: exampleSpec({ size: 3, tls: tlsWith(peer) }),
  });
  await run();
}

async function edit(changes: object): Promise<void> {
  await editSpec(cluster.env, changes);
  await run();
}

async function provide(files = peerFiles('shop', 'prod')): Promise<string> {
  await putSecret(cluster.env, 'theirs', encodeSecretData(files));
  return files['tls.crt'];
}

async function revoke(...certificates: readonly string[]): Promise<void> {
  await putSecret(cluster.env, 'revoked', encodeSecretData({ 'ca.crl': await listRevoking(...certificates) }));
}

test('a running cluster changes to an issuer, renews without a restart, and changes back', async () => {
  await create({});
  const own = await cluster.notesOfPods(annotations.podHash);
  const first = await provide();
  await edit({ tls: tlsWith({ issuer }) });
  expect(ports.shown()).toEqual([first]);
  expect((await planOf())?.kind).toBe('Settled');

  const pods = await podUIDs();
  const second = await provide();
  await run();
  expect([ports.shown(), await podUIDs()]).toEqual([[second], pods]);

  await edit({ tls: { peer: { issuer: null } } });
  expect((await cluster.peerCertificate())?.issuer).toContain('shop peer CA');
  expect(ports.acceptedBy(second)).toBe(0);
  expect(await cluster.notesOfPods(annotations.podHash)).toEqual(own);
});

test('no member demands the exclusive name while one lacks it', async () => {
  await create({});
  const pods = await podUIDs();
  ports.stale.add((await cluster.pods())[0]?.metadata?.name ?? '');
  const given = await provide();
  await edit({ tls: tlsWith({ issuer }) });
  expect([await podUIDs(), (await planOf())?.reason]).toEqual([pods, 'WaitingForCertificates']);
  ports.stale.clear();
  await edit({ pod: { labels: { changed: 'now' } } });
  expect(ports.shown()).toEqual([given]);
});

test('a new cluster waits for its certificate, and never gets one of the operator', async () => {
  await create({ issuer });
  expect([await cluster.pods(), (await planOf())?.message]).toEqual([[], 'Secret theirs does not exist yet.']);
  const given = await provide();
  await run();
  expect([...ports.holders.keys()]).toEqual([given]);
});

describe('a cluster with an issuer', () => {
  let first: string;

  beforeEach(async () => {
    first = await provide();
    await create({ issuer });
  });

  test('changes to another CA, and drops the former one', async () => {
    const next = await provide(peerFiles('shop', 'prod', { issuer: buildCA('next') }));
    await run();
    expect([ports.shown(), ports.acceptedBy(first)]).toEqual([[next], 0]);
  });

  const [name = '', wildcard = ''] = peerNamesOf('shop', 'prod');
  const withExtensions = (...extensions: readonly Buffer[]) => peerFiles('shop', 'prod', { extensions });
  const onlyForServers = extension('2.5.29.37', der(0x30, objectIdentifier('1.3.6.1.5.5.7.3.1')));

  test.each([
    [
      `does not have the name ${name}`,
      withExtensions(subjectAltNames(wildcard, '*.peer-identity.prod.svc.cluster.local')),
    ],
    [`does not have the name ${wildcard}`, withExtensions(subjectAltNames(name))],
    ['lacks the extended key usage "client auth"', withExtensions(subjectAltNames(name, wildcard), onlyForServers)],
    ['ca.crt is missing', { ...peerFiles('shop', 'prod'), 'ca.crt': '' }],
  ])('keeps its certificate if the next one %s', async (says, files) => {
    await provide(files);
    await run();
    expect([ports.shown(), (await planOf())?.message]).toEqual([[first], expect.stringContaining(says)]);
  });

  test('gives a certificate that etcd refuses to one member only, and takes it back', async () => {
    const wrong = await provide();
    ports.bad.add(wrong);
    await run();
    expect([ports.holders.get(wrong)?.size, ports.shown()]).toEqual([1, [first]]);
    expect((await planOf())?.message).toContain('tried the one from Secret theirs');
  });

  test.each([
    ['the Secret of the issuer', secretKind, 'theirs'],
    ['the ConfigMap with the CAs', configMapKind, 'shop-trust'],
  ] as const)('keeps its certificate and its Pods without %s', async (_, kind, lost) => {
    const pods = await podUIDs();
    const { metadata } = await cluster.env.others.get(kind, { ...at, name: lost });
    await cluster.env.others.delete(kind, { ...at, name: lost }, metadata?.uid ?? '');
    await run();
    expect([ports.shown(), await podUIDs()]).toEqual([[first], pods]);
  });

  test('wakes from a hibernation in which its certificate has expired', async () => {
    await edit({ size: 0 });
    cluster.env.now += 100 * dayMs;
    const next = await provide(
      peerFiles('shop', 'prod', { issuer: buildCA('next', { days: [-2, 400] }), days: [-2, 300] }),
    );
    await run();
    await edit({ size: 3 });
    expect(ports.shown()).toEqual([next]);
  });

  test('restarts nobody after the certificate has expired, until the operator issues one', async () => {
    const pods = await podUIDs();
    cluster.env.now += 100 * dayMs;
    await edit({ etcd: { logLevel: 'Debug' } });
    expect([await podUIDs(), (await planOf())?.message]).toEqual([pods, expect.stringContaining('cannot rejoin')]);
    await edit({ tls: { peer: { issuer: null } } });
    expect((await planOf())?.kind).toBe('Settled');
  });

  test('keeps it through a rotation of the CA of the operator', async () => {
    await createOperation(cluster.env, 'rotate', { type: 'RotateCertificates' });
    const before = await cluster.fileOf('shop-peer-ca', 'tls.crt');
    for (let n = 0; n < 3; n += 1) {
      cluster.env.now += 660_000;
      await run();
    }
    expect([ports.shown(), (await cluster.notesOfPods(annotations.peerAuthorities)).join().includes(before)]).toEqual([
      [first],
      false,
    ]);
  });

  test('applies a list that revokes its certificate only after the renewal, and says so', async () => {
    await revoke(first);
    await edit({ tls: tlsWith({ issuer, revocationListSecret }) });
    expect([ports.acceptedBy(first), (await planOf())?.message]).toEqual([
      3,
      expect.stringContaining('not applied yet'),
    ]);
    const second = await provide();
    await run();
    expect([ports.shown(), ports.acceptedBy(first), (await planOf())?.kind]).toEqual([[second], 0, 'Settled']);
  });

  test('applies no list that revokes a CA in its chain', async () => {
    await revoke(intermediateCA.pem);
    await edit({ tls: tlsWith({ issuer, revocationListSecret }) });
    const second = await provide();
    await run();
    expect([ports.shown(), ports.holders.has(second), (await planOf())?.reason]).toEqual([
      [first],
      false,
      'WrongSecret',
    ]);
  });
});

test('the operator replaces its own certificate if a list revokes it, and waits until all members have the next', async () => {
  await revoke();
  await create({ revocationListSecret });
  const [first = ''] = ports.shown();
  const pods = await podUIDs();
  ports.stale.add((await cluster.pods())[0]?.metadata?.name ?? '');
  await revoke(first);
  await run();
  expect([ports.acceptedBy(first), (await planOf())?.message]).toEqual([3, expect.stringContaining('not applied yet')]);
  ports.stale.clear();
  await edit({ pod: { labels: { changed: 'now' } } });
  expect([ports.acceptedBy(first), await podUIDs()]).toEqual([0, pods]);
});
