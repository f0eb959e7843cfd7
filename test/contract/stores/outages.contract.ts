// What a store and the way to it can do to the agent: one suite for every kind that has a server. The faults come from a proxy in front of it.
import { afterAll, beforeAll, beforeEach, describe, expect, jest, test } from '@jest/globals';
import type { Patience } from '../../../src/stores/patience.ts';
import type { Store } from '../../../src/stores/store.ts';
import { always, numbered, times } from '../../support/environments/faulty-proxy.ts';
import type { Change, Fault, FaultyProxy, Matches } from '../../support/environments/faulty-proxy.ts';
import { bytesOf, digest, failed, megabytes, pieces, textOf } from '../../support/builders/store-bodies.ts';
import { openWith, shortPatience, type StoreGround } from '../../support/environments/store.ts';

/** The destination leads through the proxy. */
export interface FaultyGround extends StoreGround {
  readonly proxy: FaultyProxy;
  /** The request has a part of a large object. */
  readonly isPart: Matches;
  /** The request makes an object appear. */
  readonly isLast: Matches;
  /** The request asks for the content of an object. */
  readonly isDownload: Matches;
}

const size = 20 * megabytes;
const unavailable: Fault = { status: 503, headers: { 'content-type': 'text/html' }, body: '<html>Later<br></html>' };

/** For faults that end. A silence that a busy machine causes only costs another try. */
const bridging: Patience = { ...shortPatience, outageMs: 30_000, silenceMs: 1_000 };
/** For faults that stay. */
const hasty: Patience = { ...shortPatience, outageMs: 200, silenceMs: 100 };

export function outagesContract(name: string, prepare: () => Promise<FaultyGround>): void {
  describe(`outages, ${name}`, () => {
    jest.setTimeout(90_000);
    let ground: FaultyGround;
    let proxy: FaultyProxy;
    let store: Store;
    let whole: string;
    let count = 0;

    const open = (patience: Patience) => openWith(ground.destination, ground.credentials, { patience });
    const newName = () => `outages/${(count += 1)}`;
    const seen = (matches: Matches) => proxy.seen.filter(matches).length;

    beforeAll(async () => {
      ground = await prepare();
      proxy = ground.proxy;
      store = await open(bridging);
      await store.write('stored/db', pieces(size));
      whole = await digest(pieces(size));
    });

    beforeEach(() => proxy.mend());
    afterAll(() => ground.close());

    describe('an upload', () => {
      test.each<[string, number, Fault]>([
        ['503', 10, unavailable],
        ['502', 10, { status: 502 }],
        ['429', 10, { status: 429 }],
        ['a reset', 10, 'reset'],
        ['silence', 1, 'silence'],
      ])('goes on after %s for %d parts in a row', async (_, count, fault) => {
        const name = newName();
        const isFirst = numbered(ground.isPart, 1);
        proxy.fault = times(count, (request) => !isFirst(request) && ground.isPart(request), fault);
        await store.write(name, pieces(size));
        expect(await digest(store.read(name))).toBe(whole);
      });

      test('goes on after any number of short outages', async () => {
        const name = newName();
        const isEven = numbered(ground.isPart, 2, 4, 6, 8, 10);
        proxy.fault = (request) => (isEven(request) ? unavailable : undefined);
        await store.write(name, pieces(3 * size));
        expect(await digest(store.read(name))).toBe(await digest(pieces(3 * size)));
      });

      test('goes on after the answer to a part was lost', async () => {
        const name = newName();
        proxy.fault = times(1, ground.isPart, 'lostAnswer');
        await store.write(name, pieces(size));
        expect(await digest(store.read(name))).toBe(whole);
      });

      test.each([100, size])('of %d bytes is done although its last answer was lost', async (size) => {
        const name = newName();
        proxy.fault = times(1, ground.isLast, 'lostAnswer');
        await store.write(name, pieces(size));
        expect(seen(ground.isLast)).toBeGreaterThan(0);
        expect(await digest(store.read(name))).toBe(await digest(pieces(size)));
      });

      test('does not take another object of the same size for its own', async () => {
        const name = newName();
        await store.write(name, bytesOf('theirs'));
        proxy.fault = times(1, ground.isLast, 'lostAnswer');
        await expect(store.write(name, bytesOf('my own'))).rejects.toMatchObject(failed('Exists'));
        expect(await textOf(store.read(name))).toBe('theirs');
      });
    });

    describe('a download', () => {
      const after = 8 * megabytes;

      test.each<[string, Change]>([
        ['a reset', { after }],
        ['silence', { after, next: 'silence' }],
        ['an end that looks whole', { after, next: 'end' }],
      ])('goes on from its last byte after %s, again and again', async (_, fault) => {
        proxy.fault = (request) => (ground.isDownload(request) ? fault : undefined);
        expect(await digest(store.read('stored/db'))).toBe(whole);
        expect(seen(ground.isDownload)).toBeGreaterThanOrEqual(3);
      });

      test('gives no byte twice if its range is ignored', async () => {
        proxy.fault = (request) => {
          if (!ground.isDownload(request)) return undefined;
          const first = proxy.seen.find(ground.isDownload) ?? request;
          // The range is signed, so the store gets the first request again.
          return request === first ? { after } : { instead: first };
        };
        expect(await digest(store.read('stored/db'))).toBe(whole);
        expect(seen(ground.isDownload)).toBeGreaterThan(1);
      });

      test('never joins two objects', async () => {
        const name = newName();
        await store.write(name, pieces(size));
        proxy.fault = times(1, ground.isDownload, { after: megabytes, next: 'silence' });
        const reading = store.read(name)[Symbol.asyncIterator]();
        await reading.next();
        await store.delete(name);
        await store.write(name, bytesOf('x'.repeat(size)));
        await expect(digest({ [Symbol.asyncIterator]: () => reading })).rejects.toMatchObject(failed('NotFound'));
      });
    });

    test.each<[string, Fault]>([
      ['ends at once', { after: 0, next: 'end' }],
      ['ends early', { after: 60, next: 'end' }],
      ['ends in its first entry', { after: 330, next: 'end' }],
      ['is empty', { status: 200 }],
      ['is a web page', { status: 200, headers: { 'content-type': 'text/html' }, body: '<html><p>Later</p></html>' }],
    ])('a list is whole or fails, if an answer %s', async (_, fault) => {
      proxy.fault = times(1, always, fault);
      const listed = await store.list('stored/').catch(() => store.list('stored/'));
      expect(listed).toEqual([{ name: 'stored/db', size }]);
    });

    const calls: [string, (store: Store) => Promise<unknown>][] = [
      ['a list', (store) => store.list('stored/')],
      ['a deletion', (store) => store.delete('absent')],
      ['a download', (store) => digest(store.read('stored/db'))],
      ['a small upload', (store) => store.write(newName(), bytesOf('text'))],
      ['a large upload', (store) => store.write(newName(), pieces(size))],
    ];

    describe.each(calls)('%s', (_, call) => {
      test('waits for a store that is away at its start', async () => {
        proxy.fault = times(6, always, unavailable);
        await call(await open(bridging));
        expect(seen(always)).toBeGreaterThan(6);
      });

      test.each<[string, Fault]>([
        ['is silent', 'silence'],
        ['stays away', unavailable],
      ])('ends if the store %s', async (_, fault) => {
        proxy.fault = () => fault;
        await expect(call(await open(hasty))).rejects.toMatchObject(failed('Unreachable'));
      });

      test.each([403, 501])('is not repeated after %d', async (status) => {
        proxy.fault = () => ({ status });
        await expect(call(await open(bridging))).rejects.toMatchObject(failed('Refused'));
        expect(seen(always)).toBeLessThan(10);
      });
    });
  });
}
