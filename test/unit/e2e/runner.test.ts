// The rules by which scenarios are run and judged, without a cluster.
import { describe, expect, test } from '@jest/globals';
import { DeadlineMissed, InvariantViolation } from '../../support/e2e/failures.ts';
import { createThrottle } from '../../support/e2e/throttle.ts';
import {
  namespacedFirst,
  runScenarios,
  disruptiveFirst,
  mostSevereError,
  type Attempt,
  type AttemptOutcome,
} from '../../support/e2e/runner.ts';
import type { IsolationGroup, Scenario } from '../../support/e2e/scenario.ts';

const late = { error: new DeadlineMissed('waited 5 s') };
const lost = { error: new InvariantViolation('a write is gone') };

describe('a scenario', () => {
  test('that passes has passed', async () => {
    const [verdict] = await verdictsOf({ a: [{}] });
    expect(verdict).toMatchObject({ name: 'a', passed: true, flaky: false, details: '' });
  });

  test('that misses a deadline and passes then is flaky, and says what it missed', async () => {
    const [verdict] = await verdictsOf({ a: [late, {}] });
    expect(verdict).toMatchObject({ passed: true, flaky: true, details: 'DeadlineMissed: waited 5 s' });
  });

  test('that misses a deadline twice has failed', async () => {
    const [verdict] = await verdictsOf({ a: [late, late] });
    expect(verdict).toMatchObject({ passed: false, flaky: false });
  });

  test('that broke a promise is never run again', async () => {
    const [verdict] = await verdictsOf({ a: [lost, {}] });
    expect(verdict).toMatchObject({ passed: false, details: 'InvariantViolation: a write is gone' });
  });

  test('that fails in another way is not run again', async () => {
    const [verdict] = await verdictsOf({ a: [{ error: new TypeError('a mistake in the scenario') }, {}] });
    expect(verdict?.passed).toBe(false);
  });

  test('that broke a promise in its second run has failed for that', async () => {
    const [verdict] = await verdictsOf({ a: [late, lost] });
    expect(verdict).toMatchObject({ passed: false, details: expect.stringContaining('a write is gone') });
  });
});

describe('what is left behind', () => {
  test('fails the scenario and stops its group, where every other scenario counts as failed', async () => {
    const verdicts = await verdictsOf({ a: [{ left: 'a volume' }], b: [{}], c: [{}] }, 'operator');
    expect(verdicts.map(({ passed }) => passed)).toEqual([false, false, false]);
    expect(verdicts[1]?.details).toBe('not started: an earlier scenario left behind a volume');
  });

  test('is not run into a second time', async () => {
    const [verdict] = await verdictsOf({ a: [{ ...late, left: 'a volume' }, {}] });
    expect(verdict?.passed).toBe(false);
  });

  test('does not stop another group', async () => {
    const scenarios = [scenario('a', 'namespace'), scenario('b', 'operator')];
    const verdicts = await run(scenarios, ({ name }) => Promise.resolve(name === 'a' ? { left: 'it' } : {}));
    expect(verdicts.map(({ name, passed }) => [name, passed])).toEqual([
      ['a', false],
      ['b', true],
    ]);
  });
});

describe('groups', () => {
  test.each<[IsolationGroup, number]>([
    ['namespace', 3],
    ['operator', 1],
    ['nodes', 1],
  ])('%s: %d at a time', async (group, expected) => {
    expect(await mostAtOnce([group, group, group, group])).toBe(expected);
  });

  test('are shared by clusters that begin at another end: each is run once', async () => {
    const waiting = [
      scenario('a', 'namespace'),
      scenario('b', 'nodes'),
      scenario('c', 'operator'),
      scenario('d', 'nodes'),
    ];
    const ran: string[] = [];
    const attempt = async ({ name }: Scenario) => {
      ran.push(name);
      await new Promise((resolve) => setImmediate(resolve));
      return {};
    };
    const verdicts = await Promise.all([
      run(waiting, attempt, namespacedFirst),
      run(waiting, attempt, disruptiveFirst),
    ]);
    expect(ran).toEqual(['a', 'c', 'b', 'd']);
    expect(verdicts.map((each) => each.length)).toEqual([2, 2]);
  });

  test('never run side by side', async () => {
    expect(await mostAtOnce(['namespace', 'operator', 'nodes'])).toBe(1);
  });
});

test('a scenario asks for a slot with its weight', async () => {
  const weights: (number | undefined)[] = [];
  await runScenarios({
    waiting: [{ ...scenario('a', 'namespace'), weight: 2 }, scenario('b', 'namespace')],
    order: namespacedFirst,
    turn: (weight) => {
      weights.push(weight);
      return Promise.resolve({ [Symbol.dispose]: () => undefined });
    },
    attempt: () => Promise.resolve({}),
    onVerdict: () => undefined,
  });
  expect(weights).toEqual([2, undefined]);
});

test.each<[IsolationGroup, number]>([
  ['namespace', 5],
  ['nodes', 1],
])('idle scenarios of the group %s hold no slot, and %d run at a time', async (group, expected) => {
  const waiting = [1, 2, 3, 4, 5].map((n): Scenario => ({ ...scenario(`s${n}`, group), idle: true }));
  const enough = Promise.withResolvers<undefined>();
  const counts = { slots: 0, running: 0, most: 0 };
  const verdicts = await runScenarios({
    waiting,
    order: namespacedFirst,
    idleAfterMs: 0,
    async turn() {
      counts.slots += 1;
      return {
        [Symbol.dispose]() {
          counts.slots -= 1;
          if (counts.slots === 0 && counts.running >= expected) enough.resolve(undefined);
        },
      };
    },
    async attempt() {
      counts.running += 1;
      counts.most = Math.max(counts.most, counts.running);
      await enough.promise;
      counts.running -= 1;
      return {};
    },
    onVerdict: () => undefined,
  });
  expect([counts.most, verdicts.length]).toEqual([expected, 5]);
});

test('a broken promise weighs more than the deadline missed before it', () => {
  expect(mostSevereError([late.error, lost.error])).toBe(lost.error);
  expect(mostSevereError([late.error, new Error('x')])).toBe(late.error);
});

/** On a machine that always has room. */
function run(waiting: Scenario[], attempt: Attempt, order: readonly IsolationGroup[] = namespacedFirst) {
  return runScenarios({
    waiting,
    order,
    turn: createThrottle(() => Promise.resolve(true), Infinity),
    attempt,
    onVerdict: () => undefined,
  });
}

function scenario(name: string, group: IsolationGroup): Scenario {
  return { name, level: 'core', group, run: () => Promise.resolve() };
}

/** Each scenario with what its runs come to, one after another. */
function verdictsOf(outcomes: Record<string, AttemptOutcome[]>, group: IsolationGroup = 'namespace') {
  return run(
    Object.keys(outcomes).map((name) => scenario(name, group)),
    ({ name }) => Promise.resolve(outcomes[name]?.shift() ?? { error: new Error('ran too often') }),
  );
}

async function mostAtOnce(wanted: readonly IsolationGroup[]): Promise<number> {
  let running = 0;
  let most = 0;
  const attempt = async () => {
    running += 1;
    most = Math.max(most, running);
    await new Promise((resolve) => setImmediate(resolve));
    running -= 1;
    return {};
  };
  const scenarios = wanted.map((group, index) => scenario(`s${index}`, group));
  await run(scenarios, attempt);
  return most;
}
