// When lost and dead voters leave, and in which order.
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import { departuresRule } from '../../../../../../src/controllers/cluster/rules/membership/departures.rule.ts';
import { connectedTo, downFor, downVoter, lostVoter, nodeIs } from '../../../../../support/builders/leaving-members.ts';
import {
  exited,
  awaitingTicket,
  learner,
  member,
  members,
  noClaim,
  noPod,
  observed,
  pending,
  previousLearnerLag,
  unreachable,
  voter,
  withSpec,
  withoutQuorum,
} from '../../../../../support/builders/observed.ts';
import { podCreatedIn, podWithChange, specChanged } from '../../../../../support/builders/rollouts.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const minutes = 60_000;
const old = (m: ObservedMember): ObservedMember => ({
  ...m,
  answer: m.answer.reachable ? { ...m.answer, version: '3.4.31' } : m.answer,
});

const a = member('a', voter(), connectedTo('b'));
const b = member('b', voter(), connectedTo('a'));
const meshed = (...all: readonly string[]) =>
  all.map((short) => member(short, voter(), connectedTo(...all.filter((other) => other !== short))));

testRuleTable(departuresRule, {
  'no voter must leave': { given: observed() },
  'without a membership list no voter leaves': { given: observed(withSpec({ size: 1 }), withoutQuorum) },

  'a lost voter stays a member until its replacement is ready': {
    given: observed(members(a, b, lostVoter('c'), member('d', pending('Unschedulable: no node')))),
    expected: { kind: 'wait', reason: 'WaitingForReplacement', holds: [] },
    names: ['shop-ccccc', 'shop-ddddd'],
  },
  'a lost voter leaves when its replacement is ready': {
    given: observed(members(a, b, lostVoter('c'), member('d', awaitingTicket()))),
    expected: { kind: 'act', reason: 'RemovingVoter', steps: ['RemoveVoter shop-ccccc'] },
  },
  'a lost voter that possibly still runs stays while quorum needs it': {
    given: observed(
      members(member('a', voter(), connectedTo('c')), downVoter('b'), lostVoter('c'), member('d', awaitingTicket())),
    ),
    expected: { kind: 'wait', reason: 'WaitingForVoters', holds: [] },
    names: ['shop-bbbbb', 'shop-ccccc'],
    mentions: ['etcd ended with code 1'],
  },
  'a voter on a dead node does not count for quorum, though another voter reports it as connected': {
    given: observed(
      members(
        member('a', voter(), connectedTo('b', 'c')),
        member('b', voter(), unreachable()),
        lostVoter('c'),
        member('d', awaitingTicket()),
      ),
      nodeIs('b', { ready: false }),
    ),
    expected: { kind: 'wait', reason: 'WaitingForVoters', holds: [] },
    printed: true,
  },
  'a voter that only the operator cannot reach counts for quorum': {
    given: observed(
      members(
        member('a', voter(), connectedTo('b')),
        member('b', voter(), unreachable()),
        lostVoter('c'),
        member('d', awaitingTicket()),
      ),
    ),
    expected: { kind: 'act', reason: 'RemovingVoter', steps: ['RemoveVoter shop-ccccc'] },
  },
  'a voter whose PVC is only missing in a list stays': {
    given: observed(members(a, b, member('c', voter(), noPod(), noClaim()), member('d', awaitingTicket()))),
  },
  'a dead voter leaves, and the reason is noted on its PVC first': {
    given: observed(members(a, b, downVoter('c'), member('d', awaitingTicket())), downFor('c', 5 * minutes)),
    expected: { kind: 'act', reason: 'RemovingVoter', steps: ['Latch shop-ccccc', 'RemoveVoter shop-ccccc'] },
  },
  'a voter that is down for less than replaceAfter stays': {
    given: observed(members(a, b, downVoter('c'), member('d', awaitingTicket())), downFor('c', 5 * minutes - 1)),
  },
  'a voter that is seen down for the first time stays': {
    given: observed(members(a, b, downVoter('c'), member('d', awaitingTicket()))),
  },
  'a voter that only the operator cannot reach stays': {
    given: observed(
      members(a, b, member('c', voter(), unreachable()), member('d', awaitingTicket())),
      downFor('c', 5 * minutes),
    ),
  },
  'a voter that another voter is connected to stays': {
    given: observed(
      members(member('a', voter(), connectedTo('b', 'c')), b, downVoter('c'), member('d', awaitingTicket())),
      downFor('c', 5 * minutes),
    ),
  },
  'a voter stays where no voter reports its connections': {
    given: observed(
      members(member('a', voter()), member('b', voter()), downVoter('c'), member('d', awaitingTicket())),
      downFor('c', 5 * minutes),
    ),
  },
  'a voter that cannot run because of the spec stays': {
    given: observed(
      members(
        a,
        b,
        member('c', voter(), unreachable(), pending('its image cannot be pulled'), podWithChange, podCreatedIn(-300)),
        member('d', awaitingTicket()),
      ),
      specChanged,
      downFor('c', 5 * minutes),
    ),
  },
  'a voter whose data differs stays': {
    given: observed(
      members(a, b, downVoter('c', exited('etcd ended with code 1', 'DataDiffers')), member('d', awaitingTicket())),
      downFor('c', 5 * minutes),
    ),
  },
  'with replaceAfter Never no voter is replaced': {
    given: observed(
      withSpec({ recovery: { replaceAfter: 'Never' } }),
      members(a, b, downVoter('c'), member('d', awaitingTicket())),
      downFor('c', 500 * minutes),
    ),
  },
  'two lost voters of five leave one after the other when both replacements are ready': {
    given: observed(
      withSpec({ size: 5 }),
      members(
        ...meshed('a', 'b', 'c'),
        lostVoter('d'),
        lostVoter('e'),
        member('f', awaitingTicket()),
        member('g', awaitingTicket()),
      ),
    ),
    expected: { kind: 'act', reason: 'RemovingVoter', steps: ['RemoveVoter shop-ddddd'] },
  },
  'with one replacement ready the second lost voter stays': {
    given: observed(
      withSpec({ size: 5 }),
      members(...meshed('a', 'b', 'c'), lostVoter('e'), member('f', awaitingTicket()), member('g', pending('no node'))),
    ),
  },
  'the second lost voter leaves where etcd accepts no learner beside it': {
    given: observed(
      withSpec({ size: 5 }),
      members(
        ...meshed('a', 'b', 'c').map(old),
        lostVoter('e'),
        member('f', awaitingTicket()),
        member('g', pending('no node')),
      ),
    ),
    expected: { kind: 'act', reason: 'RemovingVoter', steps: ['RemoveVoter shop-eeeee'] },
  },
  'a lost voter leaves first where a learner cannot become a voter because of it': {
    given: observed(
      withSpec({ size: 5 }),
      members(a, b, lostVoter('c'), member('d', learner())),
      previousLearnerLag('d', 0),
    ),
    expected: { kind: 'act', reason: 'RemovingVoter', steps: ['RemoveVoter shop-ccccc'] },
  },
});
