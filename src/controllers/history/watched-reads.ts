// A history has a pass every 5 s, and mostly only the log of its recorder is new. So an answer of Kubernetes counts until a watch reports a
// change of its kind in its namespace. Before a step, the pass reads everything again.
import type { Kind, KubeObject } from '../../kube/objects.ts';

/** `read` asks Kubernetes about objects of a kind that is watched. `about` tells two questions about one kind apart. */
export type Reuse = <T extends object>(kind: Kind<KubeObject>, about: string, read: () => Promise<T>) => Promise<T>;

export const neverReuse: Reuse = (_kind, _about, read) => read();

export class WatchedReads {
  /** By namespace, kind, and question. */
  readonly #answers = new Map<string, Map<string, Map<string, Promise<object>>>>();
  readonly #isWatching: () => boolean;

  constructor(isWatching: () => boolean) {
    this.#isWatching = isWatching;
  }

  of(namespace: string): Reuse {
    return this.#isWatching() ? (kind, about, read) => this.#read(namespace, kind, about, read) : neverReuse;
  }

  #read<T extends object>(namespace: string, kind: Kind<KubeObject>, about: string, read: () => Promise<T>): Promise<T>;

  #read(namespace: string, { kind }: Kind<KubeObject>, about: string, read: () => Promise<object>): Promise<object> {
    const kinds = this.#answers.get(namespace) ?? new Map<string, Map<string, Promise<object>>>();
    const answers = kinds.get(kind) ?? new Map<string, Promise<object>>();
    const answer = answers.get(about) ?? read();
    this.#answers.set(namespace, kinds.set(kind, answers.set(about, answer)));
    answer.catch(() => answers.delete(about));
    return answer;
  }

  /** Without a kind: all of the namespace. */
  forget(namespace: string, kind?: Kind<KubeObject>): void {
    if (kind === undefined) this.#answers.delete(namespace);
    else this.#answers.get(namespace)?.delete(kind.kind);
  }

  clear(): void {
    this.#answers.clear();
  }
}
