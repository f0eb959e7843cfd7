// Waits for an etcd that starts in the same Pod.
import { setTimeout as delay } from 'node:timers/promises';
import { readingMs } from '../../etcd/snapshot.ts';
import { Failure, wordsOf } from '../failure.ts';

export interface Patience {
  /** Aborted when the Pod must end. */
  readonly stopping: AbortSignal;
  /** How long etcd can take to start with a small database, in milliseconds. */
  readonly patienceMs: number;
}

/** Retries a call until etcd answers, or the startup timeout passes. `size`: bytes of its database, which extend the timeout. */
export async function onceStarted<T>(
  ask: () => Promise<T>,
  { stopping, patienceMs }: Patience,
  size: number,
): Promise<T> {
  const ms = patienceMs + readingMs(size);
  const end = performance.now() + ms;
  for (;;) {
    try {
      return await ask();
    } catch (error) {
      stopping.throwIfAborted();
      if (performance.now() < end) await delay(pauseMs, undefined, { signal: stopping });
      else throw new Failure('SnapshotInterrupted', notStarted(ms, error), { cause: error });
    }
  }
}

const pauseMs = 500;
const notStarted = (ms: number, error: unknown): string =>
  `Etcd did not start with the restored data within ${ms / 1000} s: ${wordsOf(error)}.`;
