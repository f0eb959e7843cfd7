// Without quorum: what a person can do at once.
import { quorumRule } from '../../../../../../src/controllers/cluster/rules/outages/quorum.rule.ts';
import {
  member,
  members,
  observed,
  pending,
  pod,
  unreachable,
  voter,
  withoutQuorum,
} from '../../../../../support/builders/observed.ts';
import { rulesNeedingQuorum } from '../../../../../support/builders/quorum-lost.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const blocked = pod({ container: { state: 'pending', message: 'its image cannot be pulled', blocked: true } });
const uses = pod({ tls: { peer: 'On', client: 'Require', trust: '' } });
const locked = unreachable('Secret shop-operator-tls does not exist', { withoutCertificate: true });

testRuleTable(quorumRule, {
  'some members cannot start by themselves': {
    given: observed(
      members(
        member('a', voter()),
        member('b', voter(), unreachable(), blocked),
        member('c', voter(), pending('its container is being created')),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'wait', reason: 'WaitingForQuorum', holds: rulesNeedingQuorum },
    printed: true,
  },
  'the operator has no certificate': {
    given: observed(members(...['a', 'b', 'c'].map((short) => member(short, voter(), uses, locked))), withoutQuorum),
    expected: { kind: 'stalled', reason: 'Unreachable', holds: rulesNeedingQuorum },
    mentions: ['shop-operator-tls'],
  },
});
