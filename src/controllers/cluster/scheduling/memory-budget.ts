// Bounds what the operator remembers of the clusters of one namespace. Users can make their specs, Pods and ConfigMaps
// very large.
import { KubeError } from '../../../errors.ts';
import { CacheBudget, type CacheAccount } from '../../../kube/cache-budget.ts';
import { namespaceOfKey } from '../../../values/object-key.ts';
import { formatMiB, estimateHeapBytes } from '../../../values/size-of.ts';
import type { NamespaceBudgets } from '../../runtime/budgets.ts';
import type { KubeReads } from '../observe/kube.ts';
import type { Observed } from '../observed/observed.ts';

/**
 * Only the part of an observation above this size counts against the budget, so large clusters never stop the repair of
 * ordinary ones.
 */
const exemptObservationBytes = 128 * 1024;

/** Limits, per namespace, the operator's heap for the cached reads and the observations of clusters. */
export class MemoryBudget {
  readonly #reads: CacheAccount;
  readonly #observations: CacheAccount;
  readonly #maxBytes: number;

  constructor({ caches, limits }: NamespaceBudgets) {
    this.#reads = caches.createAccount();
    this.#observations = new CacheBudget(limits.observationBytes).createAccount();
    this.#maxBytes = limits.observationBytes;
  }

  /** Returns `reads` if the cache has room for them. Undefined: the next reconcile reads the objects again. */
  reserveReads(key: string, reads: KubeReads): KubeReads | undefined {
    return this.#reads.reserve(key, estimateHeapBytes(reads)) ? reads : undefined;
  }

  /**
   * Reserves memory for an observation, or returns a TooLarge error. Decisions compare an observation with the last
   * one, so a cluster whose observation cannot be kept gets none.
   */
  reserveObservation(key: string, observed: Observed): KubeError | undefined {
    if (this.#observations.reserve(key, Math.max(0, estimateHeapBytes(observed) - exemptObservationBytes)))
      return undefined;
    const text = `the large EtcdClusters in namespace ${namespaceOfKey(key)} take more than ${formatMiB(this.#maxBytes)} with their objects`;
    return new KubeError('TooLarge', text);
  }

  release(key: string): void {
    this.#reads.release(key);
    this.#observations.release(key);
  }
}
