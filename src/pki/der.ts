// Reads DER, the binary form of certificates, as strictly as Go does, and writes it. Pure.

export interface DERElement {
  readonly tag: number;
  readonly content: Buffer;
}

/**
 * Parses consecutive ASN.1 DER elements. Empty if bytes are left over, an element is truncated, or a length is not
 * minimally encoded.
 */
export function parseDER(bytes: Buffer | undefined = Buffer.alloc(0)): readonly DERElement[] {
  const found: DERElement[] = [];
  let rest = bytes;
  while (rest.length > 0) {
    const span = contentSpanOf(rest);
    if (span === undefined || span.end > rest.length) return [];
    found.push({ tag: rest.readUInt8(0), content: rest.subarray(span.start, span.end) });
    rest = rest.subarray(span.end);
  }
  return found;
}

export const derChildrenOf = (element: DERElement | undefined): readonly DERElement[] => parseDER(element?.content);

export function encodeDER({ tag, content }: DERElement): Buffer {
  const digits = (n: number): number[] => (n === 0 ? [] : [...digits(Math.floor(n / 256)), n % 256]);
  const { length } = content;
  const size = length < 0x80 ? [length] : [0x80 + digits(length).length, ...digits(length)];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

/** Where the content of the first DER element starts and ends. Undefined for an invalid or non-minimal length. */
function contentSpanOf(bytes: Buffer): { readonly start: number; readonly end: number } | undefined {
  const first = bytes[1] ?? 0x80;
  if (first < 0x80) return { start: 2, end: 2 + first };
  const digits = first - 0x80;
  if (digits === 0 || digits > 4 || bytes.length < 2 + digits) return undefined;
  const length = bytes.readUIntBE(2, digits);
  return length < 0x80 || bytes[2] === 0 ? undefined : { start: 2 + digits, end: 2 + digits + length };
}

/** An object identifier with dots, such as `2.5.29.17`. Empty for any other element. */
export function oidOf(element: DERElement | undefined): string {
  if (element?.tag !== 0x06) return '';
  const numbers: number[] = [];
  let number = 0;
  for (const byte of element.content) {
    number = number * 128 + (byte % 128);
    if (byte >= 128) continue;
    numbers.push(number);
    number = 0;
  }
  const [both = 0, ...rest] = numbers;
  const first = Math.min(2, Math.floor(both / 40));
  return [first, both - 40 * first, ...rest].join('.');
}
