// The calls of etcd's authentication. Each entry has one call that adds it, and one that removes it.
import { randomBytes } from 'node:crypto';
import { EtcdError } from '../errors.ts';
import { decodePassword } from '../values/password.ts';
import {
  authProbeUser,
  isRoleListedByNameOnly,
  isUserAskedFor,
  type AuthEntry,
  type AuthNames,
  type SeededPassword,
} from './auth.ts';
import type { MemberCall } from './call.ts';
import { Auth, Permission_Type as Type, type AuthStatusResponse, type Permission } from './gen/rpc_pb.ts';
import { toEtcdError } from './grpc-errors.ts';
import { UnsupportedCall } from './rpc-versions.ts';
import { derivePassword } from './seeded-password.ts';

/**
 * Reads etcd's auth state: whether it is enabled, these users and roles with their grants, and the names of all roles
 * of EtcdUsers.
 */
export async function readAuth(call: MemberCall, names: AuthNames): Promise<readonly AuthEntry[]> {
  const listRoles = () => call.sendUnary(Auth.method.roleList, {}).then((answer) => answer.roles);
  const listUsers = () => call.sendUnary(Auth.method.userList, {}).then((answer) => answer.users);
  const [isOn, users, listed] = await Promise.all([
    isAuthEnabled(call),
    names.users.length === 0 && names.userPrefixes === undefined ? noNames : listUsers(),
    names.roles.length === 0 ? undefined : listRoles(),
  ]);
  // A snapshot can bring authentication and the users of EtcdUsers to a cluster whose spec has neither.
  const roles = listed ?? (isOn ? await listRoles() : noNames);
  const named = roles
    .filter((role) => isRoleListedByNameOnly(role, names) && !names.roles.includes(role))
    .map((role) => ({ kind: 'Role', role }) as const);
  const entries = await Promise.all([
    ...names.roles.filter((role) => roles.includes(role)).map((role) => readRole(call, role)),
    ...users.filter((user) => isUserAskedFor(user, names)).map((user) => readUser(call, user)),
  ]);
  return [...(isOn ? [{ kind: 'Enabled' } as const] : []), ...entries.flat(), ...named];
}

const noNames: readonly string[] = [];

/** Calls AuthStatus. Undefined if the cluster possibly has a member with etcd 3.4. */
export async function readAuthStatus(call: MemberCall): Promise<AuthStatusResponse | undefined> {
  try {
    return await call.sendUnary(Auth.method.authStatus, {});
  } catch (error) {
    if (error instanceof UnsupportedCall) return undefined;
    throw error;
  }
}

/**
 * Asks a member whether etcd's authentication is on: by AuthStatus or, where that gives no answer, by a login attempt.
 */
const isAuthEnabled = async (call: MemberCall): Promise<boolean> =>
  (await readAuthStatus(call))?.enabled ?? (await probeAuthByLogin(call));

/**
 * Whether authentication is on, found by a login that fails before it reaches the raft log. Works with each version.
 * etcd logs a warning with this user name.
 */
export async function probeAuthByLogin(call: MemberCall): Promise<boolean> {
  try {
    await call.sendUnary(Auth.method.authenticate, { name: authProbeUser });
    return true;
  } catch (error) {
    const failed = toEtcdError('authenticate', error);
    if (failed.code === 'AuthenticationOff') return false;
    if (failed.code === 'Refused') return true;
    throw failed;
  }
}

async function readRole(call: MemberCall, role: string): Promise<readonly AuthEntry[]> {
  // etcd shows a permission for all keys here, which no call has added.
  if (role === 'root') return [{ kind: 'Role', role }];
  const { perm } = await call.sendUnary(Auth.method.roleGet, { role });
  return [{ kind: 'Role', role }, ...perm.map((each) => toPermissionEntry(role, each))];
}

async function readUser(call: MemberCall, user: string): Promise<readonly AuthEntry[]> {
  const { roles } = await call.sendUnary(Auth.method.userGet, { name: user });
  return [{ kind: 'User', user }, ...roles.map((role) => ({ kind: 'UserRole', user, role }) as const)];
}

/** Converts a role's permission from etcd's gRPC form to the operator's, with the keys as Latin-1 strings. */
export const toPermissionEntry = (role: string, { permType, key, rangeEnd }: Permission): AuthEntry => ({
  kind: 'Permission',
  role,
  access: permType === Type.READ ? 'Read' : permType === Type.WRITE ? 'Write' : 'ReadWrite',
  key: toLatin1(key),
  rangeEnd: toLatin1(rangeEnd),
});

const permissionTypes = { Read: Type.READ, Write: Type.WRITE, ReadWrite: Type.READWRITE } as const;

const toLatin1 = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');
const fromLatin1 = (text: string): Uint8Array => Buffer.from(text, 'latin1');

type AuthEntryCalls = {
  readonly [K in AuthEntry['kind']]: (call: MemberCall, entry: Extract<AuthEntry, { kind: K }>) => Promise<unknown>;
};

const addCalls: AuthEntryCalls = {
  Enabled: (call) => call.sendUnary(Auth.method.authEnable, {}),
  Role: (call, { role }) => call.sendUnary(Auth.method.roleAdd, { name: role }),
  Permission(call, { role, access, key, rangeEnd }) {
    const perm = { permType: permissionTypes[access], key: fromLatin1(key), rangeEnd: fromLatin1(rangeEnd) };
    return call.sendUnary(Auth.method.roleGrantPermission, { name: role, perm });
  },
  // A user that is created without a password can never get one.
  User: (call, { user: name, hasNoPassword }) =>
    call.sendUnary(
      Auth.method.userAdd,
      hasNoPassword === true ? { name, options: { noPassword: true } } : { name, password: randomPassword() },
    ),
  UserRole: (call, { user, role }) => call.sendUnary(Auth.method.userGrantRole, { user, role }),
};

const removeCalls: AuthEntryCalls = {
  Enabled: (call) => call.sendUnary(Auth.method.authDisable, {}),
  Role: (call, { role }) => call.sendUnary(Auth.method.roleDelete, { role }),
  Permission: (call, { role, key, rangeEnd }) =>
    call.sendUnary(Auth.method.roleRevokePermission, { role, key: fromLatin1(key), rangeEnd: fromLatin1(rangeEnd) }),
  User: (call, { user }) => call.sendUnary(Auth.method.userDelete, { name: user }),
  UserRole: (call, { user, role }) => call.sendUnary(Auth.method.userRevokeRole, { name: user, role }),
};

export const changeAuth = <K extends AuthEntry['kind']>(
  call: MemberCall,
  entry: Extract<AuthEntry, { kind: K }>,
  isWanted: boolean,
): Promise<unknown> => (isWanted ? addCalls : removeCalls)[entry.kind](call, entry);

/** Changes a user's password. `given` as a string is in base64. Absent: a random password. */
export function setPassword(
  call: MemberCall,
  name: string,
  given: string | SeededPassword | undefined,
): Promise<unknown> {
  const password = given === undefined ? randomPassword() : resolvePassword(given);
  // With an empty password, etcd 3.4 accepts every login.
  if (password === undefined) throw new EtcdError('Refused', 'the password is empty, or no text');
  return call.sendUnary(Auth.method.userChangePassword, { name, password });
}

/** The plain password: decoded from base64, or derived from a seed. */
const resolvePassword = (given: string | SeededPassword): string | undefined =>
  typeof given === 'string' ? decodePassword(given) : derivePassword(given.seed, given.uid, given.turn);

export const randomPassword = (): string => randomBytes(32).toString('base64url');
