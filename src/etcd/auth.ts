// Authentication of etcd as a list of entries: each one exists or not. Pure.

/** The key range of a permission. Keys have one character for each byte, so every key fits into JSON. */
export interface AuthKeyRange {
  readonly key: string;
  /** The first key after the range. Empty: the range is one key. A zero byte: the range has no end. */
  readonly rangeEnd: string;
}

/** One element of etcd's auth state: that it is enabled, a role, a permission, a user, or a user's role. */
export type AuthEntry =
  /** Authentication is on: etcd asks each client for its user. */
  | { readonly kind: 'Enabled' }
  | { readonly kind: 'Role'; readonly role: string }
  | (AuthKeyRange & {
      readonly kind: 'Permission';
      readonly role: string;
      readonly access: 'Read' | 'Write' | 'ReadWrite';
    })
  /** `hasNoPassword` is only for adding: etcd does not show it. Such a user can never get a password. */
  | { readonly kind: 'User'; readonly user: string; readonly hasNoPassword?: true }
  /** The user has the role. */
  | { readonly kind: 'UserRole'; readonly user: string; readonly role: string };

/** The etcd user as which the operator and its agents log in, where members ask for no client certificate. */
export const operatorUser = '_operator';

/** The name in a login that only tests whether authentication is on. etcd logs it as a failed login. */
export const authProbeUser = 'operator-asks-if-authentication-is-on';

export interface AuthChange {
  readonly entry: AuthEntry;
  readonly isWanted: boolean;
}

/** The roles of EtcdUsers start with this. */
export const etcdUserRolePrefix = 'etcdoperator.dev/user/';

/**
 * The name prefix of the etcd role that marks a migration's source as fenced. The ID of the cluster that takes over
 * follows it. As a name in `AuthNames`, it asks for all such roles.
 */
export const fenceRolePrefix = 'etcdoperator.dev/replaced-';

/** Whether a read of the auth entries returns this role by name only, without its permissions. */
export const isRoleListedByNameOnly = (role: string, { roles }: AuthNames): boolean =>
  role.startsWith(etcdUserRolePrefix) || (role.startsWith(fenceRolePrefix) && roles.includes(fenceRolePrefix));

/** The inputs from which the password of an EtcdUser is derived. */
export interface SeededPassword {
  readonly seed: string;
  readonly uid: string;
  readonly turn: number;
}

export interface AuthNames {
  readonly users: readonly string[];
  /** Also each user whose name starts with one of these. */
  readonly userPrefixes?: readonly string[];
  readonly roles: readonly string[];
}

export const isUserAskedFor = (user: string, { users, userPrefixes = [] }: AuthNames): boolean =>
  users.includes(user) || userPrefixes.some((prefix) => user.startsWith(prefix));

/** Encodes text as UTF-8, and returns a string with one character for each byte. */
const toByteString = (text: string): string =>
  Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join('');

/** The key range of a permission for one key, or for the keys up to `rangeEnd`. */
export const rangeOfKey = (key: string, rangeEnd = ''): AuthKeyRange => ({
  key: toByteString(key),
  rangeEnd: toByteString(rangeEnd),
});

/** The key range of an etcd permission that covers all keys with this prefix. */
export const rangeOfPrefix = (prefix: string): AuthKeyRange => rangeOfBytePrefix(toByteString(prefix));

/** The key range of a permission for all keys with this prefix, which has one character for each byte. */
export function rangeOfBytePrefix(bytes: string): AuthKeyRange {
  const start = bytes.replace(/\u00ff+$/, '');
  const last = start.charCodeAt(start.length - 1);
  const rangeEnd = start === '' ? '\0' : start.slice(0, -1) + String.fromCharCode(last + 1);
  return { key: bytes === '' ? '\0' : bytes, rangeEnd };
}
