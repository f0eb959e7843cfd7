// Whether the old members can have writes that a restore to the newest point would not find in the store.
import { expect, test } from '@jest/globals';
import { planCluster } from '../../../../../../src/controllers/cluster/plan.ts';
import { clusterStatusOf } from '../../../../../../src/controllers/cluster/report/status.ts';
import { possiblyAcceptsWrites } from '../../../../../../src/controllers/cluster/rules/recovery/newest.ts';
import { availableConditionOf, writesStoppedAt } from '../../../../../../src/crd/helpers/recovery.ts';
import { member, members, observed, running, voter, withoutQuorum } from '../../../../../support/builders/observed.ts';

test('members that are too slow for the operator possibly still commit writes', () => {
  const slow = ['a', 'b', 'c'].map((short) => member(short, voter(), running({ linearizable: false, slow: true })));
  const o = observed(members(...slow), withoutQuorum);
  const status = clusterStatusOf(o, planCluster(o));
  expect(availableConditionOf(status)).toMatchObject({ status: 'False', reason: 'MembersSlow' });
  expect(writesStoppedAt(status)).toBeUndefined();
  expect(possiblyAcceptsWrites({ ...o, cluster: { ...o.cluster, status } })).toBe(true);
});
