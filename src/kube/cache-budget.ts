// Bounds the bytes that caches keep for one namespace. A value that does not fit is not cached, so the namespace only
// costs more requests.
import { namespaceOfKey } from '../values/object-key.ts';
import { estimateHeapBytes } from '../values/size-of.ts';

/** A cache whose keys begin with `namespace/`. */
export interface Cache<V> {
  get(key: string): V | undefined;
  /** Stores the value if it fits. Otherwise drops it, and also the previous value of the key. */
  set(key: string, value: V): unknown;
  delete(key: string): unknown;
}

/** Tracks the bytes of each key of one cache against the budget. */
export interface CacheAccount {
  /**
   * Reserves bytes for the key, replacing its earlier reservation. False: the namespace has no room, and the key has
   * nothing now.
   */
  reserve(key: string, bytes: number): boolean;
  release(key: string): void;
}

/** A byte limit per namespace, shared by several caches. */
export class CacheBudget {
  readonly #maxBytes: number;
  /** Bytes in use, by namespace. */
  readonly #used = new Map<string, number>();

  constructor(maxBytes = Infinity) {
    this.#maxBytes = maxBytes;
  }

  /** Creates only the accounting, for a cache that stores its values itself. */
  createAccount(): CacheAccount {
    const sizes = new Map<string, number>();
    const release = (key: string): void => {
      this.#add(key, -(sizes.get(key) ?? 0));
      sizes.delete(key);
    };
    const reserve = (key: string, bytes: number): boolean => {
      release(key);
      if ((this.#used.get(namespaceOfKey(key)) ?? 0) + bytes > this.#maxBytes) return false;
      sizes.set(key, bytes);
      this.#add(key, bytes);
      return true;
    };
    return { reserve, release };
  }

  /** Creates a cache of JSON values that counts against this budget. */
  createCache<V>(): Cache<V> {
    const values = new Map<string, V>();
    const account = this.createAccount();
    return {
      get: (key) => values.get(key),
      set: (key, value) =>
        account.reserve(key, estimateHeapBytes(value)) ? values.set(key, value) : values.delete(key),
      delete(key) {
        account.release(key);
        return values.delete(key);
      },
    };
  }

  #add(key: string, bytes: number): void {
    const namespace = namespaceOfKey(key);
    const used = (this.#used.get(namespace) ?? 0) + bytes;
    if (used === 0) this.#used.delete(namespace);
    else this.#used.set(namespace, used);
  }
}
