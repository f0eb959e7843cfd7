// The EtcdUsers of the previous release keep their logins: an application that has read its Secret stays connected.
import { expect, test } from '@jest/globals';
import { etcdUsers } from '../../../src/crd/kinds.ts';
import { podKind } from '../../../src/kube/objects.ts';
import { authEntriesIn } from '../../support/loop/accounts.ts';
import { UserControllerHarness } from '../../support/loop/bindings.ts';
import { uidsOf } from '../../support/loop/lifecycle.ts';
import type { TestEnv } from '../../support/loop/loop.ts';
import { SecuredCluster } from '../../support/loop/secured-cluster.ts';
import { passwordOf } from '../../support/loop/users.ts';
import { finishedChange } from '../../support/released-operations.ts';

/** A controller for each EtcdUser. */
async function usersIn(env: TestEnv): Promise<readonly UserControllerHarness[]> {
  const { items } = await env.others.list(etcdUsers, {});
  return items.map(({ metadata: { namespace = '', name = '' } = {} }) =>
    Object.assign(new UserControllerHarness(env), { at: { namespace, name } }),
  );
}

/** What an application reads from the Secret of its EtcdUser, without the dates and keys that a renewal changes. */
async function loginOf(user: UserControllerHarness) {
  const { username, password, 'ca.crt': trusted } = (await user.secretValues(`${user.at.name}-etcd`)) ?? {};
  return { username: username ?? (await user.status()).username, password, trusted };
}

/** The users in etcd with their passwords, and all their roles and permissions. */
async function accountsIn(env: TestEnv) {
  const entries = await authEntriesIn(env);
  const names = entries.flatMap((entry) => (entry.kind === 'User' ? entry.user : []));
  const passwords = await Promise.all(names.map(async (name) => [name, await passwordOf(env, name)]));
  return { entries, passwords: Object.fromEntries(passwords) };
}

/** Lets this time pass, and runs all controllers. Resolves to the state of each EtcdUser. */
async function settle(env: TestEnv, ms: number): Promise<readonly string[]> {
  const cluster = new SecuredCluster(env);
  const users = await usersIn(env);
  env.now += ms;
  for (let round = 0; round < 2; round += 1) {
    for (const user of users) await user.settle();
    await cluster.settle();
  }
  return Promise.all(users.map((user) => user.settle()));
}

const allReady = Array(5).fill('Ready LoginWorks');

test('each keeps its name, its password and its permissions, and no member restarts', async () => {
  const env = await finishedChange('tenants');
  const stateOf = async () => ({
    logins: await Promise.all((await usersIn(env)).map(loginOf)),
    accounts: await accountsIn(env),
    pods: await uidsOf(env, podKind),
  });
  const before = await stateOf();
  expect(await settle(env, 60_000)).toEqual(allReady);
  expect(await stateOf()).toEqual(before);
  expect(before.logins.filter(({ password }) => password !== undefined)).toHaveLength(2);
}, 60_000);

test('a password that it has replaced ends after its hour, and the others stay', async () => {
  const env = await finishedChange('tenants');
  const { 'team-b_replaced_00000': former, ...others } = (await accountsIn(env)).passwords;
  expect(former).toEqual(expect.any(String));
  expect(await settle(env, 3_700_000)).toEqual(allReady);
  expect((await accountsIn(env)).passwords).toEqual(others);
}, 60_000);
