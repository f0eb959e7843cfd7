// Formats a permission: its access and its keys. Pure.
import type { UserPermission } from '../crd/helpers/access.ts';
import { quoteIfUnusual } from '../values/sentence.ts';

/** Formats an EtcdUser's permission for people: the access, then the key, range or prefix. */
export function formatPermission({ access, key, rangeEnd, prefix = '' }: UserPermission): string {
  if (key === undefined) return `${access} ${prefix === '' ? 'all keys' : `prefix ${quoteIfUnusual(prefix)}`}`;
  return `${access} ${rangeEnd === undefined ? `key ${quoteIfUnusual(key)}` : `from ${quoteIfUnusual(key)} to before ${quoteIfUnusual(rangeEnd)}`}`;
}
