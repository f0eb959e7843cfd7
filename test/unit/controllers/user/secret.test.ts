// The Secret of an EtcdUser: what is in it, whose it is, and how it follows edits and time.
import { X509Certificate } from 'node:crypto';
import { beforeEach, describe, expect, test } from '@jest/globals';
import { passwordSeedSecretName } from '../../../../src/crd/helpers/grants.ts';
import { etcdUsers } from '../../../../src/crd/kinds.ts';
import { annotations } from '../../../../src/crd/labels.ts';
import { KubeError } from '../../../../src/errors.ts';
import { derivePassword } from '../../../../src/etcd/seeded-password.ts';
import { secretKind } from '../../../../src/kube/objects.ts';
import { issueAuthority, issueLeaf } from '../../../../src/pki/issue.ts';
import { secretFieldText, encodeSecretData, keyPairOf } from '../../../../src/pki/secret-data.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import { UserControllerHarness, tenantSecret, seed, tenant } from '../../../support/loop/bindings.ts';
import { editSpec } from '../../../support/loop/lifecycle.ts';
import { at, stopAtWrite } from '../../../support/loop/loop.ts';

const hour = 3_600_000;
const day = 24 * 3_600_000;
const works = 'Ready LoginWorks';
let b: UserControllerHarness;

beforeEach(() => {
  b = new UserControllerHarness();
});

const change = (values: Record<string, string>) =>
  b.env.others.patch(secretKind, tenantSecret, { data: encodeSecretData(values) });
const remove = () => b.env.others.deleteBy(secretKind, tenantSecret, 'Background');
const ask = (text: string | null) => b.edit({}, { annotations: { [annotations.replaceLogin]: text } });
const password = async (turn: number) => derivePassword(seed, (await b.user()).metadata?.uid ?? '', turn);
const lifetime = () => ({ startsAt: b.env.now - hour, endsAt: b.env.now + 3650 * day });

describe('with a certificate', () => {
  beforeEach(() => b.ready());

  test('the Secret has all that an application needs, and the status names it', async () => {
    const { uid = '' } = (await b.user()).metadata ?? {};
    const username = `team-a_app_${uid.slice(0, 5)}`;
    const authorities = secretFieldText(
      (await b.env.others.get(secretKind, { ...at, name: 'shop-client-tls' })).data,
      'ca.crt',
    );
    const uri = 'https://shop-client.prod.svc:2379';
    expect(await b.secretValues()).toEqual({
      type: 'etcd',
      provider: 'etcd-operator',
      endpoints: uri,
      uri,
      host: 'shop-client.prod.svc',
      port: '2379',
      username,
      'ca.crt': authorities,
      'tls.crt': expect.any(String),
      'tls.key': expect.any(String),
    });
    const { type, metadata } = await b.env.others.get(secretKind, tenantSecret);
    expect([type, metadata?.ownerReferences]).toEqual(['servicebinding.io/etcd', [expect.objectContaining({ uid })]]);
    expect((await b.certificate()).subject).toBe(`CN=${username}`);
    expect((await b.certificate()).verify(new X509Certificate(authorities).publicKey)).toBe(true);
    const certificateExpiryTime = rfc3339(b.env.now + 90 * day);
    const binding = { name: 'app-etcd' };
    expect(await b.status()).toMatchObject({ binding, login: 'Certificate', username, certificateExpiryTime });
    expect(b.writes).toEqual(['create Secret', 'apply EtcdUser/status']);
    expect(b.nextMs).toBeLessThan(60_000);
  });

  test('the operator renews it before its end, also while the cluster is paused', async () => {
    const first = await b.certificate();
    await editSpec(b.env, { paused: true });
    b.env.now += 59 * day;
    await b.settle();
    expect((await b.certificate()).serialNumber).toBe(first.serialNumber);
    b.env.now += 2 * day;
    expect(await b.settle()).toBe(works);
    expect((await b.status()).certificateExpiryTime).toBe(rfc3339(b.env.now + 90 * day));
    expect(b.events.map(({ reason }) => reason)).toEqual(['LoginWorks', 'CertificateIssued']);
  });

  test.each([
    ['a deleted Secret', () => Promise.resolve(remove())],
    ['an annotation', () => ask('now')],
  ])('%s replaces the key once, and a former one with the same name works until it expires', async (_, cause) => {
    const before = await b.secretValues();
    const { certificateExpiryTime } = await b.status();
    b.env.now += day;
    await cause();
    expect(await b.settle()).toBe('Reconciling ReplacingLogin');
    await b.grant({ replacements: 1 });
    expect(await b.settle()).toBe(works);
    expect((await b.secretValues())?.['tls.key']).not.toBe(before?.['tls.key']);
    expect(await b.status()).toMatchObject({ replacements: 1, formerLoginEndTime: certificateExpiryTime });
    b.env.now += 90 * day;
    await b.settle();
    expect(await b.status()).not.toHaveProperty('formerLoginEndTime');
  });

  test('only a new text in the annotation counts', async () => {
    for (const text of ['a', 'a', null, 'b', '']) {
      await ask(text);
      await b.settle();
    }
    expect((await b.status()).replacements).toBe(3);
  });

  test.each(['endpoints', 'username', 'ca.crt', 'tls.crt', 'tls.key', 'password'])(
    'an edit of %s goes',
    async (key) => {
      await change({ [key]: 'root' });
      expect(await b.settle()).toBe(works);
      expect((await b.secretValues())?.[key]).not.toBe('root');
      expect((await b.certificate()).subject).toMatch(/^CN=team-a_app_/);
    },
  );

  test('a certificate with another name, or of another CA with the same name, does not stay', async () => {
    const own = keyPairOf((await b.env.others.get(secretKind, { ...at, name: 'shop-client-ca' })).data, 'tls');
    const { subject, issuer } = await b.certificate();
    const other = await issueAuthority(issuer.slice(3), lifetime());
    for (const [authority = other, commonName] of [[own, 'root'] as const, [other, subject.slice(3)] as const]) {
      const { certificate, key } = await issueLeaf(authority, { commonName, names: [], ...lifetime() });
      await change({ 'tls.crt': certificate, 'tls.key': key });
      await b.settle();
      expect((await b.secretValues())?.['tls.crt']).not.toBe(certificate);
      expect((await b.certificate()).subject).toBe(subject);
    }
  });

  test('a CA that somebody writes into its Secret issues nothing while members do not trust it', async () => {
    const before = await b.secretValues();
    const { certificate, key } = await issueAuthority('another', lifetime());
    const data = encodeSecretData({ 'tls.crt': certificate, 'tls.key': key });
    await b.env.others.patch(secretKind, { ...at, name: 'shop-client-ca' }, { data });
    expect(await b.settle()).toBe(works);
    await ask('now');
    await b.settle();
    await b.grant({ replacements: 1 });
    expect(await b.settle()).toBe('Reconciling WaitingForKeys');
    expect(await b.secretValues()).toEqual(before);
  });

  test('a removed owner comes back, and what others add stays', async () => {
    await b.env.others.patch(secretKind, tenantSecret, {
      metadata: { ownerReferences: [] },
      data: encodeSecretData({ own: 'a' }),
    });
    expect(await b.settle()).toBe(works);
    expect((await b.env.others.get(secretKind, tenantSecret)).metadata?.ownerReferences).toHaveLength(1);
    expect(await b.secretValues()).toHaveProperty('own', 'a');
  });

  test('after another secretName, the former Secret goes, but only when the next one exists', async () => {
    await b.env.others.create(secretKind, { metadata: { ...tenant, name: 'theirs' } });
    await b.edit({ secretName: 'theirs' });
    expect(await b.settle()).toBe('Stalled SecretTaken');
    expect(await b.secretValues()).toBeDefined();
    await b.edit({ secretName: 'next' });
    await b.grant();
    expect(await b.settle()).toBe(works);
    expect([await b.secretValues(), await b.secretValues('theirs')]).toEqual([undefined, {}]);
    expect(await b.status()).toMatchObject({ binding: { name: 'next' }, secret: { replacements: 0 } });
  });

  test('a Secret of others with the former name stays', async () => {
    remove();
    await b.env.others.create(secretKind, { metadata: { ...tenantSecret } });
    await b.edit({ secretName: 'next' });
    await b.settle();
    expect(await b.secretValues()).toEqual({});
  });

  test('an EtcdUser that comes back from a backup leaves the Secret of the earlier one alone', async () => {
    const before = await b.secretValues();
    b.env.kube.holdCollector();
    b.env.others.deleteBy(etcdUsers, tenant, 'Background');
    await b.create();
    await b.grant();
    expect(await b.settle()).toBe('Stalled SecretTaken');
    expect(b.events.at(-1)?.message).toContain('earlier EtcdUser');
    expect([await b.secretValues(), b.nextMs]).toEqual([before, 4_000]);
    remove();
    expect(await b.settle()).toBe(works);
  });
});

test.each(['"root"', 'x"root"', '#0c04726f6f74', String.raw`r\oot`, 'a,CN=root', ' ü+😀\n', 'n'.repeat(253)])(
  'the name %j is in the certificate as it is',
  async (name) => {
    await b.cluster();
    await b.create({ name, permissions: [{ access: 'Read', prefix: '' }] }, { ...at, name: 'app' });
    await b.grant();
    expect(await b.settle()).toBe(works);
    expect((await b.certificate()).toLegacyObject().subject).toEqual({ CN: name });
  },
);

test.each([
  new KubeError('Forbidden', 'exceeded quota: secrets'),
  new KubeError('Unavailable', 'failed calling webhook "policy"'),
])('the status has the words of a refusal, and the operator tries again: $message', async (error) => {
  await b.cluster();
  await b.create();
  await b.grant();
  b.env.admit = () => {
    throw error;
  };
  expect(await b.settle()).toBe('Stalled SecretRefused');
  expect(b.events.map(({ message }) => message)).toEqual([expect.stringContaining(error.message)]);
  expect(b.nextMs).toBe(4_000);
  b.env.admit = (_, object) => object;
  expect(await b.settle()).toBe(works);
});

describe('with a password', () => {
  beforeEach(() => b.ready({ login: 'Password' }));
  const next = async () =>
    b.grant({ replacements: 1, current: await b.passwordTurn(1), previous: await b.passwordTurn(0) });

  test('the Secret has the password of the seed, and a certificate that names no user', async () => {
    expect(await b.secretValues()).toMatchObject({ username: 'first', password: await password(0) });
    expect((await b.certificate()).subject).not.toContain('CN');
    await change({ password: 'mine' });
    await b.settle();
    expect(await b.secretValues()).toHaveProperty('password', await password(0));
  });

  test('the Secret has a certificate while no member asks for one, so the application has it before they do', async () => {
    const before = await b.secretValues();
    for (const requireCertificate of [false, true]) {
      await editSpec(b.env, { tls: { client: { requireCertificate } } });
      expect(await b.settle()).toBe(works);
      expect(await b.secretValues()).toEqual(before);
    }
  });

  test('a deleted Secret comes back with the other user, and the former one has an hour', async () => {
    remove();
    expect(await b.settle()).toBe('Reconciling ReplacingLogin');
    expect([await b.secretValues(), (await b.status()).replacements]).toEqual([undefined, 1]);
    await next();
    expect(await b.settle()).toBe(works);
    expect(await b.secretValues()).toMatchObject({ username: 'second', password: await password(1) });
    const formerLoginEndTime = rfc3339(b.env.now + hour);
    b.env.now += hour / 2;
    await b.settle();
    expect(await b.status()).toMatchObject({ username: 'second', formerLoginEndTime });
    await b.grant({ replacements: 1, current: await b.passwordTurn(1) });
    await b.settle();
    expect(await b.status()).not.toHaveProperty('formerLoginEndTime');
  });

  test('that hour begins again if a clock that was ahead has dated it', async () => {
    remove();
    await b.settle();
    await next();
    await b.settle();
    b.env.now -= 45 * day;
    await b.settle();
    expect(await b.status()).toMatchObject({ formerLoginEndTime: rfc3339(b.env.now + hour) });
  });

  test('while the cluster is paused, a deleted Secret comes back with the password that works', async () => {
    await editSpec(b.env, { paused: true });
    remove();
    expect(await b.settle()).toBe('Deferred ClusterPaused');
    expect(await b.secretValues()).toHaveProperty('password', await password(0));
    expect((await b.status()).replacements).toBe(1);
  });

  test('the status shows the next user only when the Secret has it', async () => {
    await ask('now');
    await b.settle();
    await next();
    b.env.kube.forbid('patch', 'Secret');
    expect(await b.settle()).toBe('Stalled SecretRefused');
    expect((await b.status()).username).toBe('first');
  });

  test('a Secret that is deleted in the middle of a replacement gets the password that the rule has prepared', async () => {
    await ask('now');
    await b.settle();
    await next();
    remove();
    await b.settle();
    expect(await b.status()).toMatchObject({ username: 'second', replacements: 2 });
  });

  test('another seed gives no password', async () => {
    const name = { ...at, name: passwordSeedSecretName(at.name) };
    b.env.others.deleteBy(secretKind, name, 'Background');
    await b.env.others.create(secretKind, { metadata: name, data: encodeSecretData({ seed: 'another' }) });
    expect(await b.settle()).toBe('Reconciling WaitingForKeys');
    expect(await b.secretValues()).toHaveProperty('password', await password(0));
  });
});

test.each([1, 2, 3])('an operator that stops after write %i of a replacement counts it once', async (n) => {
  await b.ready();
  remove();
  await ask('now');
  await new UserControllerHarness(b.env, stopAtWrite(n, 'after')).settle();
  await b.settle();
  await b.grant({ replacements: 1 });
  expect(await b.settle()).toBe(works);
  expect(await b.status()).toMatchObject({ replacements: 1, secret: { replacements: 1 } });
});
