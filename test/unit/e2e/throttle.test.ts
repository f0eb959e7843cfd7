// When a scenario can begin beside others.
import { expect, test } from '@jest/globals';
import { createThrottle, wasIdleEnough } from '../../support/e2e/throttle.ts';

test('two begin at once, the next one when there is room', async () => {
  const room = [false, false, true];
  const turn = createThrottle(() => Promise.resolve(room.shift() ?? false), 4);
  await turn();
  await turn();
  expect(room).toHaveLength(3);
  await turn();
  expect(room).toHaveLength(0);
});

test('without room the next one begins when another has ended', async () => {
  const steps: string[] = [];
  const turn = createThrottle(async () => {
    steps.push('no room');
    if (steps.length === 2) first[Symbol.dispose]();
    return false;
  });
  const first = await turn();
  await turn();
  await turn();
  expect(steps).toEqual(['no room', 'no room']);
});

test('they begin one after another, for each changes what is left', async () => {
  const measured: (() => void)[] = [];
  const turn = createThrottle(() => new Promise((resolve) => measured.push(() => resolve(true))), 4);
  await turn();
  await turn();
  const others = Promise.all([turn(), turn()]);
  await new Promise((resolve) => setImmediate(resolve));
  expect(measured).toHaveLength(1);
  measured[0]?.();
  await new Promise((resolve) => setImmediate(resolve));
  expect(measured).toHaveLength(2);
  measured[1]?.();
  await others;
});

test.each([
  ['runs', [1, 2], 1],
  ['waits', [1, 1], 2],
])('idle time admits no scenario above the weight limit, if a heavy one %s', async (_, others, next) => {
  let samples = 0;
  const turn = createThrottle(async () => {
    samples += 1;
    if (samples === 4) first[Symbol.dispose]();
    return true;
  }, 4);
  const first = await turn();
  for (const weight of others) await turn(weight);
  expect(samples).toBe(1);
  await turn(next);
  expect(samples).toBe(4);
});

test.each([
  [{ idle: 250, nice: 0 }, true],
  [{ idle: 0, nice: 250 }, true],
  [{ idle: 100, nice: 100 }, false],
])('a second with the times %j leaves room: %s', (times, expected) => {
  const before = { idle: 5000, nice: 5000, all: 20_000 };
  const after = { idle: 5000 + times.idle, nice: 5000 + times.nice, all: 21_000 };
  expect(wasIdleEnough(before, after)).toBe(expected);
});
