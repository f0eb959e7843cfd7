// Authentication without client certificates, through the whole loop: the operator gets a user of its own, and gives it up again.
import { beforeEach, describe, expect, test } from '@jest/globals';
import { KubeError } from '../../../../src/errors.ts';
import { operatorUser } from '../../../../src/etcd/auth.ts';
import { pods, secrets } from '../../../../src/kube/objects.ts';
import { edit } from '../../../support/loop/lifecycle.ts';
import { expectWhole, untilSettled, untilTrue } from '../../../support/loop/loop-end.ts';
import { at, stopping, type Ground } from '../../../support/loop/loop.ts';
import { clientTLS, loginSecret, PasswordOnly } from '../../../support/loop/password-only.ts';
import { secretsIn } from '../../../support/secrets-in.ts';
import { anyMember, authSpec, byHand, isOn, passwordOf, putPassword, usersIn } from '../../../support/loop/users.ts';

let all: PasswordOnly;
let ground: Ground;

beforeEach(() => {
  all = new PasswordOnly();
  ({ ground } = all);
});

const asRoot = `UserRole ${operatorUser} root`;
const neverLockedOut = async () => expect((await all.plan())?.reason).not.toBe('AuthenticationOn');
const restarts = (): number => all.operator.writes.filter((write) => /^(evict|delete) Pod/.test(write)).length;

describe('a new cluster', () => {
  test('gets the user before authentication, and no member ever asks for a certificate', async () => {
    all.check = async () => {
      await neverLockedOut();
      expect((await all.pods()).filter((pod) => !pod.withoutCertificates)).toEqual([]);
    };
    await all.running();
    await all.expectLoggedIn();
    expect(await all.password()).toMatch(/^[\w-]{43}$/);
    expect(await passwordOf(ground, 'root')).toBeUndefined();
    expect([restarts(), all.operator.errors]).toEqual([0, []]);
  });

  test('has the password in its Secret only', async () => {
    await all.running();
    const found = (await ground.others.list(secrets, at)).items.filter(
      (each) => each.metadata?.name === loginSecret.name,
    );
    const seen = all.operator.memory.recall('prod/shop', ground.now).last;
    expect(seen?.login?.version).toBeTruthy();
    expect(secretsIn(JSON.stringify([seen, await ground.cluster(), all.operator.events]), found)).toEqual([]);
    expect(found[0]?.metadata?.ownerReferences).toMatchObject([{ kind: 'EtcdCluster', name: 'shop' }]);
  });

  test('causes no login and no write while it is settled', async () => {
    await all.running();
    const before = [all.logins.tried.length, all.operator.writes.filter((write) => !write.includes('status')).length];
    for (let n = 0; n < 30; n += 1) await all.pass().then(() => ground.moves());
    expect([all.logins.tried.length, all.operator.writes.filter((write) => !write.includes('status')).length]).toEqual(
      before,
    );
  });

  test('keeps authentication off while a Secret of others has the name of that of the operator', async () => {
    const { metadata } = await ground.others.create(secrets, { metadata: { ...at, name: 'app' } });
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Secret', name: 'app', uid: metadata?.uid ?? '' }];
    await ground.others.create(secrets, {
      metadata: { ...loginSecret, ownerReferences },
      data: { password: btoa('of app') },
    });
    await all.create();
    await untilTrue(ground, all, async () => (await all.plan())?.reason === 'PasswordMissing');
    for (let n = 0; n < 5; n += 1) await all.pass().then(() => ground.moves());
    expect((await all.plan())?.action).toContain('delete secret shop-operator-login');
    expect(await usersIn(ground)).not.toContain(asRoot);
    expect(await isOn(ground)).toBe(false);
    ground.others.remove(secrets, loginSecret);
    await all.settle();
    await all.expectLoggedIn();
  });
});

describe('a running cluster', () => {
  test('with client certificates gets neither the user nor the Secret', async () => {
    await all.running({ tls: clientTLS(true) });
    expect((await usersIn(ground)).filter((entry) => entry.includes(operatorUser))).toEqual([]);
    expect([await all.secret(), all.logins.tried]).toEqual([undefined, []]);
  });

  test('goes without certificates and back, with one restart of each member each time', async () => {
    await all.running({ tls: clientTLS(true) });
    all.check = async () => {
      await neverLockedOut();
      expect((await all.pods()).filter(({ inQuorum }) => inQuorum).length).toBeGreaterThanOrEqual(2);
    };
    await edit(ground, { tls: clientTLS(false) });
    await untilSettled(ground, all);
    await all.expectLoggedIn();
    expect(restarts()).toBe(3);
    await edit(ground, { tls: clientTLS(true) });
    await untilSettled(ground, all);
    expect([restarts(), await all.secret(), await isOn(ground)]).toEqual([6, undefined, true]);
    expect(await usersIn(ground)).not.toContain(`User ${operatorUser}`);
    await expectWhole(ground, 3);
  });

  test('without certificates turns authentication on, and off again', async () => {
    await all.running({ auth: authSpec({ enabled: false }) });
    expect(await all.secret()).toBeUndefined();
    all.check = () => neverLockedOut().then(all.servesPasswords);
    await edit(ground, { auth: authSpec() });
    await untilSettled(ground, all);
    await all.expectLoggedIn();
    const before = await all.podUIDs();
    await edit(ground, { auth: authSpec({ enabled: false }) });
    await untilSettled(ground, all);
    expect([await isOn(ground), await all.secret(), await all.podUIDs()]).toEqual([false, undefined, before]);
    expect(await usersIn(ground)).not.toContain(`User ${operatorUser}`);
  });

  test.each([1, 2, 3, 4, 5, 6, 7, 8, 9, 10])(
    'goes on after the operator stops behind write %d of the change',
    async (n) => {
      await all.running({ tls: clientTLS(true) });
      await edit(ground, { tls: clientTLS(false) });
      all.check = neverLockedOut;
      all.restartOperator(stopping(n, 'after'));
      await untilSettled(ground, all);
      all.restartOperator();
      await untilSettled(ground, all);
      await all.expectLoggedIn();
    },
  );
});

test('an upgrade from 3.4 ends although the Secret changes and a Pod is lost on the way', async () => {
  await all.running({ version: '3.4.31' });
  all.check = all.servesPasswords;
  await edit(ground, { version: '3.5.35' });
  await untilTrue(ground, all, async () => {
    const versions = (await ground.cluster()).status?.members?.map(({ version }) => version);
    return new Set(versions).size > 1;
  });
  await putPassword(ground, 'chosen', loginSecret.name);
  const [{ metadata: { name = '', uid = '' } = {} } = {}] = (await ground.others.list(pods, at)).items;
  await ground.others.delete(pods, { ...at, name }, uid);
  await all.settle();
  await all.expectLoggedIn();
});

test('a cluster grows while Kubernetes refuses the Secret', async () => {
  await all.running({ tls: clientTLS(true), size: 1 });
  ground.admit = (_, object) => {
    if (object.metadata.name === loginSecret.name) throw new KubeError('Forbidden', 'exceeded quota');
    return object;
  };
  await edit(ground, { tls: clientTLS(false), size: 3 });
  await untilTrue(ground, all, async () => (await all.pods()).filter(({ inQuorum }) => inQuorum).length === 3);
  expect((await all.pods()).filter((pod) => pod.withoutCertificates)).toEqual([]);
  ground.admit = (_, object) => object;
  await all.settle();
  await all.expectLoggedIn();
});

describe('a user that had the name before', () => {
  test('in the spec never gets the role root, and members keep asking for certificates', async () => {
    const [app] = authSpec().users ?? [];
    const auth = authSpec({ users: app === undefined ? [] : [{ ...app, name: operatorUser }] });
    await all.running({ tls: clientTLS(true), auth });
    const before = await all.podUIDs();
    await edit(ground, { tls: clientTLS(false) });
    for (let n = 0; n < 10; n += 1) await all.pass().then(() => ground.moves());
    expect(await all.plan()).toMatchObject({
      reason: 'InvalidSpec',
      action: expect.stringContaining('spec.auth.users'),
    });
    expect([await all.podUIDs(), await passwordOf(ground, operatorUser)]).toEqual([before, 'secret']);
    expect(await usersIn(ground)).not.toContain(asRoot);
    await edit(ground, { auth: authSpec() });
    await untilSettled(ground, all);
    await all.expectLoggedIn();
  });

  test('by hand has the role root only after its password is gone', async () => {
    await all.running({ tls: clientTLS(true) });
    await byHand(ground, { kind: 'User', user: operatorUser });
    await ground.etcd.setPassword(await anyMember(ground), operatorUser, btoa('known'));
    all.restartOperator(async (_, go) => {
      const result = await go();
      if ((await usersIn(ground)).includes(asRoot)) expect(await passwordOf(ground, operatorUser)).not.toBe('known');
      return result;
    });
    await edit(ground, { tls: clientTLS(false) });
    await untilSettled(ground, all);
    expect(all.operator.errors).toEqual([]);
    await all.expectLoggedIn();
  });
});
