// Every small world with one thing the matter, walked to its end with the real plan: no step endangers quorum or an
// identity, and every end is an honest one.
import { expect, test } from '@jest/globals';
import { sampleOneIn } from '../support/sampling.ts';
import { bootstrapStates, coldStartStates, noSpaceStates, restoreStates, runningStates } from './enumerate.ts';
import { findViolations, slowMachineTimeoutMs, reportTotals } from './findings.ts';

test(
  'a cluster that is born, whatever is the matter with one of its first members',
  () => {
    expect(findViolations(bootstrapStates([1, 3, 5]))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test(
  'a cluster that starts with a snapshot, whatever is the matter with its first member',
  () => {
    expect(findViolations(restoreStates([0, 1, 3, 5]))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([
  { voters: 1, sizes: [0, 1, 3, 5, 7] },
  { voters: 2, sizes: [0, 1, 3, 5] },
  { voters: 3, sizes: [0, 1, 3, 5] },
  { voters: 4, sizes: [0, 3, 5] },
  { voters: 5, sizes: [0, 1, 3, 5, 7] },
  { voters: 6, sizes: [5, 7] },
  { voters: 7, sizes: [3, 5, 7] },
])(
  '$voters voters of $sizes wanted, with one thing the matter',
  ({ voters, sizes }) => {
    expect(findViolations(runningStates(voters, sizes, 1))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([
  { voters: 1, size: 1 },
  { voters: 2, size: 3 },
  { voters: 3, size: 3 },
  { voters: 5, size: 5 },
])(
  'a cold start of $voters voters of $size wanted, with one thing the matter',
  ({ voters, size }) => {
    expect(findViolations(coldStartStates(voters, size))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([
  { voters: 1, sizes: [0, 1, 3, 5], many: 128 },
  { voters: 2, sizes: [1, 3], many: 64 },
  { voters: 3, sizes: [1, 3], many: 64 },
])(
  '$voters voters of $sizes wanted, with two things the matter: one world in $many',
  ({ voters, sizes, many }) => {
    expect(findViolations(sampleOneIn(many, runningStates(voters, sizes, 2)))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([1, 3, 5])(
  '%d voters, of which some have a full database, with one more thing the matter',
  (voters) => {
    expect(findViolations(noSpaceStates(voters))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

reportTotals();
