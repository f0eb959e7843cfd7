// Decides when a watch pauses, so that its responses come in batches. A process that wakes up for each write needs a third more CPU than one that reads several
// in a row. A watch with a backlog never pauses.

/** The length of a pause. A transaction gets its time at most so much later. */
const batchPauseMs = 40;

/** A response that arrives faster than this was buffered already. */
const immediateResponseMs = 0.5;

/** With more bytes in a row, the member possibly has a backlog. */
const backlogThresholdBytes = 16_384;

/** Decides how long an etcd watch pauses after a response, so that responses come in batches and cost less CPU. */
export class WatchBatching {
  /** Received since the watch last had to wait. */
  #bytes = 0;

  /** How many milliseconds to pause after a response of `size` bytes, for which the watch has waited `waitedMs`. */
  pauseAfter(size: number, waitedMs: number): number {
    this.#bytes += size;
    if (waitedMs < immediateResponseMs) return 0;
    const isLittle = this.#bytes < backlogThresholdBytes;
    this.#bytes = 0;
    return isLittle ? batchPauseMs : 0;
  }
}

/** Blocks the whole process, with all its other work. During a timer, each packet would still wake it up. */
export function sleepBlocking(milliseconds: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);
}
