// Named faults of a member, and the stages of half-done membership changes, from which initial states are built.
import { isListed, nameOf, newMember, noLatch, type SimMember } from './state.ts';

/** Changes to a member. `long`: the operator has seen the state for long enough to act on it. */
type Changes = Partial<SimMember> & { readonly long?: true };
/** Puts a member into a fault or stage, as changes to its fields. */
export type Condition = (all: readonly SimMember[], m: SimMember) => Changes;
export type Conditions = Readonly<Record<string, Condition>>;

const unchanged: Condition = () => ({});
const podGone = { pod: 'none', gate: false, serves: 'no' } as const;

/** The basic conditions from which every multiset of voters is built. */
export const mainConditions: Conditions = {
  'is well': unchanged,
  lags: () => ({ behind: true, fault: 'slow' }),
  'runs on a claim that is being deleted': () => ({ claim: 'deleting' }),
  hangs: () => ({ fault: 'hangs' }),
  'hangs for long': () => ({ fault: 'hangs', long: true }),
  'lost claim and Pod': () => ({ ...podGone, claim: 'none', data: false, latch: noLatch }),
};

/** All faults of a voter: the basic ones and the rest. */
export const voterConditions: Conditions = {
  ...Object.fromEntries(Object.entries(mainConditions).slice(1)),
  'its disk was wiped': () => ({ data: false, pod: 'crashed', serves: 'no' }),
  'has no Pod': () => podGone,
  'its Pod is being deleted': () => ({ pod: 'deleting', serves: 'no' }),
  'its Pod was evicted': () => ({ pod: 'finished', serves: 'no' }),
  'its Pod cannot be run': () => ({ ...podGone, pod: 'pending', fault: 'pending' }),
  'its Pod could not be run for long': () => ({ ...podGone, pod: 'pending', fault: 'pending', long: true }),
  'its Pod, of an earlier spec, cannot be run': () => ({
    ...podGone,
    pod: 'pending',
    fault: 'pending',
    outdated: 'pod',
  }),
  'crashes at every start': () => ({ pod: 'crashed', fault: 'crashes', serves: 'no', gate: false }),
  'has crashed at every start for long': () => ({ pod: 'crashed', fault: 'crashes', serves: 'no', long: true }),
  'its data differs': () => ({ pod: 'crashed', fault: 'differs', serves: 'no' }),
  // At a compacted head, or after a compaction while the member was down.
  'its data differs, and the check at boot compares nothing': () => ({ ...podGone, content: 'other' }),
  'its data differs, and no check has found that': () => ({ ...podGone, fault: 'differs' }),
  'its claim is being deleted, and its Pod is gone': () => ({ ...podGone, claim: 'deleting' }),
  'its claim and its Pod are being deleted': () => ({ claim: 'deleting', pod: 'deleting', serves: 'no' }),
  'its claim is being deleted, and it hangs': () => ({ claim: 'deleting', fault: 'hangs' }),
  'has another claim': () => ({ ...podGone, claim: 'other', data: false }),
  'its claim has lost its volume': () => ({ claim: 'lost' }),
  'its claim has lost its volume, and its Pod is gone': () => ({ ...podGone, claim: 'lost', data: false }),
  'its volume is deleted, and its Pod hangs': () => ({ claim: 'emptied', fault: 'hangs' }),
  'its volume is deleted, and its Pod is gone': () => ({ ...podGone, claim: 'emptied', data: false }),
  'its ticket is not voided': () => ({ ticket: 'new' }),
  'its ticket is gone': () => ({ ticket: 'none' }),
  'was not seen to run yet': (_, m) => ({ ticket: 'new', latch: { ...m.latch, started: false } }),
  'has no latch but its place': () => ({ ticket: 'new', latch: { ...noLatch, placed: true } }),
  'its Pod is marked as a learner': () => ({ role: 'learner', gate: false }),
  'is not marked as ready': () => ({ gate: false }),
  'its removal is noted': (_, m) => ({ latch: { ...m.latch, removed: 'Scaled' } }),
  'its replacement is noted': (_, m) => ({ latch: { ...m.latch, removed: 'Replaced' } }),
  'is reached by others only': () => ({ fault: 'unseen' }),
  'is reached by us only': () => ({ fault: 'apart' }),
  'is reached by other voters only': () => ({ fault: 'unheard' }),
  'is reached by its kubelet only': () => ({ fault: 'alone' }),
  'sees the leader only': () => ({ fault: 'loose', serves: 'loosely' }),
  'takes the others for disconnected': () => ({ fault: 'mistaken' }),
  'lists other members': () => ({ fault: 'diverged' }),
  'defragments its database': () => ({ fault: 'defragments' }),
  'was made from an earlier spec': () => ({ outdated: 'pod' }),
  'was made from an earlier spec, and crashes': () => ({ outdated: 'pod', pod: 'crashed', serves: 'no' }),
  'its Service is deleted': () => ({ service: false }),
  'its Service and its Pod are deleted': () => ({ ...podGone, service: false }),
  'its node is cordoned': () => ({ node: 'cordoned' }),
  'its node does not answer': () => ({ node: 'lost' }),
  'its node has not answered for long': () => ({ node: 'lost', long: true }),
  'its node does not answer, and its Pod is being deleted': () => ({ node: 'lost', pod: 'deleting', serves: 'no' }),
  'its node is deleted': () => ({ node: 'gone' }),
};

const quorumLossConditionNames = [
  'lags',
  'lost claim and Pod',
  'its disk was wiped',
  'its claim has lost its volume, and its Pod is gone',
  'its claim is being deleted, and its Pod is gone',
  'runs on a claim that is being deleted',
  'crashes at every start',
  'has no Pod',
  'its node does not answer',
  'its node is deleted',
];

/** Faults by which a cluster can lose quorum, and the states of its other voters. */
export const quorumLossConditions: Conditions = {
  'is well': unchanged,
  ...Object.fromEntries(Object.entries(voterConditions).filter(([name]) => quorumLossConditionNames.includes(name))),
};

const joinTicketFor = (all: readonly SimMember[], m: SimMember): `existing ${string}` =>
  `existing ${[...all.filter(isListed), m].map(({ name }) => name).join()}`;

const placedLatch = { ...noLatch, placed: true, id: 1 };
const startedLatch = { ...placedLatch, started: true };
const joinedMember = {
  joined: true,
  data: true,
  hasRun: true,
  pod: 'running',
  serves: 'yes',
  latch: startedLatch,
} as const;
const joinedWithVoidTicket = { ...joinedMember, ticket: 'void' } as const;

/** The stages and faults of the one learner. */
export const learnerConditions: Conditions = {
  added: unchanged,
  'has caught up': () => ({ ...joinedWithVoidTicket, behind: false }),
  'never catches up': () => ({ ...joinedWithVoidTicket, fault: 'slow' }),
  hangs: () => ({ ...joinedWithVoidTicket, behind: false, fault: 'hangs' }),
  'has caught up, and is reached by us only': () => ({
    ...joinedWithVoidTicket,
    behind: false,
    fault: 'apart',
    seen: 'caught up',
  }),
  'has joined, and lost claim and Pod': () => ({
    ...joinedWithVoidTicket,
    ...podGone,
    data: false,
    claim: 'none',
    latch: noLatch,
  }),
  'added, and its Pod is gone': () => ({ pod: 'none' }),
  'added, and nothing of it is left': () => ({ pod: 'none', claim: 'none' }),
  'added, and its claim is being deleted': () => ({ claim: 'deleting' }),
  'added, and its node does not answer': () => ({ node: 'lost' }),
  'its disk has an earlier identity': () => ({ added: 2, latch: placedLatch }),
  latched: () => ({ latch: placedLatch }),
  'has its ticket': (all, m) => ({ latch: placedLatch, ticket: joinTicketFor(all, m) }),
  'has a ticket with another list': () => ({ latch: placedLatch, ticket: 'existing x' }),
  'has its ticket and no Pod': (all, m) => ({ latch: placedLatch, ticket: joinTicketFor(all, m), pod: 'none' }),
  'has its ticket, and its Pod cannot be run': (all, m) => ({
    latch: placedLatch,
    ticket: joinTicketFor(all, m),
    pod: 'pending',
    fault: 'pending',
  }),
  'has joined': (all, m) => ({ ...joinedMember, latch: placedLatch, ticket: joinTicketFor(all, m) }),
  'has not caught up for long': () => ({ ...joinedWithVoidTicket, fault: 'slow', seen: 'behind', long: true }),
  'has caught up, and its ticket is not voided': (all, m) => ({
    ...joinedMember,
    ticket: joinTicketFor(all, m),
    behind: false,
  }),
  'hangs for long': () => ({ ...joinedWithVoidTicket, behind: false, fault: 'hangs', long: true }),
  'waits for its own announcement': () => ({ ...joinedWithVoidTicket, behind: false, fault: 'waits' }),
  'waits for its own announcement, and is cut off': () => ({
    ...joinedWithVoidTicket,
    behind: false,
    fault: 'waits apart',
    seen: 'caught up',
  }),
  'waits for its own announcement, and never catches up': () => ({ ...joinedWithVoidTicket, fault: 'waits behind' }),
  crashes: () => ({ ...joinedWithVoidTicket, pod: 'crashed', fault: 'crashes', serves: 'no' }),
  'its disk was wiped': () => ({ ...joinedWithVoidTicket, data: false, pod: 'crashed', serves: 'no' }),
  'runs on a claim that is being deleted': () => ({ ...joinedWithVoidTicket, behind: false, claim: 'deleting' }),
  'its node has not answered for long': () => ({ ...joinedWithVoidTicket, behind: false, node: 'lost', long: true }),
  'is to be taken out': () => ({
    ...joinedWithVoidTicket,
    behind: false,
    latch: { ...startedLatch, removed: 'Scaled' },
  }),
};

/** Stages of members that were created for a scale-up and not yet added to etcd. */
export const newMemberConditions: Conditions = {
  awaitsTicket: () => ({ pod: 'awaitsTicket' }),
  pending: () => ({ pod: 'pending' }),
  'cannot be run': () => ({ pod: 'pending', fault: 'pending' }),
  'has a claim and no Pod': unchanged,
  'has a claim, no Service and no Pod': () => ({ service: false }),
  'has a Service only': () => ({ claim: 'none' }),
  'has a Pod and no claim': () => ({ pod: 'pending', claim: 'none' }),
  'is being deleted': () => ({ pod: 'deleting' }),
  'its claim is being deleted': () => ({ pod: 'awaitsTicket', claim: 'deleting' }),
  'its node does not answer': () => ({ pod: 'awaitsTicket', node: 'lost' }),
};

const removedLatch = { ...startedLatch, removed: 'Replaced' } as const;
const removedMember = { added: 1, voted: true, hasRun: true, data: true, ticket: 'void', role: 'voter' } as const;

/** States of members that etcd no longer lists. */
export const leftoverConditions: Conditions = {
  'runs still': () => ({ ...removedMember, pod: 'running', serves: 'yes', gate: true, latch: removedLatch }),
  'has ended': () => ({ ...removedMember, pod: 'crashed', latch: { ...removedLatch, removed: 'Scaled' } }),
  'has no Pod': () => ({ ...removedMember, latch: removedLatch }),
  'has no Pod and no ticket': () => ({ ...removedMember, ticket: 'none', latch: removedLatch }),
  'has nothing but its claim': () => ({ ...removedMember, ticket: 'none', service: false, latch: removedLatch }),
  'its claim is being deleted': () => ({ ...removedMember, pod: 'crashed', claim: 'deleting', latch: removedLatch }),
  'its Pod stays on a node that does not answer': () => ({
    ...removedMember,
    pod: 'deleting',
    node: 'lost',
    latch: removedLatch,
  }),
  'was removed by hand': () => ({ ...removedMember, pod: 'crashed', byHand: true, latch: startedLatch }),
  'was removed by hand, and that is noted': () => ({
    ...removedMember,
    byHand: true,
    latch: { ...startedLatch, removed: 'ByHand' },
  }),
  'its claim is gone': () => ({ ...removedMember, pod: 'crashed', claim: 'none', data: false, latch: noLatch }),
  'was a learner that never started': () => ({
    added: 1,
    pod: 'awaitsTicket',
    latch: { ...placedLatch, removed: 'NeverJoined' },
  }),
  'was a learner that never started, and was removed by hand': () => ({
    added: 1,
    pod: 'awaitsTicket',
    latch: placedLatch,
    byHand: true,
  }),
  'was a learner': () => ({
    ...removedMember,
    voted: false,
    role: 'learner',
    pod: 'crashed',
    latch: { ...removedLatch, removed: 'Scaled' },
  }),
};

export const healthyVoter = (index: number): SimMember =>
  newMember(nameOf(index), {
    ...joinedWithVoidTicket,
    listed: 'voter',
    added: 1,
    claim: 'bound',
    service: true,
    voted: true,
    role: 'voter',
    gate: true,
  });

export const addedLearner = (index: number): SimMember =>
  newMember(nameOf(index), {
    listed: 'learner',
    added: 1,
    claim: 'bound',
    service: true,
    pod: 'awaitsTicket',
    behind: true,
  });

export const memberWithClaim = (index: number): SimMember =>
  newMember(nameOf(index), { claim: 'bound', service: true });
