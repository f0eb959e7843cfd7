// Members go from http to https and back, and get other CAs. At every point of that, all members can reach each other,
// and the change ends.
import { expect, test } from '@jest/globals';
import { sampleOneIn } from '../support/sampling.ts';
import { findViolations, slowMachineTimeoutMs, reportTotals } from './findings.ts';
import { tlsBootstrapStates, stagesOfTLS, faultyTLSStages } from './tls-states.ts';
import { allPodsLost, volumeLosses, sizeChanges, tlsChanges } from './disturbances.ts';

const changes = [1, 3].flatMap((size) => [...stagesOfTLS(size, size), ...stagesOfTLS(size, size, 'asked')]);

test.each([
  { what: 'the spec changes again', turns: tlsChanges, worlds: [...changes, ...tlsBootstrapStates([1, 3])] },
  { what: 'all Pods are lost', turns: allPodsLost, worlds: [...changes, ...tlsBootstrapStates([1, 3])] },
  { what: 'a volume is lost', turns: volumeLosses, worlds: changes },
  { what: 'another size is wanted', turns: sizeChanges, worlds: changes },
])(
  'at every point of a change $what',
  ({ turns, worlds }) => {
    expect(findViolations(worlds, turns)).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([
  { voters: 1, size: 1 },
  { voters: 2, size: 3 },
  { voters: 3, size: 3 },
])(
  '$voters voters of $size wanted at each stage, with one thing the matter: one world in 64',
  ({ voters, size }) => {
    expect(findViolations(sampleOneIn(64, faultyTLSStages(voters, size)))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

reportTotals();
