// Bounds what the operator remembers of the clusters of one namespace. Users can make their specs, Pods and ConfigMaps very large.
import { KubeError } from '../../../errors.ts';
import { CacheBudget, type Account } from '../../../kube/cache-budget.ts';
import { namespaceIn } from '../../../kube/sharding/share-table.ts';
import { inMiB, sizeOf } from '../../../values/size-of.ts';
import type { Budgets } from '../../runtime/budgets.ts';
import type { KubeReads } from '../observe/kube.ts';
import type { Observed } from '../observed/observed.ts';

/** Only the part of an observation above this size counts against the budget, so large clusters never stop the repair of ordinary ones. */
const ordinaryBytes = 128 * 1024;

export class MemoryBudget {
  readonly #reads: Account;
  readonly #observations: Account;
  readonly #maxBytes: number;

  constructor({ caches, limits }: Budgets) {
    this.#reads = caches.account();
    this.#observations = new CacheBudget(limits.observationBytes).account();
    this.#maxBytes = limits.observationBytes;
  }

  /** Returns `reads` if the cache has room for them. Undefined: the next reconcile reads the objects again. */
  ifRoom(key: string, reads: KubeReads): KubeReads | undefined {
    return this.#reads.reserve(key, sizeOf(reads)) ? reads : undefined;
  }

  /**
   * Reserves memory for an observation, or returns a TooLarge error. Decisions compare an observation with the last one, so a cluster whose observation
   * cannot be kept gets none.
   */
  refusalOf(key: string, observed: Observed): KubeError | undefined {
    if (this.#observations.reserve(key, Math.max(0, sizeOf(observed) - ordinaryBytes))) return undefined;
    const words = `the large EtcdClusters in namespace ${namespaceIn(key)} take more than ${inMiB(this.#maxBytes)} with their objects`;
    return new KubeError('TooLarge', words);
  }

  release(key: string): void {
    this.#reads.release(key);
    this.#observations.release(key);
  }
}
