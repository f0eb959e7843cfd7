// Which tickets lose their tracing. The whole loop: loop/rollout/tracing.test.ts.
import { tracingRule } from '../../../../../../src/controllers/cluster/rules/tls/tracing.rule.ts';
import {
  member,
  members,
  now,
  observed,
  voter,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const tracing: MemberModifier = ({ ticket, ...m }) =>
  ticket ? { ...m, ticket: { ...ticket, data: { ...ticket.data, ETCD_ENABLE_DISTRIBUTED_TRACING: 'true' } } } : m;
const oneTraces = observed(members(member('a', voter()), member('b', voter()), member('c', voter(), tracing)));
const collectorCA = (isUsable: boolean) => ({ collectorCA: { name: 'ca', at: now, isUsable } });

testRuleTable(tracingRule, {
  'the spec names no CA': { given: oneTraces },
  'the CA is there': { given: { ...oneTraces, ...collectorCA(true) } },
  'the CA is missing, and no ticket has tracing': { given: { ...observed(), ...collectorCA(false) } },
  'the CA is lost': {
    given: { ...oneTraces, ...collectorCA(false) },
    expected: { kind: 'act', reason: 'RecordingMembers', steps: ['WriteTicket shop-ccccc'] },
  },
});
