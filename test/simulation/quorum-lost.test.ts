// Quorum is lost for good, in every way. A person or the spec decides that the cluster continues with the data that is
// left: whatever comes in between, no data is given up that can come back, the last copy is never deleted, and it
// always comes to an end.
import { expect, test } from '@jest/globals';
import { sampleOneIn } from '../support/sampling.ts';
import { quorumLossStates } from './enumerate.ts';
import { findViolations, slowMachineTimeoutMs, reportTotals } from './findings.ts';
import { withQuorumLossDecision, newVolumeFailures } from './quorum-lost.ts';
import { replacementDisturbances } from './replacement.ts';
import { memberFailures, sizeChanges } from './disturbances.ts';

const everybody = ['nobody', 'operation', 'Survivor', 'Snapshot'] as const;

test.each(everybody)(
  'one and three voters, where the decision is by %s',
  (decides) => {
    for (const voters of [1, 3])
      expect(findViolations([...quorumLossStates(voters)].map((w) => withQuorumLossDecision(w, decides)))).toEqual([]);
  },
  slowMachineTimeoutMs,
);

const few = ['is well', 'lags', 'lost claim and Pod', 'its disk was wiped', 'its node does not answer'];

test(
  'five voters: one world in 8',
  () => {
    for (const decides of everybody)
      expect(
        findViolations([...sampleOneIn(8, quorumLossStates(5, few))].map((w) => withQuorumLossDecision(w, decides))),
      ).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test(
  'a person gives up members whose nodes do not answer',
  () => {
    for (const voters of [3, 5])
      expect(
        findViolations([...quorumLossStates(voters, few)].map((w) => withQuorumLossDecision(w, 'operation', true))),
      ).toEqual([]);
  },
  slowMachineTimeoutMs,
);

test.each([
  { what: 'the new volume or its Pod is lost', turns: newVolumeFailures },
  { what: 'the node of an old member is lost', turns: replacementDisturbances },
  { what: 'a member fails', turns: memberFailures },
  { what: 'another size is wanted', turns: sizeChanges },
])(
  'at every point $what: one world in 4',
  ({ turns }) => {
    for (const decides of ['operation', 'Survivor'] as const)
      expect(
        findViolations(
          [...sampleOneIn(4, quorumLossStates(3, few))].map((w) => withQuorumLossDecision(w, decides)),
          turns,
        ),
      ).toEqual([]);
  },
  slowMachineTimeoutMs,
);

reportTotals();
