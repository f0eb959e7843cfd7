// How much the API server can take now, by its last answers. Slow reads and refusals halve the workers of all queues, and time brings them back.
// Only reads count as slow: a write can wait for the webhook of one namespace, and a log for one kubelet.
import type { Clock } from './clock.ts';
import type { Priority } from './queue/lanes.ts';

/** A healthy API server answers a read in milliseconds, and a consistent list in 100 ms. */
const slowMs = 1_000;

/** Answers that arrive together have one cause, so they halve only once. */
const halveEveryMs = 1_000;
const leastShare = 1 / 8;

/** From nothing to all workers. */
const recoveryMs = 20_000;

/** Shorter than a minute: after a longer break between two observations, the timers of a cluster begin again. */
const longestBreakMs = 30_000;

/** The API server sends whole seconds. A proxy can send a date, or nothing. */
export function retryAfterMs(header: string | undefined): number {
  const seconds = /^\d+$/.test(header ?? '') ? Number(header) : 1;
  return Math.min(longestBreakMs, seconds * 1000);
}

export class Pressure {
  readonly #clock: Pick<Clock, 'now'>;
  #halved = { at: -Infinity, to: 1 };
  #quietUntil = -Infinity;

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock;
  }

  /** A read has ended after this time, with an answer or without. */
  noteRead(ms: number): void {
    if (ms >= slowMs) this.#halve();
  }

  /** The server has answered 429, because it has too many requests. */
  noteRefusal(breakMs: number): void {
    this.#halve();
    this.#quietUntil = Math.max(this.#quietUntil, this.#clock.now() + breakMs);
  }

  /** The part of its workers that a queue uses now. */
  share(): number {
    return Math.min(1, this.#halved.to + (this.#clock.now() - this.#halved.at) / recoveryMs);
  }

  /** While the server asks for a break, only one urgent pass runs. */
  workers(all: number, priority: Priority): number {
    if (this.#clock.now() < this.#quietUntil) return priority === 'urgent' ? 1 : 0;
    return Math.ceil(all * this.share());
  }

  #halve(): void {
    const at = this.#clock.now();
    if (at - this.#halved.at >= halveEveryMs) this.#halved = { at, to: Math.max(leastShare, this.share() / 2) };
  }
}
