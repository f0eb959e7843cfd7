// Deletion protection that nothing enforces is reported. It holds back no other rule.
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { protectionRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/protection.rule.ts';
import { observed, withSpec, type Modifier } from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const asked = withSpec({ deletionProtection: true });
const is =
  (found: NonNullable<Observed['protection']>): Modifier =>
  (o) => ({ ...o, protection: found });

testRuleTable(protectionRule, {
  'deletionProtection is false': {
    given: observed(is('absent')),
  },
  'the policy enforces the protection': {
    given: observed(asked, is('enforced')),
  },
  'the policy is not installed': {
    given: observed(asked, is('absent')),
    expected: { kind: 'wait', reason: 'ProtectionMissing', holds: [] },
    commands: ['kubectl apply -k manifests/policy'],
  },
  'the operator is not allowed to read the policy': {
    given: observed(asked, is('unknown')),
    expected: { kind: 'wait', reason: 'ProtectionUnknown', holds: [] },
    commands: [
      'kubectl get validatingadmissionpolicy,validatingadmissionpolicybinding -l etcdoperator.dev/policy=deletion-protection',
    ],
  },
});
