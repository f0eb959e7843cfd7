// The calls of etcd's authentication. Each entry has one call that adds it, and one that removes it.
import { randomBytes } from 'node:crypto';
import { EtcdError } from '../errors.ts';
import { passwordIn } from '../values/password.ts';
import { isOnlyNamed, type AuthEntry, type AuthNames, type SeededPassword } from './auth.ts';
import type { Call } from './call.ts';
import { Auth, Permission_Type as Type, type AuthStatusResponse, type Permission } from './gen/rpc_pb.ts';
import { etcdError } from './grpc-errors.ts';
import { UnsupportedCall } from './rpc-versions.ts';
import { seededPassword } from './seeded-password.ts';

/** Reads the existing entries of these users and roles, and the names of all roles of EtcdUsers. */
export async function readAuth(call: Call, names: AuthNames): Promise<readonly AuthEntry[]> {
  const listRoles = () => call.ask(Auth.method.roleList, {}).then((answer) => answer.roles);
  const [isOn, users, listed] = await Promise.all([
    isEnabled(call),
    names.users.length === 0 ? noNames : call.ask(Auth.method.userList, {}).then((answer) => answer.users),
    names.roles.length === 0 ? undefined : listRoles(),
  ]);
  // A snapshot can bring authentication and the users of EtcdUsers to a cluster whose spec has neither.
  const roles = listed ?? (isOn ? await listRoles() : noNames);
  const named = roles
    .filter((role) => isOnlyNamed(role, names) && !names.roles.includes(role))
    .map((role) => ({ kind: 'Role', role }) as const);
  const entries = await Promise.all([
    ...names.roles.filter((role) => roles.includes(role)).map((role) => readRole(call, role)),
    ...names.users.filter((user) => users.includes(user)).map((user) => readUser(call, user)),
  ]);
  return [...(isOn ? [{ kind: 'Enabled' } as const] : []), ...entries.flat(), ...named];
}

const noNames: readonly string[] = [];

/** Calls AuthStatus. Undefined if the cluster possibly has a member with etcd 3.4. */
export async function readAuthStatus(call: Call): Promise<AuthStatusResponse | undefined> {
  try {
    return await call.ask(Auth.method.authStatus, {});
  } catch (error) {
    if (error instanceof UnsupportedCall) return undefined;
    throw error;
  }
}

const isEnabled = async (call: Call): Promise<boolean> =>
  (await readAuthStatus(call))?.enabled ?? (await isEnabledByLogin(call));

/**
 * Whether authentication is on, found by a login that fails before it reaches the raft log. Works with each version. etcd logs a warning with this user name.
 */
export async function isEnabledByLogin(call: Call): Promise<boolean> {
  try {
    await call.ask(Auth.method.authenticate, { name: 'operator-asks-if-authentication-is-on' });
    return true;
  } catch (error) {
    const failed = etcdError('authenticate', error);
    if (failed.code === 'AuthenticationOff') return false;
    if (failed.code === 'Refused') return true;
    throw failed;
  }
}

async function readRole(call: Call, role: string): Promise<readonly AuthEntry[]> {
  // etcd shows a permission for all keys here, which no call has added.
  if (role === 'root') return [{ kind: 'Role', role }];
  const { perm } = await call.ask(Auth.method.roleGet, { role });
  return [{ kind: 'Role', role }, ...perm.map((each) => permissionOf(role, each))];
}

async function readUser(call: Call, user: string): Promise<readonly AuthEntry[]> {
  const { roles } = await call.ask(Auth.method.userGet, { name: user });
  return [{ kind: 'User', user }, ...roles.map((role) => ({ kind: 'UserRole', user, role }) as const)];
}

export const permissionOf = (role: string, { permType, key, rangeEnd }: Permission): AuthEntry => ({
  kind: 'Permission',
  role,
  access: permType === Type.READ ? 'Read' : permType === Type.WRITE ? 'Write' : 'ReadWrite',
  key: textOf(key),
  rangeEnd: textOf(rangeEnd),
});

const typeOf = { Read: Type.READ, Write: Type.WRITE, ReadWrite: Type.READWRITE } as const;

const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
const bytesOf = (text: string): Uint8Array => Buffer.from(text, 'latin1');

type Calls = {
  readonly [K in AuthEntry['kind']]: (call: Call, entry: Extract<AuthEntry, { kind: K }>) => Promise<unknown>;
};

const adding: Calls = {
  Enabled: (call) => call.ask(Auth.method.authEnable, {}),
  Role: (call, { role }) => call.ask(Auth.method.roleAdd, { name: role }),
  Permission(call, { role, access, key, rangeEnd }) {
    const perm = { permType: typeOf[access], key: bytesOf(key), rangeEnd: bytesOf(rangeEnd) };
    return call.ask(Auth.method.roleGrantPermission, { name: role, perm });
  },
  // A user that is created without a password can never get one.
  User: (call, { user: name, hasNoPassword }) =>
    call.ask(
      Auth.method.userAdd,
      hasNoPassword === true ? { name, options: { noPassword: true } } : { name, password: randomPassword() },
    ),
  UserRole: (call, { user, role }) => call.ask(Auth.method.userGrantRole, { user, role }),
};

const removing: Calls = {
  Enabled: (call) => call.ask(Auth.method.authDisable, {}),
  Role: (call, { role }) => call.ask(Auth.method.roleDelete, { role }),
  Permission: (call, { role, key, rangeEnd }) =>
    call.ask(Auth.method.roleRevokePermission, { role, key: bytesOf(key), rangeEnd: bytesOf(rangeEnd) }),
  User: (call, { user }) => call.ask(Auth.method.userDelete, { name: user }),
  UserRole: (call, { user, role }) => call.ask(Auth.method.userRevokeRole, { name: user, role }),
};

export const changeAuth = <K extends AuthEntry['kind']>(
  call: Call,
  entry: Extract<AuthEntry, { kind: K }>,
  isWanted: boolean,
): Promise<unknown> => (isWanted ? adding : removing)[entry.kind](call, entry);

/** Changes a user's password. `given` as a string is in base64. Absent: a random password. */
export function setPassword(call: Call, name: string, given: string | SeededPassword | undefined): Promise<unknown> {
  const password = given === undefined ? randomPassword() : passwordOf(given);
  // With an empty password, etcd 3.4 accepts every login.
  if (password === undefined) throw new EtcdError('Refused', 'the password is empty, or no text');
  return call.ask(Auth.method.userChangePassword, { name, password });
}

const passwordOf = (given: string | SeededPassword): string | undefined =>
  typeof given === 'string' ? passwordIn(given) : seededPassword(given.seed, given.uid, given.turn);

export const randomPassword = (): string => randomBytes(32).toString('base64url');
