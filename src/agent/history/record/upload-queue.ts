// Brings segments into the store, in their order. While the store is away, they wait in memory, compressed. When that
// is full, the recorder reads nothing more, and etcd keeps the rest.
import { EventEmitter, once } from 'node:events';
import type { SegmentBatch, SegmentChain } from '../chain.ts';
import type { SegmentRun } from '../runs.ts';
import type { RecorderErrors } from './recorder-errors.ts';

/** The memory that a queued backup segment needs beside its bytes. */
const segmentOverheadBytes = 1_000;

/**
 * Uploads backup segments in order, with retries. Buffers them in memory, and applies backpressure when that is full.
 */
export class UploadQueue {
  readonly #errors: RecorderErrors;
  readonly #maxBytes: number;
  readonly #onStored: (run: SegmentRun) => void;
  readonly #changes = new EventEmitter();
  #packing: Promise<unknown> = Promise.resolve();
  #putting: Promise<unknown> = Promise.resolve();
  #bytes = 0;

  constructor(errors: RecorderErrors, mostBytes: number, stored: (run: SegmentRun) => void) {
    this.#errors = errors;
    this.#maxBytes = mostBytes;
    this.#onStored = stored;
    // Each connection that has ended while it waited for room leaves a listener, until there is room.
    this.#changes.setMaxListeners(0);
  }

  get isEmpty(): boolean {
    return this.#bytes === 0;
  }

  add(chain: SegmentChain, batch: SegmentBatch): void {
    this.#bytes += segmentOverheadBytes;
    const packing = this.#packing.then(async () => {
      const packed = await this.#errors.retryUntilSuccess('packing', () => chain.pack(batch));
      this.#bytes += packed.bytes.length;
      return packed;
    });
    // Without its result, which would keep the last segment in memory.
    this.#packing = packing.then(() => undefined);
    this.#putting = this.#put(chain, packing, this.#putting);
  }

  async #put(chain: SegmentChain, packing: ReturnType<SegmentChain['pack']>, earlier: Promise<unknown>): Promise<void> {
    const [packed] = await Promise.all([packing, earlier]);
    const run = await this.#errors.retryUntilSuccess('writing', () => chain.upload(packed));
    this.#bytes -= segmentOverheadBytes + packed.bytes.length;
    this.#onStored(run);
    this.#changes.emit('stored');
  }

  async waitForCapacity(): Promise<void> {
    await this.#packing;
    while (this.#bytes >= this.#maxBytes) await once(this.#changes, 'stored');
  }

  /** Resolves when the store has all that was added. */
  async drain(): Promise<void> {
    await this.#putting;
  }
}
