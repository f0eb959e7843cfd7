// An EtcdOperation replaces the data of a cluster with that of a snapshot, whatever is the matter with a member, and
// whatever comes in between: nothing half-restored ever serves, the old members serve until the new data is complete,
// and their data is never deleted.
import { expect, test } from '@jest/globals';
import { runningStates } from './enumerate.ts';
import { findViolations, slowMachineTimeoutMs, reportTotals } from './findings.ts';
import { replacementDisturbances, withRestoreRequested } from './replacement.ts';
import { memberFailures, sizeChanges } from './disturbances.ts';

test.each([1, 2, 3])(
  'of %i voters, with one thing the matter',
  (voters) => {
    expect(findViolations([...runningStates(voters, [1, 3], 1)].map(withRestoreRequested))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

const well = [1, 3].flatMap((voters) => [...runningStates(voters, [voters], 0)].map(withRestoreRequested));

test.each([
  { what: 'the operation, the new volume or its Pod is lost', turns: replacementDisturbances },
  { what: 'a member fails', turns: memberFailures },
  { what: 'another size is wanted', turns: sizeChanges },
])(
  'at every point $what',
  ({ turns }) => {
    expect(findViolations(well, turns)).toEqual([]);
  },
  slowMachineTimeoutMs,
);

reportTotals();
