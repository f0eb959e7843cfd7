// What the fake apiserver remembers of its writes, and the watches that read it.
import { KubeError } from '../../../src/errors.ts';
import type { Scope, WatchEvent } from '../../../src/kube/kube.ts';
import { deepFreeze } from './fields.ts';
import { inScope, isOfKind, type AnyKind, type StoredObject } from './apiserver-rules.ts';

/** One write in the fake API server's history: its resourceVersion, and the object before and after. */
export interface Change {
  readonly version: number;
  readonly before: StoredObject | undefined;
  readonly after: StoredObject | undefined;
}

/** What a fake watch delivers next: an event, or its end with or without an error. */
export type WatchSignal = { readonly event: WatchEvent<StoredObject> } | { readonly end: KubeError | undefined };

/** The fake API server's log of writes: it assigns resourceVersions, and sends past and new events to watches. */
export class FakeWatchHistory {
  #version = 100;
  #oldest = this.#version;
  #changes: Change[] = [];
  readonly #watches = new Set<{ kind: AnyKind; scope: Scope; tell: (signal: WatchSignal) => void }>();

  get version(): number {
    return this.#version;
  }

  /** Gives the write its resourceVersion and tells the watches. */
  add(before: StoredObject | undefined, after: StoredObject | undefined): StoredObject {
    this.#version += 1;
    const written = withResourceVersion(after ?? before, String(this.#version));
    const change = { version: this.#version, before: after ? before : written, after: after && written };
    this.#changes.push(change);
    for (const { kind, scope, tell } of this.#watches) {
      for (const event of eventsOf(kind, scope, change)) tell({ event });
    }
    return written;
  }

  /** Sends the events since `resourceVersion`, and then each new one, until the returned function is called. */
  watch(kind: AnyKind, scope: Scope, resourceVersion: string, emit: (signal: WatchSignal) => void): () => void {
    const since = Number(resourceVersion);
    if (since < this.#oldest) throw new KubeError('Expired', `watch ${kind.kind}: too old resource version: ${since}`);
    for (const change of this.#changes) {
      if (change.version > since) for (const event of eventsOf(kind, scope, change)) emit({ event });
    }
    const watch = { kind, scope, tell: emit };
    this.#watches.add(watch);
    return () => void this.#watches.delete(watch);
  }

  /** An independent copy, without the watches. */
  fork(): FakeWatchHistory {
    const fork = new FakeWatchHistory();
    fork.#version = this.#version;
    fork.#oldest = this.#oldest;
    fork.#changes = [...this.#changes];
    return fork;
  }

  get watches(): number {
    return this.#watches.size;
  }

  bookmark(): void {
    const event = { type: 'BOOKMARK', resourceVersion: String(this.#version) } as const;
    for (const { tell } of this.#watches) tell({ event });
  }

  compact(): void {
    this.#version += 1;
    this.#oldest = this.#version;
    this.#changes = [];
  }

  end(error: KubeError | undefined): void {
    for (const { tell } of this.#watches) tell({ end: error });
  }
}

/** A frozen copy of a Kubernetes object with this resourceVersion. */
const withResourceVersion = (item: StoredObject | undefined, resourceVersion: string): StoredObject =>
  deepFreeze({ ...item, metadata: { ...item?.metadata, resourceVersion } });

/**
 * The watch events that a write causes for one selector. An object that leaves the selection is DELETED, and one that
 * enters it is ADDED.
 */
function eventsOf(kind: AnyKind, scope: Scope, { before, after }: Change): WatchEvent<StoredObject>[] {
  const sees = (item: StoredObject | undefined) => item !== undefined && isOfKind(kind, item) && inScope(scope, item);
  const was = sees(before);
  const is = sees(after);
  const object = after ?? before;
  if (object === undefined) return [];
  if (was && is) return [{ type: 'MODIFIED', object }];
  return was || is ? [{ type: is ? 'ADDED' : 'DELETED', object }] : [];
}
