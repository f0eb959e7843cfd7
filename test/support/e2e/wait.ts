// Waits for a state, or checks that one holds. Both poll, and report what they last saw.
import { AsyncLocalStorage } from 'node:async_hooks';
import { setTimeout as sleep } from 'node:timers/promises';
import { DeadlineMissed, InvariantViolation } from './failures.ts';

/**
 * The default timeout of a wait in a scenario. Far more than any machine needs, so that only a state that never comes
 * fails a test.
 */
export const waitTimeoutSeconds = 600;
/**
 * The pause between polls of a wait. Not shorter: many concurrent waits strain an API server that shares two cores with
 * everything else.
 */
const pollIntervalMs = 400;

/** The pause between checks of an invariant. Short, because a violation may last only a moment. */
const fastPollIntervalMs = 200;

let deadlineFactor = 1;

/** Multiplies the deadlines of all waits of this process, and their pauses between polls, for a slow platform. */
export function scaleDeadlines(factor: number): void {
  deadlineFactor = factor;
}

/** A deadline or a pause, on the platform of this process. */
export const scaled = (time: number): number => time * deadlineFactor;

const cancellation = new AsyncLocalStorage<AbortSignal>();

/** Runs the work. Once the signal has aborted, each wait that the work has started, or starts, throws its reason. */
export const withWaitsCancelledBy = <T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> =>
  cancellation.run(signal, work);

const throwIfCancelled = (): void => cancellation.getStore()?.throwIfAborted();

/**
 * The result of one poll: `is` with a value if the awaited state is reached, else `seen` with a description of the
 * current state.
 */
export type Observation<T> = { readonly is: T } | { readonly seen: string };

/**
 * Polls until the state is reached. An error of `look` counts as what was seen; an invariant violation ends the wait.
 */
export async function until<T>(
  what: string,
  look: () => Promise<Observation<T>>,
  seconds: number = waitTimeoutSeconds,
): Promise<T> {
  const deadline = Date.now() + scaled(seconds) * 1000;
  for (;;) {
    throwIfCancelled();
    const sight = await look().catch(observationOfError);
    if ('is' in sight) return sight.is;
    if (Date.now() > deadline) throw deadlineError(what, seconds, sight);
    await sleep(scaled(pollIntervalMs));
  }
}

/** Like `until`, but driven by watch events. `watch` is restarted whenever it ends. */
export async function untilWatched<T, E>(
  what: string,
  watch: (signal: AbortSignal) => AsyncIterable<E>,
  look: (event: E) => Observation<T>,
  seconds: number = waitTimeoutSeconds,
): Promise<T> {
  const timeout = AbortSignal.timeout(scaled(seconds) * 1000);
  const ended = AbortSignal.any([timeout, cancellation.getStore() ?? timeout]);
  let sight: Observation<T> = { seen: 'nothing' };
  while (!ended.aborted) {
    try {
      for await (const event of watch(ended)) {
        sight = look(event);
        if ('is' in sight) return sight.is;
      }
    } catch (error) {
      sight = observationOfError(error);
    }
    await sleep(pollIntervalMs);
  }
  throw timeout.aborted ? deadlineError(what, seconds, sight) : ended.reason;
}

/** Polls for this long, and fails at the first observation that is not `is`. */
export async function expectStays(
  what: string,
  seconds: number,
  look: () => Promise<Observation<unknown>>,
): Promise<void> {
  const end = Date.now() + seconds * 1000;
  do {
    throwIfCancelled();
    const sight = await look();
    if ('seen' in sight) throw new InvariantViolation(`${what} does not stay: ${sight.seen}`);
    await sleep(fastPollIntervalMs);
  } while (Date.now() < end);
}

/** Polls while the work runs, and fails at the first observation that is not `is`, or if every poll throws. */
export async function expectThroughout<T>(
  what: string,
  work: Promise<T>,
  look: () => Promise<Observation<unknown>>,
): Promise<T> {
  const ended = new AbortController();
  const watching = pollInvariant(what, look, ended.signal);
  try {
    const [result] = await Promise.all([work.finally(() => ended.abort()), watching]);
    return result;
  } finally {
    ended.abort();
    // The first error is thrown already.
    await watching.catch(() => undefined);
  }
}

/** Polls until the signal aborts. Single polls can throw, because the work disrupts what they read. */
async function pollInvariant(
  what: string,
  look: () => Promise<Observation<unknown>>,
  signal: AbortSignal,
): Promise<void> {
  let hasWorked = false;
  let lastError = '';
  while (!signal.aborted) {
    try {
      const sight = await look();
      if ('seen' in sight) throw new InvariantViolation(`${what} did not hold: ${sight.seen}`);
      hasWorked = true;
    } catch (error) {
      lastError = observationOfError(error).seen;
    }
    await sleep(fastPollIntervalMs, undefined, { signal }).catch(() => undefined);
  }
  if (!hasWorked) throw new Error(`${what} was never checked, because every poll failed: ${lastError}`);
}

/** The `DeadlineMissed` error for a wait that timed out, with what was last seen. */
function deadlineError(what: string, seconds: number, { seen }: { seen: string }): DeadlineMissed {
  return new DeadlineMissed(`waited ${scaled(seconds)} s for ${what}; last seen: ${seen}`);
}

/** Turns an error of a poll into a "not yet" observation with its message. Rethrows an `InvariantViolation`. */
function observationOfError(error: unknown): { seen: string } {
  if (error instanceof InvariantViolation) throw error;
  return { seen: error instanceof Error ? error.message : String(error) };
}
