// Decides when a watch pauses, so that its responses come in batches. A process that wakes up for each write needs a
// third more CPU than one that reads several in a row. A watch with a backlog never pauses.

/**
 * How long an etcd watch pauses after a read, so that responses come in batches. A transaction gets its timestamp at
 * most so much later.
 */
const batchPauseMs = 40;

/** The time constant of the decaying sum of bytes that an etcd watch has received, which estimates its throughput. */
const decayMs = 100;

/**
 * The decaying sum of a watch's received bytes, about 1 MB a second, above which the member possibly has a backlog. A
 * socket buffer of 64 KiB that fills in each pause exceeds it.
 */
const backlogThresholdBytes = 2 ** 17;

/** Decides how long an etcd watch pauses after a read, so that responses come in batches and cost less CPU. */
export class WatchBatching {
  #recentBytes = 0;
  #lastReadAt = 0;

  /** How many milliseconds to pause after a read of `size` bytes at the monotonic time `now`. */
  pauseAfter(size: number, now: number): number {
    this.#recentBytes = size + this.#recentBytes * Math.exp((this.#lastReadAt - now) / decayMs);
    this.#lastReadAt = now;
    return this.#recentBytes < backlogThresholdBytes ? batchPauseMs : 0;
  }
}

/** Blocks the whole process, with all its other work. During a timer, each packet would still wake it up. */
export function sleepBlocking(milliseconds: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);
}
