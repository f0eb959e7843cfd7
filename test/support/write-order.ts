// Checks that operator replicas worked in a namespace one after the other. The writes of two concurrent ones would
// interleave.

/** Collapses consecutive equal names into one. */
const withoutRepeats = (names: readonly string[]): readonly string[] =>
  names.filter((name, at) => name !== names[at - 1]);

/**
 * Describes the fault if operator replicas did not write in the order of their ownership, and else returns undefined.
 * `writers`: who made each write, in order. `owners`: whom the Lease named, in order.
 */
export function findInterleavedWrites(writers: readonly string[], owners: readonly string[]): string | undefined {
  const wrote = withoutRepeats(writers);
  const owned = withoutRepeats(owners);
  const inTurn = owned.reduce((count, owner) => count + Number(owner === wrote[count]), 0);
  return inTurn === wrote.length ? undefined : `${wrote.join(', ')} wrote, and the Lease named ${owned.join(', ')}`;
}
