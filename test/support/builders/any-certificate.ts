// Writes certificates byte by byte, so also those that no library would make.
import { constants, generateKeyPairSync, randomBytes, sign, X509Certificate, type KeyObject } from 'node:crypto';

/** Encodes one DER element: tag, length and content. */
export function der(tag: number, ...parts: readonly (Buffer | string | readonly number[])[]): Buffer {
  const content = Buffer.concat(
    parts.map((part) => (typeof part === 'string' ? Buffer.from(part) : Buffer.from(part))),
  );
  const { length } = content;
  const size = length < 128 ? [length] : length < 256 ? [0x81, length] : [0x82, length >> 8, length % 256];
  return Buffer.concat([Buffer.from([tag, ...size]), content]);
}

/** Encodes a DER SEQUENCE of these elements. */
const sequence = (...parts: readonly Buffer[]) => der(0x30, ...parts);

/** Encodes a dotted ASN.1 object identifier (OID) as DER. */
export function objectIdentifier(dotted: string): Buffer {
  const [first = 0, second = 0, ...rest] = dotted.split('.').map(Number);
  const digits = (n: number, more = 0): number[] => [...(n < 128 ? [] : digits(n >> 7, 128)), (n % 128) + more];
  return der(0x06, ...[40 * first + second, ...rest].map((n) => digits(n)));
}

/** Encodes an X.509 certificate extension as DER. */
export const extension = (id: string, value: Buffer, isCritical = false): Buffer =>
  sequence(objectIdentifier(id), ...(isCritical ? [der(0x01, [255])] : []), der(0x04, value));

/** Builds the X.509 basicConstraints extension that marks a CA, with an optional path length limit. */
export const caExtension = (levels?: number) =>
  extension('2.5.29.19', sequence(der(0x01, [255]), ...(levels === undefined ? [] : [der(0x02, [levels])])), true);
/** Builds the X.509 keyUsage extension with these bits. */
export const keyUsage = (bits: number) => extension('2.5.29.15', der(0x03, [0, bits]), true);
/** An X.509 extendedKeyUsage extension that allows only client authentication. */
export const onlyForClients = extension('2.5.29.37', sequence(objectIdentifier('1.3.6.1.5.5.7.3.2')));
/** Builds the X.509 subjectAltName extension. Strings become DNS names. */
export const subjectAltNames = (...names: readonly (string | Buffer)[]) =>
  extension('2.5.29.17', sequence(...names.map((name) => (typeof name === 'string' ? der(0x82, name) : name))));
/** Builds the X.509 nameConstraints extension that permits only these names. */
export const nameConstraints = (...names: readonly Buffer[]) =>
  extension('2.5.29.30', sequence(der(0xa0, ...names.map((name) => sequence(name)))), true);

/** Encodes an X.509 name that has only a common name (CN). `tag` is the ASN.1 string type. */
export const commonName = (name: string, tag = 0x0c) =>
  sequence(der(0x31, sequence(objectIdentifier('2.5.4.3'), der(tag, name))));

/** A public key and its private key, as Node.js key objects. */
export interface KeyPair {
  readonly publicKey: KeyObject;
  readonly privateKey: KeyObject;
}

/** A generated test certificate as PEM, with its subject and keys. */
export interface BuiltCertificate extends KeyPair {
  readonly subject: Buffer;
  readonly pem: string;
  /** As PKCS#8. */
  readonly key: string;
}

/** The options for generating a test certificate: issuer, subject, keys, extensions, signature and validity. */
export interface CertificateOptions {
  /** Without one, the certificate signs itself. The key of the issuer is elliptic, or RSA with `saltLength`. */
  readonly issuer?: BuiltCertificate;
  readonly issuerName?: Buffer;
  readonly subject?: Buffer;
  readonly keys?: KeyPair;
  readonly extensions?: readonly Buffer[];
  readonly serial?: readonly number[];
  readonly hash?: 'sha1' | 'sha256';
  /** Signs with PSS. */
  readonly saltLength?: number;
  /** From now. */
  readonly days?: readonly [number, number];
}

export const ecKeyPair = (namedCurve: string): KeyPair => generateKeyPairSync('ec', { namedCurve });

/** An EC key as PEM, with one changed bit in its private part. The public key in the file is intact. */
export function damagedECKey({ privateKey }: KeyPair): string {
  const bytes = privateKey.export({ type: 'sec1', format: 'der' });
  bytes.writeUInt8(bytes.readUInt8(20) ^ 1, 20);
  return `-----BEGIN EC PRIVATE KEY-----\n${bytes.toString('base64')}\n-----END EC PRIVATE KEY-----\n`;
}

const dayMs = 86_400_000;
/** Encodes the time this many days from now as a DER UTCTime. */
const utcTimeInDays = (days: number) =>
  der(0x17, new Date(Date.now() + days * dayMs).toISOString().replaceAll(/^\d\d|[-:T]|\.\d+/g, ''));
/** The OIDs of the ECDSA signature algorithms, by hash. */
const algorithms = { sha1: '1.2.840.10045.4.1', sha256: '1.2.840.10045.4.3.2' };

/** The DER AlgorithmIdentifier of SHA-256. */
const sha256 = sequence(objectIdentifier('2.16.840.1.101.3.4.2.1'), der(0x05));
/** The DER AlgorithmIdentifier of the RSA-PSS mask generation function: MGF1 with SHA-256. */
const pssMaskAlgorithm = sequence(objectIdentifier('1.2.840.113549.1.1.8'), sha256);

/**
 * The DER algorithm identifier and signing options for a test certificate: ECDSA, or RSA-PSS if a salt length is given.
 */
function signatureAlgorithm(hash: keyof typeof algorithms, { saltLength }: CertificateOptions) {
  if (saltLength === undefined) return { algorithm: sequence(objectIdentifier(algorithms[hash])), options: {} };
  const parameters = sequence(der(0xa0, sha256), der(0xa1, pssMaskAlgorithm), der(0xa2, der(0x02, [saltLength])));
  const options = { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength };
  return { algorithm: sequence(objectIdentifier('1.2.840.113549.1.1.10'), parameters), options };
}

/**
 * Builds and signs an X.509 test certificate directly in DER, so that it can have flaws that libraries refuse to
 * produce.
 */
export function buildCertificate(name: string, wishes: CertificateOptions): BuiltCertificate {
  const usual = { subject: commonName(name), keys: ecKeyPair('P-256'), extensions: [], serial: [1, ...randomBytes(8)] };
  const { subject, keys, extensions, serial, hash = 'sha256', days = [-2, 90] } = { ...usual, ...wishes };
  const { issuer = { ...keys, subject }, issuerName = issuer.subject } = wishes;
  const { algorithm, options } = signatureAlgorithm(hash, wishes);
  const signed = sequence(
    der(0xa0, der(0x02, [2])),
    der(0x02, serial),
    algorithm,
    issuerName,
    sequence(...days.map(utcTimeInDays)),
    subject,
    keys.publicKey.export({ type: 'spki', format: 'der' }),
    der(0xa3, sequence(...extensions)),
  );
  const whole = sequence(signed, algorithm, der(0x03, [0], sign(hash, signed, { key: issuer.privateKey, ...options })));
  const key = keys.privateKey.export({ type: 'pkcs8', format: 'pem' });
  return { ...keys, subject, pem: new X509Certificate(whole).toString(), key };
}
