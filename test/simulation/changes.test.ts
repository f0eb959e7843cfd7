// A changed spec reaches every member, whatever is the matter with one of them, without a quorum lost or a loop; also
// where it is changed again, a member fails, or somebody interferes at any point of it.
import { expect, test } from '@jest/globals';
import { crashLoopStates, rolloutStates, outdatedStates } from './enumerate.ts';
import { findViolations, slowMachineTimeoutMs, reportTotals } from './findings.ts';
import { specEdits, memberFailures, podDeletions, sizeChanges } from './disturbances.ts';

test.each([
  { voters: 1, sizes: [0, 1, 3] },
  { voters: 2, sizes: [1, 3] },
  { voters: 3, sizes: [0, 1, 3, 5] },
  { voters: 4, sizes: [3, 5] },
  { voters: 5, sizes: [3, 5] },
])(
  '$voters voters of an earlier spec, of $sizes wanted, with one thing the matter',
  ({ voters, sizes }) => {
    for (const size of sizes) expect(findViolations(outdatedStates(voters, size))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test(
  'where leadership cannot be moved',
  () => {
    expect(findViolations(outdatedStates(3, 3, { sticky: true }))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test(
  'a change that is wrong stops at the first member',
  () => {
    for (const voters of [1, 3, 5]) expect(findViolations(outdatedStates(voters, voters, { unfit: true }))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each(['Replace', 'Restart'] as const)(
  'one member on a node that has room for one Pod: %s',
  (onlyMember) => {
    const worlds = [...outdatedStates(1, 1, { isNarrow: true, onlyMember })];
    expect(findViolations(worlds)).toEqual([]);
    expect(findViolations(worlds, podDeletions)).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([1, 3, 5])(
  'a change cures a crash loop among %s voters',
  (voters) => {
    expect(findViolations(crashLoopStates(voters))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

const fit = [1, 3, 5].flatMap((voters) => [...rolloutStates(voters, voters)]);
const unfit = [1, 3, 5].flatMap((voters) => [...rolloutStates(voters, voters, { unfit: true })]);

test.each([
  { what: 'it is changed again', turns: specEdits, changes: [...fit, ...unfit] },
  { what: 'a member fails', turns: memberFailures, changes: fit },
  { what: 'that is wrong, a member fails', turns: memberFailures, changes: unfit },
  { what: 'that is wrong, a Pod is deleted', turns: podDeletions, changes: unfit },
  { what: 'another size is wanted', turns: sizeChanges, changes: [...fit, ...unfit] },
])(
  'at every point of a change $what',
  ({ turns, changes }) => {
    expect(findViolations(changes, turns)).toEqual([]);
  },
  slowMachineTimeoutMs,
);

reportTotals();
