// Pods of members that have a PVC: created, replaced, or still terminating.
import { expect, test } from '@jest/globals';
import { podsRule } from '../../../../../../src/controllers/cluster/rules/lifecycle/pods.rule.ts';
import { nodeIs } from '../../../../../support/builders/leaving-members.ts';
import {
  claim,
  down,
  awaitingTicket,
  latch,
  latched,
  member,
  members,
  nameOf,
  noPod,
  now,
  observed,
  pod,
  ticket,
  voter,
  withoutQuorum,
  withSpec,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const terminating = (short: string) => member(short, voter(), pod({ deleting: true }));

/** `ms`: since the end of the grace period. */
const terminatingFor = (short: string, ms: number) =>
  member(short, voter(), pod({ deleting: true, deletedAt: now - ms }));
const keptByFinalizer = (short: string, ms: number, finished = true) =>
  member(short, voter(), pod({ deleting: true, finished, finalizer: 'example.com/logs', deletedAt: now - ms }));
const firstFinalizer = '"path":"/metadata/finalizers/0"';
const removesFinalizer = `kubectl -n prod patch pod shop-aaaaa --type=json -p '[{"op":"test",${firstFinalizer},"value":"example.com/logs"},{"op":"remove",${firstFinalizer}}]'`;

testRuleTable(podsRule, {
  'all members have their Pods': {
    given: observed(),
  },
  'a missing Pod is created, with the PVC of the member': {
    given: observed(members(member('a', voter()), member('b', voter(), noPod()), member('c', voter()))),
    expected: { kind: 'act', reason: 'CreatingPods', steps: ['CreatePod shop-bbbbb'] },
  },
  'all Pods are created at once, without a quorum': {
    given: observed(
      members(member('a', voter(), noPod()), member('b', voter(), noPod()), member('c', voter(), noPod())),
      withoutQuorum,
    ),
    expected: {
      kind: 'act',
      reason: 'CreatingPods',
      steps: ['a', 'b', 'c'].flatMap((short) => [`WriteTicket ${nameOf(short)}`, `CreatePod ${nameOf(short)}`]),
    },
  },
  'a removed member gets no Pod, also if it has a ticket and never ran': {
    given: observed(
      members(
        member('a', voter()),
        member('b', latch({ claimUID: 'claim-b', version: '3.6.16', removed: 'Replaced' }), noPod(), ticket('new')),
      ),
    ),
  },
  'evicted Pods are deleted one at a time': {
    given: observed(
      members(
        member('a', voter(), pod({ finished: true }), down('Evicted: The node was low on resource: memory.')),
        member('b', voter(), pod({ finished: true }), down('Evicted')),
      ),
    ),
    expected: { kind: 'act', reason: 'DeletingEndedPod', steps: ['DeletePod shop-aaaaa'] },
  },
  'no new Pod is created while the old Pod is terminating': {
    given: observed(members(terminating('a'), member('b', voter())), nodeIs('a')),
    expected: { kind: 'wait', reason: 'WaitingForDeletedPods', holds: [] },
    names: ['shop-aaaaa'],
    commands: [],
  },
  'Pods on a dead node stay, because they could still run: the user must decide': {
    given: observed(
      members(terminating('a'), terminating('b'), member('c', voter())),
      nodeIs('a', { ready: false }),
      nodeIs('b'),
    ),
    expected: { kind: 'wait', reason: 'WaitingForDeletedPods', holds: [] },
    commands: ['kubectl taint node node-a node.kubernetes.io/out-of-service=nodeshutdown:NoExecute'],
    printed: true,
  },
  'an ended Pod that a finalizer keeps gets the command that removes it': {
    given: observed(members(keptByFinalizer('a', 299_000), member('b', voter())), nodeIs('a')),
    expected: { kind: 'wait', reason: 'WaitingForDeletedPods', holds: [] },
    commands: [removesFinalizer],
  },
  'after five minutes, that is a stall': {
    given: observed(members(keptByFinalizer('a', 300_000), member('b', voter())), nodeIs('a')),
    expected: { kind: 'stalled', reason: 'WaitingForDeletedPods', holds: [] },
    commands: [removesFinalizer],
  },
  'a finalizer is not blamed while the containers can still run': {
    given: observed(members(keptByFinalizer('a', 299_000, false), member('b', voter())), nodeIs('a')),
    expected: { kind: 'wait', reason: 'WaitingForDeletedPods', holds: [] },
    commands: [],
  },
  'nor when that has become a stall': {
    given: observed(members(keptByFinalizer('a', 300_000, false), member('b', voter())), nodeIs('a')),
    expected: { kind: 'stalled', reason: 'WaitingForDeletedPods', holds: [] },
    commands: ['kubectl -n prod describe pod shop-aaaaa'],
  },
  'a finalizer is named also if the operator cannot read Nodes': {
    given: observed(members(keptByFinalizer('a', 300_000), member('b', voter()))),
    expected: { kind: 'stalled', reason: 'WaitingForDeletedPods', holds: [] },
    commands: [removesFinalizer],
  },
  'a Pod that a working node does not end stalls too, whatever the cause is': {
    given: observed(members(terminatingFor('a', 300_000), member('b', voter())), nodeIs('a')),
    expected: { kind: 'stalled', reason: 'WaitingForDeletedPods', holds: [] },
    commands: ['kubectl -n prod describe pod shop-aaaaa'],
  },
  'a long grace period is no stall': {
    given: observed(members(terminatingFor('a', -3_600_000), member('b', voter())), nodeIs('a')),
    expected: { kind: 'wait', reason: 'WaitingForDeletedPods', holds: [] },
    commands: [],
  },
  'a Pod on a dead node is no stall, because the node can come back': {
    given: observed(members(terminatingFor('a', 300_000), member('b', voter())), nodeIs('a', { ready: false })),
    expected: { kind: 'wait', reason: 'WaitingForDeletedPods', holds: [] },
    commands: ['kubectl taint node node-a node.kubernetes.io/out-of-service=nodeshutdown:NoExecute'],
  },
  'Kubernetes removes the Pods of a deleted node': {
    given: observed(members(terminating('a'), member('b', voter())), nodeIs('a', { gone: true, ready: false })),
    expected: { kind: 'wait', reason: 'WaitingForDeletedPods', holds: [] },
    names: ['shop-aaaaa'],
    commands: [],
  },
  'the operator is not allowed to read Nodes: the user must check the node': {
    given: observed(members(terminating('a'), member('b', voter()))),
    expected: { kind: 'wait', reason: 'WaitingForDeletedPods', holds: [] },
    commands: ['kubectl taint node node-a node.kubernetes.io/out-of-service=nodeshutdown:NoExecute'],
    printed: true,
  },
  'terminating Pods of members that do not return hold up nothing': {
    given: observed(
      members(
        member('a', voter()),
        member('d', latched(), pod({ deleting: true })),
        member('e', claim({ deleting: true }), pod({ deleting: true })),
      ),
    ),
  },
  'an ended Pod stays while its PVC is being deleted: the data would be lost with the Pod': {
    given: observed(members(member('a', voter(), pod({ finished: true }), claim({ deleting: true })))),
  },
  'the ended Pod of a removed member is not replaced: the rule leftovers deletes it': {
    given: observed(members(member('a', voter()), member('d', latched(), pod({ finished: true })))),
  },
  'no Pod on another volume than the one that the member ran on': {
    given: observed(
      members(member('a', voter(), latched({ volumeUID: 'mine' }), noPod(), claim({ volumeUID: 'another' }))),
      withoutQuorum,
    ),
  },
  'no Pod on a PVC that lost its volume': {
    given: observed(
      members(
        member('a', voter()),
        member('b', voter(), noPod(), claim({ volumeGone: true })),
        member('c', voter(), noPod(), claim({ phase: 'Lost' })),
      ),
    ),
  },
  'no Pod for a removed member, also when quorum is lost later': {
    given: observed(members(member('d', latched({ removed: 'Scaled' }), noPod(), ticket('none'))), withoutQuorum),
  },
  'a member whose removal was only planned gets its Pod: it is possibly still a voter': {
    given: observed(members(member('a', voter(), latched({ removed: 'Replaced' }), noPod())), withoutQuorum),
    expected: { kind: 'act', reason: 'CreatingPods', steps: ['CreatePod shop-aaaaa'] },
  },
  'no Pod on a PVC that is being deleted': {
    given: observed(members(member('a', voter(), noPod(), claim({ deleting: true })))),
  },
  'no Pod on another PVC than the one that the member ran on': {
    given: observed(members(member('a', voter(), noPod(), claim({ uid: 'another' })))),
  },
  'no Pod for a removed member': {
    given: observed(members(member('a', voter()), member('b', latched(), noPod()))),
  },
  'a new member that lost its Pod gets another Pod': {
    given: observed(members(member('a', voter()), member('b', noPod()))),
    expected: { kind: 'act', reason: 'CreatingPods', steps: ['CreatePod shop-bbbbb'] },
  },
  'failing Pods get the new spec': {
    given: observed(
      members(
        member('a', voter()),
        member('b', voter(), down(), pod({ podHash: 'earlier' })),
        member('d', awaitingTicket(), pod({ podHash: 'earlier' })),
      ),
    ),
    expected: { kind: 'act', reason: 'RecreatingPods', steps: ['DeletePod shop-bbbbb', 'DeletePod shop-ddddd'] },
  },
  'a failing Pod keeps its spec while another member runs the same spec': {
    given: observed(
      members(
        member('a', voter(), pod({ podHash: 'earlier' })),
        member('b', voter(), down(), pod({ podHash: 'earlier' })),
      ),
    ),
  },
  'failing Pods get the new spec also without a quorum': {
    given: observed(
      members(
        member('a', voter(), down(), pod({ podHash: 'earlier' })),
        member('b', voter(), down(), pod({ podHash: 'earlier' })),
      ),
      withoutQuorum,
    ),
    expected: { kind: 'act', reason: 'RecreatingPods', steps: ['DeletePod shop-aaaaa', 'DeletePod shop-bbbbb'] },
  },
  'Pods that run, have the current spec, or protect a deleted PVC are not replaced': {
    given: observed(
      members(
        member('a', voter(), pod({ podHash: 'earlier' })),
        member('b', voter(), down()),
        member('c', voter(), down(), pod({ podHash: 'earlier' }), claim({ deleting: true })),
      ),
    ),
  },
  'failing Pods do not get an invalid spec': {
    given: observed(
      withSpec({ size: 4 }),
      members(member('a', voter()), member('b', voter(), down(), pod({ podHash: 'earlier' }))),
    ),
  },
});

test('a Pod that is lost during an upgrade gets the version that is noted on the PVC', () => {
  const o = observed(
    withSpec({ version: '3.7.3' }),
    members(member('a', voter(), latched({ version: '3.5.35' }), noPod())),
  );
  const verdict = podsRule.decide(o);
  const steps = verdict?.kind === 'act' ? verdict.steps : [];
  const images = steps.flatMap((step) => (step.kind === 'CreatePod' ? step.pod.spec?.containers : []));
  expect(images.map((container) => container?.image)).toEqual(['gcr.io/etcd-development/etcd:v3.5.35']);
});
