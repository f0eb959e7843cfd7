// Which EtcdUsers need a pass after a change. The status and the notes of a cluster change often, and mostly concern one user, or none.
import { accessOf, clusterOfUser } from '../../crd/access.ts';
import type { EtcdCluster } from '../../crd/etcdcluster.ts';
import type { EtcdUser } from '../../crd/etcduser.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import { trimmed } from '../../kube/trimmed.ts';
import { same } from '../../values/same.ts';
import { keyOf } from '../loop.ts';
import { grantsIn } from './offer.ts';
import { hindranceOf, outageOf } from './refusals.ts';

/** Each replica keeps this of all clusters, so it has no status. */
interface KnownCluster {
  readonly wish: EtcdCluster;
  readonly facts: readonly unknown[];
}

/** What the watches have told, by `namespace/name`. */
export class Concerned {
  readonly users = new Map<string, EtcdUser>();
  readonly #clusters = new Map<string, KnownCluster>();
  readonly #notes = new Map<string, ConfigMap>();

  /** Only this controller writes the status, and it asks for its next pass itself. But a pass has possibly rested on the older copy. */
  byUser(key: string, user: EtcdUser): readonly string[] {
    const before = replace(this.users, key, user);
    return before !== undefined && !isAtRest(before) && same(wishOf(before), wishOf(user)) ? [] : [key];
  }

  /** `cluster`: undefined if it was deleted. A pass would tell a stranger that something has happened, so only its own news cause one. */
  byCluster(key: string, cluster: EtcdCluster | undefined): readonly string[] {
    const after = cluster && knownOf(cluster);
    const before = replace(this.#clusters, key, after);
    if (same(before?.facts, after?.facts)) return [];
    const isStranger = (user: EtcdUser): boolean =>
      [before, after].every((each) => accessOf(user, each?.wish).refusal?.reason === 'NotDelegated');
    return [...this.users.values()]
      .filter((user) => keyOf({ metadata: clusterOfUser(user) }) === key && !isStranger(user))
      .map(keyOf);
  }

  /** `notes`: undefined if they were deleted. */
  byNotes(key: string, notes: ConfigMap | undefined): readonly string[] {
    const [before, after] = [entriesOf(replace(this.#notes, key, notes)), entriesOf(notes)];
    const changed = [...before, ...after].filter(([entry]) => before.has(entry) !== after.has(entry));
    return [...new Set(changed.map(([, user]) => user))].filter((user) => this.users.has(user));
  }
}

/** Returns what was there before. */
function replace<T>(all: Map<string, T>, key: string, next: T | undefined): T | undefined {
  const before = all.get(key);
  if (next === undefined) all.delete(key);
  else all.set(key, next);
  return before;
}

/** From each entry as text to the key of its EtcdUser. */
function entriesOf(notes: ConfigMap | undefined): ReadonlyMap<string, string> {
  if (notes === undefined) return new Map();
  const { clusterID, grants } = grantsIn(notes);
  return new Map(grants.map((grant) => [JSON.stringify([clusterID, grant]), keyOf({ metadata: grant })]));
}

export const isAtRest = ({ status }: EtcdUser): boolean =>
  status?.conditions?.some((each) => each.type === 'Ready' && each.status === 'True') === true;

const wishOf = ({ metadata = {} }: EtcdUser): readonly unknown[] => [
  metadata.uid,
  metadata.generation,
  metadata.annotations,
];

function knownOf(cluster: EtcdCluster): KnownCluster {
  const { status, ...wish } = trimmed(cluster);
  const { metadata, spec } = wish;
  const { clusterID, auth, certificateExpiryTime } = { ...status };
  const waits = [hindranceOf(cluster)?.reason, outageOf(cluster)?.reason];
  return { wish, facts: [metadata?.uid, spec.tls, spec.auth, clusterID, auth, certificateExpiryTime, waits] };
}
