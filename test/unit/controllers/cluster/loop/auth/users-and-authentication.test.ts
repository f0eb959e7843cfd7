// Users and authentication, through the whole loop. No application and no operator ever loses its access.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { rootEntries } from '../../../../../../src/controllers/cluster/assess/auth/auth.ts';
import { etcdClusters } from '../../../../../../src/crd/kinds.ts';
import { inQuorumGate } from '../../../../../../src/crd/labels.ts';
import { findPodCondition, configMapKind, podKind, secretKind, type Pod } from '../../../../../../src/kube/objects.ts';
import { CertificateControllerHarness, tlsSpec, withCertificates } from '../../../../../support/loop/certificates.ts';
import { clusterOf, editSpec, deleteCluster } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, stopAtWrite } from '../../../../../support/loop/loop.ts';
import { findLeakedSecrets } from '../../../../../support/leaked-secrets.ts';
import {
  authSpec,
  addAuthByHand,
  entriesOfApp,
  formatAuthEntry,
  isAuthEnabled,
  passwordOf,
  putPassword,
  authEntriesIn,
  withClientUser,
} from '../../../../../support/loop/users.ts';
import { loopSpec, type SpecChanges } from '../../desired/example.ts';

const tls = tlsSpec('Require', 'Require');
const ofApp = entriesOfApp.map(formatAuthEntry).sort();
const afterSwitch = ['Enabled', ...ofApp, 'User client'].sort();

let env: TestEnv;
let operator: TestOperator;
let certificates: CertificateControllerHarness;
let both: ReturnType<typeof withCertificates>;

beforeEach(() => {
  env = new TestEnv();
  operator = new TestOperator(env);
  certificates = new CertificateControllerHarness(env);
  both = withCertificates(operator, certificates);
});

const create = (changes: SpecChanges) =>
  env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec({ size: 3, tls, ...changes }) });

/** A cluster that clients use, and whose spec has no users. */
async function running(changes: SpecChanges = {}): Promise<void> {
  await create(changes);
  await untilSettled(env, both);
}

/** Kubernetes has deleted the EtcdCluster and its Pods. */
async function untilGone(): Promise<void> {
  while ((await clusterOf(env)) !== undefined || (await podsNow()).length > 0) {
    await both.pass();
    await env.moves();
  }
}

const podsNow = async (): Promise<readonly Pod[]> => (await env.others.list(podKind, at)).items;
const isOpen = (pod: Pod): boolean => findPodCondition(pod, inQuorumGate)?.status === 'True';
const restarts = (): number => operator.writes.filter((write) => write.startsWith('evict')).length;
const planNow = async () => (await env.cluster()).status?.plan;

/** The operator, with a check after each pass. */
const checking = (check: () => Promise<void>) => ({ isStopped: false, pass: () => both.pass().then(check) });

/** While authentication is on, each member takes the certificate of the operator as its user. */
async function knowsOperator(): Promise<void> {
  if (!(await isAuthEnabled(env))) return;
  for (const pod of await podsNow())
    expect(pod.spec?.containers[0]?.args).toEqual(expect.arrayContaining(['--client-cert-auth=true']));
}

describe('a new cluster', () => {
  test('lets clients in only after authentication is on, and no member restarts for that', async () => {
    await putPassword(env, 'secret');
    await create({ auth: authSpec() });
    const careful = checking(async () => {
      if ((await podsNow()).some(isOpen)) expect(await isAuthEnabled(env)).toBe(true);
    });
    await untilSettled(env, careful);
    expect(await authEntriesIn(env)).toEqual(['Enabled', ...ofApp]);
    expect(await passwordOf(env, 'app')).toBe('secret');
    expect(await passwordOf(env, 'root')).toBeUndefined();
    expect((await env.cluster()).status?.auth).toEqual({ enabled: true });
    expect(restarts()).toBe(0);
    await expectCompleteCluster(env, 3);
  });

  test('names a Secret that does not exist, and opens only with authentication', async () => {
    await create({ auth: authSpec() });
    await reconcileUntil(env, both, async () => (await planNow())?.reason === 'PasswordMissing');
    expect(await isAuthEnabled(env)).toBe(true);
    expect((await planNow())?.action).toContain(
      '`kubectl -n prod create secret generic login --from-literal=password=PASSWORD`',
    );
    await putPassword(env, 'secret');
    await untilSettled(env, both);
    expect(await isAuthEnabled(env)).toBe(true);
  });
});

describe('a running cluster', () => {
  test('gets its users first, then authentication, and then each member restarts once', async () => {
    await running();
    await putPassword(env, 'secret');
    await editSpec(env, { auth: withClientUser() });
    const careful = checking(async () => {
      if (await isAuthEnabled(env)) expect(await authEntriesIn(env)).toEqual(afterSwitch);
      expect((await podsNow()).filter(isOpen).length).toBeGreaterThanOrEqual(2);
    });
    await untilSettled(env, careful);
    expect(await isAuthEnabled(env)).toBe(true);
    expect(restarts()).toBe(3);
    await expectCompleteCluster(env, 3);
  });

  test('gets TLS first, if both are asked for at once', async () => {
    await running({ tls: tlsSpec('Disabled', 'Disabled') });
    await putPassword(env, 'secret');
    await editSpec(env, { tls, auth: authSpec() });
    await untilSettled(env, checking(knowsOperator));
    expect(await isAuthEnabled(env)).toBe(true);
    expect(operator.errors.map(({ message }) => message)).toEqual([]);
    await expectCompleteCluster(env, 3);
  });

  test('keeps https until authentication is off', async () => {
    await putPassword(env, 'secret');
    await running({ auth: authSpec() });
    await editSpec(env, {
      tls: tlsSpec('Disabled', 'Disabled', { requireCertificate: false }),
      auth: authSpec({ enabled: false }),
    });
    await untilSettled(env, checking(knowsOperator));
    expect(await authEntriesIn(env)).toEqual(ofApp);
    expect((await env.cluster()).status?.endpoint).toMatch(/^http:/);
    await expectCompleteCluster(env, 3);
  });
});

test('two permissions for the same keys become one', async () => {
  await running();
  await putPassword(env, 'secret');
  const permissions = (['Read', 'Write', 'Read'] as const).map((access) => ({ access, prefix: '/app/' }));
  await editSpec(env, { auth: withClientUser(authSpec({ roles: [{ name: 'writer', permissions }] })) });
  await untilSettled(env, both);
  expect(await authEntriesIn(env)).toEqual(afterSwitch);
  const before = operator.writes.length;
  for (let n = 0; n < 3; n += 1) await both.pass();
  expect(operator.writes).toHaveLength(before);
});

describe('a password', () => {
  beforeEach(async () => {
    await putPassword(env, 'pw-first');
    await putPassword(env, 'pw-lost', 'admin');
    await running({ auth: authSpec({ rootPasswordSecret: { name: 'admin', key: 'password' } }) });
  });

  test('follows its Secret, also that of root', async () => {
    expect(await passwordOf(env, 'root')).toBe('pw-lost');
    await putPassword(env, 'pw-found', 'admin');
    await putPassword(env, 'pw-second');
    await both.pass();
    expect([await passwordOf(env, 'root'), await passwordOf(env, 'app')]).toEqual(['pw-found', 'pw-second']);
    const { length } = operator.writes;
    await both.pass();
    await both.pass();
    expect(operator.writes.slice(length)).not.toContain('setPassword');
  });

  test('no longer works when the spec names no Secret', async () => {
    const auth = { users: [{ name: 'app', roles: ['writer'] }], rootPasswordSecret: null };
    await env.others.patch(etcdClusters, at, { metadata: {}, spec: { auth } });
    await untilSettled(env, both);
    expect(await passwordOf(env, 'app')).toBeUndefined();
    expect(await passwordOf(env, 'root')).toBeUndefined();
  });

  test('is nowhere but in its Secret and in etcd, and no private key is', async () => {
    const { items: kept } = await env.others.list(secretKind, at);
    const { items } = await env.others.list(configMapKind, at);
    const told = [
      operator.memory.observed('prod/shop'),
      (await env.cluster()).status,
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

  test('stays, unless the spec has listed it', async () => {
    await running();
    await addAuthByHand(env, ...theirs, ...entriesOfApp);
    await putPassword(env, 'secret');
    const listed = { name: 'ops', roles: ['writer'], certificate: false };
    await editSpec(env, { auth: withClientUser(authSpec({ users: [...(authSpec().users ?? []), listed] })) });
    await untilSettled(env, both);
    expect(await authEntriesIn(env)).toContain('UserRole ops writer');
    await editSpec(env, { auth: authSpec({ roles: [], users: [{ ...listed, roles: [] }] }) });
    await untilSettled(env, both);
    expect(await authEntriesIn(env)).toEqual(['Enabled', ...theirs.map(formatAuthEntry)].sort());
  });

  test('authentication by hand stays on, and the operator goes on working', async () => {
    await running();
    await addAuthByHand(env, ...rootEntries, { kind: 'Enabled' });
    await editSpec(env, { size: 5 });
    await untilSettled(env, both);
    await expectCompleteCluster(env, 5);
    expect((await env.cluster()).status?.auth).toEqual({ enabled: true });
    await editSpec(env, { tls: tlsSpec('Disabled', 'Disabled') });
    await untilSettled(env, both);
    expect(await isAuthEnabled(env)).toBe(true);
    expect((await env.cluster()).status?.tls?.message).toMatchSnapshot();
  });
});

describe('authentication by hand, without TLS', () => {
  test.each([3, 1])('a cluster of %i says which field to set, and members restart with it', async (size) => {
    const plain = tlsSpec('Disabled', 'Disabled');
    await running({ size, tls: plain });
    await addAuthByHand(env, ...rootEntries, { kind: 'Enabled' });
    await reconcileUntil(env, both, async () => (await planNow())?.reason === 'AuthenticationOn');
    expect((await planNow())?.message).toMatch(/spec\.tls\.client\.mode.*Allow/);
    expect((await env.cluster()).status?.readyMembers).toBe(size);
    await editSpec(env, { tls: tlsSpec('Allow', 'Disabled') });
    await untilSettled(env, both);
    expect((await env.cluster()).status?.auth).toEqual({ enabled: true });
    await expectCompleteCluster(env, size);
  });
});

test('everything that the operator has added goes with spec.auth', async () => {
  await putPassword(env, 'secret');
  await running({ auth: authSpec() });
  await env.others.patch(etcdClusters, at, { metadata: {}, spec: { auth: null } });
  await untilSettled(env, both);
  expect(await authEntriesIn(env)).toEqual([]);
});

test('a cluster that continues with the PVCs of a deleted one, and has auth, removes what that one has added', async () => {
  await putPassword(env, 'secret');
  await running({ auth: authSpec() });
  await deleteCluster(env, 'Background');
  await untilGone();
  await create({ bootstrap: { retainedClaims: 'Adopt' }, auth: { enabled: false } });
  await untilSettled(env, both);
  expect(await authEntriesIn(env)).toEqual([]);
  await expectCompleteCluster(env, 3);
});

test('no password changes while members run 3.4 and 3.5', async () => {
  await putPassword(env, 'old');
  await running({ version: '3.4.31', auth: authSpec() });
  await editSpec(env, { version: '3.5.35' });
  await reconcileUntil(env, both, async () => {
    const versions = (await env.cluster()).status?.members?.map(({ version }) => version);
    return new Set(versions).size > 1;
  });
  await editSpec(env, { rollout: { paused: true } });
  await putPassword(env, 'new');
  for (let n = 0; n < 5; n += 1) {
    await both.pass();
    await env.moves();
  }
  expect(await passwordOf(env, 'app')).toBe('old');
  await editSpec(env, { rollout: { paused: false } });
  await untilSettled(env, both);
  expect(await passwordOf(env, 'app')).toBe('new');
  await expectCompleteCluster(env, 3);
});

describe('an operator that ends after any write', () => {
  test.each(Array.from({ length: 14 }, (_, n) => n + 1))(
    'after write %i of the change, another one finishes it',
    async (n) => {
      await running();
      await putPassword(env, 'secret');
      await editSpec(env, { auth: withClientUser() });
      const first = new TestOperator(env, stopAtWrite(n, 'after'));
      await untilSettled(env, first);
      await untilSettled(env, both);
      expect(await authEntriesIn(env)).toEqual(afterSwitch);
      await editSpec(env, { auth: authSpec({ roles: [], users: [] }) });
      await untilSettled(env, both);
      expect(await authEntriesIn(env)).toEqual(['Enabled']);
    },
  );
});
