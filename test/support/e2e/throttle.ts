// Lets a scenario begin beside others only while the machine has time left: on a busy one another would only slow down all.
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** Waits for a free slot to run a scenario in. Dispose of the result when that scenario has ended. */
export type AcquireSlot = () => Promise<Disposable>;

/** How many scenarios may run at once whatever the CPU load. If other work keeps the machine busy, waiting for idle time would never end. */
const minConcurrency = 2;
/** The share of all CPU time that must be idle before another scenario starts. */
const minIdleFraction = 0.25;
/** How long CPU idle time is measured before another scenario starts. */
const idleSampleMs = 5000;

/** Grants slots in order, each as soon as the CPUs have idle time or fewer than `minConcurrency` are taken. */
export function createThrottle(hasRoom: () => Promise<boolean> = hasIdleTime): AcquireSlot {
  const running = new Set<Disposable>();
  let last: Promise<unknown> = Promise.resolve();
  const begin = async (): Promise<Disposable> => {
    while (running.size >= minConcurrency && !(await hasRoom())) continue;
    const turn = { [Symbol.dispose]: () => void running.delete(turn) };
    running.add(turn);
    return turn;
  };
  return () => {
    const next = last.then(begin);
    last = next;
    return next;
  };
}

/** Whether the CPUs are idle enough for another scenario. Measures for a few seconds, so that the load of the last one started shows. */
async function hasIdleTime(): Promise<boolean> {
  const before = processorTimes();
  await sleep(idleSampleMs);
  const after = processorTimes();
  return after.idle - before.idle >= minIdleFraction * (after.all - before.all);
}

/** The idle time and the total time of all CPUs so far, in milliseconds. */
function processorTimes(): { idle: number; all: number } {
  const times = cpus().map(({ times }) => times);
  const sum = (figures: readonly number[]) => figures.reduce((a, b) => a + b, 0);
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap((one) => Object.values(one))) };
}
