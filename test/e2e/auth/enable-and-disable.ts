// Users under a writer: authentication on a running cluster, off again, and an upgrade with it.
import {
  applyCluster,
  waitForPlan,
  waitUntilSettled,
  untilCluster,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { expectNoSecretLeaks } from '../../support/e2e/secret-leaks.ts';
import { createSecret } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { v35, v37 } from '../../support/e2e/version-changes.ts';
import { startWriter } from '../../support/e2e/writer.ts';

const secure = {
  size: 3,
  tls: { client: { mode: 'Require' }, peer: { mode: 'Require' } },
} as const satisfies ClusterSpecInput;

/** The writer shows the certificate that all applications have: it is the user `client`. */
const auth = (enabled: boolean): NonNullable<ClusterSpecInput['auth']> => ({
  enabled,
  roles: [
    { name: 'writer', permissions: [{ access: 'ReadWrite', prefix: '/writer/' }] },
    { name: 'shop', permissions: [{ access: 'ReadWrite', prefix: '/shop/' }] },
  ],
  users: [
    { name: 'client', roles: ['writer'] },
    { name: 'robot', roles: ['writer'], certificate: true },
    { name: 'shop', roles: ['shop'], passwordSecret: { name: 'shop-login' } },
  ],
});

async function expectAnswer(run: ScenarioRun, args: readonly string[], expected: string): Promise<void> {
  const said = await etcdctl(run, 'svc/etcd-client', ...args).catch(String);
  assertInvariant(said.includes(expected), `etcdctl ${args.join(' ')} says ${said}, not ${expected}`);
}

async function expectAuth(run: ScenarioRun, enabled: boolean): Promise<void> {
  const { status } = await waitUntilSettled(run, 'etcd');
  assertInvariant(status?.auth?.enabled === enabled, `authentication is ${String(status?.auth?.enabled)}`);
}

export const users: Scenario = {
  name: 'authentication',
  level: 'extended',
  group: 'namespace',
  run: async (run) => {
    await applyCluster(run, 'etcd', secure);
    await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    await createSecret(run, 'shop-login', { password: 'first-password' });
    await applyCluster(run, 'etcd', { ...secure, auth: auth(true) });
    await expectAuth(run, true);

    await expectAnswer(run, ['--user=shop:first-password', 'put', '/shop/a', '1'], 'OK');
    await expectAnswer(run, ['--user=shop:first-password', 'put', '/other', '1'], 'permission denied');
    await expectAnswer(run, ['--user=shop:wrong', 'put', '/shop/a', '1'], 'authentication failed');
    await expectAnswer(run, ['put', '/shop/a', '1'], 'permission denied');
    const robot = await startWriter(run, 'etcd', { name: 'robot', secret: 'etcd-user-robot' });
    await expectServedThroughout(robot, 3);
    await expectNoSecretLeaks(run);

    await applyCluster(run, 'etcd', { ...secure, auth: auth(false) });
    await expectAuth(run, false);
    await expectAnswer(run, ['put', '/shop/a', '1'], 'OK');
    await expectServedThroughout(writer, 3);
  },
};

/** By user. */
const usable = {
  shop_rw: 'from-a-file\n',
  'system:x': ' with spaces ',
  'Jürgen@b.c': `\uFEFF${'ä'.repeat(34)}`,
  constructor: '$(a) "b":c',
};

/** Passwords that cannot be used keep nobody else out of a new cluster. */
export const passwords: Scenario = {
  name: 'passwords',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['PasswordMissing'] },
  run: async (run) => {
    const logins = Object.entries({ Admin: 'x'.repeat(80), ...usable });
    for (const [n, [, password]] of logins.entries()) await createSecret(run, `login-${String(n)}`, { password });
    const good = logins.map(([name], n) => ({
      name,
      roles: ['Shop & Co'],
      passwordSecret: { name: `login-${String(n)}` },
    }));
    const roles = [{ name: 'Shop & Co', permissions: [{ access: 'ReadWrite' as const, prefix: '/shop/' }] }];
    const typo = { name: 'typo', passwordSecret: { name: 'shop/login' } };
    await applyCluster(run, 'etcd', { ...secure, auth: { enabled: true, roles, users: [...good, typo] } });
    await untilCluster(run, 'etcd', 'to open', ({ status }) => {
      const isOpen = status?.conditions?.some(({ type, status }) => type === 'Available' && status === 'True') === true;
      return isOpen && status.plan?.reason === 'PasswordMissing'
        ? { is: true }
        : { seen: JSON.stringify(status?.plan) };
    });
    const said = JSON.stringify((await waitForPlan(run, 'etcd', 'PasswordMissing')).status?.plan);
    for (const words of [
      /Admin.*login-0.*72 bytes/,
      /typo.*shop\/login/,
      /shop_rw in Secret login-1 ends with a line break/,
    ])
      assertInvariant(words.test(said), `the status says ${said}`);
    for (const [user, password] of Object.entries(usable)) await expectLogin(run, user, password, 'OK');
    await expectLogin(run, 'shop_rw', 'from-a-file', 'authentication failed');
    await expectLogin(run, 'Admin', 'x'.repeat(80), 'authentication failed');

    const patch = ['patch', 'secret', 'login-0', '--patch', '{"stringData":{"password":"short"}}'];
    await run.kubectl(['--namespace', run.namespace, ...patch]);
    await applyCluster(run, 'etcd', { ...secure, auth: { enabled: true, roles, users: good } });
    await expectAuth(run, true);
    await expectLogin(run, 'Admin', 'short', 'OK');
  },
};

const expectLogin = (run: ScenarioRun, user: string, password: string, expected: string): Promise<void> =>
  expectAnswer(run, [`--user=${user}`, `--password=${password}`, 'put', '/shop/a', '1'], expected);

/** With TLS, the operator goes on working. Without TLS, the status names the field that the operator needs. */
export const usersByHand: Scenario = {
  name: 'authentication-by-hand',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['AuthenticationOn'] },
  run: async (run) => {
    await Promise.all([byHandWithTLS(run), byHandWithoutTLS(run)]);
  },
};

async function byHandWithTLS(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'secure', { ...secure, size: 1 });
  await turnOnByHand(run, 'secure');
  await applyCluster(run, 'secure', secure);
  await staysOn(run, 'secure');
}

async function byHandWithoutTLS(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'plain', { size: 3, tls: plainHTTP });
  await turnOnByHand(run, 'plain');
  const { status } = await waitForPlan(run, 'plain', 'AuthenticationOn');
  const message = status?.plan?.message ?? '';
  assertInvariant(/spec\.tls\.client\.mode.*Allow/.test(message), `the status says: ${message}`);
  await applyCluster(run, 'plain', { size: 3, tls: { ...plainHTTP, client: { mode: 'Allow' } } });
  await staysOn(run, 'plain');
}

const root = '--user=root:of-a-person';

async function turnOnByHand(run: ScenarioRun, name: string): Promise<void> {
  await waitUntilSettled(run, name);
  const where = `svc/${name}-client`;
  await etcdctl(run, where, 'put', 'greeting', 'hello');
  await etcdctl(run, where, 'user', 'add', 'root:of-a-person');
  await etcdctl(run, where, 'auth', 'enable');
}

async function staysOn(run: ScenarioRun, name: string): Promise<void> {
  await waitUntilSettled(run, name);
  await untilCluster(run, name, 'to say that authentication is on', ({ status }) =>
    status?.auth?.enabled === true ? { is: true } : { seen: JSON.stringify(status?.auth) },
  );
  const where = `svc/${name}-client`;
  const said = await etcdctl(run, where, root, 'get', 'greeting', '--print-value-only');
  assertInvariant(said === 'hello', `etcdctl says ${said}`);
  const refused = await etcdctl(run, where, 'get', 'greeting').catch(String);
  assertInvariant(/user|permission/.test(refused), `without a user, etcdctl says ${refused}`);
}

export const upgradeWithUsers: Scenario = {
  name: 'upgrade-with-users',
  level: 'full',
  builds: ['etcd-3.5', 'etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    await createSecret(run, 'shop-login', { password: 'first-password' });
    await applyCluster(run, 'etcd', { ...secure, version: v35, auth: auth(true) });
    await expectAuth(run, true);
    const writer = await startWriter(run, 'etcd');
    await applyCluster(run, 'etcd', { ...secure, version: v37, auth: auth(true) });
    const { status } = await waitUntilSettled(run, 'etcd');
    assertInvariant(status?.version === v37, `the members run ${status?.version ?? ''}`);
    await expectAuth(run, true);
    await expectAnswer(run, ['--user=shop:first-password', 'put', '/shop/a', '1'], 'OK');
    await expectServedThroughout(writer, 3);
  },
};
