// How a member with other data than most voters leaves, and who joins meanwhile.
import { describe } from '@jest/globals';
import type { ReachableAnswer } from '../../../../../../src/controllers/cluster/observed/answer.ts';
import { departuresRule } from '../../../../../../src/controllers/cluster/rules/membership/departures.rule.ts';
import { leadershipRule } from '../../../../../../src/controllers/cluster/rules/membership/leadership.rule.ts';
import { learnersRule } from '../../../../../../src/controllers/cluster/rules/membership/learners.rule.ts';
import { scaleRule } from '../../../../../../src/controllers/cluster/rules/membership/scale.rule.ts';
import { withReplaceOperation } from '../../../../../support/builders/different-data.ts';
import { timerRunningFor } from '../../../../../support/builders/leaving-members.ts';
import {
  withComparedHashes,
  down,
  awaitingTicket,
  latched,
  learner,
  member,
  members,
  observed,
  pod,
  running,
  previousLearnerLag,
  ticket,
  unreachable,
  voter,
  withSpec,
  type MemberModifier,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const mebi = 1024 * 1024;
const all = ['a', 'b', 'c', 'd', 'e'];
const noted = latched({ data: 'Differs' });
const stopped = down('etcd ended with code 1: found data inconsistency with peers', 'DataDiffers');
const ready = member('z', awaitingTicket());

/** A voter that is connected to all others. */
const well = (short: string, is: Partial<ReachableAnswer> = {}, ...more: readonly MemberModifier[]) =>
  member(short, voter(), running({ activePeers: all.map((each) => `${each}1`), ...is }), ...more);
const corrupt = (short: string, is: Partial<ReachableAnswer> = {}) => well(short, is, noted);
const a = well('a');
const b = well('b');
const c = corrupt('c');
const differ = withComparedHashes({ a: 'x', b: 'x', c: 'y' });

/** The last observation has seen the same leader. */
const ledBy = (short: string) => timerRunningFor(`leads ${short}1`, 250);
const apart = { activePeers: ['a1', 'b1'] };
const large = { dbSize: 101 * mebi };
const largeA = well('a', large);
const largeB = well('b', large);
const largeC = corrupt('c', large);

const removed = (short: string) =>
  ({
    kind: 'act',
    reason: 'RemovingVoter',
    steps: [`Latch shop-${short.repeat(5)}`, `SetRole shop-${short.repeat(5)}`, `RemoveVoter shop-${short.repeat(5)}`],
  }) as const;

const waits = { kind: 'wait', reason: 'WaitingForReplacement', holds: [] } as const;

describe('the member leaves', () => {
  testRuleTable(departuresRule, {
    'when its successor is ready': {
      given: observed(members(a, b, c), differ),
      expected: waits,
      printed: true,
    },
    'then at once': { given: observed(members(a, b, c, ready), differ, ledBy('a')), expected: removed('c') },
    'without its successor while an alarm stops all writes': {
      given: observed(members(well('a', { alarms: [{ type: 'CORRUPT' }] }), b, c), differ, ledBy('a')),
      expected: removed('c'),
    },
    'a look after leadership has moved': {
      given: observed(members(a, b, c, ready), differ),
      expected: { kind: 'wait', reason: 'WaitingForLeader', holds: [] },
      names: ['shop-aaaaa', 'shop-ccccc'],
    },
    'not while another voter is not healthy': {
      given: observed(
        withSpec({ size: 5 }),
        members(a, b, c, well('d'), well('e', { linearizable: false, linearizableError: 'no leader' }), ready),
        withComparedHashes({ a: 'x', b: 'x', c: 'y', d: 'x' }),
        ledBy('a'),
      ),
      expected: { kind: 'wait', reason: 'WaitingForVoters', holds: [] },
      names: ['shop-ccccc', 'shop-eeeee'],
    },
    'also not if the member itself is down, so that quorum would allow its removal': {
      given: observed(
        withSpec({ size: 5 }),
        members(a, b, member('c', voter(), noted, stopped), well('d'), well('e', { linearizable: false }), ready),
        withComparedHashes({ a: 'x', b: 'x', c: 'y', d: 'x' }),
        ledBy('a'),
      ),
      expected: { kind: 'wait', reason: 'WaitingForVoters', holds: [] },
    },
    'though its successor finds no node as long as it runs': {
      given: observed(members(a, b, c, member('z', pod({ unschedulableSince: 0 }))), differ, ledBy('a')),
      expected: removed('c'),
    },
    'with a large database: when its successor is a voter': {
      given: observed(members(largeA, largeB, largeC, ready), differ, ledBy('a')),
      expected: waits,
      printed: true,
    },
    'then with a large database too': {
      given: observed(
        members(largeA, largeB, largeC, well('d', large)),
        withComparedHashes({ a: 'x', b: 'x', c: 'y', d: 'x' }),
        ledBy('a'),
      ),
      expected: removed('c'),
    },
    'with a large database, while the cluster grows: when three others vote': {
      given: observed(
        withSpec({ size: 5 }),
        members(largeA, largeB, largeC, well('d', large), ready),
        withComparedHashes({ a: 'x', b: 'x', c: 'y', d: 'x' }),
        ledBy('a'),
      ),
      expected: removed('c'),
    },
    'also with a large database, if etcd does not start there: no successor could join beside it': {
      given: observed(
        members(largeA, largeB, member('c', voter(), stopped, noted), ready),
        withComparedHashes({ a: 'x', b: 'x' }),
        ledBy('a'),
      ),
      expected: { ...removed('c'), steps: ['Latch shop-ccccc', 'RemoveVoter shop-ccccc'] },
      printed: true,
    },
    'after a learner that has possibly copied its data': {
      given: observed(members(a, b, c, member('d', learner())), differ, ledBy('a')),
    },
    'never with onCorruption: Report': {
      given: observed(
        withSpec({ integrity: { checkAtBoot: true, onCorruption: 'Report' } }),
        members(a, b, c, ready),
        differ,
        ledBy('a'),
      ),
    },
    'never because it has been down for long': {
      given: observed(
        withSpec({ integrity: { checkAtBoot: true, onCorruption: 'Report' } }),
        members(well('a', apart), well('b', apart), member('c', voter(), stopped, noted), ready),
        timerRunningFor('down c1', 3_600_000),
      ),
    },
    'never by the word of an alarm alone': {
      given: observed(members(well('a'), well('b'), well('c', { alarms: [{ type: 'CORRUPT', memberID: 'c1' }] }))),
    },
    'never by itself if no majority has the same data': {
      given: observed(
        members(a, b, well('c'), ready),
        withComparedHashes({ a: 'x', b: 'z', c: 'y' }, 30_000),
        ledBy('a'),
      ),
    },
    'if no majority has the same data, only after a person has named it': {
      given: observed(
        members(a, b, well('c'), ready),
        withComparedHashes({ a: 'x', b: 'z', c: 'y' }, 30_000),
        withReplaceOperation('b'),
        ledBy('a'),
      ),
      expected: removed('b'),
    },
  });
});

describe('leadership moves', () => {
  const c1: Partial<ReachableAnswer> = { leader: 'c1' };
  const ledWrongly: Modifier = members(well('a', c1), well('b', c1), corrupt('c', c1));
  testRuleTable(leadershipRule, {
    'away from wrong data': {
      given: observed(ledWrongly, differ),
      expected: { kind: 'act', reason: 'MovingLeader', steps: ['MoveLeader shop-aaaaa'] },
    },
    'after a learner has left that copies this data': {
      given: observed(members(well('a', c1), well('b', c1), corrupt('c', c1), member('d', learner())), differ),
    },
  });
});

describe('a new member joins', () => {
  const adding = { kind: 'act', reason: 'AddingLearner', steps: ['AddLearner shop-zzzzz'] } as const;
  testRuleTable(scaleRule, {
    'only after the member with wrong data has left': { given: observed(members(a, b, c, ready), differ, ledBy('a')) },
    'before that with a large database, from a leader with the right data': {
      given: observed(members(largeA, largeB, largeC, ready), differ),
      expected: adding,
    },
    'never from a leader with wrong data': {
      given: observed(
        members(
          well('a', { ...large, leader: 'c1' }),
          well('b', { ...large, leader: 'c1' }),
          corrupt('c', { ...large, leader: 'c1' }),
          ready,
        ),
        differ,
      ),
    },
    'not while another voter is not healthy': {
      given: observed(
        withSpec({ size: 5 }),
        members(largeA, largeB, largeC, well('d', large), member('e', voter(), unreachable()), ready),
        withComparedHashes({ a: 'x', b: 'x', c: 'y', d: 'x' }),
      ),
    },
  });
});

describe('a learner', () => {
  const leaves = {
    kind: 'act',
    reason: 'RemovingLearner',
    steps: ['Latch shop-ddddd', 'RemoveLearner shop-ddddd'],
  } as const;
  const d = member('d', learner(), ticket('voided'));
  testRuleTable(learnersRule, {
    'leaves if it has possibly copied wrong data': { given: observed(members(a, b, c, d), differ), expected: leaves },
    'of a large database stays, if the leader has the right data': {
      given: observed(members(largeA, largeB, largeC, d), differ, previousLearnerLag('d', 0)),
      expected: { kind: 'act', reason: 'PromotingLearner', steps: ['Latch shop-ddddd', 'Promote shop-ddddd'] },
    },
  });
});

describe('an EtcdOperation asks for another member', () => {
  testRuleTable(departuresRule, {
    'a healthy one stays until its successor is a voter': {
      given: observed(members(a, b, well('c'), ready), withReplaceOperation('c')),
      expected: { kind: 'wait', reason: 'WaitingForReplacement', holds: [] },
      printed: true,
    },
    'one that is down leaves when its successor is ready': {
      given: observed(members(a, b, member('c', voter(), down()), ready), withReplaceOperation('c')),
      expected: { kind: 'act', reason: 'RemovingVoter', steps: ['Latch shop-ccccc', 'RemoveVoter shop-ccccc'] },
    },
  });
});
