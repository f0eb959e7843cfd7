// Users and authentication, through the whole loop. No application and no operator ever loses its access.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { rootEntries } from '../../../../src/controllers/cluster/assess/auth/auth.ts';
import { etcdClusters } from '../../../../src/crd/kinds.ts';
import { inQuorumGate } from '../../../../src/crd/labels.ts';
import { findPodCondition, configMapKind, podKind, secretKind, type Pod } from '../../../../src/kube/objects.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../support/loop/certificates.ts';
import { clusterOf, editSpec, deleteCluster } from '../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, stopAtWrite } from '../../../support/loop/loop.ts';
import { findLeakedSecrets } from '../../../support/leaked-secrets.ts';
import {
  authSpec,
  addAuthByHand,
  entriesOfApp,
  formatAuthEntry,
  isAuthEnabled,
  passwordOf,
  putPassword,
  usersIn,
} from '../../../support/loop/users.ts';
import { exampleSpec, type SpecChanges } from './desired/example.ts';

const tls = tlsSpec('Require', 'Disabled');
const ofApp = entriesOfApp.map(formatAuthEntry).sort();

let ground: TestEnv;
let operator: TestOperator;
let certificates: CertificateControllerHarness;
let both: ReturnType<typeof withCertificates>;

beforeEach(() => {
  ground = new TestEnv();
  operator = new TestOperator(ground);
  certificates = new CertificateControllerHarness(ground);
  both = withCertificates(operator, certificates);
});

const create = (changes: SpecChanges) =>
  ground.others.create(etcdClusters, { metadata: { ...at }, spec: exampleSpec({ size: 3, tls, ...changes }) });

/** A cluster that clients use, and whose spec has no users. */
async function running(changes: SpecChanges = {}): Promise<void> {
  await create(changes);
  await untilSettled(ground, both);
}

/** Kubernetes has deleted the EtcdCluster and its Pods. */
async function untilGone(): Promise<void> {
  while ((await clusterOf(ground)) !== undefined || (await podsNow()).length > 0) {
    await both.pass();
    await ground.moves();
  }
}

const podsNow = async (): Promise<readonly Pod[]> => (await ground.others.list(podKind, at)).items;
const isOpen = (pod: Pod): boolean => findPodCondition(pod, inQuorumGate)?.status === 'True';
const restarts = (): number => operator.writes.filter((write) => write.startsWith('evict')).length;
const planNow = async () => (await ground.cluster()).status?.plan;

/** The operator, with a check after each pass. */
const checking = (check: () => Promise<void>) => ({ isStopped: false, pass: () => both.pass().then(check) });

/** While authentication is on, each member takes the certificate of the operator as its user. */
async function knowsOperator(): Promise<void> {
  if (!(await isAuthEnabled(ground))) return;
  for (const pod of await podsNow())
    expect(pod.spec?.containers[0]?.args).toEqual(expect.arrayContaining(['--client-cert-auth=true']));
}

describe('a new cluster', () => {
  test('lets clients in only after authentication is on, and no member restarts for that', async () => {
    await putPassword(ground, 'secret');
    await create({ auth: authSpec() });
    const careful = checking(async () => {
      if ((await podsNow()).some(isOpen)) expect(await isAuthEnabled(ground)).toBe(true);
    });
    await untilSettled(ground, careful);
    expect(await usersIn(ground)).toEqual(['Enabled', ...ofApp]);
    expect(await passwordOf(ground, 'app')).toBe('secret');
    expect(await passwordOf(ground, 'root')).toBeUndefined();
    expect((await ground.cluster()).status?.auth).toEqual({ enabled: true });
    expect(restarts()).toBe(0);
    await expectCompleteCluster(ground, 3);
  });

  test('names a Secret that does not exist, and opens only with authentication', async () => {
    await create({ auth: authSpec() });
    await reconcileUntil(ground, both, async () => (await planNow())?.reason === 'PasswordMissing');
    expect(await isAuthEnabled(ground)).toBe(true);
    expect((await planNow())?.action).toContain(
      '`kubectl -n prod create secret generic login --from-literal=password=PASSWORD`',
    );
    await putPassword(ground, 'secret');
    await untilSettled(ground, both);
    expect(await isAuthEnabled(ground)).toBe(true);
  });
});

describe('a running cluster', () => {
  test('gets its users first, then authentication, and then each member restarts once', async () => {
    await running();
    await putPassword(ground, 'secret');
    await editSpec(ground, { auth: authSpec() });
    const careful = checking(async () => {
      if (await isAuthEnabled(ground)) expect(await usersIn(ground)).toEqual(['Enabled', ...ofApp]);
      expect((await podsNow()).filter(isOpen).length).toBeGreaterThanOrEqual(2);
    });
    await untilSettled(ground, careful);
    expect(await isAuthEnabled(ground)).toBe(true);
    expect(restarts()).toBe(3);
    await expectCompleteCluster(ground, 3);
  });

  test('gets TLS first, if both are asked for at once', async () => {
    await running({ tls: tlsSpec('Disabled', 'Disabled') });
    await putPassword(ground, 'secret');
    await editSpec(ground, { tls, auth: authSpec() });
    await untilSettled(ground, checking(knowsOperator));
    expect(await isAuthEnabled(ground)).toBe(true);
    expect(operator.errors.map(({ message }) => message)).toEqual([]);
    await expectCompleteCluster(ground, 3);
  });

  test('keeps https until authentication is off', async () => {
    await putPassword(ground, 'secret');
    await running({ auth: authSpec() });
    await editSpec(ground, {
      tls: tlsSpec('Disabled', 'Disabled', { requireCertificate: false }),
      auth: authSpec({ enabled: false }),
    });
    await untilSettled(ground, checking(knowsOperator));
    expect(await usersIn(ground)).toEqual(ofApp);
    expect((await ground.cluster()).status?.endpoint).toMatch(/^http:/);
    await expectCompleteCluster(ground, 3);
  });
});

test('two permissions for the same keys become one', async () => {
  await running();
  await putPassword(ground, 'secret');
  const permissions = (['Read', 'Write', 'Read'] as const).map((access) => ({ access, prefix: '/app/' }));
  await editSpec(ground, { auth: authSpec({ roles: [{ name: 'writer', permissions }] }) });
  await untilSettled(ground, both);
  expect(await usersIn(ground)).toEqual(['Enabled', ...ofApp].sort());
  const before = operator.writes.length;
  for (let n = 0; n < 3; n += 1) await both.pass();
  expect(operator.writes).toHaveLength(before);
});

describe('a password', () => {
  beforeEach(async () => {
    await putPassword(ground, 'pw-first');
    await putPassword(ground, 'pw-lost', 'admin');
    await running({ auth: authSpec({ rootPasswordSecret: { name: 'admin', key: 'password' } }) });
  });

  test('follows its Secret, also that of root', async () => {
    expect(await passwordOf(ground, 'root')).toBe('pw-lost');
    await putPassword(ground, 'pw-found', 'admin');
    await putPassword(ground, 'pw-second');
    await both.pass();
    expect([await passwordOf(ground, 'root'), await passwordOf(ground, 'app')]).toEqual(['pw-found', 'pw-second']);
    const { length } = operator.writes;
    await both.pass();
    await both.pass();
    expect(operator.writes.slice(length)).not.toContain('setPassword');
  });

  test('no longer works when the spec names no Secret', async () => {
    const auth = { users: [{ name: 'app', roles: ['writer'] }], rootPasswordSecret: null };
    await ground.others.patch(etcdClusters, at, { metadata: {}, spec: { auth } });
    await untilSettled(ground, both);
    expect(await passwordOf(ground, 'app')).toBeUndefined();
    expect(await passwordOf(ground, 'root')).toBeUndefined();
  });

  test('is nowhere but in its Secret and in etcd, and no private key is', async () => {
    const { items: kept } = await ground.others.list(secretKind, at);
    const { items } = await ground.others.list(configMapKind, at);
    const told = [
      operator.memory.observed('prod/shop'),
      (await ground.cluster()).status,
      operator.events,
      operator.errors.map(String),
      certificates.events,
      items,
      await podsNow(),
    ];
    expect(findLeakedSecrets(JSON.stringify(told), kept)).toEqual([]);
    const all = ['login/password', 'admin/password', 'shop-client-ca/tls.key', 'shop-operator-tls/tls.key'];
    expect(findLeakedSecrets(JSON.stringify(kept), kept)).toEqual(expect.arrayContaining(all));
  });
});

describe('what others made', () => {
  const theirs = [
    { kind: 'User', user: 'ops' },
    { kind: 'Role', role: 'reader' },
    { kind: 'UserRole', user: 'ops', role: 'reader' },
  ] as const;

  test('stays, and only what the operator has added is removed', async () => {
    await running();
    await addAuthByHand(ground, ...theirs);
    await putPassword(ground, 'secret');
    const listed = { name: 'ops', roles: ['writer'], certificate: false };
    await editSpec(ground, { auth: authSpec({ users: [...(authSpec().users ?? []), listed] }) });
    await untilSettled(ground, both);
    expect(await usersIn(ground)).toContain('UserRole ops writer');
    await editSpec(ground, { auth: authSpec({ roles: [], users: [] }) });
    await untilSettled(ground, both);
    expect(await usersIn(ground)).toEqual(['Enabled', ...theirs.map(formatAuthEntry)].sort());
  });

  test('authentication by hand stays on, and the operator goes on working', async () => {
    await running();
    await addAuthByHand(ground, ...rootEntries, { kind: 'Enabled' });
    await editSpec(ground, { size: 5 });
    await untilSettled(ground, both);
    await expectCompleteCluster(ground, 5);
    expect((await ground.cluster()).status?.auth).toEqual({ enabled: true });
    await editSpec(ground, { tls: tlsSpec('Disabled', 'Disabled') });
    await untilSettled(ground, both);
    expect(await isAuthEnabled(ground)).toBe(true);
    expect((await ground.cluster()).status?.tls?.message).toMatchSnapshot();
  });
});

describe('authentication by hand, without TLS', () => {
  test.each([3, 1])('a cluster of %i says which field to set, and members restart with it', async (size) => {
    const plain = tlsSpec('Disabled', 'Disabled');
    await running({ size, tls: plain });
    await addAuthByHand(ground, ...rootEntries, { kind: 'Enabled' });
    await reconcileUntil(ground, both, async () => (await planNow())?.reason === 'AuthenticationOn');
    expect((await planNow())?.message).toMatch(/spec\.tls\.client\.mode.*Allow/);
    expect((await ground.cluster()).status?.readyMembers).toBe(size);
    await editSpec(ground, { tls: tlsSpec('Allow', 'Disabled') });
    await untilSettled(ground, both);
    expect((await ground.cluster()).status?.auth).toEqual({ enabled: true });
    await expectCompleteCluster(ground, size);
  });
});

test('everything that the operator has added goes with spec.auth', async () => {
  await putPassword(ground, 'secret');
  await running({ auth: authSpec() });
  await ground.others.patch(etcdClusters, at, { metadata: {}, spec: { auth: null } });
  await untilSettled(ground, both);
  expect(await usersIn(ground)).toEqual([]);
});

test('a cluster that continues with the PVCs of a deleted one also removes what that one has added', async () => {
  await putPassword(ground, 'secret');
  await running({ auth: authSpec() });
  await deleteCluster(ground, 'Background');
  await untilGone();
  await create({ bootstrap: { retainedClaims: 'Adopt' } });
  await untilSettled(ground, both);
  expect(await usersIn(ground)).toEqual([]);
  await expectCompleteCluster(ground, 3);
});

test('no password changes while members run 3.4 and 3.5', async () => {
  await putPassword(ground, 'old');
  await running({ version: '3.4.31', auth: authSpec() });
  await editSpec(ground, { version: '3.5.35' });
  await reconcileUntil(ground, both, async () => {
    const versions = (await ground.cluster()).status?.members?.map(({ version }) => version);
    return new Set(versions).size > 1;
  });
  await editSpec(ground, { rollout: { paused: true } });
  await putPassword(ground, 'new');
  for (let n = 0; n < 5; n += 1) {
    await both.pass();
    await ground.moves();
  }
  expect(await passwordOf(ground, 'app')).toBe('old');
  await editSpec(ground, { rollout: { paused: false } });
  await untilSettled(ground, both);
  expect(await passwordOf(ground, 'app')).toBe('new');
  await expectCompleteCluster(ground, 3);
});

describe('an operator that ends after any write', () => {
  test.each(Array.from({ length: 14 }, (_, n) => n + 1))(
    'after write %i of the change, another one finishes it',
    async (n) => {
      await running();
      await putPassword(ground, 'secret');
      await editSpec(ground, { auth: authSpec() });
      const first = new TestOperator(ground, stopAtWrite(n, 'after'));
      await untilSettled(ground, first);
      await untilSettled(ground, both);
      expect(await usersIn(ground)).toEqual(['Enabled', ...ofApp]);
      await editSpec(ground, { auth: authSpec({ roles: [], users: [] }) });
      await untilSettled(ground, both);
      expect(await usersIn(ground)).toEqual(['Enabled']);
    },
  );
});
