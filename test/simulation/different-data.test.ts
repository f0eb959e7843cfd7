// Voters whose data differs in every way: most voters decide, nobody joins from wrong data, and no old data is deleted.
import { expect, test } from '@jest/globals';
import { divergedDataStates } from './enumerate.ts';
import { findViolations, slowMachineTimeoutMs, reportTotals } from './findings.ts';
import { memberFailures, podDeletions, sizeChanges } from './disturbances.ts';

test.each([2, 3, 4, 5])(
  '%i voters',
  (voters) => {
    expect(findViolations(divergedDataStates(voters))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test(
  'where leadership cannot be moved',
  () => {
    for (const voters of [3, 5]) expect(findViolations(divergedDataStates(voters, { sticky: true }))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([
  { what: 'a member fails', turns: memberFailures },
  { what: 'a Pod is deleted', turns: podDeletions },
  { what: 'another size is wanted', turns: sizeChanges },
])(
  'at every point of the repair of three voters $what',
  ({ turns }) => {
    expect(findViolations(divergedDataStates(3), turns)).toEqual([]);
  },
  slowMachineTimeoutMs,
);

reportTotals();
