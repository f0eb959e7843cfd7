// The role label and the readiness gate of Pods follow etcd.
import { rolesRule } from '../../../../../../src/controllers/cluster/rules/membership/roles.rule.ts';
import {
  down,
  latched,
  member,
  members,
  now,
  observed,
  pod,
  running,
  ticket,
  unreachable,
  voter,
  withSpec,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { connectedTo, probing, timerRunningFor } from '../../../../../support/builders/leaving-members.ts';
import { outdatedVoter, upToDate } from '../../../../../support/builders/rollouts.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

/** Ready, and connected to these members. */
const serving = (short: string, ...peers: readonly string[]) => member(short, voter(), connectedTo(...peers));

/** Just promoted, and connected to these members. */
const newly = (short: string, ...peers: readonly string[]) =>
  member(short, voter(), pod({ role: 'learner', inQuorum: false }), connectedTo(...peers));

/** With a new Pod. */
const back = (short: string, ...modifiers: readonly MemberModifier[]) =>
  member(short, voter(), pod({ inQuorum: false }), ...modifiers);
const removing = latched({ removed: 'Scaled' });
const notConnected = { kind: 'wait', reason: 'WaitingForConnections', holds: [] } as const;
const gateOnly = { kind: 'act', reason: 'UpdatingPods', steps: ['SetInQuorum shop-bbbbb'] } as const;

testRuleTable(rolesRule, {
  'correct labels and gates stay': {
    given: observed(),
  },
  'a learner that became a voter gets its role and becomes ready': {
    given: observed(members(serving('a', 'b'), newly('b', 'a'))),
    expected: { kind: 'act', reason: 'UpdatingPods', steps: ['SetRole shop-bbbbb', 'SetInQuorum shop-bbbbb'] },
  },
  'a voter that is being removed keeps the label of a learner': {
    given: observed(
      members(serving('a', 'b', 'c'), serving('b', 'a', 'c'), member('c', voter(), pod({ role: 'learner' }), removing)),
    ),
  },
  'a voter with a new Pod becomes ready when it is connected to the others': {
    given: observed(members(serving('a', 'b', 'c'), back('b', connectedTo('a', 'c')), serving('c', 'a', 'b'))),
    expected: gateOnly,
  },
  'a voter that is not connected to all others is not ready': {
    given: observed(members(serving('a', 'b', 'c'), back('b', connectedTo('a')), serving('c', 'a', 'b'))),
    expected: notConnected,
    printed: true,
  },
  'the canary is no longer ready when it reports that it cannot dial an old member': {
    given: observed(members(outdatedVoter('a'), upToDate('b', connectedTo()), outdatedVoter('c'))),
    expected: gateOnly,
  },
  'the canary stays ready when the next member stops': {
    given: observed(
      members(outdatedVoter('a'), upToDate('b', connectedTo('a')), outdatedVoter('c', pod({ changing: true }))),
    ),
  },
  'updated members stay ready when they lose the connection to an old one, so that it cannot take them all out': {
    given: observed(members(upToDate('a', connectedTo('b')), upToDate('b', connectedTo('a')), outdatedVoter('c'))),
  },
  'a voter that is withdrawn for its removal waits for no connections': {
    given: observed(
      withSpec({ size: 1 }),
      members(serving('a', 'b', 'c'), serving('b', 'a', 'c'), back('c', pod({ stoppingSince: now - 1_000 }))),
    ),
  },
  'a voter that reports its connections is ready, though others do not report it yet': {
    given: observed(members(serving('a', 'c'), back('b', connectedTo('a', 'c')), serving('c', 'a'))),
    expected: gateOnly,
  },
  'a voter that has read through the leader is connected to it': {
    given: observed(members(serving('a', 'c'), back('b', connectedTo('c')), serving('c', 'a'))),
    expected: gateOnly,
  },
  'a read through the leader proves no connection to a follower': {
    given: observed(
      members(serving('a', 'b', 'c'), back('b', connectedTo('a')), member('c', voter(), connectedTo('a', 'b'))),
    ),
    expected: notConnected,
    names: ['shop-bbbbb', 'shop-ccccc'],
  },
  'a peer that is reported as inactive, but whose probes succeed, is connected': {
    given: observed(
      members(serving('a', 'b', 'c'), back('b', probing({ c1: 4 }, 'a')), serving('c', 'a', 'b')),
      timerRunningFor('probes b1 c1 4', 10_000),
    ),
    expected: gateOnly,
  },
  'probes count as successful only after the time in which a failed one is repeated': {
    given: observed(
      members(serving('a', 'b', 'c'), back('b', probing({ c1: 4 }, 'a')), serving('c', 'a', 'b')),
      timerRunningFor('probes b1 c1 4', 9_999),
    ),
    expected: notConnected,
    names: ['shop-bbbbb', 'shop-ccccc'],
  },
  'probes do not count as successful while new results keep coming': {
    given: observed(
      members(serving('a', 'b', 'c'), back('b', probing({ c1: 6 }, 'a')), serving('c', 'a', 'b')),
      timerRunningFor('probes b1 c1 4', 10_000),
    ),
    expected: notConnected,
    names: ['shop-bbbbb', 'shop-ccccc'],
  },
  'a voter becomes ready while another one is down': {
    given: observed(members(serving('a', 'b'), back('b', connectedTo('a')), member('c', voter(), unreachable()))),
    expected: gateOnly,
  },
  'a voter that does not report its connections is not ready': {
    given: observed(members(serving('a', 'b'), back('b'))),
    expected: notConnected,
    printed: true,
  },
  'a voter becomes ready though another one does not report its connections': {
    given: observed(members(member('a', voter()), back('b', connectedTo('a')))),
    expected: gateOnly,
  },
  'a Pod that is being deleted is not waited for': {
    given: observed(members(serving('a', 'b'), back('b', pod({ deleting: true })))),
  },
  'the only voter needs no connections': {
    given: observed(members(back('b'))),
    expected: gateOnly,
  },
  'a ready voter stays ready when its connections break or are unknown': {
    given: observed(members(serving('a', 'b'), serving('b'), member('c', voter()))),
  },
  'a voter that is not recorded on its PVC is not ready': {
    given: observed(members(member('a', voter()), member('b', voter(), pod({ inQuorum: false }), ticket('new')))),
  },
  'a voter whose container has ended is not ready': {
    given: observed(members(member('a', voter()), member('b', voter(), down()))),
    expected: { kind: 'act', reason: 'UpdatingPods', steps: ['SetInQuorum shop-bbbbb'] },
  },
  'during an election ready voters stay ready': {
    given: observed(
      members(member('a', voter()), member('b', voter(), running({ linearizable: false, activePeers: ['a1'] }))),
    ),
  },
  'a voter without a connection to a quorum is not ready': {
    given: observed(
      members(
        member('a', voter()),
        member('b', voter(), running({ linearizable: false, activePeers: [] })),
        member('c', voter()),
      ),
    ),
    expected: { kind: 'act', reason: 'UpdatingPods', steps: ['SetInQuorum shop-bbbbb'] },
  },
  'a voter that only the operator cannot reach stays ready': {
    given: observed(members(member('a', voter()), member('b', voter(), unreachable()))),
  },
  'a voter that was never seen in a quorum is not ready': {
    given: observed(members(member('a', voter()), member('b', voter(), unreachable(), pod({ inQuorum: false })))),
  },
  'a Pod that is being deleted is not changed': {
    given: observed(members(member('a', voter()), member('b', voter(), pod({ deleting: true, role: 'learner' })))),
  },
});
