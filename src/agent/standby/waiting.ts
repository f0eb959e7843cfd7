// How the parts of the feeder wait for each other.
import { setTimeout as delay } from 'node:timers/promises';

/** Whoever changes something rings, and whoever waits looks again. */
export class Bell {
  readonly #waiting = new Set<() => void>();

  readonly ring = (): void => {
    for (const wake of this.#waiting) wake();
  };

  /** Throws what `isSo` throws, and the reason of the signal. */
  async until(isSo: () => boolean, signal: AbortSignal): Promise<void> {
    for (signal.throwIfAborted(); !isSo(); signal.throwIfAborted()) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const wake = () => resolve();
      this.#waiting.add(wake);
      signal.addEventListener('abort', wake);
      await promise;
      this.#waiting.delete(wake);
      signal.removeEventListener('abort', wake);
    }
  }
}

/** One after the other, also after a failure. */
export class Turns {
  #last: Promise<unknown> = Promise.resolve();

  take<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#last.then(work);
    // The caller gets the error through `done`.
    this.#last = done.catch(() => undefined);
    return done;
  }
}

/** Ends early with the signal, and never throws: the abort is its only error. */
export const pause = (milliseconds: number, signal: AbortSignal): Promise<void> =>
  delay(milliseconds, undefined, { signal }).catch(() => undefined);

/** The work goes on, but nobody waits for it any more. */
export async function unless<T>(signal: AbortSignal, work: Promise<T>): Promise<T> {
  const { promise, reject } = Promise.withResolvers<never>();
  const end = () => reject(signal.reason);
  signal.addEventListener('abort', end);
  if (signal.aborted) end();
  try {
    return await Promise.race([promise, work]);
  } finally {
    signal.removeEventListener('abort', end);
  }
}
