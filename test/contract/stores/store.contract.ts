// What the agent relies on of a store: one suite for every kind. Each test has a prefix of its own.
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import type { Store } from '../../../src/stores/store.ts';
import {
  bytesOf,
  digest,
  storeErrorWith,
  failingBody,
  pausedBody,
  bytesPerMegabyte,
  bodyOfSize,
  textOf,
} from '../../support/builders/store-bodies.ts';
import { openStoreWith, type StoreTestEnv } from '../../support/environments/store.ts';

export function storeContract(name: string, prepare: () => Promise<StoreTestEnv>): void {
  describe(`store, ${name}`, () => {
    let env: StoreTestEnv;
    let store: Store;

    beforeAll(async () => {
      env = await prepare();
      store = await openStoreWith(env.destination, env.credentials, { volume: env.volume });
    });

    afterAll(() => env.close());

    const namesIn = async (prefix: string) => (await store.list(prefix)).map(({ name }) => name);
    const write = (name: string, text: string) => store.write(name, bytesOf(text));

    test('20 MB in odd pieces come back as they were', async () => {
      await store.write('whole/db.zst', bodyOfSize(20 * bytesPerMegabyte));
      expect(await store.list('whole/')).toEqual([{ name: 'whole/db.zst', size: 20 * bytesPerMegabyte }]);
      expect(await digest(store.read('whole/db.zst'))).toBe(await digest(bodyOfSize(20 * bytesPerMegabyte)));
    });

    test('exactly one part, and exactly two', async () => {
      for (const size of [8 << 20, 16 << 20]) {
        await store.write(`exact/${size}`, bodyOfSize(size));
        expect(await digest(store.read(`exact/${size}`))).toBe(await digest(bodyOfSize(size)));
      }
    });

    test('an empty body is an empty object', async () => {
      await store.write('empty/db', bytesOf());
      expect(await store.list('empty/')).toEqual([{ name: 'empty/db', size: 0 }]);
      expect(await textOf(store.read('empty/db'))).toBe('');
    });

    test.each([
      ['at once', 0],
      ['in the first part', 1 * bytesPerMegabyte],
      ['after several parts', 20 * bytesPerMegabyte],
    ])('a body that throws %s leaves no object, and its error is thrown', async (_, size) => {
      const failure = new TypeError('made to fail');
      await expect(store.write(`failed/${size}`, failingBody(size, failure))).rejects.toBe(failure);
      expect(await namesIn('failed/')).toEqual([]);
    });

    test('an object is never replaced, be it small or large', async () => {
      await write('taken/small', 'first');
      await expect(write('taken/small', 'second')).rejects.toMatchObject(storeErrorWith('Exists'));
      await expect(store.write('taken/small', bodyOfSize(20 * bytesPerMegabyte))).rejects.toMatchObject(
        storeErrorWith('Exists'),
      );
      await expect(write('taken/small', 'fir5t')).rejects.toMatchObject(storeErrorWith('Exists'));
      expect(await textOf(store.read('taken/small'))).toBe('first');
      expect(await namesIn('taken/')).toEqual(['taken/small']);
    });

    test('a prefix lists the objects below it in the order of their names', async () => {
      for (const name of ['list/b/2', 'list/b/10', 'list/a', 'list/b2', 'listed']) await write(name, name);
      expect(await namesIn('list/')).toEqual(['list/a', 'list/b/10', 'list/b/2', 'list/b2']);
      expect(await namesIn('list/b/')).toEqual(['list/b/10', 'list/b/2']);
      expect(await namesIn('list/b/1')).toEqual(['list/b/10']);
      expect(await namesIn('nothing/here/')).toEqual([]);
    });

    test('an object can be deleted twice, and is then not found', async () => {
      await write('deleted/one', 'text');
      await store.delete('deleted/one');
      await store.delete('deleted/one');
      await store.delete('deleted/never/there');
      expect(await namesIn('deleted/')).toEqual([]);
      await expect(textOf(store.read('deleted/one'))).rejects.toMatchObject(storeErrorWith('NotFound'));
    });

    test('what an interrupted write has left is not listed, and cleaned', async () => {
      await write('clean/kept', 'text');
      const { body, reached, goOn } = pausedBody(40 * bytesPerMegabyte);
      const written = store.write('clean/half', body).then(
        () => 'written',
        () => 'failed',
      );
      await reached;
      expect(await namesIn('clean/')).toEqual(['clean/kept']);
      await store.clean('other/');
      await store.clean('clean/');
      goOn();
      expect(await written).toBe(env.cleans ? 'failed' : 'written');
      expect(await textOf(store.read('clean/kept'))).toBe('text');
    });

    test('what is read can be left in the middle', async () => {
      await store.write('left/db', bodyOfSize(20 * bytesPerMegabyte));
      for await (const piece of store.read('left/db')) {
        expect(piece.length).toBeGreaterThan(0);
        break;
      }
      expect(await namesIn('left/')).toEqual(['left/db']);
    });

    test('without its bucket the store refuses, and says so', async () => {
      const other = await openStoreWith(env.missing, env.credentials, { volume: `${env.volume}-missing` });
      await expect(other.write('a', bytesOf('text'))).rejects.toMatchObject(storeErrorWith('Refused'));
      await expect(other.write('a', bodyOfSize(20 * bytesPerMegabyte))).rejects.toMatchObject(
        storeErrorWith('Refused'),
      );
      await expect(other.list('a')).rejects.toMatchObject(storeErrorWith('Refused'));
    });

    test('wrong credentials are refused, and not shown', async () => {
      if (env.wrong === undefined) return;
      const other = await openStoreWith(env.destination, env.wrong);
      const error = await other.write('a', bytesOf('text')).catch((error: unknown) => error);
      expect(error).toMatchObject(storeErrorWith('Refused'));
      for (const value of Object.values(env.wrong)) expect(String(error)).not.toContain(value);
      // A store can answer and hang up while the body is still on its way.
      await expect(other.write('a', bodyOfSize(8 * bytesPerMegabyte))).rejects.toMatchObject(storeErrorWith('Refused'));
    });

    test('a Secret without its keys is refused, with the name of the key', async () => {
      const [key] = Object.keys(env.credentials);
      if (key === undefined) return;
      await expect(openStoreWith(env.destination, {})).rejects.toMatchObject({
        code: 'Refused',
        message: `The Secret credentials does not exist, or has no value for ${key}.`,
      });
    });

    test('a server that ends in the middle is unreachable', async () => {
      if (env.stop === undefined) return;
      const { body, reached, goOn } = pausedBody(40 * bytesPerMegabyte);
      const written = store.write('gone/db', body).catch((error: unknown) => error);
      await reached;
      await env.stop();
      goOn();
      expect(await written).toMatchObject(storeErrorWith('Unreachable'));
      await expect(store.list('')).rejects.toMatchObject(storeErrorWith('Unreachable'));
    });
  });
}
