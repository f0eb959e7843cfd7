// A learner becomes a voter when it was seen caught up twice, and quorum survives its failure.
import { expect, test } from '@jest/globals';
import { leaderCandidates } from '../../../../../../src/controllers/cluster/rules/membership/leader-transfer.ts';
import { learnersRule } from '../../../../../../src/controllers/cluster/rules/membership/learners.rule.ts';
import {
  claim,
  down,
  awaitingTicket,
  latch,
  learner,
  member,
  members,
  now,
  observed,
  pod,
  published,
  running,
  previousLearnerLag,
  ticket,
  unreachable,
  voter,
  withSpec,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { connectedTo, timerRunningFor } from '../../../../../support/builders/leaving-members.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';
import { leaderOf } from '../../../../../../src/controllers/cluster/assess/members.ts';

const silent = members(member('a', voter()), member('b', learner(), published(), unreachable()));

const announcing = members(
  member('a', voter()),
  member('b', learner(), published(), unreachable('no answer within 100 ms', { announcing: true })),
);
const impatient = withSpec({ recovery: { replaceAfter: '10s' } });

const caughtUpByMetrics = [published(), unreachable('no answer', { announcing: true, raftAppliedIndex: 1000 })];
const besideTwoVoters = (...ofSecond: readonly MemberModifier[]) =>
  observed(
    members(member('a', voter()), member('b', voter(), ...ofSecond), member('c', learner(), ...caughtUpByMetrics)),
    previousLearnerLag('c', 0),
  );

test('a voter that waits for its announcement is no candidate for leadership', () => {
  const o = observed(members(member('a', voter()), member('b', voter()), member('c', voter(), ...caughtUpByMetrics)));
  const leader = leaderOf(o);
  expect(leader && leaderCandidates(o, leader).map(({ name }) => name)).toEqual(['shop-bbbbb']);
});

const secondStarted = (agoMs: number) =>
  observed(
    members(
      member('a', voter(), connectedTo('b')),
      member('b', learner(), pod({ resources: { asked: {}, startedAt: now - agoMs } })),
      member('c', awaitingTicket()),
    ),
    previousLearnerLag('b', 0),
  );

testRuleTable(learnersRule, {
  'beside two voters, a learner votes before it serves': {
    given: besideTwoVoters(),
    expected: {
      kind: 'act',
      reason: 'PromotingLearner',
      steps: ['Latch shop-ccccc', 'Promote shop-ccccc', 'SetRole shop-ccccc'],
    },
  },
  'beside a voter with suspect data, a learner serves before it votes': {
    given: besideTwoVoters(latch({ data: 'Differs' })),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
  },
  'a learner that answers before its kubelet reports the start does not vote yet': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', learner(), awaitingTicket())),
      previousLearnerLag('c', 0),
    ),
    expected: { kind: 'wait', reason: 'LearnerCatchingUp', holds: [] },
  },
  'a second voter waits while etcd would refuse the third member': {
    given: secondStarted(4_000),
    expected: { kind: 'wait', reason: 'WaitingForThirdMember', holds: [] },
  },
  'a second voter is promoted five seconds after its start': {
    given: secondStarted(5_000),
    expected: { kind: 'act', reason: 'PromotingLearner', steps: ['Latch shop-bbbbb', 'Promote shop-bbbbb'] },
  },
  'a node whose clock is far ahead does not delay the second voter': {
    given: secondStarted(-60_000),
    expected: { kind: 'act', reason: 'PromotingLearner', steps: ['Latch shop-bbbbb', 'Promote shop-bbbbb'] },
  },
  'no learner': {
    given: observed(),
  },
  'a learner that does not answer does not become a voter': {
    given: observed(members(member('a', voter()), member('b', learner(), unreachable()))),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
    names: ['shop-bbbbb'],
    mentions: ['no answer within 3 s'],
  },
  'a learner that waits for its own announcement stays, also for longer than replaceAfter': {
    given: observed(announcing, impatient, timerRunningFor('stuck b1', 29_000)),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
    printed: true,
  },
  'a learner whose announcement never comes is removed': {
    given: observed(announcing, impatient, timerRunningFor('stuck b1', 32_000)),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['Latch shop-bbbbb', 'RemoveLearner shop-bbbbb'] },
  },
  'in an idle cluster, a learner that serves no clients gets the log entry that it possibly waits for': {
    given: observed(silent, timerRunningFor('silent b1', 3_000), timerRunningFor('quiet b1 1000', 3_000)),
    expected: { kind: 'act', reason: 'WritingEntries', steps: ['WriteEntries behind 1000'] },
  },
  'the learner gets the entry also if the operator could not look for ten seconds': {
    given: observed(silent, timerRunningFor('silent b1', 12_000), timerRunningFor('quiet b1 1000', 12_000)),
    expected: { kind: 'act', reason: 'WritingEntries', steps: ['WriteEntries behind 1000'] },
  },
  'while clients write, the learner needs no entry of the operator': {
    given: observed(silent, timerRunningFor('silent b1', 3_000), timerRunningFor('quiet b1 999', 3_000)),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
  },
  'if an entry did not help, the operator soon writes no more': {
    given: observed(silent, timerRunningFor('silent b1', 30_000), timerRunningFor('quiet b1 1000', 3_000)),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
  },
  'a learner that is far behind: the status says how far': {
    given: observed(members(member('a', voter()), member('b', learner(), running({ raftAppliedIndex: 1000 - 301 })))),
    expected: { kind: 'wait', reason: 'LearnerCatchingUp', holds: [] },
    names: ['shop-bbbbb'],
  },
  'a learner that has caught up is checked once more': {
    given: observed(members(member('a', voter()), member('b', learner()))),
    expected: { kind: 'wait', reason: 'LearnerCatchingUp', holds: [] },
    printed: true,
  },
  'a learner that was behind at the last look is checked once more': {
    given: observed(
      members(member('a', voter()), member('b', learner()), member('c', awaitingTicket())),
      previousLearnerLag('b', 301),
    ),
    expected: { kind: 'wait', reason: 'LearnerCatchingUp', holds: [] },
  },
  'a learner that is not recorded on its PVC does not become a voter': {
    given: observed(
      members(
        member('a', voter()),
        member('b', learner(), ticket({ joins: ['a', 'b'] })),
        member('c', awaitingTicket()),
      ),
      previousLearnerLag('b', 0),
    ),
    expected: { kind: 'wait', reason: 'LearnerCatchingUp', holds: [] },
  },
  'a second voter waits until a third member is ready': {
    given: observed(members(member('a', voter()), member('b', learner())), previousLearnerLag('b', 0)),
    expected: { kind: 'wait', reason: 'WaitingForThirdMember', holds: [] },
    names: ['shop-bbbbb'],
  },
  'a learner without a connection to the only voter does not become the second voter': {
    given: observed(
      members(member('a', voter()), member('b', learner()), member('c', awaitingTicket())),
      previousLearnerLag('b', 0),
    ),
    expected: { kind: 'wait', reason: 'WaitingForConnections', holds: [] },
    names: ['shop-aaaaa', 'shop-bbbbb'],
  },
  'a second voter is added when the third member is ready': {
    given: observed(
      members(member('a', voter(), connectedTo('b')), member('b', learner()), member('c', awaitingTicket())),
      previousLearnerLag('b', 0),
    ),
    expected: { kind: 'act', reason: 'PromotingLearner', steps: ['Latch shop-bbbbb', 'Promote shop-bbbbb'] },
  },
  'with two of three voters healthy, a fourth voter would put quorum at risk': {
    given: observed(
      withSpec({ size: 5 }),
      members(member('a', voter()), member('b', voter()), member('c', voter(), down()), member('d', learner())),
      previousLearnerLag('d', 0),
    ),
    expected: { kind: 'wait', reason: 'WaitingForVoters', holds: [] },
    names: ['shop-ddddd'],
  },
  'a learner whose PVC is being deleted is removed: as a voter it would be replaced at once': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', learner(), claim({ deleting: true }))),
      previousLearnerLag('c', 0),
    ),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['Latch shop-ccccc', 'RemoveLearner shop-ccccc'] },
  },
  'a third voter is added at once, because two voters tolerate no failure': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', learner())),
      previousLearnerLag('c', 0),
    ),
    expected: { kind: 'act', reason: 'PromotingLearner', steps: ['Latch shop-ccccc', 'Promote shop-ccccc'] },
  },
  'a fourth voter is added when all three are healthy': {
    given: observed(
      withSpec({ size: 5 }),
      members(
        member('a', voter()),
        member('b', voter()),
        member('c', voter()),
        member('d', learner(), running({ raftAppliedIndex: 1000 - 300 })),
      ),
      previousLearnerLag('d', 300),
    ),
    expected: { kind: 'act', reason: 'PromotingLearner', steps: ['Latch shop-ddddd', 'Promote shop-ddddd'] },
  },
});

test('the PVC of a removed learner has the note that it never voted, so the PVC is deleted at once', () => {
  const going = member('c', learner(), claim({ deleting: true }));
  const verdict = learnersRule.decide(observed(members(member('a', voter()), member('b', voter()), going)));
  expect(verdict).toMatchObject({ steps: [{ kind: 'Latch', latch: { removed: 'NeverVoted' } }, {}] });
});
