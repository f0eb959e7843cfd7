// Invariants on end states: a settled cluster is fully healthy, and a waiting one has a message and leaves nothing undone that could be done.
import { isOfKind } from '../../src/controllers/cluster/assess/timers.ts';
import { rules, type Plan } from '../../src/controllers/cluster/plan.ts';
import type { Observed } from '../../src/controllers/cluster/observed/observed.ts';
import { endsOfTLS } from './certificates.ts';
import { endsOfVersions, isForeign, isOnWayDown, isOutdated, isReachable } from './judge-versions.ts';
import { endsOfData, isCorrupt, isSetAside, isUndecided } from './judge-data.ts';
import { hasPlace } from './moves.ts';
import { faultsOfLoss } from './quorum-lost.ts';
import { faultsOfReplacement } from './replacement.ts';
import { hasPossiblyStarted, hasSuccessor, isGoing, least, wanted } from './judge.ts';
import {
  hasQuorum,
  healthyVoters,
  isListed,
  isLost,
  isSeen,
  isUp,
  learnerOf,
  voterCount,
  voters,
  type World,
  type WorldMember,
} from './world.ts';

/** Maps the description of a violation to the predicate that detects it. */
type Faults = Readonly<Record<string, (w: World) => boolean>>;

export function faultsOfEnd(w: World, o: Observed, plan: Plan): string[] {
  const words = [
    ...(plan.message.length < 10 ? ['has no words'] : []),
    ...faultsOfReplacement(w, plan.kind === 'settled'),
    ...faultsOfLoss(w),
  ];
  if (isHeldWhole(plan)) return words;
  const found = Object.entries(faultsBy(w, plan)).flatMap(([sentence, is]) => (is(w) ? [sentence] : []));
  return [...words, ...found, ...starved(o, plan)];
}

/** Whether a person has to act before any rule may. */
const isHeldWhole = (plan: Plan): boolean =>
  plan.kind !== 'settled' && plan.kind !== 'act' && plan.lacks === 'everything';

function faultsBy(w: World, plan: Plan): Faults {
  if (plan.kind === 'settled') return w.size === 0 ? notHibernated : unsettled;
  if (w.size === 0) return isReachable(w) ? notHibernated : {};
  return isHindered(w) ? undone : { ...undone, ...notDone };
}

/** Whether there is a problem that a person has to examine first: the membership is not changed meanwhile. */
const isHindered = (w: World): boolean =>
  isUndecided(w) ||
  !['none', 'stray'].includes(w.foreign) ||
  isForeign(w) ||
  w.size !== wanted(w) ||
  voters(w).some(({ fault }) => fault === 'loose') ||
  !healthyVoters(w).some((m) => m.name === w.leader && isSeen(m)) ||
  healthyVoters(w).some(({ fault }) => fault === 'diverged');

/** Leadership that should have moved. Allows for transfers that never succeed. */
const ledWrongly: Faults = {
  'leadership stays on a cordoned node': (w) => leaderIs(w, ({ node }) => node === 'cordoned') && hasHeir(w),
  'leadership stays with one that takes others for disconnected': (w) =>
    leaderIs(w, ({ fault }) => fault === 'mistaken') && hasHeir(w) && wasSeenApart(w),
};

const leaderIs = (w: World, is: (m: WorldMember) => boolean): boolean =>
  healthyVoters(w).some((m) => m.name === w.leader && isSeen(m) && m.pod === 'running' && is(m));

const hasHeir = (w: World): boolean =>
  !w.sticky &&
  healthyVoters(w).some((m) => m.name !== w.leader && isSeen(m) && isFitToLead(m) && w.members.every(isWell));
const isFitToLead = (m: WorldMember): boolean =>
  !m.behind && m.gate && m.node === 'well' && !isGoing(m) && m.latch.removed === undefined && m.fault === 'none';

/** Whether the member has no fault that leaves its peer connections in doubt. */
const isWell = ({ fault, serves }: WorldMember): boolean =>
  ['none', 'mistaken', 'full'].includes(fault) && serves !== 'loosely';
const wasSeenApart = ({ memory }: World): boolean =>
  Object.keys(memory.since).some((timer) => isOfKind(timer, 'apart'));

const unsettled: Faults = {
  ...ledWrongly,
  ...endsOfData,
  'settled with a member of an earlier spec': (w) => voters(w).some((m) => m.outdated !== 'no'),
  ...endsOfVersions,
  ...endsOfTLS,
  'settled without its voters': (w) => voters(w).length !== w.size || healthyVoters(w).length !== w.size,
  'settled over a voter that the operator does not see': (w) => !voters(w).every(isSeen),
  'settled with a member that is not latched': (w) => voters(w).some((m) => !isLatched(m)),
  'settled with a wrong role or gate': (w) => voters(w).some((m) => m.role !== 'voter' || !m.gate),
  'settled with a voter that was not compared': (w) => voters(w).some((m) => m.unchecked || m.latch.data === 'Differs'),
  'settled with a learner': (w) => learnerOf(w) !== undefined,
  'settled with a wrong budget': (w) => (w.budget ?? 0) !== least(w),
  'settled though a claim goes or is gone': (w) => voters(w).some((m) => m.claim !== 'bound'),
  'settled with what is left of others': (w) => w.members.some((m) => !isListed(m) && isLeftOver(w, m)),
  'settled though a person is needed': (w) => w.alarm !== 'none' || w.foreign !== 'none',
  'settled with an intention to remove': (w) => voters(w).some((m) => m.latch.removed !== undefined),
  'settled with the Service of a member that has left': (w) => w.members.some((m) => !isListed(m) && m.service),
  'settled without its Services': (w) => !w.services || !voters(w).every(({ service }) => service),
};

/** Whether anything but a PVC that is to be kept remains of a member that etcd does not list. */
function isLeftOver(w: World, m: WorldMember): boolean {
  // Its Pod is deleted, and will never be gone.
  if (m.pod === 'deleting' && m.node === 'lost') return false;
  if (m.pod !== 'none') return true;
  const hasOtherIdentity = m.latch.id > 0 && m.latch.id !== m.added;
  const isKept = isSetAside(m) || m.claim === 'other' || hasOtherIdentity || (m.hasRun && w.retention === 'Retain');
  return m.claim !== 'none' && !isKept;
}

const notHibernated: Faults = {
  'hibernates with a Pod': (w) =>
    w.members.some((m) => m.pod !== 'none' && m.pod !== 'deleting' && m.claim !== 'deleting'),
};

/** Work that no waiting cluster may leave undone. */
const undone: Faults = {
  'a new member keeps a known one from its place': (w) =>
    w.isNarrow &&
    w.members.some((m) => isListed(m) && m.pod === 'pending' && m.fault === 'none' && m.claim === 'bound') &&
    w.members.some((m) => isNew(m) && hasPlace(m)),
  'a change that is wrong went beyond the first member': (w) =>
    w.size > 1 && w.unfit && hasQuorum(w) && voters(w).filter(({ fault }) => fault === 'unfit').length > 1,
  'what does not run is not made anew though the spec was changed': (w) =>
    w.members.some(
      (m) => m.pod === 'crashed' && m.outdated !== 'no' && m.claim === 'bound' && isListed(m) && m.fault === 'unfit',
    ),
  'a member with its disk has no Pod': (w) =>
    w.members.some((m) => m.claim === 'bound' && m.pod === 'none' && m.data && isListed(m)),
  'a voter that runs is not latched': (w) =>
    healthyVoters(w).some((m) => isSeen(m) && m.claim !== 'none' && !isLatched(m)),
  'a held member with a ticket is not touched': (w) =>
    w.members.some((m) => m.pod === 'awaitsTicket' && m.ticket !== 'none' && m.node === 'well'),
  'a new cluster waits for a member without a node': (w) =>
    !hasPossiblyStarted(w) && w.size >= 3 && w.members.filter(isReady).length >= 3,
  'a new cluster waits for a PVC that is being deleted': (w) =>
    !hasPossiblyStarted(w) && w.members.some(({ claim }) => claim === 'deleting'),
  'a first member is held for ever': (w) => voters(w).some((m) => m.pod === 'awaitsTicket' && m.node === 'well'),
  'the budget is wrong': (w) =>
    hasQuorum(w) && healthyVoters(w).some(isSeen) && learnerOf(w) === undefined && (w.budget ?? 0) !== least(w),
  'a healthy voter is kept from clients': (w) =>
    healthyVoters(w).some((m) => isSeen(m) && isLatched(m) && !m.gate && !isCorrupt(w, m)) &&
    isWhole(w) &&
    !w.members.some(({ fault }) => fault === 'loose' || fault === 'differs'),
};

/** Work that a waiting cluster may not leave undone unless its membership is blocked. */
const notDone: Faults = {
  ...ledWrongly,
  'a full database stays full': (w) =>
    w.alarm === 'NOSPACE' && !w.sticky && isWhole(w) && learnerOf(w) === undefined && w.members.every(isWell),
  'a voter of an earlier spec is left though it could be restarted': (w) =>
    mayGrow(w) &&
    voters(w).length === w.size &&
    (w.size > 1 || w.onlyMember === 'Restart') &&
    voters(w).some((m) => isOutdated(w, m)) &&
    !voters(w).some((m) => isHeldByNode(w, m)) &&
    isReachable(w) &&
    isRestful(w) &&
    !wasTriedInVain(w),
  'a newcomer that is ready is kept waiting': (w) => mayGrow(w) && staying(w) < w.size && w.members.some(isReady),
  'too few newcomers are made': (w) => mayGrow(w) && missing(w) > 0,
  'a learner that never started keeps its place': (w) => isWhole(w) && isGone(learnerOf(w)),
  'a learner that could vote is kept waiting': (w) =>
    isWhole(w) && voters(w).length < w.size && canVote(learnerOf(w)) && (voters(w).length > 1 || w.size < 3),
  'a voter whose data is lost is left though its successor is ready': (w) =>
    hasQuorum(w) && voters(w).some(isLost) && hasSuccessor(w),
  'a voter whose data is lost gets no successor': (w) =>
    hasQuorum(w) && voters(w).some(isLost) && !w.members.some((m) => isNew(m) || m.listed === 'learner'),
  'a voter that is down for good gets no successor': (w) =>
    hasQuorum(w) && voters(w).some(isDownForGood(w)) && !w.members.some((m) => isNew(m) || m.listed === 'learner'),
  'a voter that is down for good is left though its successor is ready': (w) =>
    hasQuorum(w) && voters(w).some(isDownForGood(w)) && hasSuccessor(w),
  'more voters than are wanted stay': (w) =>
    isWhole(w) && voterCount(w) > w.size && !w.members.some(({ fault }) => fault === 'loose' || fault === 'mistaken'),
  'a voter on a claim that is going gets no successor': (w) =>
    isWhole(w) &&
    voters(w).some(isGoing) &&
    !w.members.some((m) => isNew(m) || m.listed === 'learner' || m.fault === 'mistaken'),
  'a voter is not replaced though its claim is going and its successor ready': (w) =>
    isWhole(w) && voters(w).some(isGoing) && mayGrow(w) && w.members.some(isReady),
  'newcomers that nobody wants are kept': (w) => isWhole(w) && mayGrow(w) && missing(w) < 0,
  'what is left of a removed member is not cleaned up': (w) =>
    isWhole(w) && voterCount(w) === w.size && w.members.some((m) => m.added > 0 && !isListed(m) && isLeftOver(w, m)),
};

/** Whether the canary was replaced before it ran the new spec. */
const wasTriedInVain = ({ trial, members }: World): boolean =>
  trial !== undefined && !members.some((m) => isListed(m) && m.name === trial.member);

/** Whether no member joins, leaves, or is kept from clients. */
const isRestful = (w: World): boolean =>
  w.alarm === 'none' &&
  w.members.every((m) => m.listed === 'voter' && m.gate && !m.behind && !isGoing(m) && m.fault === 'none');
const isLatched = (m: WorldMember): boolean => m.latch.started && m.ticket === 'void';
const isWhole = (w: World): boolean =>
  voters(w).length > 0 && healthyVoters(w).length === voters(w).length && voters(w).every(isSeen);
/** Whether the member needs a new Pod, which would find no node. */
const isHeldByNode = (w: World, m: WorldMember): boolean =>
  m.node === 'cordoned' && isOutdated(w, m) && m.outdated !== 'image';
const mayGrow = (w: World): boolean => isWhole(w) && learnerOf(w) === undefined && w.foreign === 'none';
const isReady = (m: WorldMember): boolean =>
  isNew(m) && m.pod === 'awaitsTicket' && m.claim === 'bound' && m.node === 'well';
const isNew = (m: WorldMember): boolean =>
  m.listed === 'no' && !m.hasRun && m.added === 0 && m.claim !== 'deleting' && m.node !== 'lost';
const staying = (w: World): number => w.members.filter((m) => isListed(m) && !isGoing(m) && !isReplaced(w, m)).length;

/** Whether the only voter is to be replaced: to leave a cordoned node, or to get another spec. */
const isReplaced = (w: World, m: WorldMember): boolean =>
  (m.node === 'cordoned' ||
    (isOutdated(w, m) && !isOnWayDown(w, m) && (!m.behind || w.isNarrow) && w.onlyMember === 'Replace')) &&
  w.size === 1;
const missing = (w: World): number => w.size - staying(w) - w.members.filter(isNew).length;
const isGone = (m: WorldMember | undefined): boolean => m !== undefined && !m.joined && m.claim === 'none';
const canVote = (m: WorldMember | undefined): boolean =>
  m !== undefined && isUp(m) && isSeen(m) && m.joined && !m.behind && m.claim === 'bound';

/** Whether a member is down and will never run again, for a cause other than the spec. */
const isDownForGood = (w: World): ((m: WorldMember) => boolean) => {
  const isTried = (m: WorldMember) =>
    healthyVoters(w).some((other) => other.outdated === m.outdated && other.image === m.image);
  return (m) =>
    !isUp(m) && (['hangs', 'pending'].includes(m.fault) || m.node === 'lost' || (m.fault === 'crashes' && isTried(m)));
};

/** Rules that repair. No rule that merely waits may hold them back. */
const menders: readonly string[] = ['pods', 'latches', 'unstarted-learner', 'budget', 'departures'];

/** The repair rules when the membership list is known; without it the additional ones could only guess. */
const mendersByList: readonly string[] = [...menders, 'roles'];

/** The exceptions: reasons which say that the membership list, or the data, is not to be trusted. */
const mayHold = new Set([
  'MembershipDiverged',
  'ForeignCluster',
  'Corrupt',
  'ReplacingCorrupt',
  'ForeignMember',
  'WaitingForAgreement',
  'ForeignDowngrade',
]);

const starved = (o: Observed, plan: Plan): string[] =>
  o.cluster.spec.size === 0 ||
  [plan.reason, ...plan.held.map(({ reason }) => reason)].some((reason) => mayHold.has(reason))
    ? []
    : rules
        .filter(
          ({ name, decide }) =>
            (o.membership.known ? mendersByList : menders).includes(name) && decide(o)?.kind === 'act',
        )
        .map(({ name }) => `${name} would act, and is held back by ${plan.reason}`);
