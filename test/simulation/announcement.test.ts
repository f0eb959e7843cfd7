// Growth and repair are safe if each new member waits for etcd's publish timeout, and no promotion waits for it.
import { expect, test } from '@jest/globals';
import { memberFailures, podDeletions, sizeChanges } from './disturbances.ts';
import { divergedDataStates, publishTimeoutStates } from './enumerate.ts';
import { findViolations, reportTotals, slowMachineTimeoutMs } from './findings.ts';

test.each([
  { voters: 1, sizes: [1, 3] },
  { voters: 3, sizes: [3, 5] },
  { voters: 5, sizes: [5] },
])(
  '$voters voters of $sizes wanted, with one fault',
  ({ voters, sizes }) => {
    expect(findViolations(publishTimeoutStates(voters, sizes, 1))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([
  { what: 'a member fails', turns: memberFailures },
  { what: 'a Pod is deleted', turns: podDeletions },
  { what: 'another size is wanted', turns: sizeChanges },
])(
  'at every point of a growth from two to five voters $what',
  ({ turns }) => {
    expect(findViolations(publishTimeoutStates(2, [5], 0), turns)).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test(
  'voters with different data',
  () => {
    expect(findViolations(divergedDataStates(3, { missesAnnouncements: true }))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

reportTotals();
