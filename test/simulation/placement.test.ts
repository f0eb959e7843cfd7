// Rebalancing replaces a member only for a better node, whatever the scheduler does, and whatever comes in between.
import { expect, test } from '@jest/globals';
import { hashOf, runsAllCases, seededRandom } from '../support/sampling.ts';
import { memberFailures, sizeChanges, specEdits } from './disturbances.ts';
import type { Disturbances } from './explore.ts';
import { findViolations, reportTotals, slowMachineTimeoutMs } from './findings.ts';
import { attemptDisturbances, imbalancedStates, nodeDisturbances, topologies } from './placement-states.ts';
import { stateKey } from './state-key.ts';

const disturbances = [attemptDisturbances, memberFailures, nodeDisturbances, sizeChanges, specEdits];

/** About one in 150 of the disturbances at each point, or all with WORLDS=all. A state gets the same in each sample. */
const sampledDisturbances: Disturbances = (w) => {
  const draw = seededRandom(hashOf(stateKey(w)));
  return disturbances.flatMap((each) => [...each(w)]).filter(() => runsAllCases || draw() < 1 / 150);
};

test(
  'rebalances with any choice of the scheduler, and with a disturbance at any point',
  () => {
    expect(findViolations(imbalancedStates(Object.values(topologies)), sampledDisturbances)).toEqual([]);
  },
  slowMachineTimeoutMs,
);

reportTotals();
