// Timeouts and retries for requests to a store.
import { setTimeout as delay } from 'node:timers/promises';
import { StoreError } from '../errors.ts';

/** The timeouts and retry limits for a store, all in milliseconds. */
export interface Patience {
  /** How long a failing request is retried. */
  readonly outageMs: number;
  /** The idle timeout: a request without progress for so long is aborted. It doubles for the next attempt, because the store is possibly just slow. */
  readonly silenceMs: number;
  /** The maximum backoff between two attempts. */
  readonly pauseMs: number;
  /** A write is aborted if its client does nothing for so long. */
  readonly stallMs: number;
}

export const usualPatience: Patience = { outageMs: 60_000, silenceMs: 20_000, pauseMs: 3_000, stallMs: 300_000 };

/**
 * Retries a request until it succeeds, or until retrying is of no use. Then it throws the last error. The request calls `alive` when it makes progress.
 * `slowness` multiplies its idle timeout.
 */
export type Ask = <T>(request: (signal: AbortSignal, alive: () => void) => Promise<T>, slowness?: number) => Promise<T>;

class Silence extends StoreError {
  constructor(milliseconds: number) {
    super('Unreachable', `No answer came for ${Math.round(milliseconds / 1000)} s`);
  }
}

/** Aborts work that makes no progress within a limit, also if the work ignores the signal. */
export class Watch {
  readonly #abort = new AbortController();
  readonly signal = this.#abort.signal;
  #limitMs: number;
  #timer: NodeJS.Timeout | undefined;
  #reject: ((error: Error) => void) | undefined;
  #excuses = 0;

  constructor(limitMs: number) {
    this.#limitMs = limitMs;
  }

  /** Awaits the work, and rejects if it stalls. The timer runs only during this call. */
  async over<T>(work: Promise<T>): Promise<T> {
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    this.#reject = reject;
    this.alive();
    work.then(resolve, reject);
    try {
      return await promise;
    } finally {
      this.#reject = undefined;
      clearTimeout(this.#timer);
    }
  }

  /** Restarts the timer. Called on progress. */
  readonly alive = (): void => {
    clearTimeout(this.#timer);
    if (this.#reject === undefined || this.#excuses > 0) return;
    this.#timer = setTimeout(() => {
      this.#reject?.(new Silence(this.#limitMs));
      this.end();
    }, this.#limitMs);
  };

  /** Suspends the timer during work that has a timeout of its own. */
  async excuse<T>(work: Promise<T>): Promise<T> {
    this.#excuses += 1;
    this.alive();
    try {
      return await work;
    } finally {
      this.#excuses -= 1;
      this.alive();
    }
  }

  allow(limitMs: number): void {
    this.#limitMs = limitMs;
    this.alive();
  }

  end(): void {
    this.#abort.abort();
  }
}

/** Backoff and timeouts across the attempts of one request. The last attempt begins after `outageMs` has passed. */
export class Tries {
  readonly #pauseMs: number;
  readonly #firstSilenceMs: number;
  #began = 0;
  #outage: { readonly since: number; readonly failures: number; readonly silenceMs: number } | undefined;

  constructor({ pauseMs, silenceMs }: Patience, slowness = 1) {
    this.#pauseMs = pauseMs;
    this.#firstSilenceMs = silenceMs * slowness;
  }

  get #silenceMs(): number {
    return this.#outage?.silenceMs ?? this.#firstSilenceMs;
  }

  begin(): Watch {
    this.#began = performance.now();
    return new Watch(this.#silenceMs);
  }

  /** Resets the backoff: a later failure counts as a new outage. */
  progressed(): void {
    this.#outage = undefined;
  }

  /** Waits until the next attempt is due. Throws the error if no attempt is left. */
  async failed(error: unknown, outageMs: number): Promise<void> {
    const silentMs = error instanceof Silence ? this.#silenceMs : 0;
    const { since, failures } = this.#outage ?? { since: performance.now() - silentMs, failures: 0 };
    if (outageMs === 0 || this.#began - since >= outageMs) throw error;
    this.#outage = { since, failures: failures + 1, silenceMs: this.#silenceMs + silentMs };
    // With jitter, so that the agents of many clusters do not retry at the same time.
    await delay(this.#pauseMs * Math.min(1, 2 ** (failures - 5)) * (0.5 + Math.random() / 2));
  }
}
