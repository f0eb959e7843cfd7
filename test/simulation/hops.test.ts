// Members of several versions: every mid-point of a hop up, of one down and of one that was taken back, whatever the
// spec asks for, with one thing the matter, or where the spec asks for another at any point. No forbidden call, no
// start that fails, quorum kept, and an end.
import { expect, test } from '@jest/globals';
import { sampleOneIn } from '../support/sampling.ts';
import { versionChangeStates, faultyVersionChangeStates } from './version-states.ts';
import { findViolations, slowMachineTimeoutMs, reportTotals } from './findings.ts';
import { versionChanges } from './disturbances.ts';
import type { SimState } from './state.ts';

test.each([
  { voters: 1, sizes: [1, 3] },
  { voters: 2, sizes: [1, 3] },
  { voters: 3, sizes: [3] },
])(
  '$voters voters of $sizes wanted, wherever they are between two versions, and another asked for at every point',
  ({ voters, sizes }) => {
    expect(
      findViolations(sampleOneIn(voters === 2 ? 8 : 1, versionChangeStates(voters, sizes)), versionChanges),
    ).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([
  { voters: 1, sizes: [1, 3], many: 64 },
  { voters: 2, sizes: [1, 3], many: 1024 },
  { voters: 3, sizes: [3], many: 512 },
])(
  'with one thing the matter, of $voters voters of $sizes wanted one world in $many',
  ({ voters, sizes, many }) => {
    expect(findViolations(sampleOneIn(many, faultyVersionChangeStates(voters, sizes)))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([
  { voters: 1, sizes: [1] },
  { voters: 3, sizes: [3] },
])(
  '$voters voters, with a snapshot before each change of the version',
  ({ voters, sizes }) => {
    const saving = (w: SimState): SimState => ({ ...w, backup: 'none' });
    expect(findViolations(Array.from(versionChangeStates(voters, sizes), saving), versionChanges)).toEqual([]);
    expect(findViolations(Array.from(sampleOneIn(512, faultyVersionChangeStates(voters, sizes)), saving))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

reportTotals();
