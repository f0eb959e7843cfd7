// The time of loops: monotonic milliseconds and timers. Tests replace it, so they do not wait. Not for timestamps in
// objects.

/** Monotonic time and timers, which tests can replace. */
export interface Clock {
  /** Milliseconds that only increase. Zero has no meaning. */
  now(): number;
  /** Calls once after this many milliseconds. The returned function cancels the call. */
  after(ms: number, call: () => void): () => void;
}

/** The longest delay of a Node.js timer. Above this, it fires after 1 ms. */
const maxTimerMs = 2 ** 31 - 1;

export const monotonicClock: Clock = {
  now: () => performance.now(),
  after: (ms, call) => {
    const timer = setTimeout(call, Math.min(Math.max(0, ms), maxTimerMs));
    return () => clearTimeout(timer);
  },
};

/** Sleeps for `ms`, or until the signal fires. */
export function sleepOnClock(clock: Clock, ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve();
    const finish = () => {
      cancel();
      signal.removeEventListener('abort', finish);
      resolve();
    };
    const cancel = clock.after(ms, finish);
    signal.addEventListener('abort', finish);
  });
}
