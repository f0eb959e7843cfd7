// Quorum is lost for good, in every way. A person or the spec decides that the cluster continues with the data that is left: whatever comes in
// between, no data is given up that can come back, the last copy is never deleted, and it always comes to an end.
import { expect, test } from '@jest/globals';
import { oneIn } from '../support/share.ts';
import { quorumless } from './enumerate.ts';
import { findings, slowMachine, tellTotal } from './findings.ts';
import { deciding, losingTheNewVolume } from './quorum-lost.ts';
import { disturbed } from './replacement.ts';
import { failing, resized } from './turns.ts';

const everybody = ['nobody', 'operation', 'Survivor', 'Snapshot'] as const;

test.each(everybody)(
  'one and three voters, where the decision is by %s',
  (decides) => {
    for (const voters of [1, 3]) expect(findings([...quorumless(voters)].map((w) => deciding(w, decides)))).toEqual([]);
  },
  slowMachine,
);

const few = ['is well', 'lags', 'lost claim and Pod', 'its disk was wiped', 'its node does not answer'];

test(
  'five voters: one world in 8',
  () => {
    for (const decides of everybody)
      expect(findings([...oneIn(8, quorumless(5, few))].map((w) => deciding(w, decides)))).toEqual([]);
  },
  slowMachine,
);

test(
  'a person gives up members whose nodes do not answer',
  () => {
    for (const voters of [3, 5])
      expect(findings([...quorumless(voters, few)].map((w) => deciding(w, 'operation', true)))).toEqual([]);
  },
  slowMachine,
);

test.each([
  { what: 'the new volume or its Pod is lost', turns: losingTheNewVolume },
  { what: 'the node of an old member is lost', turns: disturbed },
  { what: 'a member fails', turns: failing },
  { what: 'another size is wanted', turns: resized },
])(
  'at every point $what: one world in 4',
  ({ turns }) => {
    for (const decides of ['operation', 'Survivor'] as const)
      expect(
        findings(
          [...oneIn(4, quorumless(3, few))].map((w) => deciding(w, decides)),
          turns,
        ),
      ).toEqual([]);
  },
  slowMachine,
);

tellTotal();
