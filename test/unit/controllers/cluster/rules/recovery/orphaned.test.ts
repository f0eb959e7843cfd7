// A cluster was deleted with cascade=orphan and created again: the operator takes over the members, which still run.
import { describe, expect, test } from '@jest/globals';
import { rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { retainedRule } from '../../../../../../src/controllers/cluster/rules/recovery/retained.rule.ts';
import {
  latch,
  member,
  members,
  nameOf,
  noPod,
  observed,
  beforeBootstrap,
  withSpec,
} from '../../../../../support/builders/observed.ts';
import {
  retainedClaimsOf,
  withRetained,
  retainedObject,
  retainedPodsOf,
  startedLatch,
  withRetainedClaimsPolicy,
} from '../../../../../support/builders/retained.ts';
import { cluster } from '../../desired/example.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const all = rulesBlockedBy('everything');

const inMemory = withSpec({ storage: { medium: 'Memory' } });

describe('cascade=orphan', () => {
  const everything = [...retainedClaimsOf('p', 'q'), ...retainedPodsOf('p', 'q')];
  const adopted = {
    kind: 'act',
    reason: 'Adopting',
    steps: ['AdoptClaim shop-ppppp', 'AdoptClaim shop-qqqqq', 'AdoptPod shop-ppppp', 'AdoptPod shop-qqqqq'],
  } as const;

  testRuleTable(retainedRule, {
    'members that still run are taken over, and the user need not ask for it': {
      given: observed(beforeBootstrap, withRetained(...everything)),
      expected: adopted,
    },
    'also where bootstrap.retainedClaims is Ignore: only PVCs without a Pod are ignored': {
      given: observed(
        beforeBootstrap,
        withRetainedClaimsPolicy('Ignore'),
        withRetained(...everything, retainedObject('Claim', 'z', { latch: startedLatch('c9') })),
      ),
      expected: { ...adopted, reason: 'Adopting' },
      printed: true,
    },
    'a member whose PVC and Pod are being deleted is taken over': {
      given: observed(
        beforeBootstrap,
        withRetained(
          ...retainedClaimsOf('p'),
          retainedObject('Claim', 'q', { deleting: true }),
          retainedObject('Pod', 'p'),
          retainedObject('Pod', 'q', { deleting: true }),
        ),
      ),
      expected: adopted,
    },
    'a PVC that is being deleted, and that no Pod protects, is not taken over': {
      given: observed(beforeBootstrap, withRetained(...everything, retainedObject('Claim', 'r', { deleting: true }))),
      expected: { ...adopted, reason: 'Adopting' },
      names: ['shop-ppppp', 'shop-qqqqq', 'shop-rrrrr'],
    },
    'a member is taken over if its removal was only planned': {
      given: observed(
        beforeBootstrap,
        withRetained(
          ...retainedClaimsOf('p'),
          retainedObject('Claim', 'q', { latch: { ...startedLatch('c1'), removed: 'Scaled' } }),
          ...retainedPodsOf('p', 'q'),
        ),
      ),
      expected: adopted,
    },
    'an interrupted adoption continues': {
      given: observed(
        beforeBootstrap,
        members(member('p', latch(startedLatch('c1'))), member('q', noPod(), latch(startedLatch('c1')))),
        withRetained(...retainedPodsOf('q')),
      ),
      expected: { kind: 'act', reason: 'Adopting', steps: ['AdoptPod shop-qqqqq'] },
    },
    'with storage in memory, the Pods have the cluster ID': {
      given: observed(
        beforeBootstrap,
        inMemory,
        withRetained(retainedObject('Pod', 'p', { latch: startedLatch('c1') })),
      ),
      expected: { kind: 'act', reason: 'Adopting', steps: ['AdoptPod shop-ppppp'] },
    },
    'Pods stay untouched if their PVCs have no cluster ID': {
      given: observed(
        beforeBootstrap,
        withRetained(retainedObject('Claim', 'p', { latch: {} }), ...retainedPodsOf('p')),
      ),
      expected: { kind: 'stalled', reason: 'RetainedPVCs', holds: all },
      names: ['shop-ppppp'],
      commands: ['kubectl -n prod delete pod/shop-ppppp'],
    },
    'deleted Pods are not taken over': {
      given: observed(
        beforeBootstrap,
        withRetained(...retainedClaimsOf('p'), retainedObject('Pod', 'p', { deleting: true })),
      ),
      expected: { kind: 'wait', reason: 'WaitingForOldCluster', holds: all },
      names: ['shop-ppppp'],
    },
  });

  test('the steps change labels and owner only, so no member restarts', () => {
    const verdict = retainedRule.decide(
      observed(beforeBootstrap, withRetained(...retainedClaimsOf('p'), ...retainedPodsOf('p'))),
    );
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
