// Bounds the bytes that caches keep for one namespace. A value that does not fit is not cached, so the namespace only costs more requests.
import { sizeOf } from '../values/size-of.ts';
import { namespaceIn } from './sharding/share-table.ts';

/** A cache whose keys begin with `namespace/`. */
export interface Cache<V> {
  get(key: string): V | undefined;
  /** Stores the value if it fits. Otherwise drops it, and also the previous value of the key. */
  set(key: string, value: V): unknown;
  delete(key: string): unknown;
}

/** Tracks the bytes of each key of one cache against the budget. */
export interface Account {
  /** Reserves bytes for the key, replacing its earlier reservation. False: the namespace has no room, and the key has nothing now. */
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
  account(): Account {
    const sizes = new Map<string, number>();
    const release = (key: string): void => {
      this.#add(key, -(sizes.get(key) ?? 0));
      sizes.delete(key);
    };
    const reserve = (key: string, bytes: number): boolean => {
      release(key);
      if ((this.#used.get(namespaceIn(key)) ?? 0) + bytes > this.#maxBytes) return false;
      sizes.set(key, bytes);
      this.#add(key, bytes);
      return true;
    };
    return { reserve, release };
  }

  /** Creates a cache of JSON values that counts against this budget. */
  cache<V>(): Cache<V> {
    const [values, account] = [new Map<string, V>(), this.account()];
    return {
      get: (key) => values.get(key),
      set: (key, value) => (account.reserve(key, sizeOf(value)) ? values.set(key, value) : values.delete(key)),
      delete(key) {
        account.release(key);
        return values.delete(key);
      },
    };
  }

  #add(key: string, bytes: number): void {
    const namespace = namespaceIn(key);
    const used = (this.#used.get(namespace) ?? 0) + bytes;
    if (used === 0) this.#used.delete(namespace);
    else this.#used.set(namespace, used);
  }
}
