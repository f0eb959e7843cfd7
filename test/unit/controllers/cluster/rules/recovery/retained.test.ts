// PVCs and Pods that an old cluster with the same name left: taken over, ignored, or reported to the user.
import { describe, expect, test } from '@jest/globals';
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { retainedRule } from '../../../../../../src/controllers/cluster/rules/recovery/retained.rule.ts';
import {
  bootstrapStatus,
  latch,
  member,
  members,
  nameOf,
  noPod,
  observed,
  beforeBootstrap,
  voter,
  withStatus,
} from '../../../../../support/builders/observed.ts';
import {
  retainedClaimsOf,
  withRetained,
  retainedObject,
  ownedPod,
  startedLatch,
  withRetainedClaimsPolicy,
} from '../../../../../support/builders/retained.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const all = rulesBlockedBy('everything');

const unused = (short: string) => retainedObject('Claim', short, { latch: { version: '3.6.16' } });

describe('without bootstrap.retainedClaims', () => {
  testRuleTable(retainedRule, {
    'PVCs that no member ever used are deleted': {
      given: observed(beforeBootstrap, withRetained(unused('q'), ...retainedClaimsOf('r'))),
      expected: { kind: 'act', reason: 'DeletingUnusedPVCs', steps: ['DeleteClaim shop-qqqqq'] },
    },
    'a PVC that another tool created, or that still has a Pod, is not deleted': {
      given: observed(
        beforeBootstrap,
        withRetained(retainedObject('Claim', 'q', { latch: {} }), unused('r'), ownedPod('r')),
      ),
      expected: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-rrrrr'],
      commands: ['kubectl -n prod delete pod/shop-rrrrr'],
    },
    'there was no old cluster': {
      given: observed(beforeBootstrap),
    },
    'PVCs of an old cluster stop the creation: the user must choose': {
      given: observed(beforeBootstrap, withRetained(...retainedClaimsOf('q'))),
      expected: { kind: 'stalled', reason: 'RetainedPVCs', holds: all },
      names: ['shop-qqqqq'],
      commands: [],
    },
    'a creation whose members can have started continues': {
      given: observed(
        beforeBootstrap,
        withRetained(...retainedClaimsOf('q')),
        withStatus({
          bootstrap: { ...bootstrapStatus, size: 1, members: [nameOf('a')], startTime: '2026-01-01T00:00:00Z' },
        }),
      ),
    },
    'after the creation, PVCs of another etcd cluster are ignored': {
      given: observed(withRetained(retainedObject('Claim', 'q', { latch: startedLatch('c9') }))),
    },
    'Pods of the old cluster: Kubernetes deletes them first': {
      given: observed(beforeBootstrap, withRetained(ownedPod('q'), ownedPod('r', { deleting: true }))),
      expected: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-qqqqq', 'shop-rrrrr'],
      commands: ['kubectl -n prod delete pod/shop-qqqqq pod/shop-rrrrr'],
    },
    'PVCs that are being deleted: the new cluster waits': {
      given: observed(
        beforeBootstrap,
        withRetained(retainedObject('Claim', 'q', { deleting: true }), ...retainedClaimsOf('r')),
      ),
      expected: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-qqqqq'],
      commands: ['kubectl -n prod delete pvc/shop-qqqqq'],
    },
    'the status was lost during the creation: the user must create the cluster again': {
      given: observed(beforeBootstrap, members({ ...member('a', noPod()), latch: { version: '3.6.16' } })),
      expected: { kind: 'stalled', reason: 'StatusLost', holds: all },
      commands: ['kubectl -n prod delete etcdclusters.etcdoperator.dev/shop pvc/shop-aaaaa'],
    },
    'the status was lost after the creation: the PVCs have the cluster ID': {
      given: observed(
        beforeBootstrap,
        members(member('a', noPod(), latch({ version: '3.6.16', clusterID: 'c1' }))),
        withRetained(retainedObject('Claim', 'q', { latch: startedLatch('c9') })),
      ),
    },
  });
});

describe('bootstrap.retainedClaims: Ignore', () => {
  testRuleTable(retainedRule, {
    'the new cluster starts beside the PVCs': {
      given: observed(beforeBootstrap, withRetainedClaimsPolicy('Ignore'), withRetained(...retainedClaimsOf('q', 'r'))),
    },
    'the new cluster starts beside Pods that are being deleted': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Ignore'),
        withRetained(...retainedClaimsOf('q'), ownedPod('q', { deleting: true })),
      ),
    },
  });
});

describe('bootstrap.retainedClaims: Adopt', () => {
  testRuleTable(retainedRule, {
    'there is nothing to take over': {
      given: observed(beforeBootstrap, withRetainedClaimsPolicy('Adopt')),
    },
    'the PVCs of one etcd cluster are taken over': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Adopt'),
        withRetained(...retainedClaimsOf('p', 'q', 'r')),
      ),
      expected: {
        kind: 'act',
        reason: 'Adopting',
        steps: ['AdoptClaim shop-ppppp', 'AdoptClaim shop-qqqqq', 'AdoptClaim shop-rrrrr'],
      },
    },
    'only the data from before a recovery is left: how to continue with it': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Adopt'),
        withRetained(retainedObject('Claim', 'p', { latch: { ...startedLatch('c1'), removed: 'Superseded' } })),
      ),
      expected: { kind: 'stalled', reason: 'RetainedPVCs', holds: all },
      names: ['shop-ppppp'],
      commands: ['kubectl -n prod annotate pvc shop-ppppp etcdoperator.dev/removed-'],
    },
    'members that never started or were removed are not taken over': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Adopt'),
        withRetained(
          ...retainedClaimsOf('p'),
          retainedObject('Claim', 'q', { latch: { version: '3.6.16', claimUID: 'claim-q' } }),
          retainedObject('Claim', 'r', { latch: { ...startedLatch('c1'), removed: 'Scaled' } }),
        ),
      ),
      expected: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-ppppp'] },
      printed: true,
    },
    'copies of PVCs are not taken over: their members would never start, and count against quorum': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Adopt'),
        withRetained(
          retainedObject('Claim', 'p', { latch: { ...startedLatch('c1'), claimUID: 'claim-p' } }),
          retainedObject('Claim', 'q', { latch: { ...startedLatch('c1'), claimUID: 'claim-p' } }),
        ),
      ),
      expected: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-ppppp'] },
      printed: true,
    },
    'Pods of the old cluster are still being deleted: the new cluster waits': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Adopt'),
        withRetained(...retainedClaimsOf('p', 'q'), ownedPod('q', { deleting: true })),
      ),
      expected: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-qqqqq'],
      commands: ['kubectl -n prod delete pod/shop-qqqqq'],
    },
    'PVCs of two etcd clusters: none is taken over': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Adopt'),
        withRetained(
          ...retainedClaimsOf('p', 'q'),
          retainedObject('Claim', 'r', { latch: startedLatch('c9'), clusterUID: 'still earlier' }),
        ),
      ),
      expected: { kind: 'stalled', reason: 'SeveralOldClusters', holds: all },
      names: ['shop-ppppp', 'shop-qqqqq', 'shop-rrrrr'],
      commands: ['kubectl -n prod label pvc NAME etcdoperator.dev/cluster-'],
    },
    'a removed member of another etcd cluster does not count as a second cluster': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Adopt'),
        withRetained(
          ...retainedClaimsOf('p'),
          retainedObject('Claim', 'r', { latch: { ...startedLatch('c9'), removed: 'Replaced' } }),
        ),
      ),
      expected: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-ppppp'] },
      names: ['shop-ppppp', 'shop-rrrrr'],
    },
    'no empty cluster starts where the user expects data': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Adopt'),
        withRetained(retainedObject('Claim', 'q', { latch: { version: '3.6.16', claimUID: 'claim-q' } })),
      ),
      expected: { kind: 'stalled', reason: 'RetainedPVCs', holds: all },
      commands: [],
      printed: true,
    },
    'an interrupted adoption continues, also with Ignore': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Ignore'),
        members(member('p', noPod(), latch(startedLatch('c1')))),
        withRetained(...retainedClaimsOf('q', 'r')),
      ),
      expected: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-qqqqq', 'AdoptClaim shop-rrrrr'] },
    },
    'an interrupted adoption continues by the cluster ID in the status': {
      given: observed(beforeBootstrap, withStatus({ clusterID: 'c1' }), withRetained(...retainedClaimsOf('q'))),
      expected: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-qqqqq'] },
    },
  });
});

test('voters of this cluster are not taken over', () => {
  expect(retainedRule.decide(observed(members(member('a', voter()))))).toBeUndefined();
});
