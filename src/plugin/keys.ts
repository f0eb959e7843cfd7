// Formats a permission: its access and its keys. Pure.
import type { Permission } from '../crd/helpers/access.ts';
import { quoted } from '../values/sentence.ts';

export function keysOf({ access, key, rangeEnd, prefix = '' }: Permission): string {
  if (key === undefined) return `${access} ${prefix === '' ? 'all keys' : `prefix ${quoted(prefix)}`}`;
  return `${access} ${rangeEnd === undefined ? `key ${quoted(key)}` : `from ${quoted(key)} to before ${quoted(rangeEnd)}`}`;
}
