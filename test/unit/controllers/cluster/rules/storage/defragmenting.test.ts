// A member that defragments its database answers no client. The operator waits for it.
import { describe, expect, test } from '@jest/globals';
import { planCluster } from '../../../../../../src/controllers/cluster/plan.ts';
import { defragmentingRule } from '../../../../../../src/controllers/cluster/rules/storage/defragmenting.rule.ts';
import { whileDefragmenting } from '../../../../../support/builders/full-databases.ts';
import {
  member,
  members,
  observed,
  running,
  voter,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

/** Of a, b and c; a leads. */
const three = (a: MemberModifier, b: MemberModifier, c: MemberModifier) =>
  members(member('a', voter(), a), member('b', voter(), b), member('c', voter(), c));

testRuleTable(defragmentingRule, {
  'all members answer': { given: observed() },
  'meanwhile no member joins, leaves or restarts': {
    given: observed(three(running(), running(), whileDefragmenting())),
    expected: {
      kind: 'wait',
      reason: 'Defragmenting',
      holds: [
        'space',
        'membership',
        'peer-urls',
        'login',
        'unstarted-learner',
        'departures',
        'learners',
        'scale',
        'correction',
        'rollout',
        'faults',
        'defragmentation',
        'rebalance',
      ],
    },
    names: ['shop-ccccc'],
  },
});

describe('a member that defragments its database', () => {
  const o = observed(three(running({ activePeers: ['b1'] }), running({ activePeers: ['a1'] }), whileDefragmenting()));

  test('is neither down nor replaced', () => {
    const long = { now: o.now, numbersAt: 0, learners: {}, since: { 'down c1': 0 } };
    expect(planCluster({ ...o, earlier: long })).toMatchObject({ kind: 'wait', reason: 'Defragmenting', held: [] });
  });

  test('is the reason why an only member answers no client', () => {
    const only = observed(members(member('a', voter(), whileDefragmenting())), (all) => ({
      ...all,
      membership: { known: false, why: 'no member answers a linearizable read' },
    }));
    expect(planCluster(only)).toMatchObject({ kind: 'wait', reason: 'Defragmenting' });
  });
});
