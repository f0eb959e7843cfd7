// Tracks which clusters exist in each shard of the namespaces, as the watch reports it. Replicas weigh their shards by it.
import { namespaceIn, shareOf } from '../../../kube/sharding/share-table.ts';

/** The keys of all clusters, grouped by shard. */
export class Census {
  readonly #shares = new Map<number, Set<string>>();

  /** Records whether a cluster exists. `key` is `namespace/name`. */
  note(key: string, exists: boolean): void {
    if (exists) this.#shareOf(key).add(key);
    else this.#shareOf(key).delete(key);
  }

  has(key: string): boolean {
    return this.#shareOf(key).has(key);
  }

  /** The number of clusters in this shard. */
  clustersIn(share: number): number {
    return this.#shares.get(share)?.size ?? 0;
  }

  #shareOf(key: string): Set<string> {
    const share = shareOf(namespaceIn(key));
    const keys = this.#shares.get(share) ?? new Set();
    this.#shares.set(share, keys);
    return keys;
  }
}
