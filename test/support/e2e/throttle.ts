// Lets a scenario begin beside others only while the machine has time left: on a busy one another would only slow down
// all.
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** Waits for a free slot for a scenario of this weight. Dispose of the result when that scenario has ended. */
export type AcquireSlot = (weight?: number) => Promise<Disposable>;

/**
 * How many scenarios may run at once whatever the CPU load. If other work keeps the machine busy, waiting for idle time
 * would never end.
 */
const minConcurrency = 2;
/** The share of all CPU time that must be idle before another scenario starts. */
const minIdleFraction = 0.25;
/** How long CPU idle time is measured before another scenario starts. */
const idleSampleMs = 5000;
/**
 * The most weight that runs at once for each core. Idle time alone admits too much: a scenario can be quiet in its
 * first minute.
 */
const maxWeightPerCore = 2;

/**
 * Grants slots in order. One is free if fewer than `minConcurrency` are taken, or if the CPUs have idle time and the
 * total weight stays within `maxWeight`.
 */
export function createThrottle(
  hasRoom: () => Promise<boolean> = hasIdleTime,
  maxWeight = maxWeightPerCore * cpus().length,
): AcquireSlot {
  const running = new Map<Disposable, number>();
  let last: Promise<unknown> = Promise.resolve();
  const fits = (weight: number) => sum([...running.values(), weight]) <= maxWeight;
  const begin = async (weight: number): Promise<Disposable> => {
    while (running.size >= minConcurrency && !((await hasRoom()) && fits(weight))) continue;
    const turn = { [Symbol.dispose]: () => void running.delete(turn) };
    running.set(turn, weight);
    return turn;
  };
  return (weight = 1) => {
    const next = last.then(() => begin(weight));
    last = next;
    return next;
  };
}

const staggerMs = 8000;
const maxWaitingWeightPerCore = 4;

/**
 * A throttle for scenarios that mostly wait for Pods. They start a few seconds apart, so that their Pods do not all
 * start at once. Idle time says nothing here: the load of a scenario comes a minute after its start.
 */
export const createStaggeredThrottle = (): AcquireSlot =>
  createThrottle(() => sleep(staggerMs, true), maxWaitingWeightPerCore * cpus().length);

/**
 * Whether the CPUs are idle enough for another scenario. Measures for a few seconds, so that the load of the last one
 * started shows.
 */
async function hasIdleTime(): Promise<boolean> {
  const before = processorTimes();
  await sleep(idleSampleMs);
  return wasIdleEnough(before, processorTimes());
}

/** The time of processes with a low priority counts as idle, because a scenario would get it. */
export const wasIdleEnough = (before: ProcessorTimes, after: ProcessorTimes): boolean =>
  after.idle - before.idle + (after.nice - before.nice) >= minIdleFraction * (after.all - before.all);

/** The times of all CPUs so far, in milliseconds. */
interface ProcessorTimes {
  readonly idle: number;
  /** Used by processes with a low priority. */
  readonly nice: number;
  readonly all: number;
}

export function processorTimes(): ProcessorTimes {
  const times = cpus().map(({ times }) => times);
  return {
    idle: sum(times.map(({ idle }) => idle)),
    nice: sum(times.map(({ nice }) => nice)),
    all: sum(times.flatMap((one) => Object.values(one))),
  };
}

const sum = (figures: readonly number[]): number => figures.reduce((a, b) => a + b, 0);
