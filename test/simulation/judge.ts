// Invariants on every step of the operator. Checked against the true simulation state, not what the operator saw. For end states see invariants-end.ts.
import { quorum } from '../../src/etcd/quorum.ts';
import type { Timer } from '../../src/controllers/cluster/observed/observed.ts';
import type { Step, StepKind } from '../../src/controllers/cluster/steps/step.ts';
import { areLinked } from './answers-of.ts';
import { apply } from './apply.ts';
import { restartsLeft } from './certificates.ts';
import { claimsByData, isCorrupt, joiningByData, promotionByData, removalByData } from './judge-data.ts';
import { hasSnapshot, ticketing } from './judge-tickets.ts';
import {
  cancelling,
  enabling,
  isOutdated,
  joining,
  making,
  noting,
  starting,
  versionAfter,
  writing,
  type Case,
  type Dangers,
} from './judge-versions.ts';
import { dangersApart, findMember, standsApart } from './replacement.ts';
import { numberOf } from './versions.ts';
import {
  foreignID,
  hasQuorum,
  healthyVoters,
  idOf,
  isListed,
  isLost,
  isSeen,
  isUp,
  learnerOf,
  nameOf,
  newMember,
  upCount,
  voterCount,
  voters,
  type World,
  type WorldMember,
} from './world.ts';

/** The number of voters that the operator works towards; with an invalid size, the current number. */
export const wanted = (w: World): number => w.followed ?? (w.size > 0 && w.size % 2 === 0 ? voterCount(w) : w.size);

const isSecond = ({ before }: Case): boolean => voterCount(before) === 1;

/** Whether a member that is down is so for its kubelet too, and not because it found other data. */
const isDownForAll = (m: WorldMember): boolean => m.fault !== 'alone' && m.fault !== 'differs';
const isKnownDown = (w: World, m: WorldMember): boolean => w.memory.since[`down ${idOf(m)}` satisfies Timer] === 'long';

/** Counts the voters that have to leave, or may have to: their replacements come on top of the wanted size. */
const goers = (w: World): number =>
  voters(w).filter(
    (m) =>
      !isUp(m) ||
      isGoing(m) ||
      isCorrupt(w, m) ||
      ((m.node === 'cordoned' || isOutdated(w, m)) && voters(w).length <= 2),
  ).length;

/** Whether the member's data is lost when its Pod ends. */
export const isGoing = ({ claim }: WorldMember): boolean => ['deleting', 'lost', 'emptied', 'other'].includes(claim);

/** Whether a replacement is ready, beyond the new members that fill vacant places. */
export const hasSuccessor = (w: World): boolean =>
  w.members.filter(isSuccessor).length > Math.max(0, wanted(w) - voters(w).length);

/** Ready to take a voter's place at once. */
const isSuccessor = (m: WorldMember): boolean => isHeldNewMember(m) || (m.listed === 'learner' && m.joined && isUp(m));
const isHeldNewMember = (m: WorldMember): boolean => m.listed === 'no' && m.pod === 'awaitsTicket' && isAsNew(m);

/** Whether the member was never told to start. Includes one that somebody removed from the list before anything was latched. */
const isAsNew = ({ hasRun, latch, ticket }: WorldMember): boolean =>
  !hasRun && latch.id === 0 && latch.removed === undefined && ticket === 'none';

const isRefused = ({ before, after }: Case): boolean =>
  before.foreign === after.foreign &&
  before.members.every((m) => after.members.some((n) => n.name === m.name && n.listed === m.listed));

const membership: Dangers = {
  'asks etcd for what it refuses': isRefused,
  'changes the membership while the lists disagree': ({ before }) =>
    healthyVoters(before).some(({ fault }) => fault === 'diverged'),
  'changes the membership while a member defragments': ({ before }) => before.members.some(isSilent),
  'changes the membership at size 0': ({ before }) => before.size === 0,
};

const isSilent = (m: WorldMember): boolean => m.fault === 'defragments' && isUp(m);

/** Invariants on defragmenting a running member, which answers no client meanwhile. */
const defragmenting: Dangers = {
  'defragments the leader': ({ m, before }) => voterCount(before) > 1 && before.leader === m.name,
  'defragments two members at once': ({ before }) => before.members.some(isSilent),
  'defragments while a member joins': ({ before }) => learnerOf(before) !== undefined,
  'defragments though a voter is silent that perhaps runs': ({ m, before }) =>
    voters(before).some((other) => other !== m && isUp(other) && !isSeen(other)),
};

const promotion: Dangers = {
  ...membership,
  ...promotionByData,
  'promotes a member that is no learner': ({ m }) => m.listed !== 'learner',
  'promotes a learner that is not latched': ({ m }) => !m.latch.started || m.latch.id !== m.added,
  'promotes a learner whose ticket is not voided': ({ m }) => m.ticket !== 'void',
  'promotes a learner that is far behind': ({ m }) => m.behind,
  'promotes a learner that was not seen to be caught up before': ({ m }) => m.seen !== 'caught up',
  'promotes a learner that does not run': ({ m }) => !isUp(m),
  'promotes a learner whose claim is being deleted': ({ m }) => m.claim === 'deleting',
  'quorum does not survive the failure of the newcomer': (c) =>
    !isSecond(c) && upCount(c.before) < quorum(voterCount(c.after)),
  'quorum does not survive the failure of one more voter': (c) =>
    !isSecond(c) && upCount(c.after) - 1 < quorum(voterCount(c.after)),
  'a second voter without a third that is ready': (c) =>
    isSecond(c) &&
    wanted(c.before) >= 3 &&
    !c.before.members.some((n) => n.listed === 'no' && n.pod === 'awaitsTicket'),
  'promotes before the budget holds for it': ({ before, after }) => (before.budget ?? 0) < least(after),
  'promotes while a dead voter could be removed': ({ before }) =>
    hasSuccessor(before) && voters(before).some((m) => !isUp(m) && (isLost(m) || isKnownDown(before, m))),
  'makes more voters than are wanted': ({ before, after }) => voters(after).length > wanted(after) + goers(before),
};

const addition: Dangers = {
  ...membership,
  ...joiningByData,
  ...joining,
  'adds a second learner': ({ before }) => learnerOf(before) !== undefined,
  'adds a learner that is not ready to start': ({ m }) => m.pod !== 'awaitsTicket' || m.claim === 'deleting',
  'adds a learner that the others cannot reach': ({ m }) => !m.service,
  'adds a member that had an identity': ({ m }) => m.listed !== 'no' || !isAsNew(m),
  'adds more members than are wanted': ({ before }) =>
    before.members.filter(isListed).length >= wanted(before) + goers(before),
};

const removal: Dangers = {
  ...membership,
  ...removalByData,
  'removes a voter so that quorum is lost': ({ after }) => !hasQuorum(after),
  'removes a voter so that quorum does not survive the failure of one more': ({ m, after }) =>
    isUp(m) && voterCount(after) >= 3 && upCount(after) - 1 < quorum(voterCount(after)),
  'removes a voter that runs before its successor votes': ({ m, before, after }) =>
    isUp(m) && voters(after).length < wanted(after) && !isCorrupt(before, m),
  'removes a voter whose successor is not ready': ({ m, before }) =>
    !isUp(m) &&
    voters(before).length <= wanted(before) &&
    !before.members.some(isSuccessor) &&
    !(isCorrupt(before, m) && before.alarm === 'CORRUPT'),
  'removes a voter that may come back': ({ m, before }) =>
    !isUp(m) &&
    voters(before).length <= wanted(before) &&
    !isLost(m) &&
    !isCorrupt(before, m) &&
    !(isKnownDown(before, m) && isDownForAll(m)),
  'removes a voter before those that stay are connected': ({ m, before, after }) =>
    isUp(m) && voters(after).some((each) => isUp(each) && linksOf(before, each, after) < quorum(voterCount(after)) - 1),
  'removes the leader without having tried to move leadership': (c) => c.before.leader === c.m.name && canHandOver(c),
  'removes a voter that budget and clients still count on': ({ m }) => isUp(m) && isSeen(m) && m.role === 'voter',
  'removes a voter before it is noted why': ({ m }) => m.claim !== 'none' && m.latch.removed === undefined,
};

/** Counts the remaining voters that the member is connected to. */
const linksOf = (before: World, m: WorldMember, after: World): number =>
  voters(after).filter((other) => other.name !== m.name && isUp(other) && areLinked(before, m, other)).length;

/** Whether the leader could still transfer leadership. Three tries are enough. */
const canHandOver = ({ before, m }: Case): boolean =>
  voters(before).some((other) => other !== m && isUp(other) && isSeen(other) && !other.behind && !isGoing(other)) &&
  !(before.memory.moved?.from === idOf(m) && before.memory.moved.times >= 3);

const isNearby = (m: WorldMember): boolean =>
  isSeen(m) && !m.behind && m.node === 'well' && m.claim === 'bound' && m.latch.removed === undefined;

const handingOver: Dangers = {
  'moves leadership to a voter that is down or behind': ({ m }) => !isUp(m) || m.behind,
  'moves leadership to a voter that is to go': ({ m }) => m.claim === 'deleting' || m.latch.removed !== undefined,
  'moves leadership to a node that is cordoned though another could lead': ({ m, before }) =>
    m.node === 'cordoned' && healthyVoters(before).some((other) => other.name !== before.leader && isNearby(other)),
  'moves leadership while the lists disagree': ({ before }) =>
    healthyVoters(before).some(({ fault }) => fault === 'diverged'),
};

const budgeting: Dangers = {
  'lowers the budget below the quorum of the voters that are': ({ after }) => (after.budget ?? 0) < least(after),
};

/** The `minAvailable` that the PodDisruptionBudget must have for these voters. */
export const least = (w: World): number => (voterCount(w) > 1 ? quorum(voterCount(w)) : 0);

const hasEnded = (m: WorldMember): boolean => m.pod === 'finished';

/** Invariants on restarting a voter for a spec change. */
const restarting: Dangers = {
  'restarts a voter while another is not well': ({ m, before }) =>
    voters(before).some((other) => other !== m && !(isUp(other) && isSeen(other) && other.gate && !other.behind)),
  'restarts a voter while members come or go': ({ before }) =>
    before.members.some((each) => each.listed === 'learner' || (isListed(each) && isGoing(each))) ||
    voters(before).length !== before.size,
  'restarts a voter before those that stay are connected': ({ m, before }) =>
    voters(before).some(
      (each) =>
        each !== m &&
        voters(before).filter((other) => other !== m && other !== each && areLinked(before, each, other)).length <
          quorum(voterCount(before) - 1) - 1,
    ),
  'restarts the only voter': (c) => voterCount(c.before) === 1 && !isOnWayDown(c) && c.before.onlyMember === 'Replace',
  'restarts the leader before a follower': (c) =>
    c.before.leader === c.m.name &&
    voters(c.before).some((other) => other !== c.m && other.node !== 'cordoned' && isFartherBehind(c, other)),
  'restarts the leader without having tried to move leadership': (c) => c.before.leader === c.m.name && canHandOver(c),
};

const isBehind = (w: World, m: WorldMember, version: string): boolean =>
  m.outdated !== 'no' || m.image !== version || restartsLeft(w, m) > 0;

/** Whether `other` should restart before the step's member. A later TLS stage can wait for the leader. */
function isFartherBehind(c: Case, other: WorldMember): boolean {
  const steps = restartsLeft(c.before, other);
  const hasOtherSpec = other.outdated !== 'no' || other.image !== versionAfter(c);
  return hasOtherSpec || (steps > 0 && steps >= restartsLeft(c.before, c.m));
}

/** Whether the member restarts with an older minor. No new member can replace it then. */
const isOnWayDown = (c: Case): boolean => numberOf(versionAfter(c)) < numberOf(c.m.image);

const isRestart = (c: Case): boolean =>
  c.m.listed === 'voter' && isUp(c.m) && isBehind(c.before, c.m, versionAfter(c)) && c.before.size > 0;

const onlyRestarts = Object.fromEntries(
  Object.entries(restarting).map(([sentence, is]) => [sentence, (c: Case) => isRestart(c) && is(c)]),
);

const podDeletion: Dangers = {
  ...onlyRestarts,
  'deletes the Pod of a going claim while its member is a voter': ({ m }) =>
    m.claim === 'deleting' && m.listed === 'voter' && m.data && !hasEnded(m),
  'deletes the Pod of a voter that runs': (c) =>
    c.m.listed === 'voter' && isUp(c.m) && c.before.size > 0 && !isRestart(c),
  'deletes the Pod of a member that is learning': ({ m, before }) =>
    m.listed === 'learner' && isUp(m) && before.size > 0,
  'deletes a Pod that would be made the same again': ({ m, before }) =>
    isListed(m) && before.size > 0 && !hasEnded(m) && !isBehind(before, m, m.noted),
  'deletes a Pod that goes already': ({ m }) => m.pod === 'deleting' || m.pod === 'none',
  'deletes a Pod whose check at boot failed before that is noted': ({ m }) =>
    m.fault === 'differs' && m.pod === 'crashed' && m.claim !== 'none' && m.latch.data !== 'Differs',
};

const imageChange: Dangers = {
  ...onlyRestarts,
  ...starting,
  'gives another image to a Pod that has to be made anew': ({ m }) => m.outdated === 'pod',
  'gives a member that serves an image that nobody has seen': ({ m }) => isUp(m) && !m.tried,
  'gives a Pod the image that it has': (c) => !isBehind(c.before, c.m, versionAfter(c)),
  'starts a member anew that is learning': ({ m, before }) => m.listed === 'learner' && isUp(m) && before.size > 0,
};

const claimDeletion: Dangers = {
  ...claimsByData,
  'deletes the claim of a member that is listed': ({ m }) => isListed(m),
  'deletes a claim that is to be retained': ({ m, before }) => m.hasRun && before.retention === 'Retain',
  'deletes the claim of a member that was removed by hand': ({ m }) => m.byHand && !isAsNew(m),
  'deletes a claim before enough voters stand': ({ m, before }) =>
    m.voted && healthyVoters(before).length < Math.max(1, wanted(before)),
  'deletes what may be the last copy': ({ m, before }) => m.hasRun && healthyVoters(before).length === 0,
  'deletes a claim at size 0': ({ m, before }) => before.size === 0 && m.hasRun,
  'deletes a claim before its Pod is told to go': ({ m }) => m.pod === 'running',
  'deletes a claim without knowing who is listed': ({ before }) => !hasQuorum(before) && hasPossiblyStarted(before),
};

/** Whether a first member may have started. Until then, no PVC of a new cluster has data. */
export const hasPossiblyStarted = (w: World): boolean =>
  w.isOrdered ||
  w.clusterID ||
  w.members.some((m) => (m.data && !hasSnapshot(m)) || m.latch.placed || m.ticket !== 'none');

const dangers: Readonly<Partial<Record<StepKind, Dangers>>> = {
  Promote: promotion,
  AddLearner: addition,
  RemoveVoter: removal,
  MoveLeader: handingOver,
  RemoveLearner: {
    ...membership,
    'removes a member that is no learner': ({ m, step }) => m.listed !== 'learner' && !isForeign(step),
    'removes a learner that could be promoted': ({ m, before }) =>
      m.joined && isUp(m) && m.fault === 'none' && m.claim === 'bound' && voters(before).length < wanted(before),
  },
  DeletePod: {
    ...podDeletion,
    'restarts a voter that serves past the budget': (c) => isRestart(c) && healthyVoters(c.before).includes(c.m),
  },
  EvictPod: podDeletion,
  ChangeImage: imageChange,
  DeleteClaim: claimDeletion,
  DeleteTicket: { 'takes the ticket of a member that is listed': ({ m }) => isListed(m) },
  CreateClaim: {
    ...making,
    'gives a member an empty disk': ({ m }) => m.hasRun || m.added > 0 || m.ticket !== 'none',
    'uses a name again': ({ m, before }) =>
      before.clusterID && !before.members.includes(m) && isGivenOut(before, m.name) && !isPlanned(before, m.name),
  },
  CreatePod: {
    ...starting,
    'runs a member before it has the data of the snapshot': ({ m, before }) =>
      before.restores && !before.clusterID && !m.data,
    'runs a member beside the Pod that restores its data': ({ m }) => m.restorePod !== 'none',
    'creates a Pod before its Service': ({ m }) => !m.service,
    'runs a member on another disk': ({ m }) => m.claim === 'other' || m.claim === 'deleting',
    'runs a member that was removed': ({ m, before }) =>
      m.added > 0 && !isListed(m) && healthyVoters(before).some(isSeen) && before.leader !== undefined,
    'runs a member at size 0': ({ before }) => before.size === 0,
  },
  Latch: noting,
  WriteTicket: ticketing,
  SetInQuorum: {
    'lets clients read other data than most voters have': ({ m, before, after }) =>
      (m.fault === 'differs' || isCorrupt(before, m)) &&
      after.members.some(({ name, gate }) => name === m.name && gate),
  },
  ApplyBudget: budgeting,
  DeleteBudget: budgeting,
  Defragment: defragmenting,
  Disarm: {
    'ends the alarm while a database is full': ({ before }) =>
      healthyVoters(before).some(({ fault }) => fault === 'full'),
  },
  EnableDowngrade: enabling,
  CancelDowngrade: cancelling,
  WriteEntries: writing,
};

const isGivenOut = (w: World, name: string): boolean => name < nameOf(w.named);
const isPlanned = (w: World, name: string): boolean => w.step?.target.includes(name) === true;
const isForeign = (step: Step): boolean => step.kind === 'RemoveLearner' && step.memberID === foreignID;

/** Describes each invariant that this step violates. */
export function dangersOf(before: World, step: Step): string[] {
  const name = 'member' in step ? step.member : '';
  const m = findMember(before, name) ?? newMember(name);
  const c: Case = { before, m, after: apply(before, step), step };
  const usual = standsApart(before, m.name) ? {} : dangers[step.kind];
  const all = Object.entries({ ...usual, ...dangersApart[step.kind] });
  const found = all.flatMap(([sentence, is]) => (is(c) ? [sentence] : []));
  return before.paused ? ['acts though it is paused', ...found] : found;
}
