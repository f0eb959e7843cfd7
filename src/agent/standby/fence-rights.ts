// Before 3.5.36, etcd does not check admin rights from the moment when the alarm CORRUPT is raised: any client can change users and roles.
// Danger avoided: a user grants itself the role root behind the fence, and has that role in the new cluster.
// Why like this: docs/decisions/0037-the-feeder-and-the-fence.md
import type { AuthEntry } from '../../etcd/auth.ts';
import { Cluster } from '../../etcd/gen/rpc_pb.ts';
import { isAtLeast } from '../../etcd/versions.ts';
import { checksRightsWhileCorruptFrom } from '../../etcd/vulnerabilities.ts';
import { same } from '../../values/same.ts';
import type { Endpoints } from './endpoints.ts';
import { corruptAlarms } from '../history/fence.ts';
import type { SourceLine } from './source-line.ts';
import { Trouble } from './trouble.ts';
import { changedPasswords, hasAuth, type Users } from './users.ts';

/**
 * Whether all voters of the source check admin rights behind a fence. Each applies a change by itself, so the oldest decides. One that does not answer counts
 * as old.
 */
export async function checksRightsBehindFence(source: Endpoints, line: SourceLine): Promise<boolean> {
  const { version, storageVersion } = await line.call().status();
  if (!isAtLeast(version, checksRightsWhileCorruptFrom)) return false;
  // The storage version follows the cluster version, so no member is older.
  if (isAtLeast(storageVersion, '3.6.0')) return true;
  const { members } = await line.call().ask(Cluster.method.memberList, {});
  const others = members.filter(({ ID, isLearner }) => !isLearner && ID !== line.memberID);
  if (others.length === 0) return true;
  const lines = await source.connectToEach();
  try {
    const found = await Promise.all(lines.map((each) => each.call().identity()));
    const fixed = found.filter((each) => isAtLeast(each.version, checksRightsWhileCorruptFrom));
    return others.every(({ ID }) => fixed.some(({ memberID }) => memberID === ID));
  } finally {
    for (const each of lines) each[Symbol.dispose]();
  }
}

/**
 * Throws a `RetryableError` if any client could have made this change of users. `wasFenced`: by this feeder. That counts also without the alarm, which the same
 * client can have ended.
 */
export async function refuseUncheckedChange(source: Endpoints, have: Users, wanted: Users, wasFenced: boolean) {
  if (!hasAuth(have)) return;
  const isUnchecked = await source.use(
    async (line) =>
      (wasFenced || (await corruptAlarms(line)).length > 0) && !(await checksRightsBehindFence(source, line)),
  );
  if (!isUnchecked) return;
  const [first = 'users differ', ...more] = changesInWords(have, wanted);
  const change = more.length === 0 ? first : `${first} (and ${more.length} more)`;
  const cause = `etcd before ${checksRightsWhileCorruptFrom} checks no rights behind a fence`;
  throw new Trouble(
    'UsersUnchecked',
    `A change of users was not copied: ${cause}. Undo it at the source if unwanted: ${change}.`,
  );
}

/** One phrase for each change of users and roles. What gives the most rights comes first. */
function changesInWords(have: Users, wanted: Users): readonly string[] {
  const only = (one: Users, other: Users) => one.auth.filter((entry) => !other.auth.some((each) => same(each, entry)));
  const added = only(wanted, have).toSorted((a, b) => order.indexOf(a.kind) - order.indexOf(b.kind));
  const passwords = changedPasswords(have, wanted).filter(([user]) => have.passwords.has(user));
  return [
    ...added.map((entry) => `${entryInWords(entry)} was added`),
    ...passwords.map(([user]) => `the password of user ${user} was changed`),
    ...only(have, wanted).map((entry) => `${entryInWords(entry)} was removed`),
  ];
}

const order: readonly AuthEntry['kind'][] = ['UserRole', 'Permission', 'User', 'Role'];

function entryInWords(entry: AuthEntry): string {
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
