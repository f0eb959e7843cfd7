// A cache of Nodes, because many clusters run on one node, and Nodes rarely change. A watch event invalidates an entry.
// Danger avoided: the change of a node triggers a reconcile, and that reconcile sees the node as it was before.
import type { Node } from '../../../kube/objects.ts';

/** How long a Node is cached while a watch would report its change. The limit frees the memory of unused entries. */
const watchedTtlMs = 60_000;

/** How long a Node is cached without a watch: the operator also works without that permission. */
const unwatchedTtlMs = 2_000;

interface CachedNode {
  readonly node: Node;
  readonly askedAt: number;
  /** The watch was alive when the read began. One that begins later does not report a deletion before it. */
  readonly wasWatched: boolean;
}

export class NodeCache {
  readonly #answers = new Map<string, CachedNode>();
  readonly #isWatching: () => boolean;
  readonly #now: () => number;
  /** Counts invalidations, so that a read that overlaps one is not cached. */
  #changes = 0;

  /** `isWatching`: whether a watch calls `invalidate` for each change. */
  constructor(isWatching = () => false, now = () => performance.now()) {
    this.#isWatching = isWatching;
    this.#now = now;
  }

  invalidate(name: string): void {
    this.#changes += 1;
    this.#answers.delete(name);
  }

  /** Forgets all Nodes, after a gap in the watch. */
  clear(): void {
    this.#changes += 1;
    this.#answers.clear();
  }

  /**
   * The cached Node, else the result of `read`. That a node is gone or cannot be read is not cached: each cluster finds
   * that out by itself.
   */
  async getOrRead(name: string, read: () => Promise<Node | 'gone' | undefined>): Promise<Node | 'gone' | undefined> {
    const changes = this.#changes;
    const now = this.#now();
    const isWatched = this.#isWatching();
    for (const [each, { askedAt, wasWatched }] of this.#answers)
      if (now - askedAt >= (isWatched && wasWatched ? watchedTtlMs : unwatchedTtlMs)) this.#answers.delete(each);
    const known = this.#answers.get(name);
    if (known !== undefined) return known.node;
    const node = await read();
    if (typeof node === 'object' && changes === this.#changes)
      this.#answers.set(name, { node, askedAt: now, wasWatched: isWatched });
    return node;
  }
}
