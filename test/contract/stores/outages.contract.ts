// What a store and the way to it can do to the agent: one suite for every kind that has a server. The faults come from
// a proxy in front of it.
import { afterAll, beforeAll, beforeEach, describe, expect, test } from '@jest/globals';
import type { RetryPolicy } from '../../../src/stores/retry.ts';
import type { Store } from '../../../src/stores/store.ts';
import { anyRequest, nthRequests, faultTimes } from '../../support/environments/faulty-proxy.ts';
import type { Tampering, Fault, FaultyProxy, RequestMatcher } from '../../support/environments/faulty-proxy.ts';
import {
  bytesOf,
  digest,
  storeErrorWith,
  bytesPerMegabyte,
  bodyOfSize,
  textOf,
} from '../../support/builders/store-bodies.ts';
import { openStoreWith, shortTimeouts, type StoreTestEnv } from '../../support/environments/store.ts';

/** The destination leads through the proxy. */
export interface FaultyTestEnv extends StoreTestEnv {
  readonly proxy: FaultyProxy;
  /** The request has a part of a large object. */
  readonly isPart: RequestMatcher;
  /** The request makes an object appear. */
  readonly isLast: RequestMatcher;
  /** The request asks for the content of an object. */
  readonly isDownload: RequestMatcher;
}

const size = 20 * bytesPerMegabyte;
const unavailable: Fault = { status: 503, headers: { 'content-type': 'text/html' }, body: '<html>Later<br></html>' };

/** For faults that end. A silence that a busy machine causes only costs another try. */
const bridging: RetryPolicy = { ...shortTimeouts, outageMs: 30_000, silenceMs: 1_000 };
/** For faults that stay. */
const hasty: RetryPolicy = { ...shortTimeouts, outageMs: 200, silenceMs: 100 };

export function outagesContract(name: string, prepare: () => Promise<FaultyTestEnv>): void {
  describe(`outages, ${name}`, () => {
    let env: FaultyTestEnv;
    let proxy: FaultyProxy;
    let store: Store;
    let whole: string;
    let count = 0;

    const open = (patience: RetryPolicy) => openStoreWith(env.destination, env.credentials, { patience });
    const newName = () => `outages/${(count += 1)}`;
    const seen = (matches: RequestMatcher) => proxy.seen.filter(matches).length;

    beforeAll(async () => {
      env = await prepare();
      proxy = env.proxy;
      store = await open(bridging);
      await store.write('stored/db', bodyOfSize(size));
      whole = await digest(bodyOfSize(size));
    });

    beforeEach(() => proxy.reset());
    afterAll(() => env.close());

    test('a page of a proxy is no empty list', async () => {
      proxy.fault = () => ({ status: 200, headers: { 'content-type': 'text/html' }, body: '<html>Log in</html>' });
      await expect((await open(hasty)).list('')).rejects.toMatchObject({ name: 'StoreError' });
    });

    describe('an upload', () => {
      test.each<[string, number, Fault]>([
        ['503', 10, unavailable],
        ['502', 10, { status: 502 }],
        ['429', 10, { status: 429 }],
        ['a reset', 10, 'reset'],
        ['silence', 1, 'silence'],
      ])('goes on after %s for %d parts in a row', async (_, count, fault) => {
        const name = newName();
        const isFirst = nthRequests(env.isPart, 1);
        proxy.fault = faultTimes(count, (request) => !isFirst(request) && env.isPart(request), fault);
        await store.write(name, bodyOfSize(size));
        expect(await digest(store.read(name))).toBe(whole);
      });

      test('goes on after any number of short outages', async () => {
        const name = newName();
        const isEven = nthRequests(env.isPart, 2, 4, 6, 8, 10);
        proxy.fault = (request) => (isEven(request) ? unavailable : undefined);
        await store.write(name, bodyOfSize(3 * size));
        expect(await digest(store.read(name))).toBe(await digest(bodyOfSize(3 * size)));
      });

      test('goes on after the answer to a part was lost', async () => {
        const name = newName();
        proxy.fault = faultTimes(1, env.isPart, 'lostAnswer');
        await store.write(name, bodyOfSize(size));
        expect(await digest(store.read(name))).toBe(whole);
      });

      test.each([100, size])('of %d bytes is done although its last answer was lost', async (size) => {
        const name = newName();
        proxy.fault = faultTimes(1, env.isLast, 'lostAnswer');
        await store.write(name, bodyOfSize(size));
        expect(seen(env.isLast)).toBeGreaterThan(0);
        expect(await digest(store.read(name))).toBe(await digest(bodyOfSize(size)));
      });

      test('does not take another object of the same size for its own', async () => {
        const name = newName();
        await store.write(name, bytesOf('theirs'));
        proxy.fault = faultTimes(1, env.isLast, 'lostAnswer');
        await expect(store.write(name, bytesOf('my own'))).rejects.toMatchObject(storeErrorWith('Exists'));
        expect(await textOf(store.read(name))).toBe('theirs');
      });
    });

    describe('a download', () => {
      const after = 8 * bytesPerMegabyte;

      test.each<[string, Tampering]>([
        ['a reset', { after }],
        ['silence', { after, next: 'silence' }],
        ['an end that looks whole', { after, next: 'end' }],
      ])('goes on from its last byte after %s, again and again', async (_, fault) => {
        proxy.fault = (request) => (env.isDownload(request) ? fault : undefined);
        expect(await digest(store.read('stored/db'))).toBe(whole);
        expect(seen(env.isDownload)).toBeGreaterThanOrEqual(3);
      });

      test('gives no byte twice if its range is ignored', async () => {
        proxy.fault = (request) => {
          if (!env.isDownload(request)) return undefined;
          const first = proxy.seen.find(env.isDownload) ?? request;
          // The range is signed, so the store gets the first request again.
          return request === first ? { after } : { instead: first };
        };
        expect(await digest(store.read('stored/db'))).toBe(whole);
        expect(seen(env.isDownload)).toBeGreaterThan(1);
      });

      test('never joins two objects', async () => {
        const name = newName();
        await store.write(name, bodyOfSize(size));
        proxy.fault = faultTimes(1, env.isDownload, { after: bytesPerMegabyte, next: 'silence' });
        const reading = store.read(name)[Symbol.asyncIterator]();
        await reading.next();
        await store.delete(name);
        await store.write(name, bytesOf('x'.repeat(size)));
        await expect(digest({ [Symbol.asyncIterator]: () => reading })).rejects.toMatchObject(
          storeErrorWith('NotFound'),
        );
      });
    });

    test.each<[string, Fault]>([
      ['ends at once', { after: 0, next: 'end' }],
      ['ends early', { after: 60, next: 'end' }],
      ['ends in its first entry', { after: 330, next: 'end' }],
      ['is empty', { status: 200 }],
      ['is a web page', { status: 200, headers: { 'content-type': 'text/html' }, body: '<html><p>Later</p></html>' }],
    ])('a list is whole or fails, if an answer %s', async (_, fault) => {
      proxy.fault = faultTimes(1, anyRequest, fault);
      const listed = await store.list('stored/').catch(() => store.list('stored/'));
      expect(listed).toEqual([{ name: 'stored/db', size }]);
    });

    const calls: [string, (store: Store) => Promise<unknown>][] = [
      ['a list', (store) => store.list('stored/')],
      ['a deletion', (store) => store.delete('absent')],
      ['a download', (store) => digest(store.read('stored/db'))],
      ['a small upload', (store) => store.write(newName(), bytesOf('text'))],
      ['a large upload', (store) => store.write(newName(), bodyOfSize(size))],
    ];

    describe.each(calls)('%s', (_, call) => {
      test('waits for a store that is away at its start', async () => {
        proxy.fault = faultTimes(6, anyRequest, unavailable);
        await call(await open(bridging));
        expect(seen(anyRequest)).toBeGreaterThan(6);
      });

      test.each<[string, Fault]>([
        ['is silent', 'silence'],
        ['stays away', unavailable],
      ])('ends if the store %s', async (_, fault) => {
        proxy.fault = () => fault;
        await expect(call(await open(hasty))).rejects.toMatchObject(storeErrorWith('Unreachable'));
      });

      test.each([403, 501])('is not repeated after %d', async (status) => {
        proxy.fault = () => ({ status });
        await expect(call(await open(bridging))).rejects.toMatchObject(storeErrorWith('Refused'));
        expect(seen(anyRequest)).toBeLessThan(10);
      });
    });
  });
}
