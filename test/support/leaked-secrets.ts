// Looks for passwords and private keys of Secrets in a text.
import type { Secret } from '../../src/kube/objects.ts';

/** Finds the private Secret fields whose value occurs in a text, and returns them as `SECRET/FIELD`. */
export const findLeakedSecrets = (text: string, found: readonly Secret[]): readonly string[] =>
  found.flatMap(({ metadata, data = {} }) =>
    Object.entries(data)
      .filter(([field, value]) => !isPublic(field) && formsOf(value).some((form) => text.includes(form)))
      .map(([field]) => `${metadata?.name ?? ''}/${field}`),
  );

/** Whether a Secret field holds public data: a certificate, CA or revocation list. */
const isPublic = (field: string): boolean => /\.cr[tl]$/.test(field);

/**
 * The strings that would reveal a Secret value: its base64 and its plain text, line by line, because JSON escapes line
 * breaks.
 */
function formsOf(value: string): readonly string[] {
  const lines = Buffer.from(value, 'base64').toString().split('\n');
  // A private key also has the public key, which everybody finds in the certificate. Its second line is always private.
  const secret = lines[0]?.includes('PRIVATE KEY') === true ? lines.slice(2, 3) : lines;
  return [value, ...secret].filter((form) => form !== '');
}
