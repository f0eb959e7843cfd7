// Caches what is computed from PEM texts. One reconcile parses the same few certificates and keys dozens of times.
import { hash } from 'node:crypto';

export const maxCachedResults = 256;
/** Longer texts are not cached: a user can supply a certificate of a megabyte, and a result can be as large. */
export const maxCachedTextLength = 16_384;

/**
 * Keeps the most recently used results of a pure function. A text can contain a private key, so only its SHA-256 is
 * kept, and a result must not refer to the text.
 */
export function cacheByDigest<Texts extends readonly string[], T>(
  compute: (...texts: Texts) => T,
): (...texts: Texts) => T {
  const results = new Map<string, T>();
  return (...texts) => {
    if (texts.some(({ length }) => length > maxCachedTextLength)) return compute(...texts);
    const digest = texts.map((text) => hash('sha256', text, 'base64')).join();
    const result = results.getOrInsertComputed(digest, () => compute(...texts));
    // A Map keeps the order of insertion, so its first key is the least recently used.
    results.delete(digest);
    results.set(digest, result);
    if (results.size > maxCachedResults) results.delete(results.keys().next().value ?? digest);
    return result;
  };
}
