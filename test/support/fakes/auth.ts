// Authentication in FakeEtcd: the log has each change, and a member's users and roles follow from its log.
import {
  isRoleListedByNameOnly,
  isUserAskedFor,
  type AuthEntry,
  type AuthNames,
  type SeededPassword,
} from '../../../src/etcd/auth.ts';
import { derivePassword } from '../../../src/etcd/seeded-password.ts';
import { deepEqual } from '../../../src/values/deep-equal.ts';
import { etcdRefusal } from './etcd-errors.ts';
import type { AuthChange, LogEntry, RunningMember } from './raft-log.ts';
import { minorNumberOf } from './versions.ts';

/** The changes to users, roles and passwords in a fake raft log. */
const changesIn = (log: readonly LogEntry[]): readonly AuthChange[] =>
  log.flatMap((each) => (each.type === 'auth' ? [each.change] : []));

/** The users, roles, permissions and auth switch that result from replaying a fake raft log. */
export const authOf = (log: readonly LogEntry[]): readonly AuthEntry[] =>
  changesIn(log).reduce(
    (all: readonly AuthEntry[], change) =>
      'entry' in change ? applyAuthChange(all, change.entry, change.isWanted) : all,
    [],
  );

/** The latest password of each user in a fake raft log, in base64. */
export const passwordsOf = (log: readonly LogEntry[]): Readonly<Record<string, string | undefined>> =>
  Object.fromEntries(changesIn(log).flatMap((change) => ('user' in change ? [[change.user, change.password]] : [])));

/**
 * A change to etcd's users or roles as a client requests it, where a password can still be a seed to derive it from.
 */
export type RequestedAuthChange =
  | Exclude<AuthChange, { user: string }>
  | { readonly user: string; readonly password: string | SeededPassword | undefined };

/**
 * Converts a requested auth change to its form in the log: derives a seeded password, and drops a user's no-password
 * option, which etcd does not show.
 */
function asStored(change: RequestedAuthChange): AuthChange {
  if ('entry' in change)
    return change.entry.kind === 'User' ? { ...change, entry: { kind: 'User', user: change.entry.user } } : change;
  const { user, password } = change;
  return {
    user,
    password:
      typeof password === 'object' ? btoa(derivePassword(password.seed, password.uid, password.turn)) : password,
  };
}

/** Whether authentication is enabled after this fake raft log. */
export const isAuthOn = (log: readonly LogEntry[]): boolean => authOf(log).some(({ kind }) => kind === 'Enabled');

/** The auth entries that the fake etcd returns when it is asked for these users and roles. */
export const authEntriesNamed = (log: readonly LogEntry[], names: AuthNames): readonly AuthEntry[] =>
  authOf(log).filter(
    (entry) =>
      entry.kind === 'Enabled' ||
      (entry.kind === 'Role' && isRoleListedByNameOnly(entry.role, names)) ||
      ('user' in entry ? isUserAskedFor(entry.user, names) : names.roles.includes(entry.role)),
  );

/** Adds or removes one auth entry. Removing a user or role also removes its grants and permissions. */
function applyAuthChange(all: readonly AuthEntry[], entry: AuthEntry, isWanted: boolean): readonly AuthEntry[] {
  const others = all.filter((each) => !isReplaced(each, entry) && (isWanted || !isPartOf(each, entry)));
  return isWanted ? [...others, entry] : others;
}

/**
 * Whether a new auth entry replaces an existing one: it is equal, or a permission of the same role for the same keys.
 */
const isReplaced = (each: AuthEntry, entry: AuthEntry): boolean =>
  deepEqual(each, entry) ||
  (each.kind === 'Permission' &&
    entry.kind === 'Permission' &&
    deepEqual({ ...each, access: '' }, { ...entry, access: '' }));

/** Whether an auth entry refers to this user or role, and so is deleted with it. */
const isPartOf = (each: AuthEntry, whole: AuthEntry): boolean =>
  (whole.kind === 'User' && 'user' in each && each.user === whole.user) ||
  (whole.kind === 'Role' && 'role' in each && each.role === whole.role);

/**
 * Builds the raft log entry for an auth change, or throws where etcd refuses it. Adds to `violations` what no operator
 * may do.
 */
export function authLogEntry(
  run: RunningMember,
  asked: RequestedAuthChange,
  all: readonly RunningMember[],
  violations: string[],
): LogEntry {
  const change = asStored(asked);
  const why = refusalReason(authOf(run.log), change);
  if (why !== undefined) throw etcdRefusal('Refused', why);
  const minors = all.map(({ version }) => minorNumberOf(version));
  const isMixed = minors.includes(4) && minors.some((minor) => minor > 4);
  if (isMixed && ('user' in change || change.entry.kind === 'User'))
    violations.push('a password was set while members run 3.4 and 3.5: on some it is empty');
  return { type: 'auth', change };
}

/** The error with which etcd would refuse this change to users or roles, if any. */
function refusalReason(all: readonly AuthEntry[], change: AuthChange): string | undefined {
  const lacks = (needed: readonly AuthEntry[]) => needed.some((entry) => !all.some((each) => deepEqual(each, entry)));
  if ('user' in change)
    return lacks([{ kind: 'User', user: change.user }]) ? 'user name not found' : passwordLengthError(change.password);
  const { entry, isWanted } = change;
  if (isWanted) return lacks(prerequisitesOf(entry)) || isTaken(all, entry) ? 'name not found, or taken' : undefined;
  if (isRootEntry(entry) && !lacks([{ kind: 'Enabled' }])) return 'invalid auth management';
  return entry.kind !== 'Enabled' && lacks([entry]) ? 'name not found' : undefined;
}

/** etcd's bcrypt error for a base64 password of more than 72 bytes, or undefined. */
const passwordLengthError = (password = ''): string | undefined =>
  Buffer.from(password, 'base64').length > 72 ? 'bcrypt: password length exceeds 72 bytes' : undefined;

/** Whether the etcd user or role to be added exists already. */
const isTaken = (all: readonly AuthEntry[], entry: AuthEntry): boolean =>
  (entry.kind === 'User' || entry.kind === 'Role') && all.some((each) => deepEqual(each, entry));

/** Whether an auth entry belongs to the user root or, if it names no user, to the role root. */
const isRootEntry = (entry: AuthEntry): boolean =>
  'user' in entry ? entry.user === 'root' : 'role' in entry && entry.role === 'root';

/** The users, roles or grants that must exist before etcd accepts this auth entry. */
function prerequisitesOf(entry: AuthEntry): readonly AuthEntry[] {
  if (entry.kind === 'Enabled') return [{ kind: 'UserRole', user: 'root', role: 'root' }];
  if (entry.kind === 'Permission') return [{ kind: 'Role', role: entry.role }];
  if (entry.kind !== 'UserRole') return [];
  const { user, role } = entry;
  return [{ kind: 'User', user }, ...(role === 'root' ? [] : [{ kind: 'Role', role } as const])];
}
