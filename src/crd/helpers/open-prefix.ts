// Warns of a key prefix that possibly matches more keys than its author thinks. Pure.

/**
 * The warning for an etcd key prefix without a trailing separator: /shop also matches /shopping/. Undefined unless it
 * ends with a letter or digit.
 */
export const openPrefixWarning = (prefix = ''): string | undefined =>
  /[\p{L}\p{N}]$/u.test(prefix) ? 'The prefix has no trailing separator: /shop also matches /shopping/.' : undefined;
