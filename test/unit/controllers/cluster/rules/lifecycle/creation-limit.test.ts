// A new cluster that waits for its turn gets no object, and says why.
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { creationLimitRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/creation-limit.rule.ts';
import { observed, beforeBootstrap, withSpec, type Modifier } from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const withoutTurn: Modifier = (o) => ({ ...o, waitsForTurn: true });

testRuleTable(creationLimitRule, {
  'a new cluster that has its turn': {
    given: observed(beforeBootstrap),
  },
  'a new cluster behind many others': {
    given: observed(beforeBootstrap, withoutTurn),
    expected: { kind: 'wait', reason: 'WaitingForTurn', holds: rulesBlockedBy('everything') },
  },
  'a new cluster of size 0 has nothing to wait for': {
    given: observed(beforeBootstrap, withoutTurn, withSpec({ size: 0 })),
  },
});
