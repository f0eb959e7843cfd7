// A learner that never joined: the operator starts it or removes it.
import { expect, test } from '@jest/globals';
import { unstartedLearnerRule } from '../../../../../../src/controllers/cluster/rules/membership/unstarted-learner.rule.ts';
import {
  added,
  claim,
  awaitingTicket,
  latch,
  learner,
  member,
  members,
  noClaim,
  noPod,
  observed,
  now,
  pending,
  running,
  ticket,
  unreachable,
  voter,
  withSpec,
} from '../../../../../support/builders/observed.ts';
import { nodeIs, timerRunningFor } from '../../../../../support/builders/leaving-members.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const minutes = 60_000;
const noted = latch({ memberID: 'b1', claimUID: 'claim-b' });

/** The ticket exists, and etcd runs without an answer. */
const started = member('b', added(), running(), unreachable(), ticket({ joins: ['a', 'b'] }), noted);

testRuleTable(unstartedLearnerRule, {
  'all members have joined': {
    given: observed(),
  },
  'the operator notes ID and PVC, then writes a ticket with the membership list of etcd': {
    given: observed(members(member('a', voter()), member('b', added(), awaitingTicket()))),
    expected: {
      kind: 'act',
      reason: 'StartingLearner',
      steps: ['Latch shop-bbbbb', 'WriteTicket shop-bbbbb', 'TouchPod shop-bbbbb'],
    },
  },
  'a ticket with an old membership list is replaced': {
    given: observed(
      members(
        member('a', voter()),
        member(
          'b',
          added(),
          awaitingTicket(),
          latch({ memberID: 'b1', claimUID: 'claim-b' }),
          ticket({ joins: ['a'] }),
        ),
      ),
    ),
    expected: { kind: 'act', reason: 'StartingLearner', steps: ['WriteTicket shop-bbbbb', 'TouchPod shop-bbbbb'] },
  },
  'the learner is starting': {
    given: observed(
      members(
        member('a', voter()),
        member(
          'b',
          added(),
          pending('its container is being created'),
          latch({ memberID: 'b1', claimUID: 'claim-b' }),
          ticket({ joins: ['a', 'b'] }),
        ),
      ),
    ),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
    names: ['shop-bbbbb'],
    commands: [],
  },
  'the learner has no Pod yet': {
    given: observed(members(member('a', voter()), member('b', added(), noPod()))),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
    commands: [],
  },
  'the learner has lost PVC and Pod: it is removed': {
    given: observed(members(member('a', voter()), member('b', added(), noClaim(), noPod()))),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['RemoveLearner shop-bbbbb'] },
  },
  'the PVC is being deleted: the learner is removed': {
    given: observed(members(member('a', voter()), member('b', added(), claim({ deleting: true })))),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['RemoveLearner shop-bbbbb'] },
  },
  'the PVC belongs to an earlier member: the learner is removed': {
    given: observed(members(member('a', voter()), member('b', added(), latch({ memberID: 'b0' })))),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['RemoveLearner shop-bbbbb'] },
    printed: true,
  },
  'the node is down for 30 s: the learner is removed, so that another one can start elsewhere': {
    given: observed(
      members(member('a', voter()), started),
      nodeIs('b', { ready: false }),
      timerRunningFor('stuck b1', minutes / 2),
    ),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['Latch shop-bbbbb', 'RemoveLearner shop-bbbbb'] },
    mentions: ['node-b'],
  },
  'the node is down for less than 30 s: the operator waits': {
    given: observed(
      members(member('a', voter()), started),
      nodeIs('b', { ready: false }),
      timerRunningFor('stuck b1', 29_999),
    ),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
    commands: [],
    printed: true,
  },
  'the node is not ready, but the learner answers: the operator waits': {
    given: observed(
      members(member('a', voter()), member('b', added(), running(), ticket({ joins: ['a', 'b'] }), noted)),
      nodeIs('b', { ready: false }),
    ),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
    commands: [],
    printed: true,
  },
  'no progress within recovery.replaceAfter: the learner is removed': {
    given: observed(
      members(member('a', voter()), { ...started, latch: { ...started.latch, removed: 'NeverJoined' } }),
      timerRunningFor('stuck b1', 5 * minutes),
    ),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['RemoveLearner shop-bbbbb'] },
  },
  'the size is reached without the learner: the learner is removed': {
    given: observed(withSpec({ size: 1 }), members(member('a', voter()), started)),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['Latch shop-bbbbb', 'RemoveLearner shop-bbbbb'] },
  },
  'after 30 s, the message says what to check, and when the learner is replaced': {
    given: observed(members(member('a', voter()), started), timerRunningFor('stuck b1', minutes / 2)),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
    mentions: ['no answer within 3 s'],
    commands: ['kubectl -n prod logs shop-bbbbb'],
    waitsMs: 270_000,
  },
  'with recovery.replaceAfter: Never, the user must remove the learner': {
    given: observed(
      withSpec({ recovery: { replaceAfter: 'Never' } }),
      members(member('a', voter()), started),
      timerRunningFor('stuck b1', 60 * minutes),
    ),
    expected: { kind: 'wait', reason: 'WaitingForLearner', holds: [] },
    mentions: ['no answer within 3 s', 'recovery.replaceAfter'],
    commands: ['kubectl -n prod exec shop-aaaaa -- etcdctl member remove b1'],
  },
  'a learner that has joined': {
    given: observed(members(member('a', voter()), member('b', learner()))),
  },
});

test('the time of the replacement is the same at every look', () => {
  const verdict = unstartedLearnerRule.decide(
    observed(members(member('a', voter()), started), timerRunningFor('stuck b1', minutes)),
  );
  expect(verdict).toMatchObject({ until: now + 4 * minutes });
});
