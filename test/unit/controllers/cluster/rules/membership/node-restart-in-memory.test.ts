// Storage in memory outlives a container, not its node: after a restart of the node the Pod is the same, and its memory
// is empty.
import { expect, test } from '@jest/globals';
import { dataLossReason } from '../../../../../../src/controllers/cluster/assess/data.ts';
import { departuresRule } from '../../../../../../src/controllers/cluster/rules/membership/departures.rule.ts';
import { connectedTo } from '../../../../../support/builders/leaving-members.ts';
import {
  down,
  awaitingTicket,
  member,
  members,
  noClaim,
  observed,
  voter,
  withSpec,
} from '../../../../../support/builders/observed.ts';
import { summarizeVerdict } from '../../../../../support/rule-table.ts';

const inMemory = withSpec({ storage: { size: '1Gi', medium: 'Memory' } });
const emptied = down('etcd ended with code 1', 'EmptyDisk');
const a = member('a', noClaim(), voter(), connectedTo('b'));
const b = member('b', noClaim(), voter(), connectedTo('a'));

test('a voter in memory whose node was started anew is lost at once', () => {
  const lost = member('c', noClaim(), voter(), emptied);
  const o = observed(inMemory, members(a, b, lost, member('d', noClaim(), awaitingTicket())));
  expect(summarizeVerdict(departuresRule, o)).toMatchObject({
    reason: 'RemovingVoter',
    steps: ['Latch shop-ccccc', 'RemoveVoter shop-ccccc'],
  });
  expect(departuresRule.decide(o)?.message).toMatchSnapshot();
});

test('one whose container ended for another reason is not', () => {
  const crashed = member('c', noClaim(), voter(), down());
  expect(dataLossReason(observed(inMemory, members(a, b, crashed)), crashed)).toBeUndefined();
});
