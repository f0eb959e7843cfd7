// A cluster with EtcdUsers in tests of the whole loop. The tests play the controller that writes the status of an
// EtcdUser.
import { parseAccountRole } from '../../../src/crd/helpers/accounts.ts';
import type { EtcdUser, EtcdUserSpec, EtcdUserStatus } from '../../../src/crd/schema/etcduser.ts';
import {
  grantsKey,
  grantsConfigMapName,
  passwordOfLogin,
  passwordSeedKey,
  passwordSeedSecretName,
  type Grant,
  type Grants,
} from '../../../src/crd/helpers/grants.ts';
import { etcdClusters, etcdUsers } from '../../../src/crd/kinds.ts';
import type { AuthEntry } from '../../../src/etcd/auth.ts';
import { derivePassword } from '../../../src/etcd/seeded-password.ts';
import { orAbsent } from '../../../src/kube/absent.ts';
import { configMapKind, secretKind } from '../../../src/kube/objects.ts';
import { loopSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { CertificateControllerHarness, withCertificates } from './certificates.ts';
import { authOf } from '../fakes/auth.ts';
import { untilSettled } from './loop-end.ts';
import { at, TestEnv, TestOperator } from './loop.ts';
import { anyMember, isolatingSettings } from './users.ts';

/** A `spec.auth` that lets EtcdUsers in the namespaces `team-*` have keys below `/apps/{namespace}/`. */
export const delegatingAuth = {
  enabled: true,
  delegations: [{ namespaces: ['team-*'], prefix: '/apps/{namespace}/' }],
};

/**
 * Creates a test environment with a settled three-member cluster that accepts EtcdUsers from the namespaces `team-*`.
 */
export async function delegatingCluster(changes: SpecChanges = {}): Promise<TestEnv> {
  const env = new TestEnv();
  env.kubelet.nodes = 9;
  const spec = loopSpec({ size: 3, ...isolatingSettings(), auth: delegatingAuth, ...changes });
  await env.others.create(etcdClusters, { metadata: { ...at }, spec });
  await untilSettled(env, withCertificates(new TestOperator(env), new CertificateControllerHarness(env)));
  return env;
}

/** Lets each member report an open watch, also after a restart. */
export function watchAllMembers({ etcd }: TestEnv): void {
  const metrics = etcd.metrics.bind(etcd);
  etcd.metrics = async (...request) => ({ ...(await metrics(...request)), watchStreams: 1 });
}

/** Splits `namespace/name` into its two parts. */
export function nameOf(key: string) {
  const [namespace = '', name = ''] = key.split('/');
  return { namespace, name };
}

/** Creates an EtcdUser for the test cluster. */
export const addUser = (
  { others }: Pick<TestEnv, 'others'>,
  key: string,
  spec: Partial<EtcdUserSpec> = {},
): Promise<EtcdUser> => others.create(etcdUsers, { metadata: nameOf(key), spec: { cluster: at, ...spec } });

/** Patches the spec of an EtcdUser. */
export const editUser = ({ others }: TestEnv, key: string, spec: object): Promise<EtcdUser> =>
  others.patch(etcdUsers, nameOf(key), { spec });

/** Removes an EtcdUser from the fake API server at once, whatever its finalizers. */
export const removeUser = ({ others }: TestEnv, key: string): void => others.remove(etcdUsers, nameOf(key));

/** Patches the status of an EtcdUser, as its controller would. */
export function setStatus({ others }: TestEnv, key: string, status: Partial<EtcdUserStatus>): Promise<EtcdUser> {
  const patch = { metadata: {}, status };
  return others.patch(etcdUsers, nameOf(key), patch, 'status');
}

/**
 * The namespace and name of the ConfigMap in which the operator records what it has granted to the test cluster's
 * EtcdUsers.
 */
export const grantsRef = { ...at, name: grantsConfigMapName(at.name) };
/** The namespace and name of the Secret with the seed from which the passwords of EtcdUsers are derived. */
export const seedRef = { ...at, name: passwordSeedSecretName(at.name) };

/** Reads the operator's record of its grants to EtcdUsers from their ConfigMap. Undefined if there is none. */
export async function recordedGrantsOf({ others }: Pick<TestEnv, 'others'>): Promise<Grants | undefined> {
  const text = (await orAbsent(others.get(configMapKind, grantsRef)))?.data?.[grantsKey];
  return text === undefined ? undefined : JSON.parse(text);
}

/** The operator's recorded grant for the EtcdUser `namespace/name`, if any. */
export const grantOf = async (env: Pick<TestEnv, 'others'>, key: string): Promise<Grant | undefined> =>
  (await recordedGrantsOf(env))?.grants.find(({ namespace, name }) => `${namespace}/${name}` === key);

/** Derives the username and password that the Secret of an EtcdUser would have. */
export async function credentialsOf(env: Pick<TestEnv, 'others'>, key: string) {
  const { uid = '', given } = (await grantOf(env, key)) ?? {};
  const { data } = await env.others.get(secretKind, seedRef);
  const { username = '', turn = -1 } = passwordOfLogin(given?.current) ?? {};
  return { username, password: derivePassword(data?.[passwordSeedKey] ?? '', uid, turn) };
}

/** The users, roles and permissions in the fake etcd of a test environment. */
export const authEntriesIn = async (env: TestEnv): Promise<readonly AuthEntry[]> =>
  authOf(env.etcd.logOf((await anyMember(env)).host));

/** The permissions that each etcd user but root has through its roles. */
export async function permissionsByUsername(env: TestEnv): Promise<Record<string, readonly string[]>> {
  const all = await authEntriesIn(env);
  const ofRole = (role: string) =>
    role === 'root'
      ? ['root']
      : all.flatMap((each) => (each.kind === 'Permission' && each.role === role ? `${each.access} ${each.key}` : []));
  const ofUser = (user: string) =>
    all.flatMap((each) => (each.kind === 'UserRole' && each.user === user ? ofRole(each.role) : [])).sort();
  const users = all.flatMap((each) => (each.kind === 'User' && each.user !== 'root' ? each.user : []));
  return Object.fromEntries(users.map((user) => [user, ofUser(user)]));
}

/** The same, by user name without the part of the UID. */
export const permissionsByUser = async (env: TestEnv): Promise<Record<string, readonly string[]>> =>
  Object.fromEntries(
    Object.entries(await permissionsByUsername(env)).map(([user, rights]) => [
      user.replace(/_(?:[\da-f]{8}|[\da-f]{5})(?=\.|$)/, ''),
      rights,
    ]),
  );

/** The names of the etcd users that were created for EtcdUsers, as their roles in the fake etcd show them. */
export const accountsIn = async (env: TestEnv): Promise<readonly string[]> =>
  (await authEntriesIn(env)).flatMap((entry) =>
    entry.kind === 'Role' ? (parseAccountRole(entry.role)?.user ?? []) : [],
  );

/** Reconciles until two passes in a row have written nothing but the EtcdCluster itself, or the operator is stopped. */
export async function untilQuiet(env: TestEnv, operator: TestOperator): Promise<void> {
  for (let quiet = 0, passes = 0; quiet < 2 && !operator.isStopped; passes += 1) {
    if (passes > 100) throw new Error(`still writes: ${operator.writes.slice(-5).join()}`);
    const before = operator.writes.length;
    await operator.pass();
    await env.moves();
    quiet = operator.writes.slice(before).every((write) => write.includes('EtcdCluster')) ? quiet + 1 : 0;
  }
}

/** The warnings in the test cluster's `status.plan.also`. */
export const warningsOf = async (env: TestEnv) => (await env.cluster()).status?.plan?.also ?? [];
