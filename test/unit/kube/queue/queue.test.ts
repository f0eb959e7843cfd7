// The queue's promises, one sentence a test, on a clock that stands still.
import { afterEach, describe, expect, test } from '@jest/globals';
import { priorities, type Priority } from '../../../../src/kube/queue/priority-queues.ts';
import { WorkQueue, type ReconcileReport, type QueueOptions } from '../../../../src/kube/queue/queue.ts';
import { FakeClock, flushTasks } from '../../../support/fakes/clock.ts';

interface Pass {
  readonly key: string;
  readonly at: number;
  readonly signal: AbortSignal;
  end(): void;
  fail(): void;
}

let queue: WorkQueue | undefined;
let clock: FakeClock;
let passes: Pass[];
let reports: ReconcileReport[];

/** Passes stay open until the test ends them, or fail at once. */
function start(options: Partial<QueueOptions> = {}): WorkQueue {
  clock = new FakeClock(0);
  passes = [];
  reports = [];
  queue = new WorkQueue({
    clock,
    run: (key, signal) =>
      new Promise((resolve, reject) =>
        passes.push({ key, at: clock.now(), signal, end: resolve, fail: () => reject(new Error('broken')) }),
      ),
    onPass: (report) => reports.push(report),
    random: () => 1,
    ...options,
  });
  return queue;
}

const failing: Partial<QueueOptions> = {
  run: async (key, signal) => {
    passes.push({ key, at: clock.now(), signal, end: () => undefined, fail: () => undefined });
    throw new Error('broken');
  },
};

const keys = () => passes.map((pass) => pass.key);
const times = () => passes.map((pass) => pass.at);

afterEach(async () => {
  for (const pass of passes) pass.end();
  await queue?.stop();
});

describe('the queue', () => {
  test('gives a key one pass at a time, and one more for all changes during it', async () => {
    const queue = start();
    queue.enqueue('a');
    await flushTasks();
    queue.enqueue('a');
    queue.enqueue('a');
    await flushTasks();
    expect(keys()).toEqual(['a']);
    passes[0]?.end();
    await flushTasks();
    expect(keys()).toEqual(['a', 'a']);
    passes[1]?.end();
    await flushTasks();
    expect(keys()).toEqual(['a', 'a']);
  });

  test('runs no more passes than it has workers, and the others in the order they became due', async () => {
    const queue = start({ workers: () => 2 });
    for (const key of ['a', 'b', 'c', 'd']) queue.enqueue(key);
    await flushTasks();
    expect(keys()).toEqual(['a', 'b']);
    expect(queue.depth()).toBe(2);
    passes[1]?.end();
    await flushTasks();
    expect(keys()).toEqual(['a', 'b', 'c']);
    expect(queue.depth()).toBe(1);
  });

  test('keeps the earliest of several later looks, and forgets them once a pass began', async () => {
    const queue = start({
      run: async (key, signal) => void passes.push({ key, at: clock.now(), signal, end() {}, fail() {} }),
    });
    queue.enqueueAfter('a', 500);
    queue.enqueueAfter('a', 200);
    queue.enqueueAfter('a', 900);
    await clock.advance(2_000);
    expect(times()).toEqual([200]);
  });

  test('looks later from inside a pass', async () => {
    const queue = start();
    queue.enqueue('a');
    await flushTasks();
    queue.enqueueAfter('a', 300);
    passes[0]?.end();
    await clock.advance(299);
    expect(times()).toEqual([0]);
    await clock.advance(1);
    expect(times()).toEqual([0, 300]);
  });

  test('backs off twice as long after each failure, up to a minute', async () => {
    start(failing).enqueue('a');
    await clock.advance(200_000);
    expect(times()).toEqual([0, 250, 750, 1750, 3750, 7750, 15750, 31750, 63750, 123750, 183750]);
    expect(reports[0]?.failure).toMatchObject({ retryMs: 250, failures: 1 });
  });

  test('jitters the back-off', async () => {
    start({ ...failing, random: () => 0 }).enqueue('a');
    await clock.advance(1_000);
    expect(times()).toEqual([0, 125, 375, 875]);
  });

  test('a success ends the back-off', async () => {
    const queue = start();
    queue.enqueue('a');
    await flushTasks();
    passes[0]?.fail();
    await clock.advance(250);
    queue.enqueue('a');
    passes[1]?.end();
    await flushTasks();
    expect(times()).toEqual([0, 250, 250]);
    passes[2]?.fail();
    await clock.advance(250);
    expect(times()).toEqual([0, 250, 250, 500]);
  });

  test('a change shortens a long back-off but does not make it a hot loop', async () => {
    const queue = start(failing);
    queue.enqueue('a');
    await clock.advance(63_750);
    passes.length = 0;
    await clock.advance(5_000);
    queue.enqueue('a');
    await flushTasks();
    expect(times()).toEqual([68_750]);
    for (let n = 0; n < 100; n += 1) {
      await clock.advance(100);
      queue.enqueue('a');
    }
    expect(passes.length).toBeLessThanOrEqual(11);
  });

  test('a change during a failing pass does not skip the back-off', async () => {
    const queue = start();
    queue.enqueue('a');
    await flushTasks();
    queue.enqueue('a');
    passes[0]?.fail();
    await flushTasks();
    expect(times()).toEqual([0]);
    await clock.advance(250);
    expect(times()).toEqual([0, 250]);
  });

  test('an error may back off in its own way', async () => {
    start({ ...failing, backOff: () => ({ firstMs: 5_000, maxMs: 5_000 }) }).enqueue('a');
    await clock.advance(10_000);
    expect(times()).toEqual([0, 5_000, 10_000]);
  });

  test('one failing key does not hold up another', async () => {
    const queue = start({ workers: () => 1 });
    queue.enqueue('a');
    await flushTasks();
    passes[0]?.fail();
    await flushTasks();
    queue.enqueue('b');
    await flushTasks();
    expect(keys()).toEqual(['a', 'b']);
  });

  test('tells how long a pass waited and ran', async () => {
    const queue = start({ workers: () => 1 });
    queue.enqueue('a');
    await flushTasks();
    await clock.advance(100);
    queue.enqueue('b');
    await clock.advance(400);
    passes[0]?.end();
    await flushTasks();
    await clock.advance(50);
    passes[1]?.end();
    await flushTasks();
    expect(reports).toEqual([
      { key: 'a', waitedMs: 0, ranMs: 500 },
      { key: 'b', waitedMs: 400, ranMs: 50 },
    ]);
  });

  test('stops: running passes are told and finish, no other begins, no timer is left', async () => {
    const queue = start({ workers: () => 1 });
    queue.enqueue('a');
    queue.enqueue('b');
    queue.enqueueAfter('c', 100);
    await flushTasks();
    let stopped = false;
    const stopping = queue.stop().then(() => (stopped = true));
    queue.enqueue('a');
    queue.enqueue('d');
    await flushTasks();
    expect(passes[0]?.signal.aborted).toBe(true);
    expect(stopped).toBe(false);
    passes[0]?.end();
    await stopping;
    await clock.advance(1_000);
    expect(keys()).toEqual(['a']);
    expect(clock.timers).toBe(0);
  });
});

const byName = (key: string): Priority => priorities.find((priority) => key.startsWith(priority)) ?? 'usual';

describe('priorities', () => {
  test('no key waits for keys of another priority, so none starves', async () => {
    const queue = start({ workers: () => 1, priorityOf: byName });
    for (const priority of ['low', 'urgent', 'usual'])
      for (let n = 0; n < 300; n += 1) queue.enqueue(`${priority}-${n}`);
    await flushTasks();
    expect(keys()).toEqual(['low-0', 'urgent-0', 'usual-0']);
    passes[0]?.end();
    await flushTasks();
    expect(keys().slice(3)).toEqual(['low-1']);
  });

  test('while an urgent pass works, the other lines use a quarter of their workers', async () => {
    const queue = start({ workers: () => 8, priorityOf: byName });
    queue.enqueue('urgent');
    for (let n = 0; n < 300; n += 1) queue.enqueue(`usual-${n}`);
    await flushTasks();
    expect(keys()).toEqual(['urgent', 'usual-0', 'usual-1']);
    passes[0]?.end();
    await flushTasks();
    expect(passes).toHaveLength(1 + 8);
  });

  test('an urgent pass that waits alone takes no workers from others', async () => {
    const queue = start({ workers: () => 8, priorityOf: byName, waitsAlone: () => true });
    for (const key of ['urgent', ...Array.from({ length: 300 }, (_, n) => `usual-${n}`)]) queue.enqueue(key);
    await flushTasks();
    expect(passes).toHaveLength(1 + 8);
  });

  test('a key that waits changes its line when it is enqueued with another priority', async () => {
    const urgent = new Set<string>();
    const queue = start({ workers: () => 1, priorityOf: (key) => (urgent.has(key) ? 'urgent' : 'usual') });
    for (const key of ['a', 'b', 'c']) queue.enqueue(key);
    await clock.advance(700);
    expect([queue.lagMs('usual'), queue.lagMs('urgent')]).toEqual([700, 0]);
    urgent.add('c');
    queue.enqueue('c');
    queue.enqueue('b');
    await flushTasks();
    expect(keys()).toEqual(['a', 'c']);
    expect([queue.depth(), queue.lagMs('usual')]).toEqual([1, 700]);
  });
});

describe('overload', () => {
  const enqueueMany = (queue: WorkQueue) => Array.from({ length: 100 }, (_, n) => queue.enqueue(String(n)));

  test('passes that wait alone give up their workers after half a second, up to eight for each worker', async () => {
    enqueueMany(start({ workers: () => 2, waitsAlone: () => true }));
    await clock.advance(1_000);
    expect(times()).toEqual([0, 0, 500, 500, 1_000, 1_000]);
    await clock.advance(60_000);
    expect(passes).toHaveLength(16);
  });

  test('passes that wait for what all need keep their workers', async () => {
    enqueueMany(start({ workers: () => 2, waitsAlone: () => false }));
    await clock.advance(60_000);
    expect(passes).toHaveLength(2);
  });

  test('a process that lacks CPU starts no more passes', async () => {
    const queue = start({ workers: () => 2, waitsAlone: () => true, clock: { now: () => clock.now(), after: late } });
    enqueueMany(queue);
    await clock.advance(60_000);
    expect(passes).toHaveLength(2);
  });

  test('keys get their passes when workers come back', async () => {
    const queue = start({ workers: () => (clock.now() < 3_000 ? 0 : 1) });
    queue.enqueue('a');
    await clock.advance(5_000);
    expect(times()).toEqual([3_000]);
  });

  test('no change shortens the break that an error asks for', async () => {
    const queue = start({ ...failing, retryAfterMs: () => 8_000 });
    queue.enqueue('a');
    await clock.advance(2_000);
    queue.enqueue('a');
    await clock.advance(7_000);
    expect(times()).toEqual([0, 8_000]);
  });
});

const late = (ms: number, call: () => void) => clock.after(ms + 200, call);
