// The passwords of EtcdUsers, and an operator that is killed anywhere: the whole loop against fakes.
import { beforeAll, beforeEach, expect, test } from '@jest/globals';
import { loginOverlapMs } from '../../../../../../src/crd/helpers/grants.ts';
import { claimKind, configMapKind, podKind, secretKind } from '../../../../../../src/kube/objects.ts';
import {
  accountsIn,
  addUser,
  delegatingCluster,
  editUser,
  grantOf,
  credentialsOf,
  grantsRef,
  recordedGrantsOf,
  removeUser,
  permissionsByUser,
  permissionsByUsername,
  seedRef,
  setStatus,
  untilQuiet,
  warningsOf,
} from '../../../../../support/loop/accounts.ts';
import { CertificateControllerHarness, withCertificates } from '../../../../../support/loop/certificates.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator, stopAtWrite } from '../../../../../support/loop/loop.ts';
import {
  createOperation,
  hasOperationSucceeded,
  OperationControllerHarness,
} from '../../../../../support/loop/operations.ts';
import { addOperatorPod } from '../../../../../support/loop/restored.ts';
import { findLeakedSecrets } from '../../../../../support/leaked-secrets.ts';
import { anyMember, passwordOf, putSecret } from '../../../../../support/loop/users.ts';

const key = 'prod/app';
const spec = { login: 'Password', permissions: [{ access: 'Read', prefix: '/x/' } as const] } satisfies Parameters<
  typeof addUser
>[2];

let start: TestEnv;
let env: TestEnv;
let operator: TestOperator;

beforeAll(async () => {
  start = await delegatingCluster();
});

beforeEach(() => {
  env = new TestEnv(start);
  operator = new TestOperator(env);
});

const quiet = () => untilQuiet(env, operator);

/** The passwords with which the user gets its keys. */
async function working(): Promise<readonly (string | undefined)[]> {
  const users = Object.entries(await permissionsByUsername(env)).filter(([, rights]) => rights.join() === 'Read /x/');
  return (await Promise.all(users.map(([user]) => passwordOf(env, user)))).sort((a = '', b = '') => (a < b ? -1 : 1));
}

/** The Secret gets the login, and the status says so. */
async function shown(): Promise<string> {
  await quiet();
  const { username, password } = await credentialsOf(env, key);
  await setStatus(env, key, { username, login: 'Password' });
  await quiet();
  return password;
}

const first = () => addUser(env, key, spec).then(shown);
const replaced = (replacements: number) => setStatus(env, key, { replacements }).then(shown);

test('etcd has the password that follows from the seed, and no plan, status or note has either', async () => {
  const password = await first();
  expect(await working()).toEqual([password]);
  const seed = await env.others.get(secretKind, seedRef);
  const text = JSON.stringify([operator.memory.observed('prod/shop'), operator.events, await recordedGrantsOf(env)]);
  expect([findLeakedSecrets(text, [seed]), text.includes(password)]).toEqual([[], false]);
  expect(seed.metadata?.ownerReferences).toEqual(
    (await env.others.get(configMapKind, grantsRef)).metadata?.ownerReferences,
  );
});

test('the old password works until an hour after the Secret has the new one', async () => {
  const old = await first();
  await setStatus(env, key, { replacements: 1 });
  await quiet();
  env.now += 2 * loginOverlapMs;
  const next = await shown();
  expect((await credentialsOf(env, key)).username).toMatch(/^app_\w{8}\.1$/);
  env.now += loginOverlapMs - 60_000;
  await quiet();
  expect(await working()).toEqual([old, next].sort());
  env.now += 60_000;
  await quiet();
  expect(await working()).toEqual([next]);
});

test('with spec.name, two users alternate', async () => {
  await addUser(env, key, { ...spec, name: 'exact' }).then(shown);
  const both = [await replaced(1), await replaced(2)].sort();
  expect(Object.keys(await permissionsByUsername(env)).sort()).toEqual(['exact', 'exact.alternate']);
  expect([await working(), (await credentialsOf(env, key)).username]).toEqual([both, 'exact']);
});

test('that hour begins again if a clock that was ahead has dated it', async () => {
  await first();
  await setStatus(env, key, { replacements: 1 });
  await quiet();
  const next = await shown();
  for (const ms of [-100 * loginOverlapMs, loginOverlapMs]) {
    env.now += ms;
    await quiet();
  }
  expect(await working()).toEqual([next]);
});

test('a further replacement ends the oldest password at once, but never the one in the Secret', async () => {
  const oldest = await first();
  await setStatus(env, key, { replacements: 1 });
  await quiet();
  const second = await credentialsOf(env, key);
  await setStatus(env, key, { replacements: 2 });
  await quiet();
  expect(await working()).toEqual([oldest, second.password].sort());
  await setStatus(env, key, { username: second.username });
  const third = await shown();
  expect(await working()).toEqual([second.password, third].sort());
  expect(third).not.toBe(oldest);
});

test('after the seed is deleted, the next turn begins', async () => {
  const old = await first();
  env.others.remove(secretKind, seedRef);
  const next = await shown();
  expect([await working(), next === old]).toEqual([[old, next].sort(), false]);
});

test('no password follows from a seed that is too short', async () => {
  await putSecret(env, seedRef.name, { seed: '' });
  await addUser(env, key, spec);
  await quiet();
  expect([await permissionsByUser(env), await warningsOf(env)]).toMatchObject([{}, [{ reason: 'UsersNotUpdated' }]]);
  expect(await accountsIn(env)).toEqual([]);
});

test('a seed that Kubernetes refuses holds up no user with a certificate', async () => {
  env.kube.forbid('create', 'Secret');
  await addUser(env, key, spec);
  await addUser(env, 'team-a/web');
  await quiet();
  expect(Object.keys(await permissionsByUser(env))).toEqual(['team-a_web']);
});

test('without the notes, the password in the Secret stays, and a replaced one does not return', async () => {
  await first();
  const current = await replaced(1);
  env.others.remove(configMapKind, grantsRef);
  expect([await shown(), await working()]).toEqual([current, [current]]);
});

async function recoverQuorum(): Promise<void> {
  const { clusterID = '', members = [] } = (await env.cluster()).status ?? {};
  for (const { name } of members.slice(0, 2)) {
    env.others.remove(claimKind, { ...at, name });
    env.others.remove(podKind, { ...at, name });
  }
  const secure = withCertificates(operator, new CertificateControllerHarness(env));
  const operations = new OperationControllerHarness(env);
  await reconcileUntil(env, secure, async () => (await env.cluster()).status?.quorumLoss?.lost.length === 2);
  await createOperation(env, 'go-on', { type: 'RecoverQuorum', clusterID });
  await reconcileUntil(env, { isStopped: false, pass: () => secure.pass().then(() => operations.pass()) }, () =>
    hasOperationSucceeded(env, 'go-on'),
  );
}

test('in a new etcd cluster, the same passwords are set again', async () => {
  env.kubelet.nodes = 4;
  await addOperatorPod(env);
  const both = [await first(), await replaced(1)].sort();
  for (const user of Object.keys(await permissionsByUsername(env)))
    await env.etcd.setPassword(await anyMember(env), user, btoa('of the snapshot'));
  await env.moves();
  await recoverQuorum();
  await quiet();
  expect([await working(), (await recordedGrantsOf(env))?.clusterID]).toEqual([
    both,
    (await env.cluster()).status?.clusterID,
  ]);
  const owners = (await env.others.get(secretKind, seedRef)).metadata?.ownerReferences?.map(({ name }) => name);
  expect(owners).toEqual(expect.arrayContaining(((await env.cluster()).status?.members ?? []).map(({ name }) => name)));
}, 60_000);

/**
 * Kills the operator after each write of the change. `check` runs on what is left, and `end` after a new operator has
 * finished.
 */
async function killedAnywhere(check: () => Promise<void>, end: () => Promise<void>): Promise<void> {
  const before = env;
  for (let n = 1, isStopped = true; isStopped; n += 1) {
    env = new TestEnv(before);
    const killed = new TestOperator(env, stopAtWrite(n, 'after'));
    await untilQuiet(env, killed);
    ({ isStopped } = killed);
    await check();
    operator = new TestOperator(env);
    await end();
    expect(env.etcd.violations).toEqual([]);
  }
}

async function expectGivenWorks(): Promise<void> {
  if ((await grantOf(env, key))?.given !== undefined)
    expect(await working()).toContain((await credentialsOf(env, key)).password);
}

test('killed anywhere, the operator finishes a new user, and calls nothing given too early', async () => {
  await addUser(env, key, spec);
  await killedAnywhere(expectGivenWorks, async () => expect([await shown()]).toEqual(await working()));
}, 60_000);

test('killed anywhere, the operator leaves nothing of an EtcdUser that is deleted meanwhile', async () => {
  await addUser(env, key, spec);
  await killedAnywhere(
    async () => removeUser(env, key),
    () => quiet().then(async () => expect([await permissionsByUser(env), await accountsIn(env)]).toEqual([{}, []])),
  );
}, 60_000);

test('killed anywhere in a replacement, the password in the Secret always works', async () => {
  const old = await first();
  await setStatus(env, key, { replacements: 1 });
  await killedAnywhere(
    () => expectGivenWorks().then(async () => expect(await working()).toContain(old)),
    async () => expect([old, await shown()].sort()).toEqual(await working()),
  );
}, 60_000);

test('killed anywhere, the operator finishes a change of the name', async () => {
  await first();
  await editUser(env, key, { name: 'new' });
  await killedAnywhere(
    async () => expect((await recordedGrantsOf(env))?.grants).toHaveLength(1),
    () => quiet().then(async () => expect(await permissionsByUser(env)).toEqual({ new: ['Read /x/'] })),
  );
}, 60_000);
