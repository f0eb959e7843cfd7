// How many bytes the EtcdUsers of each namespace take at the API server, as the watch reports it.
// Danger avoided: Kubernetes 1.30 cannot select EtcdUsers by their cluster, so a cluster lists those of all namespaces. One namespace could
// make that list slow for every cluster, and delay its repairs.
import { maxUserBytes } from '../crd/grants.ts';
import { namespaceIn } from '../kube/share-table.ts';

interface Sizes {
  total: number;
  /** By `namespace/name`. */
  readonly users: Map<string, number>;
}

export class UserSizes {
  readonly #namespaces = new Map<string, Sizes>();

  /** `bytes`: 0 for a deleted one. */
  note(key: string, bytes: number): void {
    const namespace = namespaceIn(key);
    const sizes = this.#namespaces.get(namespace) ?? { total: 0, users: new Map<string, number>() };
    sizes.total += bytes - (sizes.users.get(key) ?? 0);
    if (bytes === 0) sizes.users.delete(key);
    else sizes.users.set(key, bytes);
    if (sizes.users.size === 0) this.#namespaces.delete(namespace);
    else this.#namespaces.set(namespace, sizes);
  }

  /** Without a namespace: all. */
  clear(namespace?: string): void {
    if (namespace === undefined) this.#namespaces.clear();
    else this.#namespaces.delete(namespace);
  }

  /** The namespaces whose EtcdUsers a cluster in `home` does not read. */
  oversized(home: string): readonly string[] {
    return [...this.#namespaces.keys()].filter((namespace) => this.isOversized(namespace, home));
  }

  isOversized(namespace: string, home: string): boolean {
    return namespace !== home && (this.#namespaces.get(namespace)?.total ?? 0) > maxUserBytes;
  }
}
