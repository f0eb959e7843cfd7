// Looks for passwords and private keys of Secrets in a text.
import type { Secret } from '../../src/kube/objects.ts';

/** The fields whose value is in the text, as `SECRET/FIELD`. */
export const findLeakedSecrets = (text: string, found: readonly Secret[]): readonly string[] =>
  found.flatMap(({ metadata, data = {} }) =>
    Object.entries(data)
      .filter(([field, value]) => !isPublic(field) && formsOf(value).some((form) => text.includes(form)))
      .map(([field]) => `${metadata?.name ?? ''}/${field}`),
  );

/** Certificates, CAs and revocation lists. */
const isPublic = (field: string): boolean => /\.cr[tl]$/.test(field);

/** As in the Secret, and as plain text. Each line counts: a text in JSON has other line breaks. */
function formsOf(value: string): readonly string[] {
  const lines = Buffer.from(value, 'base64').toString().split('\n');
  // A private key also has the public key, which everybody finds in the certificate. Its second line is always private.
  const secret = lines[0]?.includes('PRIVATE KEY') === true ? lines.slice(2, 3) : lines;
  return [value, ...secret].filter((form) => form !== '');
}
