// Brings segments into the store, in their order. While the store is away, they wait in memory, compressed. When that is full, the recorder
// reads nothing more, and etcd keeps the rest.
import { EventEmitter, once } from 'node:events';
import type { Batch, Chain } from '../chain.ts';
import type { Run } from '../runs.ts';
import type { Troubles } from './troubles.ts';

/** Memory that a segment needs beside its bytes. */
const overhead = 1_000;

export class Uploads {
  readonly #troubles: Troubles;
  readonly #mostBytes: number;
  readonly #stored: (run: Run) => void;
  readonly #changes = new EventEmitter();
  #packing: Promise<unknown> = Promise.resolve();
  #putting: Promise<unknown> = Promise.resolve();
  #bytes = 0;

  constructor(troubles: Troubles, mostBytes: number, stored: (run: Run) => void) {
    this.#troubles = troubles;
    this.#mostBytes = mostBytes;
    this.#stored = stored;
    // Each connection that has ended while it waited for room leaves a listener, until there is room.
    this.#changes.setMaxListeners(0);
  }

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  add(chain: Chain, batch: Batch): void {
    this.#bytes += overhead;
    const packing = this.#packing.then(async () => {
      const { segment, bytes } = await this.#troubles.outlast('packing', () => chain.pack(batch));
      this.#bytes += bytes.length;
      // Zlib returns a part of a larger buffer.
      return { segment, bytes: new Uint8Array(bytes) };
    });
    this.#packing = packing;
    this.#putting = this.#put(chain, packing, this.#putting);
  }

  async #put(chain: Chain, packing: ReturnType<Chain['pack']>, earlier: Promise<unknown>): Promise<void> {
    const [packed] = await Promise.all([packing, earlier]);
    const run = await this.#troubles.outlast('writing', () => chain.put(packed));
    this.#bytes -= overhead + packed.bytes.length;
    this.#stored(run);
    this.#changes.emit('stored');
  }

  async room(): Promise<void> {
    await this.#packing;
    while (this.#bytes >= this.#mostBytes) await once(this.#changes, 'stored');
  }

  /** Resolves when the store has all that was added. */
  async done(): Promise<void> {
    await this.#putting;
  }
}
