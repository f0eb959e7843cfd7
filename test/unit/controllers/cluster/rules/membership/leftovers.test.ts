// What happens to Pod, ticket and PVC of members that have left.
import type { ObservedMember } from '../../../../../../src/controllers/cluster/observed/member.ts';
import type { Latch } from '../../../../../../src/controllers/cluster/observed/latch.ts';
import { leftoversRule } from '../../../../../../src/controllers/cluster/rules/membership/leftovers.rule.ts';
import { disagreeing, nodeIs } from '../../../../../support/builders/leaving-members.ts';
import {
  claim,
  down,
  awaitingTicket,
  latch,
  latched,
  member,
  members,
  noClaim,
  noPod,
  noService,
  observed,
  pod,
  running,
  ticket,
  voter,
  withSpec,
  withoutQuorum,
  type MemberModifier,
} from '../../../../../support/builders/observed.ts';
import { testRuleTable } from '../../../../../support/rule-table.ts';

const three = [member('a', voter()), member('b', voter()), member('c', voter())];
const former = (removed: Latch['removed'], ...modifiers: readonly MemberModifier[]): ObservedMember =>
  member('d', latched(removed === undefined ? {} : { removed }), ticket('voided'), running(), ...modifiers);
const claimOnly = (removed: Latch['removed'], ...modifiers: readonly MemberModifier[]): ObservedMember =>
  former(removed, noPod(), noService(), ticket('none'), ...modifiers);
const going = pod({ deleting: true });
const neverJoined = latch({ memberID: 'd1', claimUID: 'claim-d', removed: 'NeverJoined' });
const keep = withSpec({
  storage: { retention: { whenDeleted: 'Retain', whenScaled: 'Retain', whenReplaced: 'Retain' } },
});

testRuleTable(leftoversRule, {
  'no member has left': { given: observed() },
  'a new member is not cleaned up': { given: observed(members(...three, member('d', awaitingTicket()))) },

  'a member that another tool removed: the removal is noted first, and the PVC stays': {
    given: observed(members(...three, former(undefined))),
    expected: {
      kind: 'act',
      reason: 'CleaningUpMember',
      steps: ['Latch shop-ddddd', 'DeletePod shop-ddddd', 'DeleteTicket shop-ddddd', 'DeleteService shop-ddddd'],
    },
    commands: ['kubectl -n prod delete pvc shop-ddddd'],
  },
  'the removal is noted also where only the PVC is left': {
    given: observed(members(...three, claimOnly(undefined))),
    expected: { kind: 'act', reason: 'CleaningUpMember', steps: ['Latch shop-ddddd'] },
  },
  'the PVC of a learner that another tool removed stays: it can have data': {
    given: observed(members(...three, member('d', latch({ memberID: 'd1' }), noPod(), noService()))),
    expected: { kind: 'act', reason: 'CleaningUpMember', steps: ['Latch shop-ddddd'] },
  },
  'the PVC then stays, and is not reported again': {
    given: observed(members(...three, claimOnly('ByHand'))),
  },
  'a PVC that is being deleted gets no note': {
    given: observed(members(...three, former(undefined, claim({ deleting: true }), ticket('none')))),
    expected: { kind: 'act', reason: 'CleaningUpMember', steps: ['DeletePod shop-ddddd', 'DeleteService shop-ddddd'] },
    commands: [],
  },

  'after scaling down, Pod and ticket are deleted first, and the PVC later': {
    given: observed(members(...three, former('Scaled'))),
    expected: {
      kind: 'act',
      reason: 'CleaningUpMember',
      steps: ['DeletePod shop-ddddd', 'DeleteTicket shop-ddddd', 'DeleteService shop-ddddd'],
    },
  },
  'after a replacement it is the same': {
    given: observed(members(...three, former('Replaced', noPod()))),
    expected: {
      kind: 'act',
      reason: 'CleaningUpMember',
      steps: ['DeleteTicket shop-ddddd', 'DeleteService shop-ddddd'],
    },
  },
  'a replaced member that never ran is cleaned up too': {
    given: observed(members(...three, member('d', latch({ claimUID: 'claim-d', removed: 'Replaced' }), ticket('new')))),
    expected: {
      kind: 'act',
      reason: 'CleaningUpMember',
      steps: ['DeletePod shop-ddddd', 'DeleteTicket shop-ddddd', 'DeleteService shop-ddddd'],
    },
  },
  'a PVC that the spec retains stays, and is reported once': {
    given: observed(keep, members(...three, former('Scaled', ticket('none')))),
    expected: { kind: 'act', reason: 'CleaningUpMember', steps: ['DeletePod shop-ddddd', 'DeleteService shop-ddddd'] },
    commands: ['kubectl -n prod delete pvc shop-ddddd'],
  },
  'a PVC that the spec retains is not reported again': {
    given: observed(keep, members(...three, claimOnly('Replaced'))),
  },
  'the PVC of a member that never joined is deleted, whatever the spec retains': {
    given: observed(keep, members(...three, member('d', neverJoined, awaitingTicket(), ticket({ joins: ['a', 'd'] })))),
    expected: {
      kind: 'act',
      reason: 'CleaningUpMember',
      steps: ['DeletePod shop-ddddd', 'DeleteTicket shop-ddddd', 'DeleteService shop-ddddd'],
    },
    printed: true,
  },
  'a Pod that stays in Terminating is reported, and stops nothing': {
    given: observed(
      members(...three, former('Replaced', going, noService(), ticket('none'))),
      nodeIs('d', { ready: false }),
    ),
    expected: { kind: 'wait', reason: 'WaitingForRemovedPod', holds: [] },
    names: ['shop-ddddd'],
    commands: ['kubectl taint node node-d node.kubernetes.io/out-of-service=nodeshutdown:NoExecute'],
  },
  'the Pod of a deleted new member is reported in the same way': {
    given: observed(members(...three, member('d', awaitingTicket(), going, claim({ deleting: true }))), nodeIs('d')),
    expected: { kind: 'wait', reason: 'WaitingForRemovedPod', holds: [] },
    commands: [],
    printed: true,
  },
  'a new member whose Pod was deleted gets another Pod, from the rule `pods`': {
    given: observed(members(...three, member('d', awaitingTicket(), going))),
  },
  'a ticket without a member is deleted': {
    given: observed(members(...three, member('d', noPod(), noClaim(), ticket('voided')))),
    expected: {
      kind: 'act',
      reason: 'CleaningUpMember',
      steps: ['DeleteTicket shop-ddddd', 'DeleteService shop-ddddd'],
    },
  },
  'a Pod whose PVC is deleted is deleted': {
    given: observed(members(...three, { ...member('d', noClaim()), claimGone: true })),
    expected: { kind: 'act', reason: 'CleaningUpMember', steps: ['DeletePod shop-ddddd', 'DeleteService shop-ddddd'] },
    commands: [],
    printed: true,
  },
  'a Pod whose PVC is only missing in a list stays': { given: observed(members(...three, member('d', noClaim()))) },
  'with data in memory a new member has no PVC, and stays': {
    given: observed(
      withSpec({ storage: { medium: 'Memory' } }),
      members(...three, member('d', noClaim(), awaitingTicket())),
    ),
  },

  'after scaling down, the PVC is deleted when as many voters as wanted have the data': {
    given: observed(members(...three, claimOnly('Scaled'))),
    expected: { kind: 'act', reason: 'DeletingPVC', steps: ['DeleteClaim shop-ddddd'] },
    printed: true,
  },
  'after a replacement, the PVC is deleted in the same way': {
    given: observed(members(...three, claimOnly('Replaced'))),
    expected: { kind: 'act', reason: 'DeletingPVC', steps: ['DeleteClaim shop-ddddd'] },
    mentions: ['storage.retention.whenReplaced'],
  },
  'a PVC stays while too few voters are healthy': {
    given: observed(
      members(member('a', voter()), member('b', voter()), member('c', voter(), down()), claimOnly('Replaced')),
    ),
  },
  'a PVC stays while the cluster hibernates': {
    given: observed(withSpec({ size: 0 }), members(...three, claimOnly('Replaced'))),
  },
  'a PVC stays while its Pod exists': {
    given: observed(members(...three, former('Scaled', going, noService(), ticket('none'))), nodeIs('d')),
    expected: { kind: 'wait', reason: 'WaitingForRemovedPod', holds: [] },
    commands: [],
  },
  'the PVC of a learner that never voted is deleted at once, because no write depends on it': {
    given: observed(members(member('a', voter()), member('b', voter(), down()), claimOnly('NeverVoted'))),
    expected: { kind: 'act', reason: 'DeletingPVC', steps: ['DeleteClaim shop-ddddd'] },
    printed: true,
  },
  'the PVC of a learner that never voted stays if the spec retains it': {
    given: observed(keep, members(...three, claimOnly('NeverVoted'))),
  },
  'a PVC is not deleted twice': { given: observed(members(...three, claimOnly('Scaled', claim({ deleting: true })))) },
  'a PVC with another UID stays': { given: observed(members(...three, claimOnly('Scaled', claim({ uid: 'x' })))) },
  'a PVC with another volume stays': {
    given: observed(members(...three, claimOnly('Scaled', latched({ volumeUID: 'v' }), claim({ volumeUID: 'x' })))),
  },
  'the PVC of a member that never joined is deleted at once': {
    given: observed(
      keep,
      members(member('a', voter()), member('b', voter(), down()), member('d', neverJoined, noPod(), noService())),
    ),
    expected: { kind: 'act', reason: 'DeletingPVC', steps: ['DeleteClaim shop-ddddd'] },
  },
  'a member that has run had data: its PVC stays, whatever the note says': {
    given: observed(members(...three, claimOnly('NeverJoined'))),
  },

  'while members disagree, nothing is cleaned up': {
    given: observed(members(...three, former(undefined)), disagreeing('shop-bbbbb lists others')),
  },
  'without a membership list tickets stay: one is possibly all that is left of a voter': {
    given: observed(members(member('d', noPod(), noClaim(), ticket('voided'))), withoutQuorum),
  },
  'the Pod of a member is a matter of the rule `pods`': {
    given: observed(members(...three.slice(1), member('a', voter(), going, claim({ deleting: true })))),
  },
  'without a membership list PVCs stay': { given: observed(members(...three, claimOnly('Scaled')), withoutQuorum) },
});
