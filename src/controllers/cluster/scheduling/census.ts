// Tracks which clusters exist in each shard of the namespaces, as the watch reports it. Replicas weigh their shards by it.
import { shardOf } from '../../../kube/sharding/shard-table.ts';
import { namespaceOfKey } from '../../../values/object-key.ts';

/** The keys of all clusters, grouped by shard. */
export class ShardCensus {
  readonly #shares = new Map<number, Set<string>>();

  /** Records whether a cluster exists. `key` is `namespace/name`. */
  note(key: string, exists: boolean): void {
    if (exists) this.#keysInShardOf(key).add(key);
    else this.#keysInShardOf(key).delete(key);
  }

  has(key: string): boolean {
    return this.#keysInShardOf(key).has(key);
  }

  /** The number of clusters in this shard. */
  clustersIn(share: number): number {
    return this.#shares.get(share)?.size ?? 0;
  }

  #keysInShardOf(key: string): Set<string> {
    const share = shardOf(namespaceOfKey(key));
    const keys = this.#shares.get(share) ?? new Set();
    this.#shares.set(share, keys);
    return keys;
  }
}
