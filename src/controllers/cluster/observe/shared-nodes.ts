// Many clusters run on one node. So for a moment they share the answer about it, unless the watch reports a change.
// Danger avoided: the change of a node begins a pass, and that pass sees the node as it was before.
import type { Node } from '../../../kube/objects.ts';

/** Short, because the operator also works without the permission to watch nodes. */
const sharedMs = 2_000;

export class SharedNodes {
  readonly #answers = new Map<string, { readonly node: Node; readonly askedAt: number }>();
  readonly #now: () => number;
  #changes = 0;

  constructor(now = () => performance.now()) {
    this.#now = now;
  }

  noteChange(name: string): void {
    this.#changes += 1;
    this.#answers.delete(name);
  }

  /** Each cluster finds out by itself that a node is gone, or cannot be read. */
  async of(name: string, read: () => Promise<Node | 'gone' | undefined>): Promise<Node | 'gone' | undefined> {
    const [changes, askedAt] = [this.#changes, this.#now()];
    for (const [each, answer] of this.#answers) if (askedAt - answer.askedAt >= sharedMs) this.#answers.delete(each);
    const known = this.#answers.get(name);
    if (known !== undefined) return known.node;
    const node = await read();
    if (typeof node === 'object' && changes === this.#changes) this.#answers.set(name, { node, askedAt });
    return node;
  }
}
