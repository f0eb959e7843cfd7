// Users, roles and the hashes of passwords, and the entries that give a standby those of its source. Pure.
import { fenceRoles, type AuthEntry } from '../../etcd/auth.ts';
import { same } from '../../values/same.ts';
import type { StoredHoldings } from '../history/holdings.ts';
import { authChanges, encodeRequest } from '../history/requests.ts';

export type Users = Pick<StoredHoldings, 'auth' | 'passwords'>;

export const isFence = (role: string): boolean => role.startsWith(fenceRoles);

export const hasAuth = ({ auth }: Users): boolean => auth.some(({ kind }) => kind === 'Enabled');

const entriesOf = ({ auth, passwords }: Users): readonly AuthEntry[] =>
  auth.map((entry) =>
    entry.kind === 'User' && !passwords.has(entry.user) ? { ...entry, hasNoPassword: true } : entry,
  );

/** The users whose password differs, each with the wanted hash. Members with etcd 3.4 can only be given a password, and not its hash. */
export const changedPasswords = (have: Users, wanted: Users): readonly (readonly [string, string])[] =>
  [...wanted.passwords].filter(([user, hash]) => have.passwords.get(user) !== hash);

/** The raft requests that turn the users, roles and passwords `have` into `wanted`. None if both are equal. */
export function userChanges(have: Users, wanted: Users): readonly Uint8Array[] {
  const [before, after] = [entriesOf(have), entriesOf(wanted)];
  // No call gives a user without a password one. So it goes with all its roles, and root only while authentication is off.
  const replaced = new Set(
    before.flatMap((entry) => (entry.kind === 'User' && !after.some((each) => same(each, entry)) ? entry.user : [])),
  );
  const kept = before.filter((entry) =>
    entry.kind === 'Enabled' ? !replaced.has('root') : !('user' in entry && replaced.has(entry.user)),
  );
  const passwords = changedPasswords(have, wanted).map(([name, hashedPassword]) =>
    encodeRequest({ authUserChangePassword: { name, hashedPassword } }),
  );
  return [...authChanges(before, kept), ...authChanges(kept, after), ...passwords];
}
