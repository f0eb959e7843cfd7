// When a scenario can begin beside others.
import { expect, test } from '@jest/globals';
import { createThrottle } from '../../support/e2e/throttle.ts';

test('two begin at once, the next one when there is room', async () => {
  const room = [false, false, true];
  const turn = createThrottle(() => Promise.resolve(room.shift() ?? false));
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
  const turn = createThrottle(() => new Promise((resolve) => measured.push(() => resolve(true))));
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
