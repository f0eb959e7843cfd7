// The password of the operator is changed or lost, or the data has another one: the whole loop. The operator gets back
// in, and clients without a certificate never reach a member that asks for one.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { rootEntries } from '../../../../../../src/controllers/cluster/assess/auth/auth.ts';
import { operatorUser, type AuthEntry } from '../../../../../../src/etcd/auth.ts';
import { claimKind, configMapKind, podKind, secretKind } from '../../../../../../src/kube/objects.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import { acceptsRootPassword } from '../../../../../support/fakes/login.ts';
import { snapshotEntries } from '../../../../../support/fakes/restore.ts';
import { fromSnapshot } from '../../../../../support/builders/from-snapshot.ts';
import { clusterOf, editSpec, deleteCluster } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, type TestEnv } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  hasOperationSucceeded,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { loginSecret, PasswordOnlyCluster } from '../../../../../support/loop/password-only.ts';
import { addOperatorPod, addSnapshot } from '../../../../../support/loop/restored.ts';
import { anyMember, authSpec, putPassword } from '../../../../../support/loop/users.ts';
import { loopSpec } from '../../desired/example.ts';

let all: PasswordOnlyCluster;
let env: TestEnv;

beforeEach(() => {
  all = new PasswordOnlyCluster();
  ({ env } = all);
  all.check = all.expectServesPasswords;
});

const takeAway = async (entry: AuthEntry) => env.etcd.changeAuthentication(await anyMember(env), entry, false);

const ofSecret = {
  'is deleted': async () => env.others.remove(secretKind, loginSecret),
  'gets another password': () => putPassword(env, 'chosen', loginSecret.name),
  'is emptied': () => putPassword(env, '', loginSecret.name),
  'gets a password that is too long': () => putPassword(env, 'x'.repeat(73), loginSecret.name),
};

const ofUser = {
  'gets another password': async () => env.etcd.setPassword(await anyMember(env), operatorUser, btoa('by hand')),
  'is deleted': () => takeAway({ kind: 'User', user: operatorUser }),
  'loses its role': () => takeAway({ kind: 'UserRole', user: operatorUser, role: 'root' }),
};

const podsNotIn = async (before: readonly string[]) =>
  (await all.podUIDs()).filter((uid) => !before.includes(uid)).length;
const untilLockedOut = () => reconcileUntil(env, all, async () => (await all.plan())?.reason === 'AuthenticationOn');

async function wait(passes: number): Promise<void> {
  for (let n = 0; n < passes; n += 1) await all.pass().then(() => env.moves());
}

describe('no member restarts', () => {
  test.each(Object.entries(ofSecret))('when the Secret %s', async (_, change) => {
    await all.createSettled();
    const before = await all.podUIDs();
    const password = await all.password();
    await change();
    await all.settle();
    await all.expectLoggedIn();
    expect(await all.password()).not.toBe(password);
    expect(await podsNotIn(before)).toBe(0);
  });

  test('when the notes are deleted', async () => {
    await all.createSettled();
    const before = await all.podUIDs();
    env.others.remove(configMapKind, { ...at, name: 'shop-auth' });
    await all.settle();
    await all.expectLoggedIn();
    expect(await podsNotIn(before)).toBe(0);
  });

  test.each(Object.entries(ofUser))('when the user %s, and root has a password', async (_, change) => {
    await putPassword(env, 'of root', 'root');
    await all.createSettled({ auth: authSpec({ rootPasswordSecret: { name: 'root', key: 'password' } }) });
    const before = await all.podUIDs();
    await change();
    await all.settle();
    await all.expectLoggedIn();
    expect(await podsNotIn(before)).toBe(0);
  });
});

describe('one member restarts twice', () => {
  test.each(Object.entries(ofUser))('when the user %s', async (_, change) => {
    await all.createSettled();
    const before = await all.podUIDs();
    await change();
    await all.settle();
    await all.expectLoggedIn();
    expect(await podsNotIn(before)).toBe(1);
  });

  test.each(['Require', 'Disabled'] as const)(
    'when the Secret is lost while no operator runs, with peer TLS %s',
    async (peer) => {
      await all.createSettled({ tls: tlsSpec('Require', peer, { requireCertificate: false }) });
      const before = await all.podUIDs();
      env.others.remove(secretKind, loginSecret);
      all.restartOperator();
      await all.settle();
      await all.expectLoggedIn();
      expect(await podsNotIn(before)).toBe(1);
    },
  );
});

describe('a person restarts a member', () => {
  test.each([
    ['that is the only one', { size: 1 }],
    ['while the rollout is paused', { rollout: { ...loopSpec().rollout, paused: true } }],
  ])('%s, and the operator tries the password once a minute until then', async (_, changes) => {
    await all.createSettled(changes);
    const before = await all.podUIDs();
    const tried = all.logins.tried.length;
    await ofUser['gets another password']();
    await untilLockedOut();
    await wait(40);
    expect([await podsNotIn(before), all.logins.tried.length - tried]).toEqual([0, 2]);
    const [, name = ''] = /delete pod (\S+)`/.exec((await all.plan())?.action ?? '') ?? [];
    const { metadata } = await env.others.get(podKind, { ...at, name });
    await env.others.delete(podKind, { ...at, name }, metadata?.uid ?? '');
    await all.settle();
    await all.expectLoggedIn(before.length);
  });

  test('while another one is down', async () => {
    await all.createSettled();
    const before = await all.podUIDs();
    await ofUser['gets another password']();
    env.etcd.cutOff((await all.pods()).at(-1)?.ip ?? '');
    await untilLockedOut();
    await wait(5);
    expect(await podsNotIn(before)).toBe(0);
  });
});

test('a member in memory never restarts for the operator, and the earlier password heals', async () => {
  await all.createSettled({ storage: { ...loopSpec().storage, medium: 'Memory' } });
  const before = await all.podUIDs();
  const password = await all.password();
  await ofSecret['gets another password']();
  all.restartOperator();
  await untilLockedOut();
  await wait(5);
  expect((await all.plan())?.action).toContain('put the earlier password back');
  await putPassword(env, password, loginSecret.name);
  await all.settle();
  await all.expectLoggedIn();
  expect(await podsNotIn(before)).toBe(0);
});

test('after a lost quorum, the operator gets into the recovered data without its old password', async () => {
  env.kubelet.nodes = 4;
  await addOperatorPod(env);
  await all.createSettled();
  const { clusterID = '', members = [] } = (await env.cluster()).status ?? {};
  for (const { name } of members.slice(0, 2)) {
    env.others.remove(claimKind, { ...at, name });
    env.others.remove(podKind, { ...at, name });
  }
  env.others.remove(secretKind, loginSecret);
  all.restartOperator();
  await reconcileUntil(env, all, async () => (await env.cluster()).status?.quorumLoss?.lost.length === 2);
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID });
  const operations = new OperationControllerHarness(env);
  await reconcileUntil(env, { isStopped: false, pass: () => all.pass().then(() => operations.pass()) }, () =>
    hasOperationSucceeded(env, 'go-on'),
  );
  await untilSettled(env, all);
  expect((await all.pods()).map((pod) => pod.withoutCertificates)).toEqual([true, true, true]);
  expect((await env.cluster()).status?.auth).toEqual({ enabled: true });
  expect(all.logins.tried).not.toEqual([]);
});

const ofOtherOperator: readonly AuthEntry[] = [
  { kind: 'User', user: operatorUser },
  { kind: 'UserRole', user: operatorUser, role: 'root' },
];

describe.each<[string, readonly AuthEntry[]]>([
  ['with another password of the operator', [...rootEntries, ...ofOtherOperator, { kind: 'Enabled' }]],
  ['without the user of the operator', [...rootEntries, { kind: 'Enabled' }]],
])('a snapshot %s', (_, entries) => {
  beforeEach(async () => {
    await addOperatorPod(env);
    await addSnapshot(env);
    all.check = async () => {
      await all.expectServesPasswords();
      expect((await all.plan())?.reason).not.toBe('AuthenticationOn');
      for (const { metadata } of (await env.others.list(claimKind, at)).items) {
        const disk = await env.kubelet.diskOf(metadata?.name ?? '').catch(() => undefined);
        if (disk === undefined || disk.log.at(-1) !== snapshotEntries.at(-1)) continue;
        disk.log = [
          ...disk.log,
          ...entries.map((entry) => ({ type: 'auth', change: { entry, isWanted: true } }) as const),
        ];
      }
    };
  });

  test.each([1, 3])('starts a cluster of %d', async (size) => {
    await all.createSettled({ size, bootstrap: { restore: fromSnapshot } });
    await all.expectLoggedIn(size);
    expect(all.operator.writes.filter((write) => /^(evict|delete) Pod/.test(write)).length).toBeLessThanOrEqual(2);
  });

  test('replaces the data of a running cluster', async () => {
    await all.createSettled();
    const { clusterID = '' } = (await env.cluster()).status ?? {};
    await createOperation(env, 'back', { type: 'Restore', clusterID, restore: fromSnapshot });
    const operations = new OperationControllerHarness(env);
    await reconcileUntil(env, { isStopped: false, pass: () => all.pass().then(() => operations.pass()) }, () =>
      hasOperationSucceeded(env, 'back'),
    );
    await untilSettled(env, all);
    const log = env.etcd.logOf((await anyMember(env)).host);
    expect(log).toEqual(expect.arrayContaining([...snapshotEntries]));
    expect(acceptsRootPassword(log, { user: operatorUser, password: await all.password() })).toBe(true);
    expect((await all.pods()).map((pod) => pod.withoutCertificates)).toEqual([true, true, true]);
  });
});

test('a cluster that continues with retained PVCs gets a new password', async () => {
  await all.createSettled();
  const password = await all.password();
  await deleteCluster(env, 'Background');
  while ((await clusterOf(env)) !== undefined || (await all.pods()).length > 0) await wait(1);
  all.restartOperator();
  await all.createSettled({ bootstrap: { retainedClaims: 'Adopt' } });
  await all.expectLoggedIn();
  expect(await all.password()).not.toBe(password);
});

test('a cluster that wakes up needs no certificate', async () => {
  await all.createSettled();
  await editSpec(env, { size: 0 });
  await untilSettled(env, all);
  all.restartOperator();
  all.check = async () => expect((await all.pods()).filter((pod) => !pod.withoutCertificates)).toEqual([]);
  await editSpec(env, { size: 3 });
  await untilSettled(env, all);
  await all.expectLoggedIn();
});
