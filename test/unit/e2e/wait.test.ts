// Waits of scenarios: they end at their deadline and say what they last saw.
import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from '@jest/globals';
import { Blocked, DeadlineMissed, InvariantViolation } from '../../support/e2e/failures.ts';
import { expectStays, expectThroughout, until, untilWatched, withWaitsCancelledBy } from '../../support/e2e/wait.ts';

describe('until', () => {
  test('answers what has come', async () => {
    const looks = [{ seen: 'nothing' }, { is: 3 }];
    await expect(until('it', () => Promise.resolve(looks.shift() ?? { seen: 'too late' }))).resolves.toBe(3);
  });

  test('says at its deadline what it last saw', async () => {
    const waiting = until('three members', () => Promise.resolve({ seen: 'two members' }), 0);
    await expect(waiting).rejects.toThrow(new DeadlineMissed('waited 0 s for three members; last seen: two members'));
  });

  test('takes an error for what it sees', async () => {
    const waiting = until('it', () => Promise.reject(new Error('no route')), 0);
    await expect(waiting).rejects.toThrow(new DeadlineMissed('waited 0 s for it; last seen: no route'));
  });

  test('ends at a broken promise', async () => {
    const waiting = until('it', () => Promise.reject(new InvariantViolation('a write is gone')));
    await expect(waiting).rejects.toThrow(new InvariantViolation('a write is gone'));
  });
});

describe('untilTold', () => {
  async function* events(...told: readonly number[]): AsyncGenerator<number> {
    yield* told;
  }
  const three = (event: number) => (event === 3 ? { is: 'three' } : { seen: `${event}` });

  test('answers what an event shows', async () => {
    await expect(untilWatched('three', () => events(1, 3, 4), three)).resolves.toBe('three');
  });

  test('watches again when the watch has ended or failed', async () => {
    const watches = [() => events(1), () => events(3)];
    const watch = () => {
      const next = watches.shift();
      if (next === undefined) throw new Error('no route');
      return next();
    };
    await expect(untilWatched('three', watch, three)).resolves.toBe('three');
  });

  test('says at its deadline what it last saw', async () => {
    const waiting = untilWatched('three', () => events(1, 2), three, 0);
    await expect(waiting).rejects.toThrow(/^waited 0 s for three; last seen: /);
  });
});

describe('stays', () => {
  test('fails at the first look that sees something else', async () => {
    const looks = [{ is: true }, { seen: 'a Pod' }];
    const watching = expectStays('the absence of Pods', 60, () => Promise.resolve(looks.shift() ?? { is: true }));
    await expect(watching).rejects.toThrow(new InvariantViolation('the absence of Pods does not stay: a Pod'));
  });
});

describe('throughout', () => {
  test('answers what the work came to', async () => {
    await expect(expectThroughout('peace', Promise.resolve(3), () => Promise.resolve({ is: true }))).resolves.toBe(3);
  });

  test('fails at the first look that sees something else, however long the work takes', async () => {
    const endless = new Promise(() => undefined);
    const watching = expectThroughout('three voters', endless, () => Promise.resolve({ seen: 'two' }));
    await expect(watching).rejects.toThrow(new InvariantViolation('three voters did not hold: two'));
  });

  test('fails if every poll throws', async () => {
    const watching = expectThroughout('peace', Promise.resolve(3), () => Promise.reject(new TypeError('a mistake')));
    await expect(watching).rejects.toThrow('every poll failed: a mistake');
  });

  test('fails by a poll that answers after the end of the work', async () => {
    const watching = expectThroughout('three voters', Promise.resolve(3), () => setImmediate({ seen: 'two' }));
    await expect(watching).rejects.toThrow('did not hold: two');
  });

  test('fails with the work', async () => {
    const work = Promise.reject(new DeadlineMissed('late'));
    await expect(expectThroughout('peace', work, () => Promise.resolve({ is: true }))).rejects.toThrow('late');
  });

  test('makes nothing of a look that could not be had', async () => {
    const looks = [() => Promise.reject(new Error('no route')), () => Promise.resolve({ seen: 'two' })];
    const endless = new Promise(() => undefined);
    const watching = expectThroughout('three voters', endless, () =>
      (looks.shift() ?? (() => Promise.resolve({ is: 1 })))(),
    );
    await expect(watching).rejects.toThrow('did not hold: two');
  });
});

describe('a cancellation', () => {
  async function* silentWatch(signal: AbortSignal): AsyncGenerator<void> {
    yield;
    if (!signal.aborted) await once(signal, 'abort');
  }
  const never = () => Promise.resolve({ seen: 'nothing' });

  test.each([
    ['until', () => until('it', never)],
    ['a wait inside a wait', () => until('it', () => until<never>('another', never))],
    ['untilWatched', () => untilWatched('it', silentWatch, () => ({ seen: 'nothing' }))],
    ['expectStays', () => expectStays('it', 600, () => Promise.resolve({ is: true }))],
  ])('ends %s with its reason', async (_, wait: () => Promise<unknown>) => {
    const cancel = new AbortController();
    const waiting = withWaitsCancelledBy(cancel.signal, wait);
    await setImmediate();
    cancel.abort(new Blocked('a Pod cannot start'));
    await expect(waiting).rejects.toThrow(new Blocked('a Pod cannot start'));
  });

  test('leaves the waits of other work alone', async () => {
    const cancelled = withWaitsCancelledBy(AbortSignal.abort(new Blocked('stalled')), () => until('it', never));
    const other = until('it', () => Promise.resolve({ is: 3 }));
    await expect(cancelled).rejects.toThrow(Blocked);
    await expect(other).resolves.toBe(3);
  });
});
