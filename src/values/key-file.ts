/**
 * The text of a file with a key or a certificate, without a byte order mark. PowerShell 5 writes UTF-16. Keys are ASCII,
 * so each other byte of that is zero.
 */
export const decodeKeyFile = (file: Uint8Array): string =>
  new TextDecoder().decode(file).replaceAll(/[\0\u{fffd}]/gu, '');
