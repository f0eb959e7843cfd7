// Which requests go through a proxy. Nothing is sent here.
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { proxyFor } from '../../../src/stores/proxy.ts';

const proxies = { HTTPS_PROXY: 'http://secure:3128', HTTP_PROXY: 'http://plain:3128' };

const isDirect = (url: string, NO_PROXY: string): boolean =>
  proxyFor(new URL(url), { ...proxies, NO_PROXY }) === undefined;

test.each<[string, Record<string, string>, string | undefined]>([
  ['https://store.test', proxies, 'http://secure:3128/'],
  ['http://store.test', proxies, 'http://plain:3128/'],
  ['https://store.test', { HTTP_PROXY: 'http://plain' }, undefined],
  ['https://store.test', { HTTPS_PROXY: '', https_proxy: 'https://lower\n' }, 'https://lower/'],
  ['https://store.test', { HTTPS_PROXY: 'proxy:3128' }, 'http://proxy:3128/'],
  ['https://store.test', { HTTPS_PROXY: 'http://me:100%@proxy' }, 'http://me:100%25@proxy/'],
  ['https://store.test', { HTTPS_PROXY: 'http://me:a@b@proxy' }, 'http://me:a%40b@proxy/'],
  ['https://store.test', { ...proxies, no_proxy: 'store.test' }, undefined],
  ['https://store.test', { HTTPS_PROXY: 'socks5://proxy', NO_PROXY: '*' }, undefined],
])('%s with %j goes through %s', (url, environment, proxy) => {
  expect(proxyFor(new URL(url), environment)?.href).toBe(proxy);
});

test.each(['socks5://me:hidden@proxy', 'http://me:hidden#1@proxy', 'http://me:12/hidden@proxy'])(
  '%s is refused, and not shown',
  (HTTPS_PROXY) => {
    expect(() => proxyFor(new URL('https://store.test'), { HTTPS_PROXY })).toThrow(/^HTTPS_PROXY(?!.*hidden)/);
  },
);

test.each<[string, string, boolean]>([
  ['https://store.test', '', false],
  ['https://store.test', ',.,', false],
  ['https://store.test', 'a, STORE.test ,b', true],
  ['https://store.test', 'a store.test', true],
  ['https://bucket.store.test', 'store.test', true],
  ['https://bucket.store.test', '*.store.test', true],
  ['https://minio.backups.svc.', '.svc', true],
  ['https://bookstore.test', 'store.test', false],
  ['https://store.test', 'store.test:443', true],
  ['https://store.test:9000', 'store.test:443', false],
  ['https://10.1.2.3', '10.0.0.0/8', true],
  ['https://11.1.2.3', '10.0.0.0/8', false],
  ['https://10.1.2.3', '2.3,10.0.0.0/33,10.0.0.0/', false],
  ['https://10.1.2.3:9000', '10.1.2.3:9000', true],
  ['https://[fd12::1]', 'fd12::/16', true],
  ['https://[fd12::1]', 'fd12:0::1', true],
  ['https://[fd12::1]:9000', '[fd12::1]:9000', true],
  ['http://169.254.169.254', '', true],
  ['http://[fd00:ec2::23]', '', true],
  ['http://metadata.google.internal.', '', true],
])('%s with NO_PROXY "%s" is direct: %s', (url, exceptions, expected) => {
  expect(isDirect(url, exceptions)).toBe(expected);
});

describe('for any input', () => {
  const runs = { seed: 1, numRuns: 500 };
  const textOf = (characters: string) =>
    fc.string({ unit: fc.constantFrom(...Array.from(characters)), maxLength: 32, size: 'max' });

  test('a range has exactly the addresses that begin with its bits', async () => {
    const anyHost = fc.uint8Array({ minLength: 3, maxLength: 3 });
    const anyPrefixLength = fc.integer({ min: 8, max: 32 });
    const anyBit = fc.integer({ min: 8, max: 31 });
    const property = fc.property(anyHost, anyPrefixLength, anyBit, (host, bits, flipped) => {
      const first = Buffer.from([10, ...host]);
      const address = Buffer.alloc(4);
      address.writeUInt32BE(first.readUInt32BE() ^ (1 << (31 - flipped)));
      expect(isDirect(`https://${address.join('.')}`, `${first.join('.')}/${bits}`)).toBe(flipped >= bits);
    });
    await fc.assert(property, runs);
  });

  test('rubbish in NO_PROXY neither hides an entry nor counts as one', async () => {
    const property = fc.property(textOf('129f.:/[]%, -'), (rubbish) => {
      const answers = ['store.test', '10.3.4.5', '[fd12::3]'].flatMap((host) => [
        isDirect(`https://${host}`, `${rubbish},${host}`),
        !isDirect('https://other.test', rubbish),
      ]);
      expect(answers).not.toContain(false);
    });
    await fc.assert(property, runs);
  });

  test('an encoded password arrives as it was', async () => {
    const property = fc.property(textOf('a1%@:/#? ä\\'), (password) => {
      const HTTPS_PROXY = `http://me:${encodeURIComponent(password)}@proxy`;
      const proxy = proxyFor(new URL('https://store.test'), { HTTPS_PROXY });
      expect([proxy?.host, decodeURIComponent(proxy?.password ?? '')]).toEqual(['proxy', password]);
    });
    await fc.assert(property, runs);
  });
});
