// tls.crt, tls.key and ca.crt as people and their tools make them. A unit test and real etcd check the same cases.
import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import type { ServerFiles } from '../../../src/pki/server-files.ts';
import {
  commonName,
  curve,
  der,
  extension,
  identifier,
  isCA,
  keyUsage,
  make,
  named,
  onlyForClients,
  permits,
  type Made,
  type Wishes,
} from './any-certificate.ts';
import { authority, between, root, server, service } from './company.ts';

const lower = authority('lower', { issuer: between });
const leaf = server();

type File = string | Buffer;

export const files = (certificate: File, key: File, authorities: File): ServerFiles<Buffer> => {
  const bytes = (file: File) => (typeof file === 'string' ? Buffer.from(file) : file);
  return { 'tls.crt': bytes(certificate), 'tls.key': bytes(key), 'ca.crt': bytes(authorities) };
};

const chain = leaf.pem + between.pem;
const each = (change: (text: string) => File) => files(change(chain), change(leaf.key), change(root.pem));
const of = ({ pem, key }: Made, ...above: readonly Made[]) =>
  files([pem, ...above.slice(0, -1).map((ca) => ca.pem)].join(''), key, above.at(-1)?.pem ?? '');
const withLeaf = (wishes: Wishes) => of(server(wishes), between, root);
const withExtension = (more: Buffer) => withLeaf({ extensions: [named(service), more] });

function withBetween(wishes: Wishes, ofLeaf: Wishes = {}, top = root) {
  const issuer = authority('odd', { issuer: top, ...wishes });
  return of(server({ issuer, ...ofLeaf }), issuer, top);
}

const base64 = (text: string) => Buffer.from(text).toString('base64');
const binary = ({ pem }: Made) => new X509Certificate(pem).raw;
const rsa = (modulusLength: number) => generateKeyPairSync('rsa', { modulusLength });
const ofRSA = server({ keys: rsa(2048) });
const parameters = '-----BEGIN EC PARAMETERS-----\nBggqhkjOPQMBBw==\n-----END EC PARAMETERS-----\n';
const sec1 = leaf.privateKey.export({ type: 'sec1', format: 'pem' }).toString();
const locked = (type: 'pkcs8' | 'sec1') =>
  leaf.privateKey.export({ type, format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' });
const ended = { days: [-9, -1] } as const;
const oldRoot = authority('old root', ended);
const alone = make('server', { extensions: [named(service), keyUsage(0x80)] });
const loopback = der(0x87, [127, 0, 0, 1]);
const inCluster = { extensions: [isCA(), permits(der(0x82, 'svc'), der(0x87, [127, 0, 0, 0, 255, 0, 0, 0]))] };
const withPSS = (saltLength: number) => withBetween({ keys: ofRSA }, { saltLength });
const pkcs7 = der(0x30, identifier('1.2.840.113549.1.7.2'), der(0xa0, der(0x30, der(0xa0, binary(root)))));
const block = (label: string, bytes: Buffer) =>
  `-----BEGIN ${label}-----\n${bytes.toString('base64')}\n-----END ${label}-----\n`;
const deep = server({ issuer: lower });

export const accepted: Readonly<Record<string, ServerFiles<Buffer>>> = {
  'a chain and its root': each((text) => text),
  'a byte order mark': each((text) => `\uFEFF${text}`),
  'a byte order mark before each certificate': files(`\uFEFF${leaf.pem}\uFEFF${between.pem}`, leaf.key, root.pem),
  'no line break between two certificates': files(leaf.pem.trim() + between.pem.trim(), leaf.key, root.pem),
  'line breaks of Windows': each((text) => text.replaceAll('\n', '\r\n')),
  'UTF-16': each((text) => Buffer.from(`\uFEFF${text}`, 'utf16le')),
  'UTF-16 with the high byte first': each((text) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16()),
  'indented lines': each((text) => text.replaceAll(/^/gm, '    ')),
  'lines that YAML has folded': each((text) => text.replaceAll('\n', ' ')),
  'line breaks that JSON has escaped': each((text) => JSON.stringify(text)),
  'text around the blocks': each((text) => `Bag Attributes\n  friendlyName: größe\n${text}done`),
  'certificate and key in both files': files(leaf.key + chain, chain + leaf.key, root.pem),
  'EC PARAMETERS before the key': files(chain, parameters + sec1, root.pem),
  'binary files': files(binary(leaf), leaf.privateKey.export({ type: 'pkcs8', format: 'der' }), binary(between)),
  'RSA as PKCS#1': files(ofRSA.pem, ofRSA.privateKey.export({ type: 'pkcs1', format: 'pem' }), between.pem),
  'P-384': withLeaf({ keys: curve('P-384') }),
  'P-521': withLeaf({ keys: curve('P-521') }),
  Ed25519: withLeaf({ keys: generateKeyPairSync('ed25519') }),
  'PSS with a salt as long as the hash': withPSS(32),
  'each certificate twice': files(chain + chain, leaf.key, root.pem + root.pem),
  'CAs in another order': files(deep.pem + root.pem + between.pem + lower.pem, deep.key, root.pem),
  'the CA that issues in ca.crt': files(leaf.pem, leaf.key, between.pem),
  'the CA that issues in both files': files(chain, leaf.key, between.pem),
  'all CAs in ca.crt': files(deep.pem, deep.key, root.pem + lower.pem + between.pem),
  'no ca.crt': files(chain, leaf.key, ''),
  'no ca.crt, and the root in tls.crt': files(chain + root.pem, leaf.key, '\n'),
  'a root that an ended root has signed too': files(
    chain + authority('root', { keys: root, issuer: oldRoot, ...ended }).pem,
    leaf.key,
    oldRoot.pem + root.pem,
  ),
  'a CA that has ended before its renewal': files(
    leaf.pem + authority('between', { keys: between, issuer: root, ...ended }).pem + between.pem,
    leaf.key,
    root.pem,
  ),
  'a root that has signed itself with SHA-1': withBetween({}, {}, authority('sha1', { hash: 'sha1' })),
  'a certificate that has signed itself': files(alone.pem, alone.key, alone.pem),
  'names within the constraints of the CA': withBetween(inCluster, { extensions: [named(service, loopback)] }),
};

/** Unusable files, each with a part of the expected message. As they are, they fail in etcd, in etcdctl or in the operator. */
export const refused: Readonly<Record<string, readonly [ServerFiles<Buffer>, string]>> = {
  'the CA first': [files(between.pem + leaf.pem, leaf.key, root.pem), 'wrong order'],
  'tls.crt as base64 twice': [files(base64(chain), leaf.key, root.pem), 'tls.crt is encoded as base64 twice'],
  'tls.key as base64 twice': [files(chain, base64(leaf.key), root.pem), 'tls.key is encoded as base64 twice'],
  'ca.crt as base64 twice': [files(chain, leaf.key, base64(root.pem)), 'ca.crt is encoded as base64 twice'],
  'a passphrase': [files(chain, locked('pkcs8'), root.pem), 'passphrase'],
  'a passphrase in the old form': [files(chain, locked('sec1'), root.pem), 'passphrase'],
  'another key': [files(chain, root.key, root.pem), 'key of another certificate'],
  'no key': [files(chain, '', root.pem), 'tls.key is missing'],
  'swapped files': [files(leaf.key, chain, root.pem), 'but a block PRIVATE KEY'],
  'a chain that is cut off': [files(chain.slice(0, -99), leaf.key, root.pem), 'cut off'],
  'a key that is cut off': [files(chain, leaf.key.slice(0, -50), root.pem), 'cut off'],
  'no CA at all': [files(leaf.pem, leaf.key, ''), 'ca.crt has no CA'],
  'a missing link': [files(leaf.pem, leaf.key, root.pem), 'Add the CA "CN=between"'],
  'another root of the same name': [files(chain, leaf.key, authority('root').pem), 'lacks the CA'],
  'a name only in the subject': [withLeaf({ subject: commonName(service), extensions: [named('a')] }), 'the name'],
  'a wildcard for a part of a name': [withLeaf({ extensions: [named('shop-*.prod.svc')] }), 'the name'],
  'a name that is not ASCII': [withLeaf({ extensions: [named(service, 'bücher.example')] }), 'malformed'],
  'a certificate that has ended': [withLeaf(ended), 'tls.crt has ended'],
  'a CA that has ended': [withBetween(ended), '"CN=odd" has ended'],
  'a CA that begins tomorrow': [withBetween({ days: [1, 9] }), '"CN=odd" is not valid before'],
  'a root that has ended': [withBetween({}, {}, oldRoot), '"CN=old root" has ended'],
  secp256k1: [withLeaf({ keys: curve('secp256k1') }), 'curve'],
  'a CA with a curve of Brainpool': [withBetween({ keys: curve('brainpoolP256r1') }), 'curve'],
  'a curve that is given by its numbers': [
    withLeaf({ keys: generateKeyPairSync('ec', { namedCurve: 'P-256', paramEncoding: 'explicit' }) }),
    'curve',
  ],
  'P-224': [withLeaf({ keys: curve('P-224') }), 'secp224r1'],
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
    withBetween({ extensions: [isCA(), permits(der(0xa4, commonName('server')))] }),
    'directory names',
  ],
  'PKCS#7': [files(chain, leaf.key, block('PKCS7', pkcs7)), 'openssl pkcs7'],
  'binary PKCS#7': [files(chain, leaf.key, pkcs7), 'openssl pkcs7'],
  'PKCS#7 as Windows labels it': [files(chain, leaf.key, block('CERTIFICATE', pkcs7)), 'openssl pkcs7'],
  'a keystore of Java': [files(chain, leaf.key, Buffer.from('feedfeed00000002', 'hex')), 'keytool'],
  'a negative serial number': [withLeaf({ serial: [0x90, 1] }), 'negative serial'],
  'an underscore in a printable name': [withLeaf({ subject: commonName('a_b', 0x13) }), 'forbidden character'],
  'an extension twice': [withExtension(named(service)), 'twice'],
  'an unknown critical extension': [withExtension(extension('1.2.3.4', der(0x05), true)), '1.2.3.4'],
  'a critical key identifier': [withExtension(extension('2.5.29.14', der(0x04, [1]), true)), 'must not be critical'],
  'only for clients': [withExtension(onlyForClients), 'not for servers'],
  'only for signing lists': [withExtension(keyUsage(0x02)), 'digital signature'],
  'a CA only for clients': [withBetween({ extensions: [isCA(), onlyForClients] }), '"CN=odd" is not for servers'],
  'an issuer that is no CA': [withBetween({ extensions: [named('odd')] }), 'is no CA'],
  'a CA that cannot sign certificates': [withBetween({ extensions: [isCA(), keyUsage(0x80)] }), 'cert sign'],
  'a root that allows no CA below it': [withBetween({}, {}, authority('flat', { extensions: [isCA(0)] })), 'path'],
  'the name of the issuer in another encoding': [withLeaf({ issuerName: commonName('between', 0x13) }), 'encoding'],
  'a name outside of the constraints': [
    withBetween(inCluster, { extensions: [named(service, 'localhost')] }),
    'does not allow localhost',
  ],
  'an address outside of the constraints': [
    withBetween(inCluster, { extensions: [named(service, der(0x87, [10, 0, 0, 1]))] }),
    'does not allow an address',
  ],
};
