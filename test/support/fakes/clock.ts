// A clock that stands still until a test moves it. Implements Clock.
import type { Clock } from '../../../src/kube/clock.ts';

/** A pending callback of the fake clock, and the time at which it is due. */
interface Timer {
  readonly at: number;
  readonly call: () => void;
}

/** A `Clock` that stands still until a test advances it. */
export class FakeClock implements Clock {
  #now: number;
  #timers: Timer[] = [];

  constructor(start = 1_000_000) {
    this.#now = start;
  }

  now(): number {
    return this.#now;
  }

  after(ms: number, call: () => void): () => void {
    const timer = { at: this.#now + Math.max(0, ms), call };
    this.#timers.push(timer);
    return () => {
      this.#timers = this.#timers.filter((other) => other !== timer);
    };
  }

  /** Lets time pass: timers fire in order, and what they start gets to run between them. */
  async advance(ms: number): Promise<void> {
    const end = this.#now + ms;
    await flushTasks();
    for (let next = this.#next(end); next !== undefined; next = this.#next(end)) {
      this.#timers = this.#timers.filter((timer) => timer !== next);
      this.#now = next.at;
      next.call();
      await flushTasks();
    }
    this.#now = end;
  }

  /** Moves time without firing a timer: what a process sees that was stopped for a while. */
  jump(ms: number): void {
    this.#now += ms;
  }

  get timers(): number {
    return this.#timers.length;
  }

  #next(end: number): Timer | undefined {
    return this.#timers.filter((timer) => timer.at <= end).sort((a, b) => a.at - b.at)[0];
  }
}

/** Lets all pending promise callbacks and immediates run. */
export async function flushTasks(): Promise<void> {
  for (let turn = 0; turn < 3; turn += 1) await new Promise((resolve) => setImmediate(resolve));
}
