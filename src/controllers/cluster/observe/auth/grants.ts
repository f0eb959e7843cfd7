// Reads the EtcdUsers of a cluster, and what etcd has of them. A read that fails is no error: a repair must not depend
// on it.
import { exactUsernamesOf, isUsernameOf, usernamePrefixOf } from '../../../../crd/helpers/accounts.ts';
import { claimedUIDOf } from '../../../../crd/helpers/access.ts';
import type { EtcdUser } from '../../../../crd/schema/etcduser.ts';
import { passwordSeedSecretName } from '../../../../crd/helpers/grants.ts';
import { etcdUsers } from '../../../../crd/kinds.ts';
import { EtcdError, KubeError } from '../../../../errors.ts';
import type { AuthEntry } from '../../../../etcd/auth.ts';
import { toEtcdEndpoint, type MemberTarget } from '../../../../etcd/endpoint.ts';
import type { Endpoint } from '../../../../etcd/etcd.ts';
import { isNamespaceBeingDeleted, orAbsent } from '../../../../kube/absent.ts';
import type { Kube } from '../../../../kube/kube.ts';
import { secretKind, type ConfigMap } from '../../../../kube/objects.ts';
import { deepEqual } from '../../../../values/deep-equal.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { namesCluster, userListOptions } from '../../../shared/cluster-users.ts';
import {
  accountsInEtcd,
  accountsOf,
  isRoleFound,
  conflictingUsersOf,
  type KnownAccount,
  type AccountInputs,
} from '../../assess/auth/accounts.ts';
import { isRemovalChange, voterForAuthCalls, planAccountWork } from '../../assess/auth/grants.ts';
import { latchedClusterID } from '../../assess/identity.ts';
import {
  etcdUserFacts,
  findStoredGrants,
  seedFacts,
  type FoundAccount,
  type GrantFacts,
  type ListedUsers,
} from '../../observed/auth/grants.ts';
import type { ObservationContext, Sources } from '../sources.ts';

/**
 * Reads the EtcdUsers of a cluster, their accounts in etcd, and the ConfigMap that records their grants. Undefined for
 * a cluster that has nothing to do with EtcdUsers.
 */
export async function observeGrants(
  sources: Sources,
  asked: readonly MemberTarget[],
  { o, configMaps }: { readonly o: AccountInputs; readonly configMaps: readonly ConfigMap[] },
  context: ObservationContext,
): Promise<GrantFacts | undefined> {
  const { last } = context;
  // Nothing needs a new read: no watch has reported a change, and the state of authentication is still the cached one.
  if (context.reads !== undefined && o.auth === last?.auth) return last?.grants;
  const notes = findStoredGrants(o.cluster.metadata?.name ?? '', configMaps);
  if (!involvesEtcdUsers(o, notes, context)) return undefined;
  const listed = cachedUserList(sources, context) ?? (await listUsers(sources, o, notes, context.consistent !== true));
  const ending = knownTerminatingUsers(listed, last);
  const facts = withoutUndefined<GrantFacts>({ ...listed, notes, found: {}, ending });
  return withAccounts(sources, asked, { ...o, grants: facts }, last);
}

/**
 * Adds to the facts about EtcdUsers the password seed, their accounts in etcd, and the users in terminating namespaces.
 * Adds nothing if etcd cannot be queried.
 */
async function withAccounts(
  sources: Sources,
  asked: readonly MemberTarget[],
  o: AccountInputs & { readonly grants: GrantFacts },
  last: AccountInputs | undefined,
): Promise<GrantFacts> {
  const via = asked.find(({ name }) => name === voterForAuthCalls(o)?.name);
  if (o.auth === undefined || via === undefined) return o.grants;
  const seed = await readSeed(sources.kube, o);
  const known = withoutUndefined<GrantFacts>({ ...o.grants, seed, found: settledAccounts(o, last) });
  const found = await readAccounts(sources, toEtcdEndpoint(via), { ...o, grants: known });
  return withTerminatingUsers(sources.kube, o, { ...known, found });
}

/**
 * The EtcdUsers of the last observation, if still valid. The list has the EtcdUsers of all clusters, so each cluster
 * requests it only after a change.
 */
function cachedUserList(sources: Sources, { reads, last }: ObservationContext): ListedUsers | undefined {
  if (reads === undefined || last?.grants === undefined) return undefined;
  const { users, listed, skipped, migrated } = last.grants;
  // The watch reports a migrated EtcdUser only to the cluster that it names.
  if (migrated !== undefined) return undefined;
  const now = userListOptions(sources, last.cluster);
  const isComplete = (listed === 'all' || listed.length === now.lists.length) && deepEqual(skipped ?? [], now.skipped);
  return isComplete ? withoutUndefined<ListedUsers>({ users, listed, skipped }) : undefined;
}

/** The UIDs of listed EtcdUsers whose namespace was terminating at the last observation. */
const knownTerminatingUsers = ({ users }: ListedUsers, last: AccountInputs | undefined): readonly string[] =>
  (last?.grants?.ending ?? []).filter((uid) => users.some((user) => user.uid === uid));

/**
 * Whether EtcdUsers have to be read for this cluster: one names it, or etcd or the grants ConfigMap has traces of their
 * accounts.
 */
const involvesEtcdUsers = (
  o: AccountInputs,
  notes: GrantFacts['notes'],
  { hasEtcdUsers }: ObservationContext,
): boolean =>
  hasEtcdUsers === true ||
  accountsInEtcd(o).length > 0 ||
  (notes !== undefined && (notes.grants.length > 0 || notes.clusterID === ''));

/** Swallows an error of Kubernetes or etcd, and rethrows all others. */
function undefinedOnApiError(error: unknown): undefined {
  if (error instanceof KubeError || error instanceof EtcdError) return undefined;
  throw error;
}

/** After a cutover, the UIDs of the EtcdUsers whose etcd accounts this cluster has not created. */
function migratedUIDs(o: AccountInputs, notes: GrantFacts['notes']): ReadonlySet<string> {
  if (o.cluster.status?.switch?.takeoverTime === undefined) return new Set();
  const noted = new Set(notes?.grants.map(({ uid }) => uid));
  return new Set(
    accountsInEtcd(o)
      .map(({ uid }) => uid)
      .filter((uid) => !noted.has(uid)),
  );
}

/** Lists the EtcdUsers of a cluster, the oldest first, and says for which namespaces the list has succeeded. */
async function listUsers(
  sources: Sources,
  o: AccountInputs,
  notes: GrantFacts['notes'],
  cached: boolean,
): Promise<ListedUsers> {
  const { cluster } = o;
  const { lists, skipped } = userListOptions(sources, cluster, migratedUIDs(o, notes));
  const answers = await Promise.all(
    lists.map((list) => sources.kube.list(etcdUsers, { ...list, cached }).catch(undefinedOnApiError)),
  );
  const ageOf = ({ metadata }: EtcdUser) =>
    [metadata?.creationTimestamp, metadata?.namespace, metadata?.name].join(' ');
  const found = answers.flatMap((answer) => answer?.items ?? []).sort((a, b) => (ageOf(a) < ageOf(b) ? -1 : 1));
  const users = found.filter((user) => namesCluster(user, cluster)).map((user) => etcdUserFacts(user, cluster, notes));
  const migrated = found
    .filter((user) => !namesCluster(user, cluster))
    .map((user) => ({
      uid: claimedUIDOf(user),
      namespace: user.metadata?.namespace ?? '',
      name: user.metadata?.name ?? '',
    }));
  const answered = lists.filter((_, index) => answers[index] !== undefined);
  const isAll = answered.some(({ namespace }) => namespace === undefined);
  const listed = isAll ? 'all' : answered.flatMap(({ namespace }) => namespace ?? []);
  return {
    users,
    listed,
    ...(skipped.length === 0 ? {} : { skipped }),
    ...(answered.length === lists.length ? {} : { hasListFailed: true }),
    ...(migrated.length === 0 ? {} : { migrated }),
  };
}

/**
 * Reads the state of the Secret from which the passwords of EtcdUsers are derived. Only if an account has a password.
 */
async function readSeed(kube: Kube, o: AccountInputs): Promise<GrantFacts['seed']> {
  if (!accountsOf(o).some(({ login }) => login === 'Password')) return undefined;
  const { namespace = '', name = '' } = o.cluster.metadata ?? {};
  return orAbsent(kube.get(secretKind, { namespace, name: passwordSeedSecretName(name) })).then(
    (found) => (found === undefined ? 'absent' : seedFacts(found)),
    undefinedOnApiError,
  );
}

/** How long an account that was read from etcd is cached. A manual change can go unnoticed for so long. */
const accountCacheTtlMs = 300_000;

/** The accounts of the last observation that needed no change, and have not expired from the cache. */
function settledAccounts(o: AccountInputs, last: AccountInputs | undefined): GrantFacts['found'] {
  if (last === undefined || latchedClusterID(last) !== latchedClusterID(o)) return {};
  return Object.fromEntries(
    planAccountWork(last).flatMap(({ account, changes }) => {
      const found = last.grants?.found[account.role];
      const isRecent = found !== undefined && found.at <= o.now && o.now - found.at < accountCacheTtlMs;
      return isRecent && changes.length === 0 && conflictingUsersOf(account).length === 0
        ? [[account.role, found]]
        : [];
    }),
  );
}

/** How many accounts of EtcdUsers, or how many of their namespaces, are read at a time. */
const readBatchSize = 32;

/**
 * Reads accounts from etcd in batches, except unchanged cached ones. No change follows from an old answer: the operator
 * reads each account again that it would change.
 */
async function readAccounts({ etcd, now }: Sources, via: Endpoint, o: AccountInputs): Promise<GrantFacts['found']> {
  const found: Record<string, FoundAccount> = {};
  const due: KnownAccount[] = [];
  for (const { account, changes } of planAccountWork(o)) {
    const kept = o.grants?.found[account.role];
    if (kept !== undefined && changes.length === 0 && account.isInEtcd === isRoleFound(account))
      found[account.role] = kept;
    else due.push(account);
  }
  for (let start = 0; start < due.length; start += readBatchSize) {
    const some = due.slice(start, start + readBatchSize);
    const names = {
      roles: some.map(({ role }) => role),
      users: some.flatMap(exactUsernamesOf),
      userPrefixes: some.map(usernamePrefixOf),
    };
    const entries = await etcd.authentication(via, names).catch(undefinedOnApiError);
    if (entries === undefined) break;
    for (const account of some) found[account.role] = { at: now(), entries: entries.filter(isEntryOf(account)) };
  }
  return found;
}

/** Returns a predicate: whether an auth entry of etcd is about a user or the role of this account. */
const isEntryOf = (account: KnownAccount) => (entry: AuthEntry) =>
  'user' in entry ? isUsernameOf(account, entry.user) : 'role' in entry && entry.role === account.role;

/**
 * Reads the namespaces of EtcdUsers that are about to gain access, and adds which of these users are in a terminating
 * one. If a read fails, drops the etcd accounts of those users from the facts, so that they count as unknown.
 */
async function withTerminatingUsers(kube: Kube, o: AccountInputs, grants: GrantFacts): Promise<GrantFacts> {
  const getting = planAccountWork({ ...o, grants })
    .filter(({ account, changes }) => !grants.ending.includes(account.uid) && !changes.every(isRemovalChange))
    .map(({ account }) => account);
  const namespaces = [...new Set(getting.map(({ namespace }) => namespace))];
  const answers = new Map<string, boolean | undefined>();
  for (let start = 0; start < namespaces.length; start += readBatchSize) {
    const ask = async (name: string) =>
      answers.set(name, await isNamespaceBeingDeleted(kube, name).catch(undefinedOnApiError));
    await Promise.all(namespaces.slice(start, start + readBatchSize).map(ask));
  }
  const whose = (answer: boolean | undefined) => getting.filter(({ namespace }) => answers.get(namespace) === answer);
  const unanswered = new Set(whose(undefined).map(({ role }) => role));
  return {
    ...grants,
    found: Object.fromEntries(Object.entries(grants.found).filter(([role]) => !unanswered.has(role))),
    ending: [...grants.ending, ...whose(true).map(({ uid }) => uid)],
  };
}
