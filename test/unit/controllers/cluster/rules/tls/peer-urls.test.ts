// The membership list has the URL at which a member listens.
import { peerURLsRule } from '../../../../../../src/controllers/cluster/rules/tls/peer-urls.rule.ts';
import {
  learner,
  member,
  members,
  noClaim,
  noPod,
  observed,
  pod,
  voter,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const secure: MemberModifier = (m) => ({
  ...pod({ tls: { peer: 'On', client: 'Off', trust: '' } })(m),
  peerURL: m.peerURL.replace('http:', 'https:'),
});

const listedWithTLS: MemberModifier = (m) =>
  m.listed === undefined ? m : { ...m, listed: { ...m.listed, peerURLs: [m.peerURL.replace('http:', 'https:')] } };

testRuleTable(peerURLsRule, {
  'all listen where they are listed': { given: observed() },
  'a member has restarted with https': {
    given: observed(members(member('a', voter()), member('b', voter()), member('c', voter(), secure))),
    expected: { kind: 'act', reason: 'UpdatingMemberURL', steps: ['UpdateMember shop-ccccc'] },
  },
  'a member that has lost Pod and PVC keeps its URL: nothing says how it has listened': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', voter(), listedWithTLS, noPod(), noClaim())),
    ),
  },
  'a learner keeps its URL, because old versions of etcd would make it a voter': {
    given: observed(members(member('a', voter()), member('b', voter()), member('c', learner(), secure))),
  },
});
