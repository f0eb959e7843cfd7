// Members with TLS wait for their certificates. Other members never wait for them.
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import { certificatesRule } from '../../../../../../src/controllers/cluster/rules/tls/certificates.rule.ts';
import { tlsSpec } from '../../../../../support/loop/certificates.ts';
import {
  latch,
  member,
  members,
  noPod,
  observed,
  beforeBootstrap,
  voter,
  withSpec,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const tls = tlsSpec('Require', 'Require');
const issued: Modifier = (o) => ({ ...o, certificates: { peer: 'a CA', client: 'a CA' } });
const onlyForClients: Modifier = (o) => ({ ...o, certificates: { peer: '', client: 'a CA' } });

const problem = 'Members cannot use Secret theirs: ca.crt has no CA.';
const withProblem =
  (given: Modifier): Modifier =>
  (o) => {
    const before = given(o);
    return { ...before, certificates: { peer: '', client: '', ...before.certificates, problems: [problem] } };
  };
const byCertManager = tlsSpec('Require', 'Disabled', { issuer: { type: 'CertManager' } });

const secure = (m: ObservedMember): ObservedMember => latch({ peerTLS: 'On', clientTLS: 'Require' })(noPod()(m));
const lost = members(member('a', voter()), member('b', voter()), member('c', voter(), secure));

const expected = { kind: 'wait', reason: 'WaitingForCertificates' } as const;
const ofNewPods = ['bootstrap', 'login', 'stuck-member', 'scale', 'correction', 'rollout', 'faults', 'rebalance'];

testRuleTable(certificatesRule, {
  'a cluster without TLS needs none': { given: observed() },
  'they exist': { given: observed(withSpec({ tls }), issued) },
  'a new cluster': {
    given: observed(withSpec({ tls }), beforeBootstrap),
    expected: { ...expected, holds: ofNewPods },
    printed: true,
  },
  'a running cluster without TLS until now: repairs continue': {
    given: observed(withSpec({ tls })),
    expected: { ...expected, holds: [] },
  },
  'they exist for one side only': {
    given: observed(withSpec({ tls }), onlyForClients),
    expected: { ...expected, holds: [] },
  },
  'a member with TLS has lost its Pod': { given: observed(lost), expected: { ...expected, holds: ofNewPods } },
  'a new cluster needs a Secret that is wrong': {
    given: observed(
      withSpec({ tls }),
      beforeBootstrap,
      withProblem((o) => o),
    ),
    expected: { kind: 'stalled', reason: 'WrongSecret', holds: ofNewPods },
  },
  'cert-manager has not written its Secret yet': {
    given: observed(
      withSpec({ tls: byCertManager }),
      beforeBootstrap,
      withProblem((o) => o),
    ),
    expected: { kind: 'wait', reason: 'WaitingForCertificates', holds: ofNewPods },
    printed: true,
  },
  'a hibernated cluster needs no Pods': { given: observed(withSpec({ tls, size: 0 })) },
});
