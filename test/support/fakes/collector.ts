// What the garbage collector of Kubernetes does with what it sees: in the background, in the foreground, and with
// cascade=orphan. Pure.
import type { ObjectMeta } from '../../../src/kube/objects.ts';
import type { StoredObject } from './apiserver-rules.ts';

/**
 * The changes of one pass of the fake Kubernetes garbage collector: owner references to drop, objects to delete,
 * finalizers to remove.
 */
export interface GarbageCollection {
  /** Objects, and the owners that they are left with. */
  readonly disowned: readonly {
    readonly item: StoredObject;
    readonly left: NonNullable<ObjectMeta['ownerReferences']>;
  }[];
  readonly deleted: readonly StoredObject[];
  /** Owners, and the finalizers that they are left with. */
  readonly released: readonly { readonly item: StoredObject; readonly left: readonly string[] }[];
}

/**
 * Computes one pass of the Kubernetes garbage collector over these objects, for background, foreground and orphan
 * deletion.
 */
export function collectGarbage(items: readonly StoredObject[]): GarbageCollection {
  const orphaning = items.filter((item) => isDeleting(item, 'orphan'));
  const foreground = items.filter((item) => isDeleting(item, 'foregroundDeletion'));
  const disowned = items.flatMap((item) => {
    const owners = ownersOf(item);
    const left = owners.filter(({ uid }) => !orphaning.some((owner) => owner.metadata.uid === uid));
    return left.length === owners.length ? [] : [{ item, left }];
  });
  return {
    disowned,
    deleted: items.filter((item) => !disowned.some((each) => each.item === item) && isGarbage(items, foreground, item)),
    released: [
      ...orphaning.map((item) => ({ item, left: finalizersWithout(item, 'orphan') })),
      ...foreground
        .filter((owner) => !items.some((item) => blocksOwnerDeletion(item, owner)))
        .map((item) => ({ item, left: finalizersWithout(item, 'foregroundDeletion') })),
    ],
  };
}

/** Whether an object is being deleted and still has this finalizer. */
const isDeleting = ({ metadata }: StoredObject, finalizer: string): boolean =>
  metadata.deletionTimestamp !== undefined && metadata.finalizers?.includes(finalizer) === true;

/** The owner references of a Kubernetes object. */
const ownersOf = ({ metadata }: StoredObject) => metadata.ownerReferences ?? [];

/**
 * Whether the garbage collector must delete an object: each of its owners is gone, or waits for it in a foreground
 * deletion.
 */
function isGarbage(items: readonly StoredObject[], foreground: readonly StoredObject[], item: StoredObject): boolean {
  const owners = ownersOf(item);
  const stays = ({ uid }: { readonly uid: string }) =>
    items.some((other) => other.metadata.uid === uid && !foreground.includes(other));
  return owners.length > 0 && item.metadata.deletionTimestamp === undefined && !owners.some(stays);
}

const blocksOwnerDeletion = (item: StoredObject, owner: StoredObject): boolean =>
  ownersOf(item).some(({ uid, blockOwnerDeletion }) => uid === owner.metadata.uid && blockOwnerDeletion === true);

/** The finalizers of an object, without this one. */
const finalizersWithout = ({ metadata }: StoredObject, finalizer: string): string[] =>
  (metadata.finalizers ?? []).filter((each) => each !== finalizer);
