// Lets a scenario begin beside others only while the machine has time left: on a busy one another would only slow down all.
import { cpus } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** Resolves when the next scenario can begin. To be disposed of when that scenario has ended. */
export type AcquireSlot = () => Promise<Disposable>;

/** So many always run: where others keep the machine busy, waiting for them would take for ever. */
const minConcurrency = 2;
/** Of all processors' time. */
const minIdleFraction = 0.25;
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

/** Measured for a few seconds, in which the scenario that began last shows what it takes. */
async function hasIdleTime(): Promise<boolean> {
  const before = processorTimes();
  await sleep(idleSampleMs);
  const after = processorTimes();
  return after.idle - before.idle >= minIdleFraction * (after.all - before.all);
}

function processorTimes(): { idle: number; all: number } {
  const times = cpus().map(({ times }) => times);
  const sum = (figures: readonly number[]) => figures.reduce((a, b) => a + b, 0);
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap((one) => Object.values(one))) };
}
