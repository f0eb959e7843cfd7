// What the operator writes of the files of another issuer, and what it refuses.
import { expect, test } from '@jest/globals';
import { X509Certificate } from 'node:crypto';
import { rootCertificates } from 'node:tls';
import { elementsIn, identifierOf } from '../../../src/pki/der.ts';
import { pemAsGiven } from '../../../src/pki/files.ts';
import { readReadable, readServerFiles, type ServerFiles } from '../../../src/pki/server-files.ts';
import { der, identifier } from '../../support/builders/any-certificate.ts';
import { between, root, server, service } from '../../support/builders/company.ts';
import { accepted, files, refused } from '../../support/builders/given-files.ts';

const read = (given: ServerFiles<Buffer>, known = '') =>
  readServerFiles(given, { now: Date.now(), names: [service], known });

const blocks = (label: string) =>
  expect.stringMatching(`^(-----BEGIN ${label}-----\n([A-Za-z0-9+/=]{1,64}\n)+-----END ${label}-----\n)+$`);
const plain = { 'tls.crt': blocks('CERTIFICATE'), 'tls.key': blocks('PRIVATE KEY'), 'ca.crt': blocks('CERTIFICATE') };

test.each(Object.entries(accepted))('%s becomes plain PEM', (_, given) => {
  expect(read(given)).toEqual({ found: plain });
});

test.each(Object.entries(refused))('%s is refused with its cause', (_, [given, cause]) => {
  expect(read(given)).toEqual({ why: expect.stringContaining(cause) });
  expect(read(given)).toEqual({ why: expect.stringMatching(/^.{1,150}$/) });
});

const leaf = server();
const chain = leaf.pem + between.pem;

test('members show the CAs between, wherever they were given', () => {
  expect(read(files(leaf.pem, leaf.key, root.pem + between.pem))).toMatchObject({ found: { 'tls.crt': chain } });
});

test('without ca.crt, clients trust the root that they know, or else the highest CA', () => {
  expect(read(files(chain, leaf.key, ''), root.pem)).toMatchObject({ found: { 'ca.crt': root.pem } });
  expect(read(files(chain, leaf.key, ''))).toMatchObject({ found: { 'ca.crt': between.pem } });
});

test('no public root is refused', () => {
  expect(readReadable(Buffer.from(rootCertificates.join('\n')))).toHaveProperty('found');
});

test('CAs keep their text if Go reads it', () => {
  const written = (text: string) => pemAsGiven([new X509Certificate(root.pem)], Buffer.from(text));
  const windows = root.pem.replaceAll('\n', '\r\n');
  expect(written(`\uFEFF${windows}`)).toBe(`${windows.trim()}\n`);
  expect(written(root.pem.replaceAll(/^/gm, '  '))).toBe(root.pem);
});

/** The same numbers in each run. */
function numbers(seed: number): (below: number) => number {
  let state = seed;
  return (below) => (state = (state * 48_271) % 2_147_483_647) % below;
}

test('each changed byte gives plain PEM or a cause', () => {
  const next = numbers(1);
  const changed = (bytes: Buffer) => Buffer.from(bytes.with(next(bytes.length), next(256)));
  const { raw } = new X509Certificate(leaf.pem);
  for (let n = 0; n < 300; n += 1) {
    const given = [
      files(changed(raw), leaf.key, between.pem),
      files(leaf.pem, leaf.key, changed(new X509Certificate(between.pem).raw)),
      files(changed(Buffer.from(chain)), leaf.key, root.pem),
      files(chain, changed(Buffer.from(leaf.key)), root.pem),
    ];
    for (const result of given.map((each) => read(each)))
      expect(result).toEqual('why' in result ? { why: expect.stringMatching(/^.+$/) } : { found: plain });
  }
});

test('DER is read as it was written, and not if it is cut off', () => {
  const next = numbers(2);
  for (let n = 0; n < 300; n += 1) {
    const elements = Array.from({ length: 1 + next(4) }, () => ({
      tag: next(31),
      content: Buffer.alloc(next(600), n),
    }));
    const bytes = Buffer.concat(elements.map(({ tag, content }) => der(tag, content)));
    expect(elementsIn(bytes)).toEqual(elements);
    expect(elementsIn(bytes.subarray(0, -1))).toEqual([]);
    const dotted = [next(3), next(40), next(200), next(1_000_000)].join('.');
    expect(identifierOf(elementsIn(identifier(dotted))[0])).toBe(dotted);
  }
});
