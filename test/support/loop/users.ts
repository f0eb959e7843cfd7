// Users of etcd in tests of the whole loop: their Secrets, and what etcd knows of them.
import { managedListRole } from '../../../src/controllers/cluster/assess/auth/managed-list.ts';
import type { EtcdClusterSpec } from '../../../src/crd/schema/etcdcluster.ts';
import type { AuthEntry } from '../../../src/etcd/auth.ts';
import { minors } from '../../../src/etcd/versions.ts';
import { podKind, secretKind } from '../../../src/kube/objects.ts';
import { tlsSpec } from './certificates.ts';
import { authOf, passwordsOf } from '../fakes/auth.ts';
import { at, type TestEnv } from './loop.ts';

/** The type of an EtcdCluster's `spec.auth`. */
type Auth = NonNullable<EtcdClusterSpec['auth']>;

/**
 * Builds a `spec.auth` in which the user `app` reads and writes the prefix /app/, and has its password in the Secret
 * `login`.
 */
export const authSpec = (changes: Partial<Auth> = {}): Auth => ({
  enabled: true,
  roles: [{ name: 'writer', permissions: [{ access: 'ReadWrite', prefix: '/app/' }] }],
  users: [{ name: 'app', roles: ['writer'], passwordSecret: { name: 'login', key: 'password' }, certificate: false }],
  ...changes,
});

/** Adds the user `client` without a role. The first switch of a running cluster with mutual TLS waits for that user. */
export const withClientUser = (auth = authSpec()): Auth => ({
  ...auth,
  users: [...(auth.users ?? []), { name: 'client', certificate: false }],
});

/** Spec changes, an etcd version and TLS, with which a cluster with authentication has no warning. */
export const isolatingSettings = () => ({ version: minors['3.6'].newest, tls: tlsSpec('Require', 'Require') });

/** The role, permission, user and role assignment that etcd has for the example user `app`. */
export const entriesOfApp: readonly AuthEntry[] = [
  { kind: 'Role', role: 'writer' },
  { kind: 'Permission', role: 'writer', access: 'ReadWrite', key: '/app/', rangeEnd: '/app0' },
  { kind: 'User', user: 'app' },
  { kind: 'UserRole', user: 'app', role: 'writer' },
];

/** Encodes a text as base64. */
const base64 = (text: string): string => Buffer.from(text).toString('base64');

/** Creates or updates a Secret with this password, by default the Secret `login`. */
export async function putPassword(env: TestEnv, password: string, name = 'login'): Promise<void> {
  await putSecret(env, name, { password: base64(password) });
}

/** Creates or patches a Secret in the test cluster's namespace. The values of `data` are in base64. */
export async function putSecret(env: TestEnv, name: string, data: Record<string, string>): Promise<void> {
  const exists = (await env.others.list(secretKind, at)).items.some(({ metadata }) => metadata?.name === name);
  if (exists) await env.others.patch(secretKind, { ...at, name }, { metadata: {}, data });
  else await env.others.create(secretKind, { metadata: { ...at, name }, data });
}

/** A Secret's version as `uid/resourceVersion`, the form in which the operator records it in its auth notes. */
export async function versionOf(env: TestEnv, name: string): Promise<string> {
  const { metadata } = await env.others.get(secretKind, { ...at, name });
  return `${metadata?.uid ?? ''}/${metadata?.resourceVersion ?? ''}`;
}

/** The endpoint of any running member of the test cluster, with the certificate of an administrator. */
export async function anyMember(env: TestEnv) {
  const running = (await env.others.list(podKind, at)).items.find(({ status }) => status?.phase === 'Running');
  const host = running?.status?.podIP ?? '';
  return { host, serverName: host, tls: 'admin' };
}

/**
 * All auth entries in the fake etcd (users, roles, permissions, the enabled flag) as sorted strings, without those of
 * root and of the list of managed entries.
 */
export async function authEntriesIn(env: TestEnv): Promise<readonly string[]> {
  const all = authOf(env.etcd.logOf((await anyMember(env)).host));
  return all
    .filter(
      (entry) =>
        !('user' in entry ? entry.user === 'root' : 'role' in entry && ['root', managedListRole].includes(entry.role)),
    )
    .map(formatAuthEntry)
    .sort();
}

export const formatAuthEntry = (entry: AuthEntry): string => Object.values(entry).join(' ');

export const isAuthEnabled = async (env: TestEnv): Promise<boolean> => (await authEntriesIn(env)).includes('Enabled');

/** The password that a user has in the fake etcd. Undefined for a random one. */
export async function passwordOf(env: TestEnv, user: string): Promise<string | undefined> {
  const password = passwordsOf(env.etcd.logOf((await anyMember(env)).host))[user];
  return password === undefined ? undefined : Buffer.from(password, 'base64').toString();
}

/** Adds users, roles or permissions directly to the fake etcd, as an administrator would with etcdctl. */
export async function addAuthByHand(env: TestEnv, ...entries: readonly AuthEntry[]): Promise<void> {
  for (const entry of entries) await env.etcd.changeAuthentication(await anyMember(env), entry, true);
}
