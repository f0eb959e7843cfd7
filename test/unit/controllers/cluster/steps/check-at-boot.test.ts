// When a member starts without etcd's check at boot: never if the check could find something.
import { expect, test } from '@jest/globals';
import { defragmentsAtStart, hasInitialCorruptCheck } from '../../../../../src/etcd/arguments.ts';
import type { ObservedMember } from '../../../../../src/controllers/cluster/observed/member.ts';
import { renewTicket } from '../../../../../src/controllers/cluster/steps/ticket.ts';
import {
  down,
  exited,
  latched,
  member,
  members,
  noPod,
  observed,
  pending,
  pod,
  ticket,
  withoutInitialCheck,
  unreachable,
  voter,
  withoutQuorum,
  type MemberModifier,
  type Modifier,
} from '../../../../support/builders/observed.ts';

const lost = (short: string, ...modifiers: readonly MemberModifier[]) => member(short, voter(), noPod(), ...modifiers);
const ending = (short: string) => member(short, voter(), unreachable(), pod({ deleting: true }));

/** Whether the ticket of the first member has the check, after the operator has renewed the ticket. */
function isChecked(
  first: ObservedMember,
  others: readonly ObservedMember[],
  ...modifiers: readonly Modifier[]
): boolean {
  const o = observed(members(first, ...others), withoutQuorum, ...modifiers);
  const [m] = o.members;
  if (m === undefined) throw new Error('there is no member');
  const [step] = renewTicket(o, m);
  return hasInitialCorruptCheck((step?.kind === 'WriteTicket' ? step.ticket.data : m.ticket?.data) ?? {});
}

test.each<[string, ObservedMember, readonly ObservedMember[]]>([
  ['no other member runs', lost('a'), [lost('b'), lost('c')]],
  ['the others have ended', lost('a'), [member('b', voter(), down()), lost('c')]],
  ['the last one is about to end', lost('a'), [ending('b'), lost('c')]],
  ['the only other one that runs is no quorum', lost('a'), [member('b', voter(), unreachable()), lost('c')]],
  ['its Pod exists already, and its container does not', member('a', voter(), pending('')), [lost('b'), lost('c')]],
])('no check if %s', (_, first, others) => {
  expect(isChecked(first, others)).toBe(false);
});

test.each<[string, ObservedMember, readonly ObservedMember[], ...Modifier[]]>([
  ['two others run', lost('a'), [member('b', voter(), unreachable()), member('c', voter(), unreachable())]],
  ['another member has other data', lost('a'), [lost('b', latched({ data: 'Differs' })), lost('c')]],
  ['the member itself has other data', lost('a', latched({ data: 'Differs' })), [lost('b'), lost('c')]],
  ['a check has just failed', lost('a'), [member('b', voter(), down('', 'DataDiffers')), lost('c')]],
  ['there is no other member', lost('a'), []],
  ['its container has run already', member('a', voter(), exited('')), [lost('b'), lost('c')]],
])('the check stays if %s', (_, first, others, ...modifiers) => {
  expect(isChecked(first, others, ...modifiers)).toBe(true);
});

test('a note that is no longer true does not count', () => {
  expect(isChecked(lost('a'), [lost('b', latched({ data: 'Same' })), lost('c')])).toBe(false);
});

test('a missing check says that the member was not compared, so it comes back only with a new Pod', () => {
  const others = [member('b', voter()), member('c', voter())];
  expect(isChecked(member('a', voter(), withoutInitialCheck(), pending('')), others)).toBe(false);
  expect(isChecked(member('a', voter(), withoutInitialCheck()), others)).toBe(false);
  expect(isChecked(lost('a', withoutInitialCheck()), others)).toBe(true);
});

test('a ticket that can still join a cluster is left alone', () => {
  const o = observed(members(lost('a', ticket('new')), lost('b'), lost('c')), withoutQuorum);
  expect(o.members.slice(0, 1).flatMap((m) => renewTicket(o, m))).toEqual([]);
});

test('members that start together do not defragment their databases first', () => {
  const defragments = (...others: readonly ObservedMember[]) => {
    const o = observed(members(lost('a'), ...others), withoutQuorum);
    const [step] = renewTicket(o, lost('a'));
    return defragmentsAtStart((step?.kind === 'WriteTicket' ? step.ticket.data : lost('a').ticket?.data) ?? {});
  };
  expect([defragments(lost('b'), lost('c')), defragments(member('b', voter()), member('c', voter()))]).toEqual([
    false,
    true,
  ]);
});
