// How long the agent waits for a store: for an answer, and for the end of an outage.
import { setTimeout as delay } from 'node:timers/promises';
import { StoreError } from '../errors.ts';

/** All in milliseconds. */
export interface Patience {
  /** A shorter outage is bridged. */
  readonly outageMs: number;
  /** A request in which nothing moves for so long is ended. The next try waits twice as long, because the store is possibly just slow. */
  readonly silenceMs: number;
  /** The longest pause between two tries. */
  readonly pauseMs: number;
  /** A write is ended if its client does nothing for so long. */
  readonly stallMs: number;
}

export const usualPatience: Patience = { outageMs: 60_000, silenceMs: 20_000, pauseMs: 3_000, stallMs: 300_000 };

/**
 * Sends a request until it succeeds, or until waiting is of no use. Then it throws the last error. The request calls `alive` when it makes
 * progress. `slowness` multiplies the silence that it is allowed.
 */
export type Ask = <T>(request: (signal: AbortSignal, alive: () => void) => Promise<T>, slowness?: number) => Promise<T>;

class Silence extends StoreError {
  constructor(milliseconds: number) {
    super('Unreachable', `No answer came for ${Math.round(milliseconds / 1000)} s`);
  }
}

/** Ends work in which nothing moves, also if the work ignores the signal. */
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

  /** The time counts only while this waits. */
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

  /** The time begins again. */
  readonly alive = (): void => {
    clearTimeout(this.#timer);
    if (this.#reject === undefined || this.#excuses > 0) return;
    this.#timer = setTimeout(() => {
      this.#reject?.(new Silence(this.#limitMs));
      this.end();
    }, this.#limitMs);
  };

  /** The time does not count during work that has an end of its own. */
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

/** The tries of one request. The last one begins after the longest outage is over. */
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

  /** A later failure is another outage. */
  progressed(): void {
    this.#outage = undefined;
  }

  /** Waits for the time of the next try. Throws the error if there is none. */
  async failed(error: unknown, outageMs: number): Promise<void> {
    const silentMs = error instanceof Silence ? this.#silenceMs : 0;
    const { since, failures } = this.#outage ?? { since: performance.now() - silentMs, failures: 0 };
    if (outageMs === 0 || this.#began - since >= outageMs) throw error;
    this.#outage = { since, failures: failures + 1, silenceMs: this.#silenceMs + silentMs };
    // By chance, so that the agents of many clusters do not come back at the same moment.
    await delay(this.#pauseMs * Math.min(1, 2 ** (failures - 5)) * (0.5 + Math.random() / 2));
  }
}
