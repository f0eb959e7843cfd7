// Certificates as OpenSSL sees them: Node's TLS is OpenSSL. The contract tests show that every version of etcd accepts
// them.
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type PeerCertificate } from 'node:tls';
import { beforeAll, describe, expect, test } from '@jest/globals';
import {
  keyMatchesCertificate,
  splitPEMCertificates,
  certificateFacts,
  parseCertificateBundle,
  type KeyPair,
} from '../../../src/pki/certificate.ts';
import { issueAuthority, issueLeaf } from '../../../src/pki/issue.ts';

const now = Date.now();
const hour = 3_600_000;
const lifetime = { startsAt: now - hour, endsAt: now + 24 * hour };

let authority: KeyPair;
let server: KeyPair;
let client: KeyPair;

beforeAll(async () => {
  authority = await issueAuthority('etcd CA 1', lifetime);
  const names = ['b.example', '*.a.example', '10.0.0.1', '::1', 'localhost'];
  server = await issueLeaf(authority, { commonName: 'server', names, ...lifetime });
  client = await issueLeaf(authority, { commonName: 'root', names: [], ...lifetime });
});

test('a CA issues leaf certificates and nothing else', () => {
  const ca = new X509Certificate(authority.certificate);
  const leaf = new X509Certificate(server.certificate);
  expect([ca.ca, leaf.ca]).toEqual([true, false]);
  expect(leaf.checkIssued(ca) && leaf.verify(ca.publicKey)).toBe(true);
  expect(keyMatchesCertificate(server) && keyMatchesCertificate(authority)).toBe(true);
  expect(keyMatchesCertificate({ ...server, key: client.key })).toBe(false);
  expect(keyMatchesCertificate({ ...server, key: 'no key' })).toBe(false);
});

test('a certificate never outlives its CA', async () => {
  const long = await issueLeaf(authority, { commonName: 'x', names: [], startsAt: now, endsAt: now + 999 * hour });
  expect(certificateFacts(long.certificate)?.endsAt).toBe(certificateFacts(authority.certificate)?.endsAt);
});

test('the facts have names, times and issuer', () => {
  expect(certificateFacts(server.certificate)).toEqual({
    digest: expect.stringMatching(/^[0-9a-f]{64}$/),
    subject: 'CN=server',
    issuer: 'CN=etcd CA 1',
    names: ['*.a.example', '10.0.0.1', '::1', 'b.example', 'localhost'],
    startsAt: Math.floor(lifetime.startsAt / 1000) * 1000,
    endsAt: Math.floor(lifetime.endsAt / 1000) * 1000,
  });
});

test('a bundle can have comments and broken parts', () => {
  const broken = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  const bundle = `# ours\n${authority.certificate}${broken}${server.certificate}`;
  expect(parseCertificateBundle(bundle).map(({ subject }) => subject)).toEqual(['CN=etcd CA 1', 'CN=server']);
  expect(splitPEMCertificates(bundle)[0]).toBe(authority.certificate);
  expect(certificateFacts('nothing')).toBeUndefined();
});

describe('in a TLS connection where both sides show a certificate', () => {
  test('server and client accept each other', async () => {
    expect(await subjectSeenBy(server, client)).toBe('root');
  });

  test('a server certificate works for a client too, as in the JSON gateway', async () => {
    expect(await subjectSeenBy(server, server)).toBe('server');
  });

  test('a client certificate does not work for a server', async () => {
    await expect(subjectSeenBy(client, client)).rejects.toThrow(/purpose/);
  });
});

/** The common name of the client, as the server sees it. */
async function subjectSeenBy(own: KeyPair, other: KeyPair): Promise<string> {
  const ca = authority.certificate;
  const listener = createServer({
    cert: own.certificate,
    key: own.key,
    ca,
    requestCert: true,
    rejectUnauthorized: true,
  });
  listener.listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const address = listener.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  const { port } = address;
  const accepted = Promise.withResolvers<PeerCertificate>();
  listener.on('secureConnection', (socket) => accepted.resolve(socket.getPeerCertificate()));
  const socket = connect({
    port,
    host: '127.0.0.1',
    servername: 'x.a.example',
    ca,
    cert: other.certificate,
    key: other.key,
  });
  try {
    await once(socket, 'secureConnect');
    return String((await accepted.promise).subject.CN);
  } finally {
    socket.destroy();
    listener.close();
  }
}
