// The advice when the quorum is lost with a node: the way without loss comes first.
import type { NodeFacts } from '../../../../../../src/controllers/cluster/observed/node.ts';
import { quorumRule } from '../../../../../../src/controllers/cluster/rules/outages/quorum.rule.ts';
import { lostVoter } from '../../../../../support/builders/leaving-members.ts';
import {
  inMemory,
  members,
  observed,
  pod,
  unreachable,
  voter,
  withoutQuorum,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { changeMember, memberOn, votersOn } from '../../../../../support/builders/placement.ts';
import {
  outOfServiceCommand,
  recoverQuorumCommand,
  rulesNeedingQuorum,
} from '../../../../../support/builders/quorum-lost.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const nodeOne =
  (facts: Partial<NodeFacts>): Modifier =>
  (o) => ({ ...o, nodes: { ...o.nodes, '1': { gone: false, ready: false, cordoned: false, ...facts } } });
const withoutNodes: Modifier = (o) => ({ ...o, nodes: {} });
const twoSilent = (...more: readonly Modifier[]) =>
  observed(
    votersOn('1 1 2'),
    changeMember('a', unreachable()),
    changeMember('b', unreachable()),
    ...more,
    withoutQuorum,
  );

const expected = { kind: 'stalled', reason: 'QuorumLost', holds: rulesNeedingQuorum } as const;
const taint = outOfServiceCommand('1');
const recover = recoverQuorumCommand('a', 'b');

testRuleTable(quorumRule, {
  'two voters are on a dead node': {
    given: twoSilent(nodeOne({})),
    expected,
    commands: [taint, recover],
    mentions: ['machine is off'],
    printed: true,
  },
  'the operator cannot read Nodes': {
    given: twoSilent(withoutNodes, changeMember('a', pod({ ready: false }))),
    expected,
    commands: [taint],
  },
  'without Nodes, a silent member alone proves no dead node': {
    given: twoSilent(withoutNodes),
    expected,
    commands: [],
  },
  'the node works': { given: twoSilent(), expected, commands: [] },
  'the node has the taint already': {
    given: twoSilent(nodeOne({ outOfService: true })),
    expected,
    commands: [recover],
  },
  'the taint would destroy data in memory': {
    given: twoSilent(nodeOne({}), changeMember('a', inMemory()), changeMember('b', inMemory())),
    expected,
    commands: [],
  },
  'the only data that is left is on a dead node': {
    given: observed(
      members(memberOn('a', '1', voter(), unreachable()), lostVoter('b'), lostVoter('c')),
      nodeOne({}),
      withoutQuorum,
    ),
    expected,
    commands: [taint],
  },
});
