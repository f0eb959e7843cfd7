// tls.crt, tls.key and ca.crt as people and their tools make them. A unit test and real etcd check the same cases.
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import type { ServerFiles } from '../../../src/pki/server-files.ts';
import {
  commonName,
  damagedECKey,
  ecKeyPair,
  der,
  extension,
  objectIdentifier,
  caExtension,
  keyUsage,
  buildCertificate,
  subjectAltNames,
  onlyForClients,
  nameConstraints,
  type BuiltCertificate,
  type CertificateOptions,
} from './any-certificate.ts';
import { buildCA, intermediateCA, rootCA, serverCertificate, serviceName } from './company-pki.ts';

/** A test CA that is issued by the first intermediate CA, for longer certificate chains. */
const secondIntermediateCA = buildCA('lower', { issuer: intermediateCA });
/** The default valid server certificate of the TLS file test cases. */
const leaf = serverCertificate();

/** The content of a certificate or key file, as text or bytes. */
type File = string | Buffer;

/** Builds the files tls.crt, tls.key and ca.crt of a TLS Secret from their contents. */
export const tlsFiles = (certificate: File, key: File, authorities: File): ServerFiles<Buffer> => {
  const bytes = (file: File) => (typeof file === 'string' ? Buffer.from(file) : file);
  return { 'tls.crt': bytes(certificate), 'tls.key': bytes(key), 'ca.crt': bytes(authorities) };
};

/** The PEM chain of the default test server certificate and its intermediate CA. */
const chain = leaf.pem + intermediateCA.pem;
/** Builds valid tls.crt, tls.key and ca.crt files, and applies one transformation to the text of each. */
const mapFiles = (change: (text: string) => File) => tlsFiles(change(chain), change(leaf.key), change(rootCA.pem));
/** Builds the TLS Secret files for a certificate and its CAs: the last CA goes into ca.crt, the others into tls.crt. */
const filesOfChain = ({ pem, key }: BuiltCertificate, ...above: readonly BuiltCertificate[]) =>
  tlsFiles([pem, ...above.slice(0, -1).map((ca) => ca.pem)].join(''), key, above.at(-1)?.pem ?? '');
/** Builds TLS Secret files whose server certificate has these options. */
const withLeaf = (wishes: CertificateOptions) => filesOfChain(serverCertificate(wishes), intermediateCA, rootCA);
/** Builds TLS Secret files whose server certificate has this additional X.509 extension. */
const withExtension = (more: Buffer) => withLeaf({ extensions: [subjectAltNames(serviceName), more] });

/** Builds TLS Secret files whose intermediate CA has these options. */
function withIntermediate(wishes: CertificateOptions, ofLeaf: CertificateOptions = {}, top = rootCA) {
  const issuer = buildCA('odd', { issuer: top, ...wishes });
  return filesOfChain(serverCertificate({ issuer, ...ofLeaf }), issuer, top);
}

/** Encodes a text as base64. */
const base64 = (text: string) => Buffer.from(text).toString('base64');
/** The DER bytes of a test certificate. */
const derOf = ({ pem }: BuiltCertificate) => new X509Certificate(pem).raw;
/** Generates an RSA key pair with this many bits. */
const rsa = (modulusLength: number) => generateKeyPairSync('rsa', { modulusLength });
/** A test server certificate with a 2048-bit RSA key. */
const rsaCertificate = serverCertificate({ keys: rsa(2048) });
/** The `EC PARAMETERS` PEM block for P-256, which OpenSSL writes before a key. */
const ecParametersPEM = '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n';
/** The test server certificate's private key as SEC 1 PEM (`EC PRIVATE KEY`). */
const sec1 = leaf.privateKey.export({ type: 'sec1', format: 'pem' });
/** Exports the test server certificate's private key as PEM, encrypted with a passphrase. */
const encryptedKey = (type: 'pkcs8' | 'sec1') =>
  leaf.privateKey.export({ type, format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' });
/** Certificate options for a validity period that ended yesterday. */
const expired = { days: [-9, -1] } as const;
/** An expired root CA for tests. */
const oldRoot = buildCA('old root', expired);
/** A self-signed server certificate for tests. */
const selfSigned = buildCertificate('server', { extensions: [subjectAltNames(serviceName), keyUsage(0x80)] });
/** The DER subject alternative name for the IP address 127.0.0.1. */
const loopbackSAN = der(0x87, [127, 0, 0, 1]);
/** Certificate options for a CA whose name constraints permit only names under `svc`, and loopback addresses. */
const clusterNameConstraints = {
  extensions: [caExtension(), nameConstraints(der(0x82, 'svc'), der(0x87, [127, 0, 0, 0, 255, 0, 0, 0]))],
};
/** Builds TLS Secret files whose server certificate is signed with RSA-PSS and this salt length. */
const withPSS = (saltLength: number) => withIntermediate({ keys: rsaCertificate }, { saltLength });
/** A minimal DER PKCS#7 bundle with the test root CA. */
const pkcs7 = der(0x30, objectIdentifier('1.2.840.113549.1.7.2'), der(0xa0, der(0x30, der(0xa0, derOf(rootCA)))));
/** Encodes bytes as a PEM block with this label. */
const pemBlock = (label: string, bytes: Buffer) =>
  `-----BEGIN ${label}-----\n${bytes.toString('base64')}\n-----END ${label}-----\n`;
/** A test server certificate with two intermediate CAs between it and the root. */
const deepLeaf = serverCertificate({ issuer: secondIntermediateCA });

/**
 * Test cases: user-provided tls.crt, tls.key and ca.crt files, in many encodings and orders, that the operator must
 * accept.
 */
export const acceptedTLSFiles: Readonly<Record<string, ServerFiles<Buffer>>> = {
  'a chain and its root': mapFiles((text) => text),
  'a byte order mark': mapFiles((text) => `\uFEFF${text}`),
  'a byte order mark before each certificate': tlsFiles(
    `\uFEFF${leaf.pem}\uFEFF${intermediateCA.pem}`,
    leaf.key,
    rootCA.pem,
  ),
  'no line break between two certificates': tlsFiles(leaf.pem.trim() + intermediateCA.pem.trim(), leaf.key, rootCA.pem),
  'line breaks of Windows': mapFiles((text) => text.replaceAll('\n', '\r\n')),
  'UTF-16': mapFiles((text) => Buffer.from(`\uFEFF${text}`, 'utf16le')),
  'UTF-16 with the high byte first': mapFiles((text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()),
  'indented lines': mapFiles((text) => text.replaceAll(/^/gm, '    ')),
  'lines that YAML has folded': mapFiles((text) => text.replaceAll('\n', ' ')),
  'line breaks that JSON has escaped': mapFiles((text) => JSON.stringify(text)),
  'text around the blocks': mapFiles((text) => `Bag Attributes\n  friendlyName: größe\n${text}done`),
  'certificate and key in both files': tlsFiles(leaf.key + chain, chain + leaf.key, rootCA.pem),
  'EC PARAMETERS before the key': tlsFiles(chain, ecParametersPEM + sec1, rootCA.pem),
  'binary files': tlsFiles(
    derOf(leaf),
    leaf.privateKey.export({ type: 'pkcs8', format: 'der' }),
    derOf(intermediateCA),
  ),
  'RSA as PKCS#1': tlsFiles(
    rsaCertificate.pem,
    rsaCertificate.privateKey.export({ type: 'pkcs1', format: 'pem' }),
    intermediateCA.pem,
  ),
  'P-384': withLeaf({ keys: ecKeyPair('P-384') }),
  'P-521': withLeaf({ keys: ecKeyPair('P-521') }),
  Ed25519: withLeaf({ keys: generateKeyPairSync('ed25519') }),
  'PSS with a salt as long as the hash': withPSS(32),
  'each certificate twice': tlsFiles(chain + chain, leaf.key, rootCA.pem + rootCA.pem),
  'CAs in another order': tlsFiles(
    deepLeaf.pem + rootCA.pem + intermediateCA.pem + secondIntermediateCA.pem,
    deepLeaf.key,
    rootCA.pem,
  ),
  'the CA that issues in ca.crt': tlsFiles(leaf.pem, leaf.key, intermediateCA.pem),
  'the CA that issues in both files': tlsFiles(chain, leaf.key, intermediateCA.pem),
  'all CAs in ca.crt': tlsFiles(deepLeaf.pem, deepLeaf.key, rootCA.pem + secondIntermediateCA.pem + intermediateCA.pem),
  'no ca.crt': tlsFiles(chain, leaf.key, ''),
  'no ca.crt, and the root in tls.crt': tlsFiles(chain + rootCA.pem, leaf.key, '\n'),
  'a root that an ended root has signed too': tlsFiles(
    chain + buildCA('root', { keys: rootCA, issuer: oldRoot, ...expired }).pem,
    leaf.key,
    oldRoot.pem + rootCA.pem,
  ),
  'a CA that has ended before its renewal': tlsFiles(
    leaf.pem + buildCA('between', { keys: intermediateCA, issuer: rootCA, ...expired }).pem + intermediateCA.pem,
    leaf.key,
    rootCA.pem,
  ),
  'a root that has signed itself with SHA-1': withIntermediate({}, {}, buildCA('sha1', { hash: 'sha1' })),
  'a certificate that has signed itself': tlsFiles(selfSigned.pem, selfSigned.key, selfSigned.pem),
  'names within the constraints of the CA': withIntermediate(clusterNameConstraints, {
    extensions: [subjectAltNames(serviceName, loopbackSAN)],
  }),
};

/**
 * Test cases: unusable TLS Secret files, each with a part of the expected message. As they are, they fail in etcd, in
 * etcdctl or in the operator.
 */
export const refusedTLSFiles: Readonly<Record<string, readonly [ServerFiles<Buffer>, string]>> = {
  'the CA first': [tlsFiles(intermediateCA.pem + leaf.pem, leaf.key, rootCA.pem), 'wrong order'],
  'tls.crt as base64 twice': [tlsFiles(base64(chain), leaf.key, rootCA.pem), 'tls.crt is encoded as base64 twice'],
  'tls.key as base64 twice': [tlsFiles(chain, base64(leaf.key), rootCA.pem), 'tls.key is encoded as base64 twice'],
  'ca.crt as base64 twice': [tlsFiles(chain, leaf.key, base64(rootCA.pem)), 'ca.crt is encoded as base64 twice'],
  'a passphrase': [tlsFiles(chain, encryptedKey('pkcs8'), rootCA.pem), 'passphrase'],
  'a passphrase in the old form': [tlsFiles(chain, encryptedKey('sec1'), rootCA.pem), 'passphrase'],
  'another key': [tlsFiles(chain, rootCA.key, rootCA.pem), 'key of another certificate'],
  'no key': [tlsFiles(chain, '', rootCA.pem), 'tls.key is missing'],
  'swapped files': [tlsFiles(leaf.key, chain, rootCA.pem), 'but a block PRIVATE KEY'],
  'a chain that is cut off': [tlsFiles(chain.slice(0, -99), leaf.key, rootCA.pem), 'cut off'],
  'a key that is cut off': [tlsFiles(chain, leaf.key.slice(0, -50), rootCA.pem), 'cut off'],
  'a damaged EC key': [tlsFiles(chain, damagedECKey(leaf), rootCA.pem), 'tls.key has a key that is damaged'],
  'no CA at all': [tlsFiles(leaf.pem, leaf.key, ''), 'ca.crt has no CA'],
  'a missing link': [tlsFiles(leaf.pem, leaf.key, rootCA.pem), 'Add the CA "CN=between"'],
  'another root of the same name': [tlsFiles(chain, leaf.key, buildCA('root').pem), 'lacks the CA'],
  'a name only in the subject': [
    withLeaf({ subject: commonName(serviceName), extensions: [subjectAltNames('a')] }),
    'the name',
  ],
  'a wildcard for a part of a name': [withLeaf({ extensions: [subjectAltNames('shop-*.prod.svc')] }), 'the name'],
  'a name that is not ASCII': [withLeaf({ extensions: [subjectAltNames(serviceName, 'bücher.example')] }), 'malformed'],
  'a certificate that has ended': [withLeaf(expired), 'tls.crt has expired'],
  'a CA that has ended': [withIntermediate(expired), '"CN=odd" has expired'],
  'a CA that begins tomorrow': [withIntermediate({ days: [1, 9] }), '"CN=odd" is not valid before'],
  'a root that has ended': [withIntermediate({}, {}, oldRoot), '"CN=old root" has expired'],
  secp256k1: [withLeaf({ keys: ecKeyPair('secp256k1') }), 'curve'],
  'a CA with a curve of Brainpool': [withIntermediate({ keys: ecKeyPair('brainpoolP256r1') }), 'curve'],
  'a curve that is given by its numbers': [
    withLeaf({ keys: generateKeyPairSync('ec', { namedCurve: 'P-256', paramEncoding: 'explicit' }) }),
    'curve',
  ],
  'P-224': [withLeaf({ keys: ecKeyPair('P-224') }), 'secp224r1'],
  Ed448: [withLeaf({ keys: generateKeyPairSync('ed448') }), 'ed448'],
  'RSA with 1024 bits': [withLeaf({ keys: rsa(1024) }), '1024 bits'],
  'RSA with a large exponent': [
    withLeaf({ keys: generateKeyPairSync('rsa', { modulusLength: 2048, publicExponent: 2 ** 32 - 1 }) }),
    'exponent',
  ],
  'a key only for PSS': [withLeaf({ keys: generateKeyPairSync('rsa-pss', { modulusLength: 2048 }) }), 'rsa-pss'],
  'SHA-1': [withLeaf({ hash: 'sha1' }), 'SHA-1'],
  'PSS with a longer salt': [withPSS(94), 'RSA-PSS'],
  'PSS with a shorter salt': [withPSS(21), 'RSA-PSS'],
  'constraints for directory names': [
    withIntermediate({ extensions: [caExtension(), nameConstraints(der(0xa4, commonName('server')))] }),
    'directory names',
  ],
  'PKCS#7': [tlsFiles(chain, leaf.key, pemBlock('PKCS7', pkcs7)), 'openssl pkcs7'],
  'binary PKCS#7': [tlsFiles(chain, leaf.key, pkcs7), 'openssl pkcs7'],
  'PKCS#7 as Windows labels it': [tlsFiles(chain, leaf.key, pemBlock('CERTIFICATE', pkcs7)), 'openssl pkcs7'],
  'a keystore of Java': [tlsFiles(chain, leaf.key, Buffer.from('feedfeed00000002', 'hex')), 'keytool'],
  'a negative serial number': [withLeaf({ serial: [0x90, 1] }), 'negative serial'],
  'an underscore in a printable name': [withLeaf({ subject: commonName('a_b', 0x13) }), 'forbidden character'],
  'an extension twice': [withExtension(subjectAltNames(serviceName)), 'twice'],
  'an unknown critical extension': [withExtension(extension('1.2.3.4', der(0x05), true)), '1.2.3.4'],
  'a critical key identifier': [withExtension(extension('2.5.29.14', der(0x04, [1]), true)), 'must not be critical'],
  'only for clients': [withExtension(onlyForClients), 'not for servers'],
  'only for signing lists': [withExtension(keyUsage(0x02)), 'digital signature'],
  'a CA only for clients': [
    withIntermediate({ extensions: [caExtension(), onlyForClients] }),
    '"CN=odd" is not for servers',
  ],
  'an issuer that is no CA': [withIntermediate({ extensions: [subjectAltNames('odd')] }), 'is no CA'],
  'a CA that cannot sign certificates': [
    withIntermediate({ extensions: [caExtension(), keyUsage(0x80)] }),
    'cert sign',
  ],
  'a root that allows no CA below it': [
    withIntermediate({}, {}, buildCA('flat', { extensions: [caExtension(0)] })),
    'path',
  ],
  'the name of the issuer in another encoding': [withLeaf({ issuerName: commonName('between', 0x13) }), 'encoding'],
  'a name outside of the constraints': [
    withIntermediate(clusterNameConstraints, { extensions: [subjectAltNames(serviceName, 'localhost')] }),
    'does not allow localhost',
  ],
  'an address outside of the constraints': [
    withIntermediate(clusterNameConstraints, { extensions: [subjectAltNames(serviceName, der(0x87, [10, 0, 0, 1]))] }),
    'does not allow an address',
  ],
};
