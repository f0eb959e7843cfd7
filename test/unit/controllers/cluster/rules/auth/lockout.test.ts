// What the operator does when etcd refuses its password.
import { lockoutRule } from '../../../../../../src/controllers/cluster/rules/auth/lockout.rule.ts';
import { passwordOnly, withCertificates, withoutCertificates } from '../../../../../support/builders/password-auth.ts';
import {
  inMemory,
  member,
  members,
  observed,
  running,
  unreachable,
  voter,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const refusing = (short: string, ...more: readonly MemberModifier[]) =>
  member(short, voter(), withoutCertificates, running({ asksForUser: true }), ...more);
const all = members(refusing('a'), refusing('b'), refusing('c'));

const holds = [
  'space',
  'unstarted-learner',
  'departures',
  'learners',
  'scale',
  'authentication',
  'check',
  'faults',
  'defragmentation',
  'rebalance',
  'grants',
];
const expected = { kind: 'stalled', reason: 'AuthenticationOn', holds } as const;
const writesRecord = { kind: 'act', reason: 'ChangingUsers', steps: ['NoteAuth authentication'] } as const;

testRuleTable(lockoutRule, {
  'no member refuses': { given: observed(passwordOnly('uid/1')) },
  'somebody else has turned authentication on': { given: observed(all) },
  'the refusal is noted first': { given: observed(all, passwordOnly('uid/1')), expected: writesRecord },
  'another password has let the operator in': {
    given: observed(members(member('a', voter(), running({ isStandIn: true }))), passwordOnly('uid/1')),
    expected: writesRecord,
  },
  'a follower restarts': {
    given: observed(all, passwordOnly('')),
    expected: { kind: 'act', reason: 'RestartingMember', steps: ['EvictPod shop-bbbbb'] },
  },
  'no second member restarts': {
    given: observed(members(refusing('a'), member('b', voter(), withCertificates), refusing('c')), passwordOnly('')),
    expected,
  },
  'a member is down': {
    given: observed(members(refusing('a'), refusing('b'), refusing('c', unreachable())), passwordOnly('')),
    expected,
  },
  'the likely cause is named': {
    given: observed(
      members(refusing('a', running({ asksForUser: true, passwordHint: 'Its hint.' }))),
      passwordOnly(''),
    ),
    expected,
    mentions: ['Its hint.'],
  },
  'quorum needs each member': {
    given: observed(members(refusing('a'), refusing('b')), passwordOnly('')),
    expected,
    commands: ['kubectl -n prod delete pod shop-bbbbb'],
  },
  'the data is in memory': {
    given: observed(members(...['a', 'b', 'c'].map((short) => refusing(short, inMemory()))), passwordOnly('')),
    expected,
    mentions: ['spec.auth.rootPasswordSecret', 'shop-operator-login'],
    commands: [],
  },
});
