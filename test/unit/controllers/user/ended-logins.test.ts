// A certificate ends with its user in etcd: the controller of EtcdUsers and the whole loop against fakes.
import { X509Certificate } from 'node:crypto';
import { beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import { grantsKey, loginOverlapMs } from '../../../../src/crd/helpers/grants.ts';
import { etcdUsers } from '../../../../src/crd/kinds.ts';
import { annotations } from '../../../../src/crd/labels.ts';
import type { EtcdUserSpec } from '../../../../src/crd/schema/etcduser.ts';
import { configMapKind, podKind, secretKind } from '../../../../src/kube/objects.ts';
import { rfc3339 } from '../../../../src/values/time.ts';
import {
  delegatingCluster,
  grantsRef,
  permissionsByUsername,
  recordedGrantsOf,
  setStatus,
  untilQuiet,
} from '../../../support/loop/accounts.ts';
import { UserControllerHarness } from '../../../support/loop/bindings.ts';
import { nextTick, uidsOf } from '../../../support/loop/lifecycle.ts';
import { at, TestEnv, TestOperator } from '../../../support/loop/loop.ts';
import { passwordOf } from '../../../support/loop/users.ts';

const local = { ...at, name: 'app' };
const permissions = [{ access: 'Read' as const, prefix: '/app/' }];
let start: TestEnv;
let b: UserControllerHarness;

beforeAll(async () => {
  start = await delegatingCluster({ size: 1 });
}, 60_000);

beforeEach(() => {
  b = new UserControllerHarness(new TestEnv(start));
});

type Files = Readonly<Record<string, string>>;

/** Resolves to the files that an application would read then. */
async function settle(): Promise<Files> {
  const operator = new TestOperator(b.env);
  for (let n = 0; n < 2; n += 1) await b.settle().then(() => untilQuiet(b.env, operator));
  expect(await b.settle()).toBe('Ready LoginWorks');
  return (await b.secretValues()) ?? {};
}

const created = (spec: Partial<EtcdUserSpec> = {}) => b.create({ permissions, ...spec }, local).then(settle);
const replaced = () => b.edit({}, { annotations: { [annotations.replaceLogin]: String(b.env.now) } }).then(settle);
const loseGrants = () => b.env.others.remove(configMapKind, grantsRef);

async function anHourLater(): Promise<void> {
  b.env.now += loginOverlapMs;
  await settle();
}

async function deleteUser(): Promise<void> {
  b.env.others.deleteBy(etcdUsers, local, 'Background');
  await nextTick();
}

async function works(files: Files): Promise<boolean> {
  const { username = '', password } = files;
  const { CN: user = username } = new X509Certificate(files['tls.crt'] ?? '').toLegacyObject().subject;
  const hasKeys = (await permissionsByUsername(b.env))[String(user)]?.join() === 'Read /app/';
  return hasKeys && (password === undefined || (await passwordOf(b.env, username)) === password);
}

const working = (...all: readonly Files[]) => Promise.all(all.map(works));

/** An EtcdUser without `spec.name`, with the name in etcd and the grant that 0.5.0 has given it. */
async function ofEarlierRelease(login: EtcdUserSpec['login'] & string): Promise<Files> {
  const files = await created({ login, name: local.name });
  await b.edit({ name: null });
  const { clusterID, grants = [] } = (await recordedGrantsOf(b.env)) ?? {};
  const stored = grants.map(({ given, ...grant }) => ({
    ...grant,
    given: { generation: 2, replacements: 0, ...(login === 'Password' && { password: given?.current }) },
  }));
  const data = { [grantsKey]: JSON.stringify({ clusterID, grants: stored }) };
  await b.env.others.patch(configMapKind, grantsRef, { data });
  return files;
}

describe.each(['Certificate', 'Password'] as const)('with the login %s', (login) => {
  test('the login of a deleted EtcdUser does not work when that is applied again', async () => {
    const stolen = await created({ login });
    await deleteUser();
    expect(await working(stolen, await created({ login }))).toEqual([false, true]);
  });

  test.each([
    ['the annotation', replaced],
    [
      'a deleted Secret',
      () => Promise.resolve(b.env.others.remove(secretKind, { ...at, name: 'app-etcd' })).then(settle),
    ],
  ])('after %s, the former login ends in an hour, and no member restarts', async (_, replace) => {
    const former = await created({ login });
    const pods = await uidsOf(b.env, podKind);
    const next = await replace();
    expect(await working(former, next)).toEqual([true, true]);
    const { formerLoginEndTime = '', certificates } = await b.status();
    expect(Date.parse(formerLoginEndTime) - b.env.now).toBeCloseTo(loginOverlapMs, -5);
    expect(certificates?.map(({ expiryTime }) => expiryTime)).toEqual([formerLoginEndTime, expect.any(String)]);
    await anHourLater();
    expect(await working(former, next)).toEqual([false, true]);
    expect([(await b.status()).formerLoginEndTime, (await b.status()).certificates?.length]).toEqual([undefined, 1]);
    expect([(await b.env.cluster()).status?.revocation, await uidsOf(b.env, podKind)]).toEqual([undefined, pods]);
  });

  test.each([true, false])('a name of 0.5.0 stays until its next replacement. Grants: %s', async (hasGrants) => {
    const former = await ofEarlierRelease(login);
    if (!hasGrants) loseGrants();
    expect([await settle(), await works(former)]).toEqual([former, true]);
    const next = await replaced();
    expect(await working(former, next)).toEqual([true, true]);
    await anHourLater();
    expect(await working(former, next)).toEqual([false, true]);
  });

  test('a certificate of 0.5.0 does not work for a later EtcdUser, whatever its status says', async () => {
    const stolen = await ofEarlierRelease('Certificate');
    await deleteUser();
    await b.create({ permissions, login }, local);
    await setStatus(b.env, 'prod/app', { username: local.name, login });
    expect(await working(stolen, await settle())).toEqual([false, true]);
  });

  test('without the grants, the login in the Secret stays, and a replaced one goes', async () => {
    const former = await created({ login });
    const next = await replaced();
    loseGrants();
    expect([await settle(), await working(former, next)]).toEqual([next, [false, true]]);
  });
});

test('a replacement that was asked for when the grants were lost still ends the former certificate', async () => {
  const former = await created();
  loseGrants();
  await setStatus(b.env, 'prod/app', { replacements: 1 });
  const next = await settle();
  await anHourLater();
  expect(await working(former, next)).toEqual([false, true]);
});

test.each([true, false])('a lost status brings no replaced certificate back. Grants: %s', async (hasGrants) => {
  const first = await created();
  const second = await replaced();
  await anHourLater();
  const wiped = { metadata: {}, status: null };
  await b.env.others.patch(etcdUsers, local, wiped, 'status');
  if (!hasGrants) loseGrants();
  expect([await settle(), await works(first)]).toEqual([second, false]);
  const third = await replaced();
  await anHourLater();
  expect(await working(first, second, third)).toEqual([false, false, true]);
});

test('a further replacement ends the oldest certificate at once', async () => {
  expect(await working(await created(), await replaced(), await replaced())).toEqual([false, true, true]);
  expect((await b.status()).certificates).toHaveLength(2);
});

test('spec.name stays exact, and the status says that the former certificate works until it expires', async () => {
  const former = await created({ name: 'exact' });
  const next = await replaced();
  await anHourLater();
  expect([next['username'], next['tls.key'] === former['tls.key']]).toEqual(['exact', false]);
  expect(await working(former, next)).toEqual([true, true]);
  const end = rfc3339(Date.parse(new X509Certificate(former['tls.crt'] ?? '').validTo));
  expect(await b.status()).toMatchObject({ formerLoginEndTime: end, certificates: [{ expiryTime: end }, {}] });
});

test('an EtcdUser that gets its own name as spec.name has an hour to change over', async () => {
  const former = await created();
  await b.edit({ name: local.name });
  const next = await settle();
  expect([next['username'], await working(former, next)]).toEqual([local.name, [true, true]]);
});
