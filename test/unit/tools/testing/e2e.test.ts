// On how many clusters scenarios run.
import { describe, expect, test } from '@jest/globals';
import { scenarios } from '../../../e2e/scenarios.ts';
import { calmFirst, troubleFirst } from '../../../support/e2e/runner.ts';
import type { Scenario } from '../../../support/e2e/scenario.ts';
import { ordersFor } from '../../../../tools/testing/e2e.ts';

const existing = { operator: 'r/o:1', writer: 'r/w:1' };

describe('clusters', () => {
  test('one begins with what troubles nodes or the operator, another with what is calm', () => {
    expect(ordersFor({}, scenarios)).toEqual([troubleFirst, calmFirst]);
  });

  test('none is started for nothing', () => {
    const isCalm = ({ lane }: Scenario) => lane === 'calm';
    expect(ordersFor({}, scenarios.filter(isCalm))).toEqual([calmFirst]);
    expect(
      ordersFor(
        {},
        scenarios.filter((one) => !isCalm(one)),
      ),
    ).toEqual([calmFirst]);
  });

  test('one that is not ours has to do for all', () => {
    expect(ordersFor({ existing }, scenarios)).toEqual([calmFirst]);
  });
});
