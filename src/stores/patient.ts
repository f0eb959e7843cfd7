// Turns a client into a `Store`: each call has a timeout, short outages are retried, a download resumes at its last byte, and a write whose last response got
// lost is verified by reading it back.
import { crc32 } from 'node:zlib';
import { StoreError } from '../errors.ts';
import type { Client, Download } from './client.ts';
import { storeErrorOf, troubleOf } from './failures.ts';
import { Tries, Watch, type Ask, type Patience } from './patience.ts';
import type { Store, StoredObject } from './store.ts';

export class PatientStore implements Store {
  readonly #client: Client;
  readonly #patience: Patience;
  /** Whether the store has ever responded. Then the destination is right, and later failures are outages. */
  #hasAnswered = false;

  constructor(client: Client, patience: Patience) {
    this.#client = client;
    this.#patience = patience;
  }

  async write(name: string, body: AsyncIterable<Uint8Array>, expectedSize?: number): Promise<void> {
    const { stallMs } = this.#patience;
    const watch = new Watch(stallMs);
    const sent = new Sent(body, watch, stallMs);
    const ask: Ask = (request, slowness) => watch.excuse(this.#ask(request, slowness));
    try {
      await watch.over(this.#client.write(name, sent, { expectedSize, signal: watch.signal, ask }));
    } catch (error) {
      if (sent.failure !== undefined) throw sent.failure.error;
      if (!(await this.#has(name, sent))) throw storeErrorOf(error, this.#client);
    }
  }

  /**
   * Whether a write that reported an error has stored its body after all. After a lost response, the retry of the last request fails in many ways. Only the
   * content tells whose object has the name.
   */
  async #has(name: string, { isWhole, content }: Sent): Promise<boolean> {
    if (!isWhole || this.#client.isLocal === true) return false;
    const found = new Content();
    try {
      for await (const piece of this.read(name)) {
        found.add(piece);
        if (found.size > content.size) return false;
      }
    } catch {
      return false;
    }
    return found.size === content.size && found.crc === content.crc;
  }

  /** Streams an object. This outer generator keeps a consumer's error, which streams throw into a generator, from looking like one of the store. */
  async *read(name: string): AsyncGenerator<Uint8Array> {
    for await (const piece of this.#download(name)) yield piece;
  }

  async *#download(name: string): AsyncGenerator<Uint8Array> {
    const [reading, tries] = [new Reading(), new Tries(this.#patience)];
    while (!reading.isWhole) {
      const watch = tries.begin();
      try {
        const download = await watch.over(this.#client.read(name, reading.at, watch.signal));
        this.#hasAnswered = true;
        for await (const piece of reading.goOn(download, watch)) {
          tries.progressed();
          yield piece;
        }
      } catch (error) {
        watch.end();
        if (reading.endsWith(this.#client.failureOf(error).status)) return;
        await tries.failed(error, this.#outageMsOf(error)).catch(() => {
          throw storeErrorOf(error, this.#client, 'NotFound');
        });
      }
    }
  }

  async list(prefix: string): Promise<readonly StoredObject[]> {
    const objects = await this.#translated(this.#client.list(prefix, this.#ask));
    // The caller deletes what it finds, so a store that ignores the prefix must not count.
    return objects.filter(({ name }) => name.startsWith(prefix)).sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  delete(name: string): Promise<void> {
    return this.#translated(this.#ask((signal) => this.#client.delete(name, signal)));
  }

  clean(prefix: string): Promise<void> {
    return this.#translated(this.#client.clean(prefix, this.#ask));
  }

  readonly #ask: Ask = async (request, slowness) => {
    for (const tries = new Tries(this.#patience, slowness); ;) {
      const watch = tries.begin();
      try {
        const answer = await watch.over(request(watch.signal, watch.alive));
        this.#hasAnswered = true;
        return answer;
      } catch (error) {
        // After an early answer, the request would go on sending from a buffer that gets the next part.
        watch.end();
        await tries.failed(error, this.#outageMsOf(error));
      }
    }
  };

  /** How long to retry after this error. Shorter before the first response: nothing is lost by giving up, and a mistake is more likely than an outage. */
  #outageMsOf(error: unknown): number {
    if (this.#client.failureOf(error).status !== undefined) this.#hasAnswered = true;
    if (storeErrorOf(error, this.#client).code !== 'Unreachable') return 0;
    if (this.#hasAnswered) return this.#patience.outageMs;
    // The proxy of a mesh needs some seconds to start.
    return troubleOf(error) === undefined ? this.#patience.outageMs / 4 : 0;
  }

  #translated<T>(result: Promise<T>): Promise<T> {
    return result.catch((error: unknown) => {
      throw storeErrorOf(error, this.#client);
    });
  }
}

/** The state of reading one object across one or more requests. */
class Reading {
  /** The number of bytes delivered to the consumer. */
  at = 0;
  #size: number | undefined;
  #version: string | undefined;

  get isWhole(): boolean {
    return this.at === this.#size;
  }

  /** Whether the object is fully read, despite a failed request. Status 416: the object has no byte at this offset. */
  endsWith(status: number | undefined): boolean {
    return this.isWhole || (status === 416 && this.#size === undefined);
  }

  /** Yields the bytes of this response that were not delivered yet. */
  async *goOn(download: Download, watch: Watch): AsyncGenerator<Uint8Array> {
    this.#recognize(download);
    const [pieces, from] = [download.body[Symbol.asyncIterator](), this.at];
    let [place, isOver] = [download.start, false];
    try {
      for (let next = await watch.over(pieces.next()); next.done !== true; next = await watch.over(pieces.next())) {
        const fresh = next.value.subarray(this.at - place);
        place += next.value.length;
        this.at += fresh.length;
        if (fresh.length > 0) yield fresh;
      }
      isOver = true;
    } finally {
      if (!isOver) leave(pieces, watch);
    }
    // Without a size, only an answer that brings nothing new shows the end.
    if (place === from) this.#size ??= from;
    if (this.#size !== undefined && !this.isWhole)
      throw new StoreError('Unreachable', `The download ended after ${this.at} of ${this.#size} bytes`);
  }

  #recognize({ start, size, version: tag }: Download): void {
    if (start > this.at) throw new StoreError('Refused', 'The answer has another range of bytes than the request');
    // Proxies mark an ETag as weak.
    const version = tag?.replace(/^W\/|"/g, '');
    if (this.at === 0) [this.#size, this.#version] = [size, version];
    if (differ(size, this.#size) || differ(version, this.#version))
      throw new StoreError('NotFound', 'Another object has replaced the one that the agent was reading');
    this.#size ??= size;
  }
}

const differ = <T>(a: T | undefined, b: T | undefined): boolean => a !== undefined && b !== undefined && a !== b;

/** Closes a response body without waiting: a body that hangs never returns. */
function leave(pieces: AsyncIterator<Uint8Array>, watch: Watch): void {
  pieces.return?.().catch(() => undefined);
  watch.end();
}

class Content {
  size = 0;
  crc = 0;

  add(piece: Uint8Array): void {
    this.size += piece.length;
    if (piece.length > 0) this.crc = crc32(piece, this.crc);
  }
}

/**
 * Wraps an upload body, and records its size, CRC and error, because clients wrap that error in their own. This is no generator: streams throw the error of a
 * store into a generator, where it looks like one of the body.
 */
class Sent implements AsyncIterable<Uint8Array> {
  readonly #body: AsyncIterable<Uint8Array>;
  readonly #watch: Watch;
  readonly #stallMs: number;
  readonly content = new Content();
  /** The client has stopped reading early. Such a body also reports `done`. */
  #isLeft = false;
  isWhole = false;
  failure: { readonly error: unknown } | undefined;

  constructor(body: AsyncIterable<Uint8Array>, watch: Watch, stallMs: number) {
    this.#body = body;
    this.#watch = watch;
    this.#stallMs = stallMs;
  }

  [Symbol.asyncIterator](): AsyncIterator<Uint8Array> {
    const pieces = this.#body[Symbol.asyncIterator]();
    return {
      next: () => this.#watch.excuse(this.#next(pieces)),
      return: async () => {
        this.#isLeft = true;
        await pieces.return?.();
        return { done: true, value: undefined };
      },
    };
  }

  async #next(pieces: AsyncIterator<Uint8Array>): Promise<IteratorResult<Uint8Array>> {
    const next = await pieces.next().catch((error: unknown) => {
      this.failure = { error };
      throw error;
    });
    if (next.done === true) {
      this.isWhole ||= !this.#isLeft;
      // At the end, some stores copy or sync all of the object.
      this.#watch.allow(this.#stallMs * (1 + this.content.size / 2 ** 30));
    } else this.content.add(next.value);
    return next;
  }
}
