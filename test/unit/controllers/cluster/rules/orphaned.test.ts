// A cluster was deleted with cascade=orphan and created again: the operator takes over the members, which still run.
import { describe, expect, test } from '@jest/globals';
import { retained } from '../../../../../src/controllers/cluster/rules/objects/retained.ts';
import { rulesWithout } from '../../../../../src/controllers/cluster/plan.ts';
import {
  latch,
  member,
  members,
  nameOf,
  noPod,
  observed,
  unborn,
  withSpec,
} from '../../../../support/builders/observed.ts';
import { claims, leaves, left, pods, ran, says } from '../../../../support/builders/retained.ts';
import { cluster } from '../desired/example.ts';
import { table } from '../../../../support/rule-table.ts';

const all = rulesWithout('everything');

const inMemory = withSpec({ storage: { medium: 'Memory' } });

describe('cascade=orphan', () => {
  const everything = [...claims('p', 'q'), ...pods('p', 'q')];
  const adopted = {
    kind: 'act',
    reason: 'Adopting',
    steps: ['AdoptClaim shop-ppppp', 'AdoptClaim shop-qqqqq', 'AdoptPod shop-ppppp', 'AdoptPod shop-qqqqq'],
  } as const;

  table(retained, {
    'members that still run are taken over, and the user need not ask for it': {
      given: observed(unborn, leaves(...everything)),
      says: adopted,
    },
    'also where bootstrap.retainedClaims is Ignore: only PVCs without a Pod are ignored': {
      given: observed(unborn, says('Ignore'), leaves(...everything, left('Claim', 'z', { latch: ran('c9') }))),
      says: { ...adopted, reason: 'Adopting' },
      printed: true,
    },
    'a member whose PVC and Pod are being deleted is taken over': {
      given: observed(
        unborn,
        leaves(
          ...claims('p'),
          left('Claim', 'q', { deleting: true }),
          left('Pod', 'p'),
          left('Pod', 'q', { deleting: true }),
        ),
      ),
      says: adopted,
    },
    'a PVC that is being deleted, and that no Pod protects, is not taken over': {
      given: observed(unborn, leaves(...everything, left('Claim', 'r', { deleting: true }))),
      says: { ...adopted, reason: 'Adopting' },
      names: ['shop-ppppp', 'shop-qqqqq', 'shop-rrrrr'],
    },
    'a member is taken over if its removal was only planned': {
      given: observed(
        unborn,
        leaves(...claims('p'), left('Claim', 'q', { latch: { ...ran('c1'), removed: 'Scaled' } }), ...pods('p', 'q')),
      ),
      says: adopted,
    },
    'an interrupted adoption continues': {
      given: observed(
        unborn,
        members(member('p', latch(ran('c1'))), member('q', noPod(), latch(ran('c1')))),
        leaves(...pods('q')),
      ),
      says: { kind: 'act', reason: 'Adopting', steps: ['AdoptPod shop-qqqqq'] },
    },
    'with storage in memory, the Pods have the cluster ID': {
      given: observed(unborn, inMemory, leaves(left('Pod', 'p', { latch: ran('c1') }))),
      says: { kind: 'act', reason: 'Adopting', steps: ['AdoptPod shop-ppppp'] },
    },
    'Pods stay untouched if their PVCs have no cluster ID': {
      given: observed(unborn, leaves(left('Claim', 'p', { latch: {} }), ...pods('p'))),
      says: { kind: 'stalled', reason: 'RetainedPVCs', holds: all },
      names: ['shop-ppppp'],
      commands: ['kubectl -n prod delete pod/shop-ppppp'],
    },
    'deleted Pods are not taken over': {
      given: observed(unborn, leaves(...claims('p'), left('Pod', 'p', { deleting: true }))),
      says: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-ppppp'],
    },
  });

  test('the steps change labels and owner only, so no member restarts', () => {
    const verdict = retained.decide(observed(unborn, leaves(...claims('p'), ...pods('p'))));
    const labels = {
      'app.kubernetes.io/name': 'etcd',
      'app.kubernetes.io/managed-by': 'etcd-operator',
      'etcdoperator.dev/cluster': cluster.name,
      'etcdoperator.dev/cluster-uid': cluster.uid,
      'etcdoperator.dev/member': nameOf('p'),
    };
    const owner = { kind: 'EtcdCluster', name: cluster.name, uid: cluster.uid, controller: true };
    expect(verdict).toMatchObject({
      steps: [
        { kind: 'AdoptClaim', uid: 'claim-p', metadata: { labels } },
        { kind: 'AdoptPod', uid: 'pod-p', metadata: { labels, ownerReferences: [owner] } },
      ],
    });
    expect(verdict).not.toHaveProperty('steps.0.metadata.ownerReferences');
  });
});
