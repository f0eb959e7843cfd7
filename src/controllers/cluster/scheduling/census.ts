// Which clusters exist in each share of the namespaces, as the watch reports it. Replicas weigh their shares by it.
import { namespaceIn, shareOf } from '../../../kube/sharding/share-table.ts';

export class Census {
  readonly #shares = new Map<number, Set<string>>();

  /** `key` is `namespace/name`. */
  note(key: string, exists: boolean): void {
    if (exists) this.#shareOf(key).add(key);
    else this.#shareOf(key).delete(key);
  }

  has(key: string): boolean {
    return this.#shareOf(key).has(key);
  }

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
