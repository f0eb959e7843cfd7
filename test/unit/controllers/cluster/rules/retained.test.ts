// PVCs and Pods that an old cluster with the same name left: taken over, ignored, or reported to the user.
import { describe, expect, test } from '@jest/globals';
import { retained } from '../../../../../src/controllers/cluster/rules/objects/retained.ts';
import { rulesWithout } from '../../../../../src/controllers/cluster/plan.ts';
import {
  firstMembers,
  latch,
  member,
  members,
  nameOf,
  noPod,
  observed,
  unborn,
  voter,
  withStatus,
} from '../../../../support/builders/observed.ts';
import { claims, leaves, left, owned, ran, says } from '../../../../support/builders/retained.ts';
import { table } from '../../../../support/rule-table.ts';

const all = rulesWithout('everything');

const unused = (short: string) => left('Claim', short, { latch: { version: '3.6.16' } });

describe('without bootstrap.retainedClaims', () => {
  table(retained, {
    'PVCs that no member ever used are deleted': {
      given: observed(unborn, leaves(unused('q'), ...claims('r'))),
      says: { kind: 'act', reason: 'DeletingUnusedPVCs', steps: ['DeleteClaim shop-qqqqq'] },
    },
    'a PVC that another tool created, or that still has a Pod, is not deleted': {
      given: observed(unborn, leaves(left('Claim', 'q', { latch: {} }), unused('r'), owned('r'))),
      says: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-rrrrr'],
      commands: ['kubectl -n prod delete pod/shop-rrrrr'],
    },
    'there was no old cluster': {
      given: observed(unborn),
    },
    'PVCs of an old cluster stop the creation: the user must choose': {
      given: observed(unborn, leaves(...claims('q'))),
      says: { kind: 'stalled', reason: 'RetainedPVCs', holds: all },
      names: ['shop-qqqqq'],
      commands: [],
    },
    'a creation that has begun continues': {
      given: observed(
        unborn,
        leaves(...claims('q')),
        withStatus({ bootstrap: { ...firstMembers, size: 1, members: [nameOf('a')] } }),
      ),
    },
    'after the creation, PVCs of another etcd cluster are ignored': {
      given: observed(leaves(left('Claim', 'q', { latch: ran('c9') }))),
    },
    'Pods of the old cluster: Kubernetes deletes them first': {
      given: observed(unborn, leaves(owned('q'), owned('r', { deleting: true }))),
      says: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-qqqqq', 'shop-rrrrr'],
      commands: ['kubectl -n prod delete pod/shop-qqqqq pod/shop-rrrrr'],
    },
    'PVCs that are being deleted: the new cluster waits': {
      given: observed(unborn, leaves(left('Claim', 'q', { deleting: true }), ...claims('r'))),
      says: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-qqqqq'],
      commands: ['kubectl -n prod delete pvc/shop-qqqqq'],
    },
    'the status was lost during the creation: the user must create the cluster again': {
      given: observed(unborn, members({ ...member('a', noPod()), latch: { version: '3.6.16' } })),
      says: { kind: 'stalled', reason: 'StatusLost', holds: all },
      commands: ['kubectl -n prod delete etcdclusters.etcdoperator.dev/shop pvc/shop-aaaaa'],
    },
    'the status was lost after the creation: the PVCs have the cluster ID': {
      given: observed(
        unborn,
        members(member('a', noPod(), latch({ version: '3.6.16', clusterID: 'c1' }))),
        leaves(left('Claim', 'q', { latch: ran('c9') })),
      ),
    },
  });
});

describe('bootstrap.retainedClaims: Ignore', () => {
  table(retained, {
    'the new cluster starts beside the PVCs': {
      given: observed(unborn, says('Ignore'), leaves(...claims('q', 'r'))),
    },
    'the new cluster starts beside Pods that are being deleted': {
      given: observed(unborn, says('Ignore'), leaves(...claims('q'), owned('q', { deleting: true }))),
    },
  });
});

describe('bootstrap.retainedClaims: Adopt', () => {
  table(retained, {
    'there is nothing to take over': {
      given: observed(unborn, says('Adopt')),
    },
    'the PVCs of one etcd cluster are taken over': {
      given: observed(unborn, says('Adopt'), leaves(...claims('p', 'q', 'r'))),
      says: {
        kind: 'act',
        reason: 'Adopting',
        steps: ['AdoptClaim shop-ppppp', 'AdoptClaim shop-qqqqq', 'AdoptClaim shop-rrrrr'],
      },
    },
    'only the data from before a recovery is left: how to continue with it': {
      given: observed(
        unborn,
        says('Adopt'),
        leaves(left('Claim', 'p', { latch: { ...ran('c1'), removed: 'Superseded' } })),
      ),
      says: { kind: 'stalled', reason: 'RetainedPVCs', holds: all },
      names: ['shop-ppppp'],
      commands: ['kubectl -n prod annotate pvc shop-ppppp etcdoperator.dev/removed-'],
    },
    'members that never started or were removed are not taken over': {
      given: observed(
        unborn,
        says('Adopt'),
        leaves(
          ...claims('p'),
          left('Claim', 'q', { latch: { version: '3.6.16', claimUID: 'claim-q' } }),
          left('Claim', 'r', { latch: { ...ran('c1'), removed: 'Scaled' } }),
        ),
      ),
      says: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-ppppp'] },
      printed: true,
    },
    'copies of PVCs are not taken over: their members would never start, and count against quorum': {
      given: observed(
        unborn,
        says('Adopt'),
        leaves(
          left('Claim', 'p', { latch: { ...ran('c1'), claimUID: 'claim-p' } }),
          left('Claim', 'q', { latch: { ...ran('c1'), claimUID: 'claim-p' } }),
        ),
      ),
      says: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-ppppp'] },
      printed: true,
    },
    'Pods of the old cluster are still being deleted: the new cluster waits': {
      given: observed(unborn, says('Adopt'), leaves(...claims('p', 'q'), owned('q', { deleting: true }))),
      says: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-qqqqq'],
      commands: ['kubectl -n prod delete pod/shop-qqqqq'],
    },
    'PVCs of two etcd clusters: none is taken over': {
      given: observed(
        unborn,
        says('Adopt'),
        leaves(...claims('p', 'q'), left('Claim', 'r', { latch: ran('c9'), clusterUID: 'still earlier' })),
      ),
      says: { kind: 'stalled', reason: 'SeveralOldClusters', holds: all },
      names: ['shop-ppppp', 'shop-qqqqq', 'shop-rrrrr'],
      commands: ['kubectl -n prod label pvc NAME etcdoperator.dev/cluster-'],
    },
    'a removed member of another etcd cluster does not count as a second cluster': {
      given: observed(
        unborn,
        says('Adopt'),
        leaves(...claims('p'), left('Claim', 'r', { latch: { ...ran('c9'), removed: 'Replaced' } })),
      ),
      says: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-ppppp'] },
      names: ['shop-ppppp', 'shop-rrrrr'],
    },
    'no empty cluster starts where the user expects data': {
      given: observed(
        unborn,
        says('Adopt'),
        leaves(left('Claim', 'q', { latch: { version: '3.6.16', claimUID: 'claim-q' } })),
      ),
      says: { kind: 'stalled', reason: 'RetainedPVCs', holds: all },
      commands: [],
      printed: true,
    },
    'an interrupted adoption continues, also with Ignore': {
      given: observed(
        unborn,
        says('Ignore'),
        members(member('p', noPod(), latch(ran('c1')))),
        leaves(...claims('q', 'r')),
      ),
      says: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-qqqqq', 'AdoptClaim shop-rrrrr'] },
    },
    'an interrupted adoption continues by the cluster ID in the status': {
      given: observed(unborn, withStatus({ clusterID: 'c1' }), leaves(...claims('q'))),
      says: { kind: 'act', reason: 'Adopting', steps: ['AdoptClaim shop-qqqqq'] },
    },
  });
});

test('voters of this cluster are not taken over', () => {
  expect(retained.decide(observed(members(member('a', voter()))))).toBeUndefined();
});
