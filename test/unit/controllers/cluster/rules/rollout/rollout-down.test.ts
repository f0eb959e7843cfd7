// A member that is down gets a changed spec first: perhaps that repairs it. If not, the member is replaced as usual.
import { expect, test } from '@jest/globals';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { departureOf } from '../../../../../../src/controllers/cluster/rules/membership/leaving.ts';
import { correctionRule } from '../../../../../../src/controllers/cluster/rules/rollout/correction.rule.ts';
import { rolloutRule } from '../../../../../../src/controllers/cluster/rules/rollout/rollout.rule.ts';
import { connectedTo, downFor, nodeIs } from '../../../../../support/builders/leaving-members.ts';
import {
  down,
  member,
  members,
  noPod,
  now as moment,
  observed,
  pending,
  pod,
  voter,
  withSpec,
  type MemberModifier,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { windowOpensAt2am, outdatedPod, waitVerdict } from '../../../../../support/builders/rollouts.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const killed = 'etcd ended with code 137 (OOMKilled)';

/** The other members are connected to each other, and have the old spec. */
const withC = (...c: readonly MemberModifier[]): Modifier =>
  members(
    member('a', voter(), connectedTo('b'), outdatedPod),
    member('b', voter(), connectedTo('a'), outdatedPod),
    member('c', voter(), outdatedPod, down(killed), ...c),
  );
const first = { kind: 'act', reason: 'RestartingMember', steps: ['DeletePod shop-ccccc'] } as const;

testRuleTable(correctionRule, {
  'a member that is down restarts first': { given: observed(withC(), downFor('c', 30_000)), expected: first },
  'a member without a node restarts first': {
    given: observed(withC(pending('Unschedulable: 3 Insufficient memory')), downFor('c', 30_000)),
    expected: first,
  },
  'a member that is down does not wait for a window': {
    given: observed(withC(), downFor('c', 30_000), windowOpensAt2am),
    expected: first,
  },
  'no correction for a member that is down only briefly': { given: observed(withC(), downFor('c', 29_999)) },
  'nor on a dead node': { given: observed(withC(), downFor('c', 30_000), nodeIs('c', { ready: false })) },
});

testRuleTable(rolloutRule, {
  'no early restart for a member that is down only briefly': {
    given: observed(withC(), downFor('c', 29_999)),
    expected: waitVerdict('WaitingForVoters'),
    names: ['shop-ccccc'],
    mentions: ['etcd ended with code 137', 'OOMKilled'],
  },
  'no early restart on a dead node, where the Pod could not end': {
    given: observed(withC(), downFor('c', 30_000), nodeIs('c', { ready: false })),
    expected: waitVerdict('WaitingForVoters'),
    printed: true,
  },
  'no early restart while the rollout is paused': {
    given: observed(withC(), downFor('c', 30_000), withSpec({ rollout: { paused: true } })),
    expected: waitVerdict('RolloutPaused'),
    names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
  },
});

const today = pod({ podHash: observed().members[0]?.pod?.podHash ?? '' });
const madeAt = (ago: number): MemberModifier => pod({ createdAt: moment - ago });
const fateIn = (o: Observed) => o.members.flatMap((m) => departureOf(o, m)?.kind ?? [])[0];

test.each([
  { title: 'that was down before its new Pod', since: 300_000, made: 285_000, outcome: 'Dead' },
  { title: 'that worked until its new Pod', since: 300_000, made: 285_001, outcome: undefined },
  { title: 'that has not been down for long enough', since: 299_999, made: 100_000, outcome: undefined },
])('with a spec that no other member has, a member $title is $fate', ({ since, made, outcome }) => {
  const o = observed(withC(today, madeAt(made)), downFor('c', since));
  expect(fateIn(o)).toBe(outcome);
});

test('a member without a Pod still counts as down', () => {
  expect(fateIn(observed(withC(noPod()), downFor('c', 300_000)))).toBe('Dead');
});
