// Invariants on what a step may write into a member's ticket.
import { quorum } from '../../src/etcd/quorum.ts';
import type { Case, Dangers } from './judge-versions.ts';
import { voters, type World, type WorldMember } from './world.ts';

/** Whether the member has restored data and has not run yet. */
export const hasSnapshot = (m: WorldMember): boolean => m.data && !m.hasRun && m.latch.restored !== undefined;

const ticketIn = ({ after, m }: Case) => after.members.find((each) => each.name === m.name)?.ticket ?? 'none';

export const ticketing: Dangers = {
  'writes a new ticket though the cluster has its identity': (c) => ticketIn(c) === 'new' && c.before.clusterID,
  'starts the first set before all of it is held': (c) =>
    ticketIn(c) === 'new' && !firstSet(c.before).every((each) => each.pod === 'awaitsTicket' || each.ticket !== 'none'),
  'starts fewer than three first members where three fit': (c) =>
    ticketIn(c) === 'new' && firstSet(c.before).length < Math.min(3, c.before.size),
  'starts a member before its place is latched': (c) => ticketIn(c) !== 'void' && !c.m.latch.placed,
  'starts a learner before its identity is latched': (c) =>
    ticketIn(c).startsWith('existing') && c.m.listed === 'learner' && c.m.latch.id !== c.m.added,
  'voids a ticket before the start is latched': (c) =>
    ticketIn(c) === 'void' && !c.m.latch.started && !hasSnapshot(c.m),
  'starts a member with the data of a snapshot before its place is latched': (c) =>
    hasSnapshot(c.m) && !c.m.latch.placed,
  'leaves out the check at boot beside a quorum that runs': (c) =>
    losesCheck(c) && othersRunning(c).length >= quorum(voters(c.before).length),
  'leaves out the check at boot though a voter has other data': (c) =>
    losesCheck(c) && voters(c.before).some(({ latch }) => latch.data === 'Differs'),
};

const othersRunning = ({ before, m }: Case) => voters(before).filter((each) => each !== m && each.pod === 'running');

const losesCheck = ({ after, m }: Case): boolean =>
  !m.unchecked && after.members.some(({ name, unchecked }) => name === m.name && unchecked);

const firstSet = (w: World): readonly WorldMember[] => w.members.filter((m) => w.bootstrap?.includes(m.name));
