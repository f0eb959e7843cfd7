// Users of etcd in tests of the whole loop: their Secrets, and what etcd knows of them.
import type { EtcdClusterSpec } from '../../../src/crd/schema/etcdcluster.ts';
import type { AuthEntry } from '../../../src/etcd/auth.ts';
import { minors } from '../../../src/etcd/versions.ts';
import { podKind, secretKind } from '../../../src/kube/objects.ts';
import { tlsSpec } from './certificates.ts';
import { authOf, passwordsOf } from '../fakes/auth.ts';
import { at, type TestEnv } from './loop.ts';

type Auth = NonNullable<EtcdClusterSpec['auth']>;

/** The user `app` reads and writes what starts with /app/, and has its password in the Secret `login`. */
export const authSpec = (changes: Partial<Auth> = {}): Auth => ({
  enabled: true,
  roles: [{ name: 'writer', permissions: [{ access: 'ReadWrite', prefix: '/app/' }] }],
  users: [{ name: 'app', roles: ['writer'], passwordSecret: { name: 'login', key: 'password' }, certificate: false }],
  ...changes,
});

/** With this version and TLS, a cluster with authentication has no warning. */
export const isolatingSettings = () => ({ version: minors['3.6'].newest, tls: tlsSpec('Require', 'Require') });

export const entriesOfApp: readonly AuthEntry[] = [
  { kind: 'Role', role: 'writer' },
  { kind: 'Permission', role: 'writer', access: 'ReadWrite', key: '/app/', rangeEnd: '/app0' },
  { kind: 'User', user: 'app' },
  { kind: 'UserRole', user: 'app', role: 'writer' },
];

const base64 = (text: string): string => Buffer.from(text).toString('base64');

export async function putPassword(env: TestEnv, password: string, name = 'login'): Promise<void> {
  await putSecret(env, name, { password: base64(password) });
}

/** Creates or changes it. `data`: in base64. */
export async function putSecret(env: TestEnv, name: string, data: Record<string, string>): Promise<void> {
  const exists = (await env.others.list(secretKind, at)).items.some(({ metadata }) => metadata?.name === name);
  if (exists) await env.others.patch(secretKind, { ...at, name }, { metadata: {}, data });
  else await env.others.create(secretKind, { metadata: { ...at, name }, data });
}

/** Of a Secret, as the notes have it. */
export async function versionOf(env: TestEnv, name: string): Promise<string> {
  const { metadata } = await env.others.get(secretKind, { ...at, name });
  return `${metadata?.uid ?? ''}/${metadata?.resourceVersion ?? ''}`;
}

/** A member that runs, with the certificate of an administrator. */
export async function anyMember(env: TestEnv) {
  const running = (await env.others.list(podKind, at)).items.find(({ status }) => status?.phase === 'Running');
  const host = running?.status?.podIP ?? '';
  return { host, serverName: host, tls: 'admin' };
}

/** Everything that etcd has, sorted, without the user root. */
export async function usersIn(env: TestEnv): Promise<readonly string[]> {
  const all = authOf(env.etcd.logOf((await anyMember(env)).host));
  return all
    .filter((entry) => !('user' in entry ? entry.user === 'root' : 'role' in entry && entry.role === 'root'))
    .map(formatAuthEntry)
    .sort();
}

export const formatAuthEntry = (entry: AuthEntry): string => Object.values(entry).join(' ');

export const isAuthEnabled = async (env: TestEnv): Promise<boolean> => (await usersIn(env)).includes('Enabled');

/** Undefined for a random one. */
export async function passwordOf(env: TestEnv, user: string): Promise<string | undefined> {
  const password = passwordsOf(env.etcd.logOf((await anyMember(env)).host))[user];
  return password === undefined ? undefined : Buffer.from(password, 'base64').toString();
}

/** As with etcdctl. */
export async function addAuthByHand(env: TestEnv, ...entries: readonly AuthEntry[]): Promise<void> {
  for (const entry of entries) await env.etcd.changeAuthentication(await anyMember(env), entry, true);
}
