// Which EtcdUsers need a reconcile after a change. The status and the notes of a cluster change often, and mostly concern one user, or none.
// Each replica keeps this for all namespaces, and anybody can create EtcdUsers. So it has hashes, and whole objects only within a budget.
import { clusterOfUser, delegatedPrefixes } from '../../crd/helpers/access.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdUser } from '../../crd/schema/etcduser.ts';
import { grantsName } from '../../crd/helpers/grants.ts';
import { annotations } from '../../crd/labels.ts';
import { CacheBudget, type Cache } from '../../kube/cache-budget.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import { namespaceIn } from '../../kube/sharding/share-table.ts';
import type { UserState } from '../../process/user-metrics.ts';
import { hash } from '../../values/hash.ts';
import { keyOf } from '../runtime/loop.ts';
import { grantsIn } from './offer.ts';
import { hindranceOf, outageOf } from './refusals.ts';

interface KnownUser {
  readonly cluster: string;
  /** A hash of what its owner can edit. */
  readonly wish: string;
  readonly isAtRest: boolean;
  /** By its status, its cluster has delegated nothing to it so far. */
  readonly isStranger: boolean;
  readonly certificateExpiryTime: string | undefined;
}

/** By the key of an EtcdUser: a hash of its entries in the notes. */
type Entries = Readonly<Record<string, string>>;

/** Maps watch events to the EtcdUsers that need a reconcile. All keys are `namespace/name`. */
export class Concerned {
  readonly #users = new Map<string, KnownUser>();
  readonly #usersOfCluster = new Map<string, Set<string>>();
  readonly #atRest: Cache<EtcdUser>;
  /** A hash of all that the answer to an EtcdUser depends on. */
  readonly #clusters = new Map<string, string>();
  readonly #notes: Cache<Entries>;

  constructor(budget = new CacheBudget()) {
    this.#atRest = budget.cache();
    this.#notes = budget.cache();
  }

  /** The EtcdUser as its watch has it, if it is Ready. */
  atRest(key: string): EtcdUser | undefined {
    return this.#atRest.get(key);
  }

  /** What the metrics show of an EtcdUser. */
  stateOf(key: string): UserState | undefined {
    const known = this.#users.get(key);
    return known && { isReady: known.isAtRest, certificateExpiryTime: known.certificateExpiryTime };
  }

  /**
   * Records an EtcdUser, and returns its key if it needs a reconcile. Only this controller writes the status, and it schedules its next reconcile itself. But a
   * reconcile has possibly relied on the older cached object.
   */
  byUser(key: string, user: EtcdUser): readonly string[] {
    const [before, after] = [this.#users.get(key), knownOf(user)];
    this.forget(key);
    this.#users.set(key, after);
    this.#usersOfCluster.set(after.cluster, (this.#usersOfCluster.get(after.cluster) ?? new Set<string>()).add(key));
    if (after.isAtRest) this.#atRest.set(key, user);
    return before?.isAtRest === false && before.wish === after.wish ? [] : [key];
  }

  /** Removes an EtcdUser that no longer exists. */
  forget(key: string): void {
    const { cluster = '' } = { ...this.#users.get(key) };
    const users = this.#usersOfCluster.get(cluster);
    if (users?.delete(key) === true && users.size === 0) this.#usersOfCluster.delete(cluster);
    this.#users.delete(key);
    this.#atRest.delete(key);
  }

  /**
   * The users that a change of the cluster affects. `cluster`: undefined if it was deleted. Skips EtcdUsers without a delegation, so they learn nothing about
   * this cluster.
   */
  byCluster(key: string, cluster: EtcdCluster | undefined): readonly string[] {
    const facts = cluster && factsOf(cluster);
    if (this.#clusters.get(key) === facts) return [];
    if (facts === undefined) this.#clusters.delete(key);
    else this.#clusters.set(key, facts);
    const staysStranger = (user: string): boolean =>
      this.#users.get(user)?.isStranger === true &&
      (cluster === undefined || delegatedPrefixes(cluster, namespaceIn(user)).length === 0);
    return this.#usersOf(key).filter((user) => !staysStranger(user));
  }

  /** The users whose grants have changed. `notes`: undefined if they were deleted. If the earlier notes did not fit into the budget, all in these count. */
  byNotes(key: string, notes: ConfigMap | undefined): readonly string[] {
    const [before = {}, after] = [this.#notes.get(key), entriesOf(notes)];
    if (Object.keys(after).length === 0) this.#notes.delete(key);
    else this.#notes.set(key, after);
    return this.#usersOf(key.slice(0, -grantsName('').length)).filter((user) => before[user] !== after[user]);
  }

  #usersOf(cluster: string): readonly string[] {
    return [...(this.#usersOfCluster.get(cluster) ?? [])];
  }
}

function entriesOf(notes: ConfigMap | undefined): Entries {
  if (notes === undefined) return {};
  const { clusterID, grants } = grantsIn(notes);
  const byUser = Map.groupBy(grants, (grant) => keyOf({ metadata: grant }));
  const cluster = hash(clusterID);
  return Object.fromEntries([...byUser].map(([user, entries]) => [user, hash([cluster, entries])]));
}

const readyOf = ({ status }: EtcdUser) => status?.conditions?.find(({ type }) => type === 'Ready');

export const isAtRest = (user: EtcdUser): boolean => readyOf(user)?.status === 'True';

function knownOf(user: EtcdUser): KnownUser {
  const { uid, generation, namespace, annotations: notes } = user.metadata ?? {};
  const cluster = clusterOfUser(user);
  return {
    cluster: keyOf({ metadata: cluster }),
    wish: hash([uid, generation, notes?.[annotations.replaceLogin]]),
    isAtRest: isAtRest(user),
    certificateExpiryTime: user.status?.certificateExpiryTime,
    isStranger: cluster.namespace !== namespace && readyOf(user)?.reason === 'NotDelegated',
  };
}

function factsOf(cluster: EtcdCluster): string {
  const { metadata, spec, status } = cluster;
  const { clusterID, auth, certificateExpiryTime } = { ...status };
  const waits = [hindranceOf(cluster)?.reason, outageOf(cluster)?.reason];
  return hash([metadata?.uid, spec.tls, spec.auth, clusterID, auth, certificateExpiryTime, waits]);
}
