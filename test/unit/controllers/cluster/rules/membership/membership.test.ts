// When the operator can rely on the membership list.
import { expect, test } from '@jest/globals';
import type { ListedMember } from '../../../../../../src/controllers/cluster/observed/answer.ts';
import { membershipRule } from '../../../../../../src/controllers/cluster/rules/membership/membership.rule.ts';
import { disagreeing, timerRunningFor } from '../../../../../support/builders/leaving-members.ts';
import {
  member,
  members,
  now,
  observed,
  running,
  voter,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const foreign =
  (...all: readonly Partial<ListedMember>[]): Modifier =>
  (o) => ({
    ...o,
    foreign: all.map((m) => ({ id: 'f00', name: '', peerURLs: ['http://10.1.2.3:2380'], isLearner: true, ...m })),
  });
const strayFor = (ms: number) => timerRunningFor('stray f00', ms);
const needsOneList = [
  'peer-urls',
  'login',
  'leadership',
  'stuck-member',
  'unstarted-learner',
  'departures',
  'learners',
  'scale',
  'leftovers',
  'correction',
  'rollout',
  'authentication',
  'faults',
  'defragmentation',
  'rebalance',
];
const leaderless = members(member('a', voter(), running({ leader: 'unknown' })));

testRuleTable(membershipRule, {
  'all members agree, and the operator created all of them': {
    given: observed(),
  },
  'members that disagree once: possibly a change is on its way': {
    given: observed(disagreeing('shop-bbbbb lists shop-aaaaa (a1)')),
    expected: { kind: 'wait', reason: 'WaitingForAgreement', holds: needsOneList },
    names: ['shop-aaaaa', 'shop-bbbbb'],
  },
  'members that disagree twice stop all changes of the membership': {
    given: observed(disagreeing('shop-bbbbb lists shop-aaaaa (a1)'), timerRunningFor('diverged', 250)),
    expected: { kind: 'stalled', reason: 'MembershipDiverged', holds: needsOneList },
    names: ['shop-aaaaa', 'shop-bbbbb'],
    commands: ['kubectl -n prod exec POD -c etcd -- etcdctl member list'],
  },
  'a learner of another tool is not removed while members disagree': {
    given: observed(foreign({}), strayFor(60_000), disagreeing('shop-bbbbb lists shop-aaaaa (a1)')),
    expected: { kind: 'wait', reason: 'WaitingForAgreement', holds: needsOneList },
  },

  'a voter of another tool is reported and stays': {
    given: observed(foreign({ name: 'theirs', isLearner: false })),
    expected: { kind: 'stalled', reason: 'ForeignMember', holds: ['departures', 'learners', 'scale', 'rebalance'] },
    commands: ['kubectl -n prod exec shop-aaaaa -c etcd -- etcdctl member remove f00'],
    printed: true,
  },
  'a voter of another tool that never started is also reported: it counts in quorum': {
    given: observed(foreign({ isLearner: false }), strayFor(60_000)),
    expected: { kind: 'stalled', reason: 'ForeignMember', holds: ['departures', 'learners', 'scale', 'rebalance'] },
    printed: true,
  },
  'a learner of another tool that has started is reported: possibly a person moves data': {
    given: observed(foreign({ name: 'theirs' }), strayFor(60_000)),
    expected: { kind: 'stalled', reason: 'ForeignMember', holds: ['departures', 'learners', 'scale', 'rebalance'] },
    printed: true,
  },

  'a learner of another tool that has not started gets some time': {
    given: observed(foreign({}), strayFor(29_999)),
    expected: { kind: 'wait', reason: 'ForeignLearner', holds: ['scale', 'rebalance'] },
    waitsMs: 1,
  },
  'a learner of another tool that does not start in time is removed': {
    given: observed(foreign({}), strayFor(30_000)),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['RemoveLearner f00'] },
  },
  'it is also removed beside a voter of another tool': {
    given: observed(foreign({}, { id: 'f01', name: 'theirs', isLearner: false }), strayFor(30_000)),
    expected: { kind: 'act', reason: 'RemovingLearner', steps: ['RemoveLearner f00'] },
  },
  'without a leader no learner is removed': {
    given: observed(leaderless, foreign({}), strayFor(30_000)),
    expected: { kind: 'wait', reason: 'WaitingForLeader', holds: ['scale', 'rebalance'] },
  },
});

test.each([
  ['from now on, at the first look', observed(foreign({})), now + 30_000],
  ['from the first look on, at later looks', observed(foreign({}), strayFor(10_000)), now + 20_000],
])('a learner of another tool gets its time %s', (_, o, until) => {
  expect(membershipRule.decide(o)).toMatchObject({ until });
});
