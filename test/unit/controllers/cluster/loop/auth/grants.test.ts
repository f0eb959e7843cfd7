// EtcdUsers become users of etcd, and go again: the whole loop against fakes.
import { beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import {
  maxUserBytes,
  accountLimitReached,
  maxAccounts,
  accountRoleName,
} from '../../../../../../src/crd/helpers/accounts.ts';
import { grantsKey } from '../../../../../../src/crd/helpers/grants.ts';
import { etcdClusters, etcdUsers } from '../../../../../../src/crd/kinds.ts';
import { KubeError } from '../../../../../../src/errors.ts';
import { rangeOfPrefix, type AuthEntry } from '../../../../../../src/etcd/auth.ts';
import { configMapKind, namespaceKind, podKind } from '../../../../../../src/kube/objects.ts';
import { WatchedSizes } from '../../../../../../src/kube/watched-sizes.ts';
import {
  accountsIn,
  addUser,
  delegatingCluster,
  editUser,
  grantOf,
  grantsRef,
  recordedGrantsOf,
  removeUser,
  permissionsByUser,
  untilQuiet,
  warningsOf,
} from '../../../../../support/loop/accounts.ts';
import { editSpec } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import { anyMember, addAuthByHand, passwordOf, putPassword } from '../../../../../support/loop/users.ts';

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
const rights = () => quiet().then(() => permissionsByUser(env));
const reasons = async () => (await warningsOf(env)).map(({ reason }) => reason);
const reads = (...prefixes: string[]) => ({
  permissions: prefixes.map((prefix) => ({ access: 'Read', prefix }) as const),
});
const ofTeam = { 'team-a_web': ['ReadWrite /apps/team-a/'] };
const delegate = (prefix: string) => editSpec(env, { auth: { delegations: [{ namespaces: ['team-*'], prefix }] } });

async function tenant(): Promise<void> {
  await addUser(env, 'team-a/web');
  expect(await rights()).toEqual(ofTeam);
}

async function roleNow(key: string): Promise<string> {
  const grant = await grantOf(env, key);
  return grant === undefined ? '' : accountRoleName(grant);
}

describe('a new EtcdUser', () => {
  test('is noted before etcd has anything of it, and the cluster stays Ready in each pass', async () => {
    await addUser(env, 'team-a/web');
    await addUser(env, 'prod/app', reads('/x/'));
    const { history } = (await env.cluster()).status ?? {};
    expect(await rights()).toEqual({ ...ofTeam, app: ['Read /x/'] });
    expect(operator.writes.find((write) => !write.includes('EtcdCluster'))).toBe('create ConfigMap');
    expect(await grantOf(env, 'team-a/web')).toMatchObject({ given: { generation: 1, replacements: 0 } });
    expect((await env.cluster()).status).toMatchObject({ history, plan: { kind: 'Settled' } });
    expect(operator.errors).toEqual([]);
  });

  test.each([
    ['outside of the delegation', 'team-a/web', reads('/apps/team-a/', '/apps/team-b/')],
    ['in a namespace without a delegation', 'other/web', {}],
    ['with the name root', 'prod/root', reads('/')],
    ['of another cluster', 'team-a/web', { cluster: { ...at, name: 'other' } }],
  ])('gets nothing, and no note, %s', async (_, key, spec) => {
    await addUser(env, key, spec);
    expect(await rights()).toEqual({});
    expect(await recordedGrantsOf(env)).toBeUndefined();
  });

  test('gets nothing in a namespace that is being deleted', async () => {
    const metadata = { name: 'team-a', finalizers: ['example.com/hold'] };
    const made = await env.others.create(namespaceKind, { metadata });
    await addUser(env, 'team-a/web');
    await env.others.delete(namespaceKind, metadata, made.metadata?.uid ?? '');
    expect(await rights()).toEqual({});
    expect((await grantOf(env, 'team-a/web'))?.given).toBeUndefined();
  });

  test('past the limit of its namespace gets no note, and others still get theirs', async () => {
    for (let n = 0; n <= maxAccounts.inNamespace; n += 1)
      await addUser(env, `team-a/u${String(1000 + n)}`, reads('/apps/team-a/'));
    await addUser(env, 'team-b/web');
    await operator.pass();
    const { grants = [] } = (await recordedGrantsOf(env)) ?? {};
    expect(grants).toHaveLength(maxAccounts.inNamespace + 1);
    expect([accountLimitReached(grants, 'team-a'), accountLimitReached(grants, 'team-b')]).toEqual([
      'inNamespace',
      undefined,
    ]);
  });
});

describe('a name', () => {
  const handMade: AuthEntry = { kind: 'User', user: 'app' };

  test.each([
    ['etcd has', 'app', () => addAuthByHand(env, handMade), {}],
    [
      'etcd has as the second name',
      'app.alternate',
      () => addAuthByHand(env, { kind: 'User', user: 'app.alternate' }),
      { login: 'Password' },
    ],
    ['auth.users has', 'app', () => editSpec(env, { auth: { users: [{ name: 'app', certificate: true }] } }), {}],
  ] as const)('that %s is taken, and an edit heals it', async (_, taken, prepare, spec) => {
    await prepare();
    await addUser(env, 'prod/app', { ...reads('/x/'), ...spec });
    const before = await rights();
    expect(Object.values(before).flat()).toEqual([]);
    expect(await grantOf(env, 'prod/app')).toMatchObject({ taken });
    await editUser(env, 'prod/app', { name: 'free' });
    expect(await rights()).toEqual({ ...before, free: ['Read /x/'] });
    removeUser(env, 'prod/app');
    expect(await rights()).toEqual(before);
  });

  test.each(['client', 'server', 'peer'])('in a certificate of the cluster gets no user: %s', async (name) => {
    await addUser(env, 'prod/app', { ...reads('/x/'), name });
    expect([await rights(), await accountsIn(env)]).toEqual([{}, []]);
  });

  test('belongs to the older EtcdUser, and then to the younger one', async () => {
    await addUser(env, 'prod/old', { name: 'app', ...reads('/old/') });
    env.now += 1000;
    await addUser(env, 'prod/new', { name: 'app', ...reads('/new/') });
    expect(await rights()).toEqual({ app: ['Read /old/'] });
    expect(await grantOf(env, 'prod/new')).toMatchObject({ taken: 'app' });
    removeUser(env, 'prod/old');
    expect(await rights()).toEqual({ app: ['Read /new/'] });
  });

  test('of an EtcdUser gets neither a role nor a password from auth.users', async () => {
    await addUser(env, 'prod/app', reads('/x/'));
    await quiet();
    await putPassword(env, 'secret');
    await editSpec(env, {
      auth: { users: [{ name: 'app', roles: ['root'], passwordSecret: { name: 'login', key: 'password' } }] },
    });
    expect(await rights()).toEqual({ app: ['Read /x/'] });
    expect([await passwordOf(env, 'app'), await reasons()]).toEqual([undefined, ['UserNameTaken']]);
    removeUser(env, 'prod/app');
    expect(await rights()).toEqual({ app: ['root'] });
    expect([await passwordOf(env, 'app'), await reasons()]).toEqual(['secret', []]);
  });
});

describe('the user goes', () => {
  test.each<[string, () => unknown]>([
    ['with its EtcdUser', () => removeUser(env, 'team-a/web')],
    ['when the EtcdUser names another cluster', () => editUser(env, 'team-a/web', { cluster: { name: 'other' } })],
    ['with its delegation', () => editSpec(env, { auth: { delegations: null } })],
  ])('%s, also while the operator was down', async (_, happen) => {
    await tenant();
    await happen();
    operator = new TestOperator(env);
    expect(await rights()).toEqual({});
    expect([await accountsIn(env), (await recordedGrantsOf(env))?.grants]).toEqual([[], []]);
  });

  test.each<[string, () => unknown]>([
    ['deleted', () => env.others.remove(configMapKind, grantsRef)],
    ['no JSON', () => env.others.patch(configMapKind, grantsRef, { data: { [grantsKey]: '{' } })],
    [
      'other JSON',
      () => env.others.patch(configMapKind, grantsRef, { data: { [grantsKey]: '{"clusterID":"","grants":[null]}' } }),
    ],
  ])('also if the notes are %s, and the others stay', async (_, damage) => {
    await tenant();
    await addUser(env, 'team-b/web');
    await quiet();
    await damage();
    removeUser(env, 'team-b/web');
    operator = new TestOperator(env);
    expect(await rights()).toEqual(ofTeam);
    expect((await grantOf(env, 'team-a/web'))?.given).toBeDefined();
  });

  test('if a snapshot of any cluster has brought it, and a new EtcdUser gets its name', async () => {
    const role = accountRoleName({ namespace: 'elsewhere', uid: 'former', login: 'Certificate', user: 'app' });
    const wide: AuthEntry = { kind: 'Permission', role, access: 'ReadWrite', ...rangeOfPrefix('') };
    await addAuthByHand(
      env,
      { kind: 'Role', role },
      wide,
      { kind: 'User', user: 'app' },
      { kind: 'UserRole', user: 'app', role },
    );
    const other = new TestEnv(env);
    await untilQuiet(other, new TestOperator(other));
    expect([await permissionsByUser(other), await recordedGrantsOf(other)]).toEqual([{}, undefined]);
    await addUser(env, 'prod/app', reads('/x/'));
    expect(await rights()).toEqual({ app: ['Read /x/'] });
  });

  test('while the spec is invalid, and another rule is stalled', async () => {
    await tenant();
    await editSpec(env, { version: '9.9.9' });
    removeUser(env, 'team-a/web');
    expect(await rights()).toEqual({});
    expect((await env.cluster()).status?.plan?.kind).toBe('Stalled');
  });

  test('during a rolling update', async () => {
    await tenant();
    await editSpec(env, { etcd: { logLevel: 'debug' } });
    removeUser(env, 'team-a/web');
    for (let pass = 0; pass < 10; pass += 1) await operator.pass();
    expect((await recordedGrantsOf(env))?.grants).toEqual([]);
    expect((await env.cluster()).status?.rollout?.updated).toBe(0);
  });

  test('while Kubernetes refuses the act of another rule again and again', async () => {
    await tenant();
    env.kube.forbid('create', 'PersistentVolumeClaim');
    await env.resize(5);
    removeUser(env, 'team-a/web');
    await reconcileUntil(env, operator, async () => (await accountsIn(env)).length === 0);
    expect((await env.cluster()).status?.plan?.kind).toBe('Act');
  });

  test('while Kubernetes refuses the notes, which is only a warning', async () => {
    await tenant();
    env.kube.forbid('apply', 'ConfigMap');
    await addUser(env, 'team-b/web');
    await quiet();
    removeUser(env, 'team-a/web');
    expect([await rights(), await reasons(), operator.errors]).toEqual([{}, ['UsersNotUpdated'], []]);
    expect((await env.cluster()).status?.phase).toBe('Healthy');
  });
});

test('the retries of refused notes back off', async () => {
  await tenant();
  env.kube.forbid('apply', 'ConfigMap');
  await addUser(env, 'team-b/web');
  const delays = [];
  for (let retry = 0; retry < 8; retry += 1) {
    await operator.pass();
    delays.push(operator.nextMs);
    env.now += operator.nextMs ?? 0;
  }
  expect(delays).toEqual([1_000, ...Array.from({ length: 7 }, () => 5_000)]);
});

describe('the permissions', () => {
  test('follow the EtcdUser and the delegation', async () => {
    await tenant();
    await delegate('/apps/{namespace}/inner/');
    expect(await rights()).toEqual({ 'team-a_web': ['ReadWrite /apps/team-a/inner/'] });
    await editUser(env, 'team-a/web', reads('/apps/team-a/inner/'));
    expect(await rights()).toEqual({ 'team-a_web': ['Read /apps/team-a/inner/'] });
    await delegate('/other/');
    expect(await rights()).toEqual({});
  });

  test('of a refused EtcdUser only shrink', async () => {
    await addUser(env, 'team-a/web', reads('/apps/team-a/1/', '/apps/team-a/2/'));
    await quiet();
    await editUser(env, 'team-a/web', reads('/apps/team-a/1/x/', '/apps/team-a/3/', '/outside/'));
    expect(await rights()).toEqual({ 'team-a_web': ['Read /apps/team-a/1/x/'] });
    expect((await grantOf(env, 'team-a/web'))?.given?.generation).toBe(1);
  });

  test('that somebody adds by hand go within minutes, and so does the role root', async () => {
    await tenant();
    const { user = '' } = (await grantOf(env, 'team-a/web')) ?? {};
    const role = await roleNow('team-a/web');
    await addAuthByHand(
      env,
      { kind: 'Permission', role, access: 'Read', ...rangeOfPrefix('') },
      { kind: 'UserRole', user, role: 'root' },
    );
    env.now += 300_000;
    expect(await rights()).toEqual(ofTeam);
  });
});

describe('an EtcdUser that the operator cannot see', () => {
  const sizes = new WatchedSizes();
  sizes.record(etcdUsers, { namespace: 'team-a', name: 'large' }, maxUserBytes + 1);
  test.each<[string, () => unknown]>([
    ['a list is forbidden', () => env.kube.forbid('list', 'EtcdUser')],
    [
      'its namespace is not watched',
      () => (operator = new TestOperator(env, undefined, { namespaces: [at.namespace] })),
    ],
    ['its namespace has too large EtcdUsers', () => (operator = new TestOperator(env, undefined, { sizes }))],
  ])('stays if %s, within its delegation', async (_, blind) => {
    await tenant();
    blind();
    expect([await rights(), await reasons()]).toEqual([ofTeam, ['UsersNotUpdated']]);
    await delegate('/apps/{namespace}/inner/');
    expect(await rights()).toEqual({ 'team-a_web': ['ReadWrite /apps/team-a/inner/'] });
    await editSpec(env, { auth: { delegations: null } });
    expect([await rights(), await reasons()]).toEqual([{}, []]);
  });

  test('stays if a list fails once', async () => {
    await tenant();
    const before = operator.writes.length;
    env.kube.fail({ verb: 'list', kind: 'EtcdUser', error: new KubeError('Unavailable', 'no answer') });
    await quiet();
    expect(operator.writes.slice(before).filter((write) => !write.includes('EtcdCluster'))).toEqual([]);
  });
});

test.each([
  ['paused', { paused: true }, { paused: false }],
  ['hibernated', { size: 0 }, { size: 3 }],
])('while the cluster is %s, its status names who still has access, the deleted first', async (_, stop, go) => {
  await tenant();
  await addUser(env, 'team-b/web');
  await quiet();
  await editSpec(env, stop);
  await reconcileUntil(
    env,
    operator,
    async () => 'paused' in stop || (await env.others.list(podKind, at)).items.length === 0,
  );
  removeUser(env, 'team-b/web');
  await quiet();
  expect(await warningsOf(env)).toMatchObject([
    { reason: 'UsersKeepAccess', message: expect.stringMatching(/team-b\/web.*team-a\/web/) },
  ]);
  await editSpec(env, go);
  await reconcileUntil(env, operator, async () => (await recordedGrantsOf(env))?.grants.length === 1);
  expect(await permissionsByUser(env)).toEqual(ofTeam);
});

describe('an account that has come with the data of another cluster', () => {
  async function arrive(status: object): Promise<void> {
    await tenant();
    await editUser(env, 'team-a/web', { cluster: { name: 'old', namespace: at.namespace } });
    env.others.remove(configMapKind, grantsRef);
    await env.others.patch(etcdClusters, at, Object({ status }), 'status');
    operator = new TestOperator(env);
  }
  const time = '2026-01-01T00:00:00Z';
  const takenOver = { switch: { operation: 'go', startTime: time, takeoverTime: time, completionTime: time } };

  test('an EtcdUser of the source keeps its login after a takeover', async () => {
    await arrive(takenOver);
    expect(await rights()).toEqual(ofTeam);
    expect(await warningsOf(env)).toMatchObject([{ message: expect.stringContaining('team-a/web') }]);
    await editUser(env, 'team-a/web', { cluster: at });
    expect([await rights(), await reasons()]).toEqual([ofTeam, []]);
    await editUser(env, 'team-a/web', { cluster: { name: 'old', namespace: at.namespace } });
    expect(await rights()).toEqual({});
  });

  test.each<[string, object, () => unknown]>([
    ['with its EtcdUser', takenOver, () => removeUser(env, 'team-a/web')],
    ['without a delegation', takenOver, () => delegate('/other/')],
    ['after a restore into another cluster', {}, () => undefined],
  ])('ends %s', async (_, status, change) => {
    await arrive(status);
    await quiet();
    await change();
    expect(await rights()).toEqual({});
  });
});

test('nothing is given while authentication is off', async () => {
  await tenant();
  await env.etcd.changeAuthentication(await anyMember(env), { kind: 'Enabled' }, false);
  await putPassword(env, '');
  await editSpec(env, { auth: { rootPasswordSecret: { name: 'login', key: 'password' } } });
  await addUser(env, 'team-b/web');
  expect(await rights()).toEqual(ofTeam);
  expect((await recordedGrantsOf(env))?.grants.map(({ given }) => given)).toEqual([undefined, undefined]);
});
