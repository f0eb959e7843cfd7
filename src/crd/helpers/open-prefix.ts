// A prefix that possibly means more keys than its author thinks. Pure.

/** Undefined for a prefix that ends with a slash or another separator. */
export const openPrefixWarning = (prefix = ''): string | undefined =>
  /[\p{L}\p{N}]$/u.test(prefix)
    ? 'The prefix has no end, so it also has longer names, as /shop has /shopping/.'
    : undefined;
