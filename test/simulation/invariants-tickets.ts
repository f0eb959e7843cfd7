// Invariants on what a step may write into a member's ticket.
import { quorumSize } from '../../src/etcd/quorum.ts';
import type { StepCase, StepInvariants } from './invariants-versions.ts';
import { hasLargeFile, lacksDataMajority } from './invariants-data.ts';
import { voters, type SimState, type SimMember } from './state.ts';

/** Whether the member has restored data and has not run yet. */
export const hasOnlySnapshotData = (m: SimMember): boolean => m.data && !m.hasRun && m.latch.restored !== undefined;

const ticketAfter = ({ after, m }: StepCase) => after.members.find((each) => each.name === m.name)?.ticket ?? 'none';

export const ticketInvariants: StepInvariants = {
  'writes a new ticket though the cluster has its identity': (c) => ticketAfter(c) === 'new' && c.before.clusterID,
  'starts the first set before all of it is held': (c) =>
    ticketAfter(c) === 'new' &&
    !initialMembers(c.before).every((each) => each.pod === 'awaitsTicket' || each.ticket !== 'none'),
  'starts fewer than three first members where three fit': (c) =>
    ticketAfter(c) === 'new' && initialMembers(c.before).length < Math.min(3, c.before.size),
  'starts a member before its place is latched': (c) => ticketAfter(c) !== 'void' && !c.m.latch.placed,
  'starts a learner before its identity is latched': (c) =>
    ticketAfter(c).startsWith('existing') && c.m.listed === 'learner' && c.m.latch.id !== c.m.added,
  'voids a ticket before the start is latched': (c) =>
    ticketAfter(c) === 'void' && !c.m.latch.started && !hasOnlySnapshotData(c.m),
  'starts a member with the data of a snapshot before its place is latched': (c) =>
    hasOnlySnapshotData(c.m) && !c.m.latch.placed,
  'leaves out the check at boot beside a quorum that runs': (c) =>
    losesBootCheck(c) && !isPlannedLargeStart(c) && othersRunning(c).length >= quorumSize(voters(c.before).length),
  'leaves out the check at boot though a voter has other data': (c) =>
    losesBootCheck(c) && voters(c.before).some(({ latch }) => latch.data === 'Differs'),
};

/** A large member starts beside voters that all serve, and of which one was compared. */
const isPlannedLargeStart = ({ before, m }: StepCase): boolean =>
  hasLargeFile(before) &&
  voters(before).every((each) => each === m || each.serves !== 'no') &&
  voters(before).some((each) => each !== m && !each.uncompared);

const othersRunning = ({ before, m }: StepCase) =>
  voters(before).filter((each) => each !== m && each.pod === 'running');

/** Does not count a stopped member whose data must decide between the others. */
const losesBootCheck = ({ before, after, m }: StepCase): boolean =>
  !(m.latch.data === 'Differs' && !m.gate && lacksDataMajority(before)) &&
  !m.unchecked &&
  after.members.some(({ name, unchecked }) => name === m.name && unchecked);

const initialMembers = (w: SimState): readonly SimMember[] => w.members.filter((m) => w.bootstrap?.includes(m.name));
