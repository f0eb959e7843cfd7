// Before 3.5.36, etcd does not check admin rights from the moment when the alarm CORRUPT is raised: any client can
// change users and roles.
// Danger avoided: a user grants itself the role root behind the fence, and has that role in the new cluster.
// Why like this: docs/decisions/0037-the-feeder-and-the-fence.md
import type { AuthEntry } from '../../etcd/auth.ts';
import { Cluster } from '../../etcd/gen/rpc_pb.ts';
import { isVersionAtLeast } from '../../etcd/versions.ts';
import { checksRightsWhileCorruptFrom } from '../../etcd/vulnerabilities.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import type { SourceClient } from './source-client.ts';
import { listCorruptAlarms } from '../history/fence.ts';
import type { SourceConnection } from './source-connection.ts';
import { RetryableError } from './errors.ts';
import { changedPasswords, isAuthEnabledIn, type AuthData } from './users.ts';

/**
 * Whether all voters of the source run an etcd version that checks admin permissions during a CORRUPT alarm, which a
 * write fence raises. Each member applies a change by itself, so the oldest decides. One that does not answer counts as
 * too old.
 */
export async function checksRightsBehindFence(source: SourceClient, connection: SourceConnection): Promise<boolean> {
  const { version, storageVersion } = await connection.call().status();
  if (!isVersionAtLeast(version, checksRightsWhileCorruptFrom)) return false;
  // The storage version follows the cluster version, so no member is older.
  if (isVersionAtLeast(storageVersion, '3.6.0')) return true;
  const { members } = await connection.call().sendUnary(Cluster.method.memberList, {});
  const others = members.filter(({ ID, isLearner }) => !isLearner && ID !== connection.memberID);
  if (others.length === 0) return true;
  const connections = await source.connectToEach();
  try {
    const found = await Promise.all(connections.map((each) => each.call().identity()));
    const fixed = found.filter((each) => isVersionAtLeast(each.version, checksRightsWhileCorruptFrom));
    return others.every(({ ID }) => fixed.some(({ memberID }) => memberID === ID));
  } finally {
    for (const each of connections) each[Symbol.dispose]();
  }
}

/**
 * Throws a `RetryableError` if the source's users or roles have possibly changed without a permission check, which
 * older etcd skips during a CORRUPT alarm. `wasFenced`: this feeder has raised that alarm as a write fence. That counts
 * even if the alarm is gone, because the same client can have cleared it.
 */
export async function assertUserChangeAuthorized(
  source: SourceClient,
  have: AuthData,
  wanted: AuthData,
  wasFenced: boolean,
) {
  if (!isAuthEnabledIn(have)) return;
  const isUnchecked = await source.withConnection(
    async (connection) =>
      (wasFenced || (await listCorruptAlarms(connection)).length > 0) &&
      !(await checksRightsBehindFence(source, connection)),
  );
  if (!isUnchecked) return;
  const [first = 'users differ', ...more] = describeUserChanges(have, wanted);
  const change = more.length === 0 ? first : `${first} (and ${more.length} more)`;
  const cause = `etcd before ${checksRightsWhileCorruptFrom} checks no rights behind a fence`;
  throw new RetryableError(
    'UsersUnchecked',
    `A change of users was not replicated: ${cause}. Undo it at the source if unwanted: ${change}.`,
  );
}

/** One phrase for each change of users and roles. What gives the most rights comes first. */
function describeUserChanges(have: AuthData, wanted: AuthData): readonly string[] {
  const only = (one: AuthData, other: AuthData) =>
    one.auth.filter((entry) => !other.auth.some((each) => deepEqual(each, entry)));
  const added = only(wanted, have).toSorted(
    (a, b) => kindsByPrivilege.indexOf(a.kind) - kindsByPrivilege.indexOf(b.kind),
  );
  const passwords = changedPasswords(have, wanted).filter(([user]) => have.passwords.has(user));
  return [
    ...added.map((entry) => `${describeAuthEntry(entry)} was added`),
    ...passwords.map(([user]) => `the password of user ${user} was changed`),
    ...only(have, wanted).map((entry) => `${describeAuthEntry(entry)} was removed`),
  ];
}

/** The kinds of auth entries, those that give the most rights first. */
const kindsByPrivilege: readonly AuthEntry['kind'][] = ['UserRole', 'Permission', 'User', 'Role'];

/** Names an etcd user, role, role assignment or permission for a message, such as "role reader of user app". */
function describeAuthEntry(entry: AuthEntry): string {
  switch (entry.kind) {
    case 'UserRole':
      return `role ${entry.role} of user ${entry.user}`;
    case 'Permission':
      return `a permission of role ${entry.role}`;
    case 'User':
      return `user ${entry.user}`;
    case 'Role':
      return `role ${entry.role}`;
    default:
      return 'authentication';
  }
}
