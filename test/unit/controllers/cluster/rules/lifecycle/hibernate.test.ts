// Size 0: no member runs, no member is removed, and the status reports no fault.
import { describe, expect, test } from '@jest/globals';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { planCluster } from '../../../../../../src/controllers/cluster/plan.ts';
import { bootstrapRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/bootstrap.rule.ts';
import { hibernateRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/hibernate.rule.ts';
import { podsRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/pods.rule.ts';
import {
  bootstrapping,
  claim,
  down,
  awaitingTicket,
  latched,
  member,
  members,
  noClaim,
  noPod,
  now,
  observed,
  pod,
  ticket,
  type MemberModifier,
  type Modifier,
  beforeBootstrap,
  voter,
  withoutQuorum,
  withSpec,
  withStatus,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const sizeZero = withSpec({ size: 0 });

/** A member with its PVC, and without a Pod. */
const stopped = (): MemberModifier => (m) =>
  [latched(), ticket('voided'), noPod()].reduce((all, modify) => modify(all), m);
const allStopped: Modifier = (o) =>
  [members(member('a', stopped()), member('b', stopped()), member('c', stopped())), withoutQuorum, sizeZero].reduce(
    (all, modify) => modify(all),
    o,
  );
const invalid = withSpec({ version: 'latest' });

const needsMembers = [
  'lockout',
  'quorum',
  'recover-quorum',
  'user',
  'alarms',
  'space',
  'membership',
  'peer-urls',
  'login',
  'leadership',
  'roles',
  'stuck-member',
  'unstarted-learner',
  'budget',
  'downgrade',
  'departures',
  'learners',
  'scale',
  'leftovers',
  'health',
  'images',
  'growth',
  'storage',
  'correction',
  'rollout',
  'authentication',
  'check',
  'faults',
  'defragmentation',
  'rebalance',
  'grants',
];

describe('hibernate', () => {
  testRuleTable(hibernateRule, {
    'the size is not 0': {
      given: observed(),
    },
    'all Pods are deleted, and all PVCs stay': {
      given: observed(sizeZero, members(member('a', voter()), member('b', voter()), member('c', awaitingTicket()))),
      expected: {
        kind: 'act',
        reason: 'Hibernating',
        steps: ['DeletePod shop-aaaaa', 'DeletePod shop-bbbbb', 'DeletePod shop-ccccc'],
      },
    },
    'a Pod that has ended is deleted as well, also without quorum': {
      given: observed(
        sizeZero,
        members(member('a', stopped()), member('b', voter(), down(), pod({ finished: true }))),
        withoutQuorum,
      ),
      expected: { kind: 'act', reason: 'Hibernating', steps: ['DeletePod shop-bbbbb'] },
    },
    'deleted Pods are still terminating': {
      given: observed(
        sizeZero,
        members(member('a', stopped()), member('b', voter(), pod({ deleting: true }))),
        withoutQuorum,
        (o) => ({ ...o, nodes: { 'node-b': { gone: false, ready: true, cordoned: false } } }),
      ),
      expected: { kind: 'wait', reason: 'Hibernating', holds: needsMembers },
      names: ['shop-bbbbb'],
    },
    'a Pod that does not end stalls the hibernation': {
      given: observed(
        sizeZero,
        members(member('a', stopped()), member('b', voter(), pod({ deleting: true, deletedAt: now - 300_000 }))),
        withoutQuorum,
        (o) => ({ ...o, nodes: { 'node-b': { gone: false, ready: true, cordoned: false } } }),
      ),
      expected: { kind: 'stalled', reason: 'WaitingForDeletedPods', holds: needsMembers },
      commands: ['kubectl -n prod describe pod shop-bbbbb'],
    },
    'a Pod that protects a deleted PVC stays, and the other Pods are deleted': {
      given: observed(sizeZero, members(member('a', voter()), member('b', voter(), claim({ deleting: true })))),
      expected: { kind: 'act', reason: 'Hibernating', steps: ['DeletePod shop-aaaaa'] },
    },
    'a Pod that protects a deleted PVC: the user must decide about the data': {
      given: observed(
        sizeZero,
        members(member('a', stopped()), member('b', voter(), claim({ deleting: true }))),
        withoutQuorum,
      ),
      expected: { kind: 'stalled', reason: 'PVCDeleted', holds: needsMembers },
      names: ['shop-bbbbb'],
      commands: ['kubectl -n prod delete pod shop-bbbbb'],
    },
    'a user has deleted the Pod that protected a deleted PVC': {
      given: observed(
        sizeZero,
        members(member('a', stopped()), member('b', voter(), claim({ deleting: true }), pod({ deleting: true }))),
        withoutQuorum,
        (o) => ({ ...o, nodes: { 'node-b': { gone: false, ready: true, cordoned: false } } }),
      ),
      expected: { kind: 'wait', reason: 'Hibernating', holds: needsMembers },
    },
    'all Pods are deleted: the cluster is hibernated': {
      given: observed(allStopped),
      expected: { kind: 'wait', reason: 'Hibernated', holds: needsMembers },
    },
    'one PVC keeps the data': {
      given: observed(sizeZero, members(member('a', stopped())), withoutQuorum),
      expected: { kind: 'wait', reason: 'Hibernated', holds: needsMembers },
    },
    'the PVCs of members that never ran have no data': {
      given: observed(bootstrapping(member('a', noPod())), sizeZero),
      expected: { kind: 'wait', reason: 'Hibernated', holds: needsMembers },
      printed: true,
    },
    'a new cluster with size 0 has no members': {
      given: observed(beforeBootstrap, sizeZero),
      expected: { kind: 'wait', reason: 'Hibernated', holds: needsMembers },
      printed: true,
    },
    'all PVCs were deleted: the data is lost': {
      given: observed(sizeZero, members(member('a', noPod(), noClaim(), ticket('voided'))), withoutQuorum),
      expected: { kind: 'stalled', reason: 'DataLost', holds: needsMembers },
      mentions: ['backup', 'spec.size'],
      commands: ['kubectl -n prod delete etcdclusters.etcdoperator.dev/shop'],
    },
    'an invalid spec stops no member': {
      given: observed(sizeZero, invalid, withStatus({ wantedSize: 3 })),
    },
    'an invalid spec stops no member, also where the last valid size is unknown': {
      given: observed(sizeZero, invalid, withoutQuorum),
    },
    'an invalid spec starts no member': {
      given: observed(allStopped, withSpec({ size: 3 }), invalid, withStatus({ wantedSize: 0 })),
      expected: { kind: 'wait', reason: 'Hibernated', holds: needsMembers },
    },
  });
});

describe('at size 0', () => {
  const reasonOf = (o: Observed) => {
    const { kind, reason } = planCluster(o);
    return `${kind} ${reason}`;
  };

  test('the plan is settled when no member runs', () => {
    expect(planCluster(observed(allStopped))).toEqual({
      kind: 'settled',
      reason: 'Hibernated',
      message: expect.stringContaining('3 PVCs'),
      held: [],
    });
  });

  test('another report comes before `Hibernated`', () => {
    const o = observed(allStopped, withSpec({ deletionProtection: true }), (o) => ({ ...o, protection: 'absent' }));
    expect(planCluster(o)).toMatchObject({ kind: 'wait', reason: 'ProtectionMissing', held: [] });
  });

  test('no member is created', () => {
    expect(bootstrapRule.decide(observed(beforeBootstrap, sizeZero))).toBeUndefined();
    expect(bootstrapRule.decide(observed(sizeZero, bootstrapping()))).toBeUndefined();
    expect(reasonOf(observed(beforeBootstrap, sizeZero))).toBe('act ApplyingServices');
  });

  test('no Pod is created, and no ended Pod is replaced', () => {
    expect(podsRule.decide(observed(allStopped))).toBeUndefined();
    expect(podsRule.decide(observed(sizeZero, members(member('a', voter(), pod({ finished: true })))))).toBeUndefined();
  });

  test('a member that has just started is recorded before its Pod is deleted', () => {
    const o = observed(sizeZero, members(member('a', voter(), ticket('new')), member('b', voter())));
    expect(reasonOf(o)).toBe('act RecordingMembers');
  });

  test.each<[string, Modifier, string]>([
    ['while Pods are being deleted', members(member('a', stopped()), member('b', voter(), down())), 'act Hibernating'],
    ['while the cluster is hibernated', allStopped, 'settled Hibernated'],
  ])('lost quorum is not reported %s', (_, modify, expected) => {
    expect(reasonOf(observed(modify, withoutQuorum, sizeZero))).toBe(expected);
  });
});

describe('with a size again', () => {
  test.each([1, 3, 5])('%i, all Pods are created at once', (size) => {
    expect(planCluster(observed(allStopped, withSpec({ size })))).toMatchObject({
      reason: 'CreatingPods',
      steps: ['a', 'b', 'c'].flatMap((short) =>
        ['WriteTicket', 'CreatePod'].map((kind) => ({ kind, member: member(short).name })),
      ),
    });
  });
});
