// When a watch pauses, so that answers gather. A process that wakes up for each write needs a third more CPU than one that reads several in a row.
// A watch with a backlog never pauses.

/** A transaction gets its time at most so much later. */
const gatherMs = 40;

/** An answer that is there already needs less. */
const atOnceMs = 0.5;

/** With more, the member possibly has a backlog. */
const fewBytes = 16_384;

export class Gathering {
  /** Since the watch last had to wait. */
  #bytes = 0;

  /** Milliseconds. `size`: the bytes of an answer. `waitedMs`: for that answer. */
  pauseAfter(size: number, waitedMs: number): number {
    this.#bytes += size;
    if (waitedMs < atOnceMs) return 0;
    const isLittle = this.#bytes < fewBytes;
    this.#bytes = 0;
    return isLittle ? gatherMs : 0;
  }
}

/** During a timer, each packet still wakes the process up. Here it sleeps, and so does all its other work. */
export function standStill(milliseconds: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);
}
