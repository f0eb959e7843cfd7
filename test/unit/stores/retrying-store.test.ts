// What the common layer does with clients that no server can make behave like this.
import { Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { describe, expect, test } from '@jest/globals';
import { parseContentRange, type StoreClient } from '../../../src/stores/client.ts';
import { RetryingStore } from '../../../src/stores/retrying-store.ts';
import { bytesOf, storeErrorWith, textOf } from '../../support/builders/store-bodies.ts';

const never = (): Promise<never> => new Promise(() => undefined);
const patience = { outageMs: 20, silenceMs: 10, pauseMs: 1, stallMs: 10 };

/** Its other calls hang, and ignore their signal. */
function storeWith(calls: Partial<StoreClient>): RetryingStore {
  const hanging = { write: never, read: never, list: never, delete: never, clean: never };
  return new RetryingStore({ ...hanging, failureOf: () => ({}), secrets: [], ...calls }, patience);
}

const having =
  (text: string): StoreClient['read'] =>
  async (_, start) => ({ start, size: text.length, version: undefined, body: bytesOf(text.slice(start)) });

describe('a write', () => {
  const failingAtItsEnd: StoreClient['write'] = async (_, body) => {
    await buffer(body);
    throw new Error('no answer');
  };

  test('ends if its client hangs', async () => {
    await expect(storeWith({}).write('a', bytesOf('text'))).rejects.toMatchObject(storeErrorWith('Unreachable'));
  });

  test('waits for its body, and for a request that has an end of its own', async () => {
    const other = storeWith({});
    const stall = () => other.write('a', bytesOf()).catch(() => undefined);
    async function* slow(): AsyncGenerator<Uint8Array> {
      await stall().then(stall);
      yield Buffer.from('text');
    }
    const write: StoreClient['write'] = async (_, body, { ask }) => {
      await buffer(body);
      await ask(() => stall().then(stall), 10_000);
    };
    await expect(storeWith({ write }).write('a', slow())).resolves.toBeUndefined();
  });

  test.each(['tex', 'test', 'texts'])('that failed is not mistaken for the object "%s"', async (other) => {
    const store = storeWith({ write: failingAtItsEnd, read: having(other) });
    await expect(store.write('a', bytesOf('text'))).rejects.toMatchObject(storeErrorWith('Unreachable'));
  });

  test('that failed in the middle is not mistaken for its first part', async () => {
    const write: StoreClient['write'] = async (_, body) => {
      const pieces = body[Symbol.asyncIterator]();
      await pieces.next();
      await pieces.return?.();
      await pieces.next();
      throw new Error('no answer');
    };
    const store = storeWith({ write, read: having('te') });
    await expect(store.write('a', bytesOf('te', 'xt'))).rejects.toMatchObject(storeErrorWith('Unreachable'));
  });

  test('that failed counts if the store has it, but not on a disk that could not sync', async () => {
    const calls = { write: failingAtItsEnd, read: having('text') };
    await storeWith(calls).write('a', bytesOf('te', '', 'xt'));
    const onDisk = storeWith({ ...calls, isLocal: true });
    await expect(onDisk.write('a', bytesOf('text'))).rejects.toMatchObject(storeErrorWith('Unreachable'));
  });
});

test('a request that has failed is ended, so it sends nothing of a buffer that is filled again', async () => {
  const signals: AbortSignal[] = [];
  const store = storeWith({
    delete: async (_, signal) => {
      if (signals.push(signal) === 1) throw new Error('an early answer');
    },
  });
  await store.delete('a');
  expect(signals.map(({ aborted }) => aborted)).toEqual([true, false]);
});

describe('a read', () => {
  test('ends if it never gets beyond one byte', async () => {
    const read: StoreClient['read'] = async () => ({ start: 0, size: 4, version: 'v', body: bytesOf('t') });
    await expect(textOf(storeWith({ read }).read('a'))).rejects.toMatchObject(storeErrorWith('Unreachable'));
  });

  test('leaves no gap', async () => {
    const read: StoreClient['read'] = async (_, from) => ({
      start: from * 2,
      size: 4,
      version: 'v',
      body: bytesOf('te'),
    });
    await expect(textOf(storeWith({ read }).read('a'))).rejects.toMatchObject(storeErrorWith('Refused'));
  });

  test('knows its object by an ETag that a proxy made weak', async () => {
    const read: StoreClient['read'] = async (_, start) => {
      return { start, size: 4, version: start === 0 ? '"v"' : 'W/"v"', body: bytesOf('text'.slice(start, start + 2)) };
    };
    expect(await textOf(storeWith({ read }).read('a'))).toBe('text');
  });

  test('without a size goes on until nothing more comes', async () => {
    const read: StoreClient['read'] = async (_, start) => {
      return { start, size: undefined, version: undefined, body: bytesOf('text'.slice(start, start + 3)) };
    };
    expect(await textOf(storeWith({ read }).read('a'))).toBe('text');
  });

  test('is not repeated for an error of its reader', async () => {
    const starts: number[] = [];
    const read: StoreClient['read'] = async (_, start) => {
      starts.push(start);
      return { start, size: 999, version: undefined, body: bytesOf(...'x'.repeat(999 - start).split('')) };
    };
    const full = new Writable({ write: (_, __, done) => done(new Error('full')) });
    const source = Readable.from(storeWith({ read }).read('a'));
    const closed = new Promise((resolve) => source.once('close', resolve));
    await expect(pipeline(source, full)).rejects.toThrow('full');
    await closed;
    expect(starts).toEqual([0]);
  });
});

test.each<[string | undefined, number | undefined, number, number | undefined]>([
  [undefined, 20, 0, 20],
  [undefined, undefined, 0, undefined],
  ['bytes 8-19/20', 12, 8, 20],
  ['bytes 8-9/20', 2, 8, 20],
  ['bytes 8-19/*', 12, 8, undefined],
])('the range %s with the length %s begins at %d of %s', (range, length, start, size) => {
  expect(parseContentRange(range, length)).toEqual({ start, size });
});
