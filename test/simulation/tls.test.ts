// Members go from http to https and back, and get other CAs. At every point of that, all members can reach each other, and the change ends.
import { expect, test } from '@jest/globals';
import { oneIn } from '../support/share.ts';
import { findings, slowMachine, tellTotal } from './findings.ts';
import { bornWithTLS, stagesOfTLS, troubledStages } from './stages.ts';
import { losingAllPods, losingVolumes, resized, securedAnew } from './turns.ts';

const changes = [1, 3].flatMap((size) => [...stagesOfTLS(size, size), ...stagesOfTLS(size, size, 'asked')]);

test.each([
  { what: 'the spec changes again', turns: securedAnew, worlds: [...changes, ...bornWithTLS([1, 3])] },
  { what: 'all Pods are lost', turns: losingAllPods, worlds: [...changes, ...bornWithTLS([1, 3])] },
  { what: 'a volume is lost', turns: losingVolumes, worlds: changes },
  { what: 'another size is wanted', turns: resized, worlds: changes },
])(
  'at every point of a change $what',
  ({ turns, worlds }) => {
    expect(findings(worlds, turns)).toEqual([]);
  },
  slowMachine,
);

test.each([
  { voters: 1, size: 1 },
  { voters: 2, size: 3 },
  { voters: 3, size: 3 },
])(
  '$voters voters of $size wanted at each stage, with one thing the matter: one world in 64',
  ({ voters, size }) => {
    expect(findings(oneIn(64, troubledStages(voters, size)))).toEqual([]);
  },
  slowMachine,
);

tellTotal();
