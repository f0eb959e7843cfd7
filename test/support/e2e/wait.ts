// Waits for a state, or checks that one holds. Both poll, and report what they last saw.
import { setTimeout as sleep } from 'node:timers/promises';
import { DeadlineMissed, InvariantViolation } from './failures.ts';

/** The default timeout of a wait in a scenario. Far more than any machine needs, so that only a state that never comes fails a test. */
export const waitTimeoutSeconds = 600;
/** The pause between polls of a wait. Not shorter: many concurrent waits strain an API server that shares two cores with everything else. */
const pollIntervalMs = 400;

/** The pause between checks of an invariant. Short, because a violation may last only a moment. */
const fastPollIntervalMs = 200;

/** The result of one poll: `is` with a value if the awaited state is reached, else `seen` with a description of the current state. */
export type Observation<T> = { readonly is: T } | { readonly seen: string };

/** Polls until the state is reached. An error of `look` counts as what was seen; an invariant violation ends the wait. */
export async function until<T>(
  what: string,
  look: () => Promise<Observation<T>>,
  seconds: number = waitTimeoutSeconds,
): Promise<T> {
  const deadline = Date.now() + seconds * 1000;
  for (;;) {
    const sight = await look().catch(observationOfError);
    if ('is' in sight) return sight.is;
    if (Date.now() > deadline) throw deadlineError(what, seconds, sight);
    await sleep(pollIntervalMs);
  }
}

/** Like `until`, but driven by watch events. `watch` is restarted whenever it ends. */
export async function untilWatched<T, E>(
  what: string,
  watch: (signal: AbortSignal) => AsyncIterable<E>,
  look: (event: E) => Observation<T>,
  seconds: number = waitTimeoutSeconds,
): Promise<T> {
  const late = AbortSignal.timeout(seconds * 1000);
  let sight: Observation<T> = { seen: 'nothing' };
  while (!late.aborted) {
    try {
      for await (const event of watch(late)) {
        sight = look(event);
        if ('is' in sight) return sight.is;
      }
    } catch (error) {
      sight = observationOfError(error);
    }
    await sleep(pollIntervalMs);
  }
  throw deadlineError(what, seconds, sight);
}

/** Polls for this long, and fails at the first observation that is not `is`. */
export async function expectStays(
  what: string,
  seconds: number,
  look: () => Promise<Observation<unknown>>,
): Promise<void> {
  const end = Date.now() + seconds * 1000;
  while (Date.now() < end) {
    const sight = await look();
    if ('seen' in sight) throw new InvariantViolation(`${what} does not stay: ${sight.seen}`);
    await sleep(fastPollIntervalMs);
  }
}

/** Polls while the work runs, and fails at the first observation that is not `is`. One that throws is ignored. */
export async function expectThroughout<T>(
  what: string,
  work: Promise<T>,
  look: () => Promise<Observation<unknown>>,
): Promise<T> {
  const ended = new AbortController();
  const watching = pollInvariant(what, look, ended.signal);
  try {
    return await Promise.race([work, watching.then(() => work)]);
  } finally {
    ended.abort();
    await watching.catch(() => undefined);
  }
}

/** Polls until the signal aborts, and throws `InvariantViolation` as soon as the condition does not hold. A poll that throws is ignored. */
async function pollInvariant(
  what: string,
  look: () => Promise<Observation<unknown>>,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const sight = await look().catch(() => ({ is: 'unknown' }));
    if ('seen' in sight) throw new InvariantViolation(`${what} did not hold: ${sight.seen}`);
    await sleep(fastPollIntervalMs, undefined, { signal }).catch(() => undefined);
  }
}

/** The `DeadlineMissed` error for a wait that timed out, with what was last seen. */
function deadlineError(what: string, seconds: number, { seen }: { seen: string }): DeadlineMissed {
  return new DeadlineMissed(`waited ${seconds} s for ${what}; last seen: ${seen}`);
}

/** Turns an error of a poll into a "not yet" observation with its message. Rethrows an `InvariantViolation`. */
function observationOfError(error: unknown): { seen: string } {
  if (error instanceof InvariantViolation) throw error;
  return { seen: error instanceof Error ? error.message : String(error) };
}
