// Authentication without client certificates, through the whole loop: the operator gets a user of its own, and gives it
// up again.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { KubeError } from '../../../../../../src/errors.ts';
import { operatorUser } from '../../../../../../src/etcd/auth.ts';
import { podKind, secretKind } from '../../../../../../src/kube/objects.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster, untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, stopAtWrite, type TestEnv } from '../../../../../support/loop/loop.ts';
import { clientTLS, loginSecret, PasswordOnlyCluster } from '../../../../../support/loop/password-only.ts';
import { findLeakedSecrets } from '../../../../../support/leaked-secrets.ts';
import {
  anyMember,
  authSpec,
  addAuthByHand,
  isAuthEnabled,
  passwordOf,
  putPassword,
  authEntriesIn,
} from '../../../../../support/loop/users.ts';

let all: PasswordOnlyCluster;
let env: TestEnv;

beforeEach(() => {
  all = new PasswordOnlyCluster();
  ({ env } = all);
});

const asRoot = `UserRole ${operatorUser} root`;
const neverLockedOut = async () => expect((await all.plan())?.reason).not.toBe('AuthenticationOn');
const restarts = (): number => all.operator.writes.filter((write) => /^(evict|delete) Pod/.test(write)).length;

describe('a new cluster', () => {
  test('gets the user before authentication, and each member restarts once', async () => {
    all.check = neverLockedOut;
    await all.createSettled();
    await all.expectLoggedIn();
    expect(await all.password()).toMatch(/^[\w-]{43}$/);
    expect(await passwordOf(env, 'root')).toBeUndefined();
    expect([restarts(), all.operator.errors]).toEqual([3, []]);
  });

  test('has the password in its Secret only', async () => {
    await all.createSettled();
    const found = (await env.others.list(secretKind, at)).items.filter(
      (each) => each.metadata?.name === loginSecret.name,
    );
    const seen = all.operator.memory.beginObservation('prod/shop', env.now).last;
    expect(seen?.login?.version).toBeTruthy();
    expect(findLeakedSecrets(JSON.stringify([seen, await env.cluster(), all.operator.events]), found)).toEqual([]);
    expect(found[0]?.metadata?.ownerReferences).toMatchObject([{ kind: 'EtcdCluster', name: 'shop' }]);
  });

  test('causes no login and no write while it is settled', async () => {
    await all.createSettled();
    const before = [all.logins.tried.length, all.operator.writes.filter((write) => !write.includes('status')).length];
    for (let n = 0; n < 30; n += 1) await all.pass().then(() => env.moves());
    expect([all.logins.tried.length, all.operator.writes.filter((write) => !write.includes('status')).length]).toEqual(
      before,
    );
  });

  test('keeps authentication off while a Secret of others has the name of that of the operator', async () => {
    const { metadata } = await env.others.create(secretKind, { metadata: { ...at, name: 'app' } });
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Secret', name: 'app', uid: metadata?.uid ?? '' }];
    await env.others.create(secretKind, {
      metadata: { ...loginSecret, ownerReferences },
      data: { password: btoa('of app') },
    });
    await all.create();
    await reconcileUntil(env, all, async () => (await all.plan())?.reason === 'PasswordMissing');
    for (let n = 0; n < 5; n += 1) await all.pass().then(() => env.moves());
    expect((await all.plan())?.action).toContain('delete secret shop-operator-login');
    expect(await authEntriesIn(env)).not.toContain(asRoot);
    expect(await isAuthEnabled(env)).toBe(false);
    env.others.remove(secretKind, loginSecret);
    await all.settle();
    await all.expectLoggedIn();
  });
});

describe('a running cluster', () => {
  test('with client certificates gets neither the user nor the Secret', async () => {
    await all.createSettled({ tls: clientTLS(true) });
    expect((await authEntriesIn(env)).filter((entry) => entry.includes(operatorUser))).toEqual([]);
    expect([await all.secret(), all.logins.tried]).toEqual([undefined, []]);
  });

  test('goes without certificates and back, with one restart of each member each time', async () => {
    await all.createSettled({ tls: clientTLS(true) });
    all.check = async () => {
      await neverLockedOut();
      expect((await all.pods()).filter(({ inQuorum }) => inQuorum).length).toBeGreaterThanOrEqual(2);
    };
    await editSpec(env, { tls: clientTLS(false) });
    await untilSettled(env, all);
    await all.expectLoggedIn();
    expect(restarts()).toBe(3);
    await editSpec(env, { tls: clientTLS(true) });
    await untilSettled(env, all);
    expect([restarts(), await all.secret(), await isAuthEnabled(env)]).toEqual([6, undefined, true]);
    expect(await authEntriesIn(env)).not.toContain(`User ${operatorUser}`);
    await expectCompleteCluster(env, 3);
  });

  test('without certificates turns authentication on, and off again', async () => {
    await all.createSettled({ auth: authSpec({ enabled: false }) });
    expect(await all.secret()).toBeUndefined();
    all.check = () => neverLockedOut().then(all.expectServesPasswords);
    await editSpec(env, { auth: authSpec() });
    await untilSettled(env, all);
    await all.expectLoggedIn();
    const before = await all.podUIDs();
    await editSpec(env, { auth: authSpec({ enabled: false }) });
    await untilSettled(env, all);
    expect([await isAuthEnabled(env), await all.secret(), await all.podUIDs()]).toEqual([false, undefined, before]);
    expect(await authEntriesIn(env)).not.toContain(`User ${operatorUser}`);
  });

  test.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
    'goes on after the operator stops behind write %d of the change',
    async (n) => {
      await all.createSettled({ tls: clientTLS(true) });
      await editSpec(env, { tls: clientTLS(false) });
      all.check = neverLockedOut;
      all.restartOperator(stopAtWrite(n, 'after'));
      await untilSettled(env, all);
      all.restartOperator();
      await untilSettled(env, all);
      await all.expectLoggedIn();
    },
  );
});

test('an upgrade from 3.4 ends although the Secret changes and a Pod is lost on the way', async () => {
  await all.createSettled({ version: '3.4.31' });
  all.check = all.expectServesPasswords;
  await editSpec(env, { version: '3.5.35' });
  await reconcileUntil(env, all, async () => {
    const versions = (await env.cluster()).status?.members?.map(({ version }) => version);
    return new Set(versions).size > 1;
  });
  await putPassword(env, 'chosen', loginSecret.name);
  const [{ metadata: { name = '', uid = '' } = {} } = {}] = (await env.others.list(podKind, at)).items;
  await env.others.delete(podKind, { ...at, name }, uid);
  await all.settle();
  await all.expectLoggedIn();
});

test('a cluster grows while Kubernetes refuses the Secret', async () => {
  await all.createSettled({ tls: clientTLS(true), size: 1 });
  env.admit = (_, object) => {
    if (object.metadata.name === loginSecret.name) throw new KubeError('Forbidden', 'exceeded quota');
    return object;
  };
  await editSpec(env, { tls: clientTLS(false), size: 3 });
  await reconcileUntil(env, all, async () => (await all.pods()).filter(({ inQuorum }) => inQuorum).length === 3);
  expect((await all.pods()).filter((pod) => pod.withoutCertificates)).toEqual([]);
  env.admit = (_, object) => object;
  await all.settle();
  await all.expectLoggedIn();
});

describe('a user that had the name before', () => {
  test('in the spec never gets the role root, and members keep asking for certificates', async () => {
    const [app] = authSpec().users ?? [];
    const auth = authSpec({ users: app === undefined ? [] : [{ ...app, name: operatorUser }] });
    await all.createSettled({ tls: clientTLS(true), auth });
    const before = await all.podUIDs();
    await editSpec(env, { tls: clientTLS(false) });
    for (let n = 0; n < 10; n += 1) await all.pass().then(() => env.moves());
    expect(await all.plan()).toMatchObject({
      reason: 'InvalidSpec',
      action: expect.stringContaining('spec.auth.users'),
    });
    expect([await all.podUIDs(), await passwordOf(env, operatorUser)]).toEqual([before, 'secret']);
    expect(await authEntriesIn(env)).not.toContain(asRoot);
    await editSpec(env, { auth: authSpec() });
    await untilSettled(env, all);
    await all.expectLoggedIn();
  });

  test('by hand has the role root only after its password is gone', async () => {
    await all.createSettled({ tls: clientTLS(true) });
    await addAuthByHand(env, { kind: 'User', user: operatorUser });
    await env.etcd.setPassword(await anyMember(env), operatorUser, btoa('known'));
    all.restartOperator(async (_, go) => {
      const result = await go();
      if ((await authEntriesIn(env)).includes(asRoot)) expect(await passwordOf(env, operatorUser)).not.toBe('known');
      return result;
    });
    await editSpec(env, { tls: clientTLS(false) });
    await untilSettled(env, all);
    expect(all.operator.errors).toEqual([]);
    await all.expectLoggedIn();
  });
});
