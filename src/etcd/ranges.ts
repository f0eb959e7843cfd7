// Which keys a range has, by bytes as in etcd. Pure.
import type { AuthKeyRange } from './auth.ts';

/** The first key after the range. Undefined: the range has no end. */
const exclusiveEndOf = ({ key, rangeEnd }: AuthKeyRange): string | undefined =>
  rangeEnd === '\0' ? undefined : rangeEnd === '' ? `${key}\0` : rangeEnd;

/** Whether each key of the range is in one of the others. False for a range without keys. */
export function isRangeCovered(range: AuthKeyRange, others: readonly AuthKeyRange[]): boolean {
  const end = exclusiveEndOf(range);
  if (end !== undefined && end <= range.key) return false;
  let reached = range.key;
  for (const other of others.toSorted((a, b) => (a.key < b.key ? -1 : 1))) {
    const until = exclusiveEndOf(other);
    if (other.key > reached) return false;
    if (until === undefined || (end !== undefined && until >= end)) return true;
    if (until > reached) reached = until;
  }
  return false;
}

/** Whether some key is in both ranges. */
export function doRangesOverlap(a: AuthKeyRange, b: AuthKeyRange): boolean {
  const first = a.key > b.key ? a.key : b.key;
  return [exclusiveEndOf(a), exclusiveEndOf(b)].every((end) => end === undefined || first < end);
}
