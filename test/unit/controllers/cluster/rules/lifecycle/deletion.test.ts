// The deletion of a cluster: which PVCs are deleted or stay, and when the operator removes its finalizer.
import { describe, expect, test } from '@jest/globals';
import { planCluster, rulesBlockedBy } from '../../../../../../src/controllers/cluster/plan.ts';
import { clusterDeletionRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/deletion.rule.ts';
import {
  deleting,
  ourFinalizer as ours,
  whenDeleted,
  withFinalizers,
} from '../../../../../support/builders/deletion.ts';
import { nodeIs } from '../../../../../support/builders/leaving-members.ts';
import {
  claim,
  latched,
  member,
  members,
  noClaim,
  noPod,
  observed,
  pod,
  voter,
  withSpec,
  type MemberModifier,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import { refusedAct } from '../../../../../support/builders/refusals.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const all = rulesBlockedBy('everything');

const deletes = whenDeleted('Delete');
const deletedClaim = (): MemberModifier => claim({ deleting: true });
const allDeleted = members(
  member('a', voter(), deletedClaim()),
  member('b', voter(), deletedClaim(), noPod()),
  member('c', voter(), noPod(), noClaim()),
);

const crdIs =
  (crd: 'deleting' | 'unknown'): Modifier =>
  (o) => ({ ...o, crd });

const released = ['SetFinalizer removed'];

/** Kubernetes has removed the owner of our objects. */
const withoutOwner: Modifier = (o) => ({
  ...o,
  services: o.services.map((service) => ({ ...service, metadata: { ...service.metadata, ownerReferences: [] } })),
});

const podsWithoutOwner: Modifier = (o) => ({ ...o, members: o.members.map(pod({ orphaned: true })) });

describe('deletion', () => {
  testRuleTable(clusterDeletionRule, {
    'the cluster is not being deleted': {
      given: observed(deletes, withFinalizers(ours)),
    },
    'whenDeleted is Delete: all PVCs are deleted before the cluster': {
      given: observed(deletes, deleting(ours)),
      expected: {
        kind: 'act',
        reason: 'DeletingPVCs',
        steps: ['DeleteClaim shop-aaaaa', 'DeleteClaim shop-bbbbb', 'DeleteClaim shop-ccccc'],
      },
    },
    'PVCs whose data was wrong, or replaced by that of a snapshot, stay: only a person deletes them': {
      given: observed(
        deletes,
        deleting(ours),
        members(
          member('a', voter(), deletedClaim()),
          member('q', latched({ removed: 'Superseded' }), noPod()),
          member('r', latched({ removed: 'Corrupt' }), noPod()),
        ),
      ),
      expected: { kind: 'act', reason: 'FinishingDeletion', steps: released },
      printed: true,
    },
    'a PVC that was being restored is deleted as well': {
      given: observed(deletes, deleting(ours), members(), (o) => ({ ...o, successor: member('s', noPod()) })),
      expected: { kind: 'act', reason: 'DeletingPVCs', steps: ['DeleteClaim shop-sssss'] },
    },
    'the PVC of a removed member is deleted as well': {
      given: observed(
        deletes,
        deleting(ours),
        members(
          member('a', voter(), deletedClaim()),
          member('q', latched({ removed: 'Scaled' }), noPod()),
          member('r', noPod()),
        ),
      ),
      expected: { kind: 'act', reason: 'DeletingPVCs', steps: ['DeleteClaim shop-qqqqq', 'DeleteClaim shop-rrrrr'] },
    },
    'one PVC is left': {
      given: observed(deletes, deleting(ours), members(member('a', deletedClaim()), member('b'))),
      expected: { kind: 'act', reason: 'DeletingPVCs', steps: ['DeleteClaim shop-bbbbb'] },
    },
    'all PVCs are being deleted: the finalizer is removed': {
      given: observed(deletes, deleting(ours), allDeleted),
      expected: { kind: 'act', reason: 'FinishingDeletion', steps: released },
      names: ['shop-aaaaa', 'shop-bbbbb'],
    },
    'there is no PVC: the finalizer is removed': {
      given: observed(deletes, deleting(ours), members()),
      expected: { kind: 'act', reason: 'FinishingDeletion', steps: released },
      printed: true,
    },
    'whenDeleted was set to Retain during the deletion: the PVCs stay': {
      given: observed(whenDeleted('Retain'), deleting(ours)),
      expected: { kind: 'act', reason: 'FinishingDeletion', steps: released },
      names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
    },
    'whenDeleted was set to Retain too late for these PVCs': {
      given: observed(whenDeleted('Retain'), deleting(ours), allDeleted),
      expected: { kind: 'act', reason: 'FinishingDeletion', steps: released },
    },
    'a protected cluster is deleted all the same: the PVCs stay': {
      given: observed(deletes, deleting(ours), withSpec({ deletionProtection: true })),
      expected: { kind: 'act', reason: 'KeepingPVCs', steps: released },
    },
    'the CRD is being deleted: the PVCs stay': {
      given: observed(deletes, deleting(ours), crdIs('deleting')),
      expected: { kind: 'act', reason: 'KeepingPVCs', steps: released },
    },
    'the operator cannot read the CRD: the PVCs stay': {
      given: observed(deletes, deleting(ours), crdIs('unknown')),
      expected: { kind: 'act', reason: 'KeepingPVCs', steps: released },
    },
    'the CRD is being deleted after all PVCs were: none is said to stay': {
      given: observed(deletes, deleting(ours), crdIs('deleting'), allDeleted),
      expected: { kind: 'act', reason: 'FinishingDeletion', steps: released },
    },
    'the CRD is being deleted, and another finalizer is left: no command deletes the PVCs': {
      given: observed(deletes, deleting('example.com/theirs'), crdIs('deleting')),
      expected: { kind: 'wait', reason: 'Deleting', holds: all },
      commands: [],
    },
    'cascade=orphan: the PVCs stay, whatever the spec says': {
      given: observed(deletes, deleting('orphan', ours)),
      expected: { kind: 'act', reason: 'FinishingDeletion', steps: released },
      printed: true,
    },
    'cascade=orphan, seen only by Services without an owner': {
      given: observed(deletes, deleting(ours), withoutOwner),
      expected: { kind: 'act', reason: 'FinishingDeletion', steps: released },
    },
    'cascade=orphan, seen only by Pods without an owner': {
      given: observed(deletes, deleting(ours), podsWithoutOwner, (o) => ({ ...o, services: [] })),
      expected: { kind: 'act', reason: 'FinishingDeletion', steps: released },
    },
    'whenDeleted was set to Delete too late: the PVCs stay': {
      given: observed(deletes, deleting('foregroundDeletion')),
      expected: { kind: 'wait', reason: 'Deleting', holds: all },
      names: ['shop-aaaaa', 'shop-bbbbb', 'shop-ccccc'],
      commands: ['kubectl -n prod delete pvc shop-aaaaa shop-bbbbb shop-ccccc'],
    },
    'whenDeleted is Retain: Kubernetes deletes the cluster': {
      given: observed(deleting('foregroundDeletion')),
      expected: { kind: 'wait', reason: 'Deleting', holds: all },
      commands: [],
      printed: true,
    },
    'the finalizer of another tool keeps the cluster': {
      given: observed(deletes, deleting('example.com/theirs'), allDeleted),
      expected: { kind: 'wait', reason: 'Deleting', holds: all },
      commands: [],
      printed: true,
    },
    'cascade=orphan without our finalizer': {
      given: observed(deletes, deleting('orphan'), members(member('a', voter()))),
      expected: { kind: 'wait', reason: 'Deleting', holds: all },
      commands: [],
      printed: true,
    },
    'a Pod on a dead node keeps the cluster': {
      given: observed(
        deleting('foregroundDeletion'),
        members(member('a', voter(), pod({ deleting: true }))),
        nodeIs('a', { ready: false }),
      ),
      expected: { kind: 'wait', reason: 'Deleting', holds: all },
      names: ['shop-aaaaa'],
      mentions: ['node-a'],
      commands: ['kubectl taint node node-a node.kubernetes.io/out-of-service=nodeshutdown:NoExecute'],
    },
  });

  test('a refused deletion holds back all other rules: no Pod is created again', () => {
    const o = observed(deletes, deleting(ours), members(member('a', voter(), noPod())));
    const refused = { ...o, refusals: refusedAct('DeletingPVCs', 'forbidden') };
    expect(planCluster(refused)).toMatchObject({ kind: 'act', reason: 'DeletingPVCs' });
  });

  test('a paused cluster can be deleted', () => {
    expect(planCluster(observed(deletes, deleting(ours), withSpec({ paused: true })))).toMatchObject({
      reason: 'DeletingPVCs',
    });
  });
});
