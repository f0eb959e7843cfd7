// On how many clusters scenarios run, and how their results count.
import { describe, expect, test } from '@jest/globals';
import { scenarios } from '../../../e2e/scenarios.ts';
import { namespacedFirst, disruptiveFirst, runScenarios, type AttemptOutcome } from '../../../support/e2e/runner.ts';
import { DeadlineMissed } from '../../../support/e2e/failures.ts';
import { createThrottle } from '../../../support/e2e/throttle.ts';
import { rollbackError } from '../../../support/move-in/steps.ts';
import type { Scenario } from '../../../support/e2e/scenario.ts';
import { byIPFamily, e2eResult, groupOrdersFor } from '../../../../tools/testing/e2e.ts';
import { parseTestOptions } from '../../../../tools/testing/options.ts';
import { selectTests } from '../../../../tools/testing/selection.ts';

const existing = { operator: 'r/o:1', writer: 'r/w:1' };

describe('clusters', () => {
  test('one begins with what troubles nodes or the operator, another with what is namespaced', () => {
    expect(groupOrdersFor({}, scenarios)).toEqual([disruptiveFirst, namespacedFirst]);
  });

  test('none is started for nothing', () => {
    const isNamespaced = ({ group }: Scenario) => group === 'namespace';
    expect(groupOrdersFor({}, scenarios.filter(isNamespaced))).toEqual([namespacedFirst]);
    expect(
      groupOrdersFor(
        {},
        scenarios.filter((one) => !isNamespaced(one)),
      ),
    ).toEqual([namespacedFirst]);
  });

  test('only the scenario ipv6 gets an IPv6-only one: with --all, and in exactly one shard', () => {
    const onIPv6 = (...args: string[]) =>
      (byIPFamily(selectTests(parseTestOptions(args), []).scenarios).get('IPv6') ?? []).map(({ name }) => name);
    expect(onIPv6('--extended')).toEqual([]);
    expect(onIPv6('--all')).toEqual(['ipv6']);
    expect([1, 2, 3, 4, 5, 6, 7, 8].flatMap((index) => onIPv6('--all', `--shard=${index}/8`))).toEqual(['ipv6']);
  });

  test('one that is not ours has to do for all', () => {
    expect(groupOrdersFor({ existing }, scenarios)).toEqual([namespacedFirst]);
  });
});

describe('a scenario that fails once', () => {
  const hang = { error: new DeadlineMissed('not done in 5 s') };

  async function resultOf(first: AttemptOutcome, all: boolean) {
    const scenario: Scenario = { name: 'it', level: 'core', group: 'namespace', run: () => Promise.resolve() };
    const outcomes = [first];
    const verdicts = await runScenarios({
      waiting: [scenario],
      order: namespacedFirst,
      turn: createThrottle(),
      attempt: () => Promise.resolve(outcomes.shift() ?? {}),
      onVerdict: () => undefined,
    });
    return e2eResult({ all }, [scenario], verdicts);
  }

  test.each([
    ['a hang', hang],
    ['a cutover that timed out', { error: rollbackError('The switch was not complete within 10 s.') }],
  ])('by %s is named in the last line, and fails with --all', async (_, first) => {
    const details = expect.stringMatching(/passed only on a retry: it$/);
    expect(await resultOf(first, false)).toMatchObject({ passed: 1, failed: 0, details });
    expect(await resultOf(first, true)).toMatchObject({ passed: 0, failed: 1, details, rerun: ['e2e:it'] });
  });

  test.each([
    ['a hang after a stall', { ...hang, stalled: 'etcd (Bug)' }],
    ['another rollback of a cutover', { error: rollbackError('The feeder has given up.') }],
    ['an exception', { error: new TypeError('a mistake') }],
  ])('by %s gets no retry', async (_, first) => {
    expect(await resultOf(first, false)).toMatchObject({ passed: 0, failed: 1 });
  });
});
