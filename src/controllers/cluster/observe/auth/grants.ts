// Reads the EtcdUsers of a cluster, and what etcd has of them. A read that fails is no error: a repair must not depend on it.
import { usernamesOf } from '../../../../crd/helpers/accounts.ts';
import type { EtcdCluster } from '../../../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../../../crd/schema/etcduser.ts';
import { seedName } from '../../../../crd/helpers/grants.ts';
import { etcdUsers } from '../../../../crd/kinds.ts';
import { EtcdError, KubeError } from '../../../../errors.ts';
import type { AuthEntry } from '../../../../etcd/auth.ts';
import { endpointOf, type Asked } from '../../../../etcd/endpoint.ts';
import type { Endpoint } from '../../../../etcd/etcd.ts';
import { isNamespaceEnding, orAbsent } from '../../../../kube/absent.ts';
import type { Kube } from '../../../../kube/kube.ts';
import { secrets, type ConfigMap } from '../../../../kube/objects.ts';
import { same } from '../../../../values/same.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { userLists } from '../../../shared/cluster-users.ts';
import {
  accountsInEtcd,
  accountsOf,
  isRoleFound,
  strangersOf,
  type KnownAccount,
  type Seen,
} from '../../assess/auth/accounts.ts';
import { isRemoval, viaOf, workOf } from '../../assess/auth/grants.ts';
import { latchedClusterID } from '../../assess/identity.ts';
import {
  askingUser,
  grantsIn,
  seedOf,
  type FoundAccount,
  type GrantFacts,
  type ListedUsers,
} from '../../observed/auth/grants.ts';
import type { Remembered, Sources } from '../observe.ts';

/** Reads the EtcdUsers, their accounts in etcd, and the notes about them. Undefined for a cluster that has nothing to do with EtcdUsers. */
export async function observeGrants(
  sources: Sources,
  asked: readonly Asked[],
  { o, configMaps }: { readonly o: Seen; readonly configMaps: readonly ConfigMap[] },
  remembered: Remembered,
): Promise<GrantFacts | undefined> {
  const { last } = remembered;
  // The watches report each change in Kubernetes, and everything else is read again as often as the state of authentication.
  if (remembered.reads !== undefined && o.auth === last?.auth) return last?.grants;
  const notes = grantsIn(o.cluster.metadata?.name ?? '', configMaps);
  if (!isConcerned(o, notes, remembered)) return undefined;
  const listed =
    stillListed(sources, remembered) ?? (await listUsers(sources, o.cluster, remembered.consistent !== true));
  const ending = stillEnding(listed, last);
  const facts = withoutUndefined<GrantFacts>({ ...listed, notes, found: {}, ending });
  return withAccounts(sources, asked, { ...o, grants: facts }, last);
}

/** Adds the seed, the accounts in etcd, and the users in terminating namespaces. Adds nothing if etcd cannot be queried. */
async function withAccounts(
  sources: Sources,
  asked: readonly Asked[],
  o: Seen & { readonly grants: GrantFacts },
  last: Seen | undefined,
): Promise<GrantFacts> {
  const via = asked.find(({ name }) => name === viaOf(o)?.name);
  if (o.auth === undefined || via === undefined) return o.grants;
  const seed = await readSeed(sources.kube, o);
  const known = withoutUndefined<GrantFacts>({ ...o.grants, seed, found: settledAccounts(o, last) });
  const found = await readAccounts(sources, endpointOf(via), { ...o, grants: known });
  return withEnding(sources.kube, o, { ...known, found });
}

/** The EtcdUsers of the last observation, if still valid. The list has the EtcdUsers of all clusters, so each cluster requests it only after a change. */
function stillListed(sources: Sources, { reads, last }: Remembered): ListedUsers | undefined {
  if (reads === undefined || last?.grants === undefined) return undefined;
  const { users, listed, skipped } = last.grants;
  const now = userLists(sources, last.cluster);
  const isComplete = (listed === 'all' || listed.length === now.lists.length) && same(skipped ?? [], now.skipped);
  return isComplete ? withoutUndefined<ListedUsers>({ users, listed, skipped }) : undefined;
}

/** The UIDs of listed EtcdUsers whose namespace was terminating at the last observation. */
const stillEnding = ({ users }: ListedUsers, last: Seen | undefined): readonly string[] =>
  (last?.grants?.ending ?? []).filter((uid) => users.some((user) => user.uid === uid));

const isConcerned = (o: Seen, notes: GrantFacts['notes'], { hasEtcdUsers }: Remembered): boolean =>
  hasEtcdUsers === true ||
  accountsInEtcd(o).length > 0 ||
  (notes !== undefined && (notes.grants.length > 0 || notes.clusterID === ''));

/** Swallows an error of Kubernetes or etcd, and rethrows all others. */
function unknown(error: unknown): undefined {
  if (error instanceof KubeError || error instanceof EtcdError) return undefined;
  throw error;
}

async function listUsers(sources: Sources, cluster: EtcdCluster, cached: boolean): Promise<ListedUsers> {
  const { lists, skipped } = userLists(sources, cluster);
  const answers = await Promise.all(
    lists.map((list) => sources.kube.list(etcdUsers, { ...list, cached }).catch(unknown)),
  );
  const ageOf = ({ metadata }: EtcdUser) =>
    [metadata?.creationTimestamp, metadata?.namespace, metadata?.name].join(' ');
  const users = answers
    .flatMap((answer) => answer?.items ?? [])
    .sort((a, b) => (ageOf(a) < ageOf(b) ? -1 : 1))
    .map((user) => askingUser(user, cluster));
  const answered = lists.filter((_, index) => answers[index] !== undefined);
  const isAll = answered.some(({ namespace }) => namespace === undefined);
  const listed = isAll ? 'all' : answered.flatMap(({ namespace }) => namespace ?? []);
  return { users, listed, ...(skipped.length === 0 ? {} : { skipped }) };
}

async function readSeed(kube: Kube, o: Seen): Promise<GrantFacts['seed']> {
  if (!accountsOf(o).some(({ login }) => login === 'Password')) return undefined;
  const { namespace = '', name = '' } = o.cluster.metadata ?? {};
  return orAbsent(kube.get(secrets, { namespace, name: seedName(name) })).then(
    (found) => (found === undefined ? 'absent' : seedOf(found)),
    unknown,
  );
}

/** How long an account that was read from etcd is cached. A manual change can go unnoticed for so long. */
const keptMs = 300_000;

/** The accounts of the last observation that needed no change, and have not expired from the cache. */
function settledAccounts(o: Seen, last: Seen | undefined): GrantFacts['found'] {
  if (last === undefined || latchedClusterID(last) !== latchedClusterID(o)) return {};
  return Object.fromEntries(
    workOf(last).flatMap(({ account, changes }) => {
      const found = last.grants?.found[account.role];
      const isRecent = found !== undefined && found.at <= o.now && o.now - found.at < keptMs;
      return isRecent && changes.length === 0 && strangersOf(account).length === 0 ? [[account.role, found]] : [];
    }),
  );
}

const atOnce = 32;

/**
 * Reads accounts from etcd in batches, except unchanged cached ones. No change follows from an old answer: the operator reads each account again that it
 * would change.
 */
async function readAccounts({ etcd, now }: Sources, via: Endpoint, o: Seen): Promise<GrantFacts['found']> {
  const found: Record<string, FoundAccount> = {};
  const due: KnownAccount[] = [];
  for (const { account, changes } of workOf(o)) {
    const kept = o.grants?.found[account.role];
    if (kept !== undefined && changes.length === 0 && account.isInEtcd === isRoleFound(account))
      found[account.role] = kept;
    else due.push(account);
  }
  for (let start = 0; start < due.length; start += atOnce) {
    const some = due.slice(start, start + atOnce);
    const names = { roles: some.map(({ role }) => role), users: [...new Set(some.flatMap(usernamesOf))] };
    const entries = await etcd.authentication(via, names).catch(unknown);
    if (entries === undefined) break;
    for (const account of some) found[account.role] = { at: now(), entries: entries.filter(isOf(account)) };
  }
  return found;
}

const isOf = (account: KnownAccount) => (entry: AuthEntry) =>
  'user' in entry ? usernamesOf(account).includes(entry.user) : 'role' in entry && entry.role === account.role;

/** Adds which EtcdUsers are in a terminating namespace. Only for accounts that are about to get something. Without an answer, these accounts are unknown. */
async function withEnding(kube: Kube, o: Seen, grants: GrantFacts): Promise<GrantFacts> {
  const getting = workOf({ ...o, grants })
    .filter(({ account, changes }) => !grants.ending.includes(account.uid) && !changes.every(isRemoval))
    .map(({ account }) => account);
  const namespaces = [...new Set(getting.map(({ namespace }) => namespace))];
  const answers = new Map<string, boolean | undefined>();
  for (let start = 0; start < namespaces.length; start += atOnce) {
    const ask = async (name: string) => answers.set(name, await isNamespaceEnding(kube, name).catch(unknown));
    await Promise.all(namespaces.slice(start, start + atOnce).map(ask));
  }
  const whose = (answer: boolean | undefined) => getting.filter(({ namespace }) => answers.get(namespace) === answer);
  const unanswered = new Set(whose(undefined).map(({ role }) => role));
  return {
    ...grants,
    found: Object.fromEntries(Object.entries(grants.found).filter(([role]) => !unanswered.has(role))),
    ending: [...grants.ending, ...whose(true).map(({ uid }) => uid)],
  };
}
