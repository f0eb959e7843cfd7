// The password in a Secret: all its bytes, as Kubernetes hands them to an application. `encoded` is in base64. Pure.

/** What can be wrong with a password. With Empty or NoText (invalid UTF-8), there is no usable password. */
export type PasswordFlaw = 'Empty' | 'NoText' | 'TooLong' | 'LineBreak';

/** The longest password that bcrypt, and so etcd, accepts. */
export const maxPasswordBytes = 72;

const finalLineBreak = /\r?\n$/;

/** Lists what is wrong with a base64-encoded password: empty, invalid UTF-8, too long, or a trailing line break. */
export function passwordFlawsOf(encoded: string): readonly PasswordFlaw[] {
  const text = decodeUTF8(encoded);
  if (text === undefined) return ['NoText'];
  // `echo $UNSET` gives a line break, and everybody could guess that.
  if (text.replace(finalLineBreak, '') === '') return ['Empty'];
  return [
    ...(atob(encoded).length > maxPasswordBytes ? (['TooLong'] as const) : []),
    ...(finalLineBreak.test(text) ? (['LineBreak'] as const) : []),
  ];
}

/**
 * A sentence on what a terminal does not show of a password, and what is therefore the likely cause of its refusal.
 * Undefined if there is nothing. It has no character of the password, nor its length.
 */
export function passwordHintOf(encoded: string, subject = 'The password'): string | undefined {
  // UTF-16 starts with its byte order mark, or has a zero in each ASCII character.
  const isUTF16 = /^(?:\xFF\xFE|\xFE\xFF|[^\0]\0[^\0]\0|\0[^\0]\0[^\0])/.test(atob(encoded));
  const text = decodeUTF8(encoded) ?? '';
  const found = isUTF16 ? 'is in UTF-16' : invisibleCharacters.find(([pattern]) => pattern.test(text))?.[1];
  return found && `${subject} ${found}, which a terminal does not show.`;
}

/** The first match counts. */
const invisibleCharacters: readonly (readonly [RegExp, string])[] = [
  [/^\uFEFF/, 'starts with a byte order mark'],
  [/\r\n$/, 'ends with a line break (CR LF)'],
  [/\n$/, 'ends with a line break'],
  [/\r$/, 'ends with a carriage return'],
  [/\s$/, 'ends with white space'],
  [/^\s/, 'starts with white space'],
  [/(?! )[\p{Cc}\p{Cf}\p{Z}]/u, 'has a control or spacing character'],
];

/** Decodes a password from base64. Undefined if it is empty or not UTF-8. */
export const decodePassword = (encoded: string): string | undefined =>
  passwordFlawsOf(encoded).includes('Empty') ? undefined : decodeUTF8(encoded);

/** Removes a trailing line break from a password. Input and result are in base64. */
export const withoutFinalLineBreak = (encoded: string): string => btoa(atob(encoded).replace(finalLineBreak, ''));

/** Decodes base64 to text. Undefined for invalid UTF-8, which etcd's API does not take. */
function decodeUTF8(encoded: string): string | undefined {
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(Uint8Array.fromBase64(encoded));
  } catch {
    return undefined;
  }
}
