// Waiting for a state, and watching that one stays: both look again and again, and tell what they last saw.
import { setTimeout as sleep } from 'node:timers/promises';
import { DeadlineMissed, PromiseBroken } from './failures.ts';

/** Far beyond what any machine needs: how slow it is fails no test, only what never comes. */
export const patienceSeconds = 600;
/** Many waits at once are much for an API server that shares two cores with all else. */
const lookAgainMs = 400;

/** Where what is wrong may last for a moment only. */
const lookCloselyMs = 200;

/** One observation: either the state has come, with what the caller wants to know of it, or what is seen instead. */
export type Observation<T> = { readonly is: T } | { readonly seen: string };

/** Resolves when the state has come. An observation that throws is one that saw its error; a broken promise ends the wait. */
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

/** The same, of what tells its changes by itself: `watch` is begun again whenever it ends. */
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

/** Looks for this long, and fails at the first observation that sees something else than `is`. */
export async function stays(what: string, seconds: number, look: () => Promise<Observation<unknown>>): Promise<void> {
  const end = Date.now() + seconds * 1000;
  while (Date.now() < end) {
    const sight = await look();
    if ('seen' in sight) throw new PromiseBroken(`${what} does not stay: ${sight.seen}`);
    await sleep(lookCloselyMs);
  }
}

/** Looks for as long as the work takes, and fails at the first observation that sees something else than `is`. An observation that throws saw nothing. */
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
