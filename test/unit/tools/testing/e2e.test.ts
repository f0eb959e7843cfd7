// On how many clusters scenarios run.
import { describe, expect, test } from '@jest/globals';
import { scenarios } from '../../../e2e/scenarios.ts';
import { calmFirst, disruptiveFirst } from '../../../support/e2e/runner.ts';
import type { Scenario } from '../../../support/e2e/scenario.ts';
import { laneOrdersFor } from '../../../../tools/testing/e2e.ts';

const existing = { operator: 'r/o:1', writer: 'r/w:1' };

describe('clusters', () => {
  test('one begins with what troubles nodes or the operator, another with what is calm', () => {
    expect(laneOrdersFor({}, scenarios)).toEqual([disruptiveFirst, calmFirst]);
  });

  test('none is started for nothing', () => {
    const isCalm = ({ lane }: Scenario) => lane === 'calm';
    expect(laneOrdersFor({}, scenarios.filter(isCalm))).toEqual([calmFirst]);
    expect(
      laneOrdersFor(
        {},
        scenarios.filter((one) => !isCalm(one)),
      ),
    ).toEqual([calmFirst]);
  });

  test('one that is not ours has to do for all', () => {
    expect(laneOrdersFor({ existing }, scenarios)).toEqual([calmFirst]);
  });
});
