// What the operator writes of the files of another issuer, and what it refuses.
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { parseDER, oidOf } from '../../../src/pki/der.ts';
import { pemAsGiven } from '../../../src/pki/files.ts';
import { readGoCompatibleCertificates, readServerFiles, type ServerFiles } from '../../../src/pki/server-files.ts';
import { der, objectIdentifier } from '../../support/builders/any-certificate.ts';
import { intermediateCA, rootCA, serverCertificate, serviceName } from '../../support/builders/company-pki.ts';
import { acceptedTLSFiles, tlsFiles, refusedTLSFiles } from '../../support/builders/user-tls-files.ts';

const read = (given: ServerFiles<Buffer>, known = '') =>
  readServerFiles(given, { now: Date.now(), names: [serviceName], known });

const blocks = (label: string) =>
  expect.stringMatching(`^(-----BEGIN ${label}-----\n([A-Za-z0-9+/=]{1,64}\n)+-----END ${label}-----\n)+$`);
const plain = { 'tls.crt': blocks('CERTIFICATE'), 'tls.key': blocks('PRIVATE KEY'), 'ca.crt': blocks('CERTIFICATE') };

test.each(Object.entries(acceptedTLSFiles))('%s becomes plain PEM', (_, given) => {
  expect(read(given)).toEqual({ found: plain });
});

test.each(Object.entries(refusedTLSFiles))('%s is refused with its cause', (_, [given, cause]) => {
  expect(read(given)).toEqual({ why: expect.stringContaining(cause) });
  expect(read(given)).toEqual({ why: expect.stringMatching(/^.{1,150}$/) });
});

const leaf = serverCertificate();
const chain = leaf.pem + intermediateCA.pem;

test('members show the CAs between, wherever they were given', () => {
  expect(read(tlsFiles(leaf.pem, leaf.key, rootCA.pem + intermediateCA.pem))).toMatchObject({
    found: { 'tls.crt': chain },
  });
});

test('without ca.crt, clients trust the root that they know, or else the highest CA', () => {
  expect(read(tlsFiles(chain, leaf.key, ''), rootCA.pem)).toMatchObject({ found: { 'ca.crt': rootCA.pem } });
  expect(read(tlsFiles(chain, leaf.key, ''))).toMatchObject({ found: { 'ca.crt': intermediateCA.pem } });
});

test('no public root is refused', () => {
  expect(readGoCompatibleCertificates(Buffer.from(rootCertificates.join('\n')))).toHaveProperty('found');
});

test('CAs keep their text if Go reads it', () => {
  const written = (text: string) => pemAsGiven([new X509Certificate(rootCA.pem)], Buffer.from(text));
  const windows = rootCA.pem.replaceAll('\n', '\r\n');
  expect(written(`\uFEFF${windows}`)).toBe(`${windows.trim()}\n`);
  expect(written(rootCA.pem.replaceAll(/^/gm, '  '))).toBe(rootCA.pem);
});

test('each changed byte gives plain PEM or a cause', async () => {
  const { raw } = new X509Certificate(leaf.pem);
  const property = fc.property(fc.nat(), fc.nat(255), (offset, byte) => {
    const changed = (bytes: Buffer) => Buffer.from(bytes.with(offset % bytes.length, byte));
    const given = [
      tlsFiles(changed(raw), leaf.key, intermediateCA.pem),
      tlsFiles(leaf.pem, leaf.key, changed(new X509Certificate(intermediateCA.pem).raw)),
      tlsFiles(changed(Buffer.from(chain)), leaf.key, rootCA.pem),
      tlsFiles(chain, changed(Buffer.from(leaf.key)), rootCA.pem),
    ];
    for (const result of given.map((each) => read(each)))
      expect(result).toEqual('why' in result ? { why: expect.stringMatching(/^.+$/) } : { found: plain });
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});

test('DER is read as it was written, and not if it is cut off', async () => {
  const anyContent = fc.tuple(fc.nat(600), fc.nat(255)).map(([length, byte]) => Buffer.alloc(length, byte));
  const anyElements = fc.array(fc.record({ tag: fc.nat(30), content: anyContent }), { minLength: 1, maxLength: 4 });
  const anyOID = fc.tuple(fc.nat(2), fc.nat(39), fc.nat(200), fc.nat(1_000_000)).map((arcs) => arcs.join('.'));
  const property = fc.property(anyElements, anyOID, (elements, dotted) => {
    const bytes = Buffer.concat(elements.map(({ tag, content }) => der(tag, content)));
    expect(parseDER(bytes)).toEqual(elements);
    expect(parseDER(bytes.subarray(0, -1))).toEqual([]);
    expect(oidOf(parseDER(objectIdentifier(dotted))[0])).toBe(dotted);
  });
  await fc.assert(property, { seed: 2, numRuns: 300 });
});
