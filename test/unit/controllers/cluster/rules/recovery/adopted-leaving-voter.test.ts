// The operator notes a removal before it removes a voter. If the cluster is deleted in between, the new cluster does
// not take over that PVC. The voter can still be needed for quorum: the plan says how to take the PVC over.
import { expect, test } from '@jest/globals';
import { quorumRule } from '../../../../../../src/controllers/cluster/rules/outages/quorum.rule.ts';
import { retainedRule } from '../../../../../../src/controllers/cluster/rules/recovery/retained.rule.ts';
import {
  member,
  members,
  observed,
  running,
  voter,
  withoutQuorum,
  withSpec,
} from '../../../../../support/builders/observed.ts';
import {
  withRetained,
  retainedObject,
  startedLatch,
  withRetainedClaimsPolicy,
} from '../../../../../support/builders/retained.ts';
import { summarizeVerdict } from '../../../../../support/rule-table.ts';

const alone = member('a', voter(), running({ linearizable: false, linearizableError: 'no leader' }));
const b = retainedObject('Claim', 'b', { latch: { ...startedLatch('c1'), removed: 'Replaced' } });
const adopted = observed(withSpec({ size: 1 }), withRetainedClaimsPolicy('Adopt'), members(alone), withoutQuorum);

test('the plan has the command that allows the takeover', () => {
  const { reason, action } = quorumRule.decide(withRetained(b)(adopted)) ?? {};
  expect(reason).toBe('WaitingForLeader');
  expect(action).toContain('`kubectl -n prod annotate pvc shop-bbbbb etcdoperator.dev/removed-`');
});

test('after that command the operator takes the PVC over', () => {
  const { removed: _, ...latch } = b.latch;
  expect(summarizeVerdict(retainedRule, withRetained({ ...b, latch })(adopted))?.steps).toEqual([
    'AdoptClaim shop-bbbbb',
  ]);
});

test('PVCs of other etcd clusters are not named', () => {
  const other = { ...b, latch: { ...b.latch, clusterID: 'c9' } };
  expect(quorumRule.decide(withRetained(other)(adopted))?.action).not.toContain('shop-bbbbb');
});
