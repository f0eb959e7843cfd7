// Waits for a state, or checks that one holds. Both poll, and report what they last saw.
import { setTimeout as sleep } from 'node:timers/promises';
import { DeadlineMissed, PromiseBroken } from './failures.ts';

/** Far more than any machine needs: slowness fails no test, only a state that never comes. */
export const patienceSeconds = 600;
/** Not shorter: many concurrent waits strain an API server that shares two cores with everything else. */
const lookAgainMs = 400;

/** For violations that may last only a moment. */
const lookCloselyMs = 200;

/** One observation: either the state has come, with what the caller wants to know of it, or what is seen instead. */
export type Observation<T> = { readonly is: T } | { readonly seen: string };

/** Polls until the state is reached. An error of `look` counts as what was seen; an invariant violation ends the wait. */
export async function until<T>(
  what: string,
  look: () => Promise<Observation<T>>,
  seconds: number = patienceSeconds,
): Promise<T> {
  const deadline = Date.now() + seconds * 1000;
  for (;;) {
    const sight = await look().catch(sightOfError);
    if ('is' in sight) return sight.is;
    if (Date.now() > deadline) throw missed(what, seconds, sight);
    await sleep(lookAgainMs);
  }
}

/** Like `until`, but driven by watch events. `watch` is restarted whenever it ends. */
export async function untilTold<T, E>(
  what: string,
  watch: (signal: AbortSignal) => AsyncIterable<E>,
  look: (event: E) => Observation<T>,
  seconds: number = patienceSeconds,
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
      sight = sightOfError(error);
    }
    await sleep(lookAgainMs);
  }
  throw missed(what, seconds, sight);
}

/** Polls for this long, and fails at the first observation that is not `is`. */
export async function stays(what: string, seconds: number, look: () => Promise<Observation<unknown>>): Promise<void> {
  const end = Date.now() + seconds * 1000;
  while (Date.now() < end) {
    const sight = await look();
    if ('seen' in sight) throw new PromiseBroken(`${what} does not stay: ${sight.seen}`);
    await sleep(lookCloselyMs);
  }
}

/** Polls while the work runs, and fails at the first observation that is not `is`. One that throws is ignored. */
export async function throughout<T>(
  what: string,
  work: Promise<T>,
  look: () => Promise<Observation<unknown>>,
): Promise<T> {
  const ended = new AbortController();
  const watching = keepLooking(what, look, ended.signal);
  try {
    return await Promise.race([work, watching.then(() => work)]);
  } finally {
    ended.abort();
    await watching.catch(() => undefined);
  }
}

async function keepLooking(
  what: string,
  look: () => Promise<Observation<unknown>>,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const sight = await look().catch(() => ({ is: 'unknown' }));
    if ('seen' in sight) throw new PromiseBroken(`${what} did not hold: ${sight.seen}`);
    await sleep(lookCloselyMs, undefined, { signal }).catch(() => undefined);
  }
}

function missed(what: string, seconds: number, { seen }: { seen: string }): DeadlineMissed {
  return new DeadlineMissed(`waited ${seconds} s for ${what}; last seen: ${seen}`);
}

function sightOfError(error: unknown): { seen: string } {
  if (error instanceof PromiseBroken) throw error;
  return { seen: error instanceof Error ? error.message : String(error) };
}
