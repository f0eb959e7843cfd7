// Tries the bases of a recovery target one after the other. Each leads to the same data, so one that is of no use only costs time.
import { Failure } from '../failure.ts';
import type { Base } from '../history/stretches.ts';
import type { Way } from '../history/way.ts';

/** The failures that concern one snapshot. An outage of the store would hit the next one too. */
const reasonsOfSnapshot: ReadonlySet<Failure['reason']> = new Set([
  'SnapshotDamaged',
  'SnapshotNotFound',
  'SnapshotTooNew',
  'DecryptionFailed',
  // For example from an archive tier.
  'StoreRefused',
]);

const isUnusableSnapshot = (error: unknown): error is Failure =>
  error instanceof Failure && reasonsOfSnapshot.has(error.reason);

/** Resolves to the plan with the first base that `fetch` accepts. Without one, it throws the failure of the preferred base. */
export async function withUsableBase(way: Way, fetch: (base: Base) => Promise<void>): Promise<Way> {
  const { bases } = way.stretch;
  const at = bases.indexOf(way.base);
  // Only a trial begins before the last possible base.
  const later = way.moment.target === 'Newest' ? bases.slice(at + 1) : [];
  let first: Failure | undefined;
  for (const base of [...bases.slice(0, at + 1).reverse(), ...later]) {
    try {
      await fetch(base);
      return { ...way, base };
    } catch (error) {
      if (!isUnusableSnapshot(error)) throw error;
      first ??= error;
    }
  }
  throw first;
}
