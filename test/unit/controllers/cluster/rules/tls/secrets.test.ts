// Secrets for TLS that are wrong while the members still have good certificates.
import { secretsRule } from '../../../../../../src/controllers/cluster/rules/tls/secrets.rule.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import { observed, withSpec, type Modifier } from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const tls = tlsSpec('Require', 'Require');
const problem = 'Members cannot use Secret theirs: ca.crt has no CA.';
const certificates =
  (authority: string, ...problems: readonly string[]): Modifier =>
  (o) => ({
    ...o,
    certificates: { peer: authority, client: authority, ...(problems.length === 0 ? {} : { problems }) },
  });

testRuleTable(secretsRule, {
  'all is well': { given: observed(withSpec({ tls }), certificates('a CA')) },
  'a Secret of others is wrong': {
    given: observed(withSpec({ tls }), certificates('a CA', problem)),
    expected: { kind: 'stalled', reason: 'WrongSecret', holds: [] },
  },
  'the rule `certificates` says it while there is no certificate': {
    given: observed(withSpec({ tls }), certificates('', problem)),
  },
});
