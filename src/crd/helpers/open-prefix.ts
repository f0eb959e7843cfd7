// Warns of a key prefix that possibly matches more keys than its author thinks. Pure.

/** The warning for a prefix without a trailing separator. Undefined if it ends with a slash or another separator. */
export const openPrefixWarning = (prefix = ''): string | undefined =>
  /[\p{L}\p{N}]$/u.test(prefix) ? 'The prefix has no trailing separator: /shop also matches /shopping/.' : undefined;
