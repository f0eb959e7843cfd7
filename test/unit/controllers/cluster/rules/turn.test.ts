// A new cluster that waits for its turn gets no object, and says why.
import { rulesWithout } from '../../../../../src/controllers/cluster/plan.ts';
import { turn } from '../../../../../src/controllers/cluster/rules/objects/turn.ts';
import { observed, unborn, withSpec, type Modifier } from '../../../../support/builders/observed.ts';
import { table } from '../../../../support/rule-table.ts';

const withoutTurn: Modifier = (o) => ({ ...o, waitsForTurn: true });

table(turn, {
  'a new cluster that has its turn': {
    given: observed(unborn),
  },
  'a new cluster behind many others': {
    given: observed(unborn, withoutTurn),
    says: { kind: 'wait', reason: 'WaitingForTurn', holds: rulesWithout('everything') },
  },
  'a new cluster of size 0 has nothing to wait for': {
    given: observed(unborn, withoutTurn, withSpec({ size: 0 })),
  },
});
