// A new member can take the node of a voter that leaves. It joins only if that voter then can leave.
import { scaleRule } from '../../../../../../src/controllers/cluster/rules/membership/scale.rule.ts';
import { awaitingTicket, claim, member, observed, withSpec } from '../../../../../support/builders/observed.ts';
import { changeMember, memberOn, unscheduled, votersOn } from '../../../../../support/builders/placement.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const readyOn = (short: string, node: string) => memberOn(short, node, awaitingTicket());
const cLeaves = changeMember('c', claim({ deleting: true }));
const five = withSpec({ size: 5 });
const joins = (name: string) => ({ kind: 'act', reason: 'AddingLearner', steps: [`AddLearner ${name}`] }) as const;

testRuleTable(scaleRule, {
  'the cluster has its size': {
    given: observed(votersOn('1 2 3', readyOn('v', '3')), cLeaves),
    expected: joins('shop-vvvvv'),
  },
  'the cluster cannot reach its size': {
    given: observed(
      votersOn('1 2 3', readyOn('v', '3'), member('w', unscheduled), member('x', unscheduled)),
      cLeaves,
      five,
    ),
    expected: { kind: 'wait', reason: 'WaitingForMembers', holds: [] },
    names: ['shop-ccccc', 'shop-wwwww', 'shop-xxxxx'],
  },
  'a member on a free node joins meanwhile': {
    given: observed(votersOn('1 2 3', readyOn('v', '3'), readyOn('w', '4'), member('x', unscheduled)), cLeaves, five),
    expected: joins('shop-wwwww'),
  },
  'all new members have nodes': {
    given: observed(votersOn('1 2 3', readyOn('v', '3'), readyOn('w', '4'), memberOn('x', '5')), cLeaves, five),
    expected: joins('shop-vvvvv'),
  },
});
