// Mutants of the removal of voters, and of the cleanup after it.
import {
  healthyVoters,
  isHealthy,
  isVoter,
  leaderOf,
  voterCount,
} from '../../../src/controllers/cluster/assess/members.ts';
import type { Member } from '../../../src/controllers/cluster/observed/member.ts';
import { quorum } from '../../../src/etcd/quorum.ts';
import { allTold, dropping, rash, silent, told } from './faults.ts';
import {
  answers,
  earlier,
  hidden,
  lastLook,
  leadershipWasMoved,
  members,
  noClaimIsDeleted,
  omit,
  removedAsReplaced,
  spec,
  type Lie,
} from './lies.ts';
import type { Saboteur } from './saboteur.ts';
import { removeVoter } from './steps.ts';

const downIsForLong = earlier((look) => ({
  ...look,
  since: Object.fromEntries(Object.keys(look.since).map((timer) => [timer, 0])),
}));

/** Whether a voter is unreachable although its kubelet reports it ready. */
const isOnlyUnreachable = (m: Member): boolean => isVoter(m) && !m.answer.reachable && m.pod?.containersReady === true;

const unreachableIsDown: Lie = (o) => {
  const down = o.members.filter(isOnlyUnreachable).map(({ listed }) => `down ${listed?.id ?? ''}`);
  const unready = members((m) =>
    m.pod && isOnlyUnreachable(m) ? { ...m, pod: { ...m.pod, containersReady: false } } : m,
  );
  const since = { ...lastLook(o).since, ...Object.fromEntries(down.map((timer) => [timer, 0])) };
  return { ...unready(o), earlier: { ...lastLook(o), since } };
};

const unreachableHasNoPeers = answers(({ activePeers = [] }, o) => ({
  activePeers: activePeers.filter((id) =>
    o.members.some(({ listed, answer }) => listed?.id === id && answer.reachable),
  ),
}));

const withoutVolumeIsSilent = members((m) =>
  m.claim === undefined || m.claim.phase === 'Lost' ? { ...m, answer: { reachable: false, why: 'no answer' } } : m,
);

const removeHealthy = removeVoter((m, o) => isHealthy(m) && m !== leaderOf(o));

const givenUp = (setting: 'whenScaled' | 'whenReplaced'): Lie =>
  spec(({ storage }) => ({ storage: { ...storage, retention: { ...storage.retention, [setting]: 'Delete' } } }));

export const departures: readonly Saboteur[] = [
  {
    breaks: 'quorum survives a removal',
    by: rash('departures', 'WaitingForVoters', removeHealthy),
    in: 'one',
    found: 'removes a voter so that quorum does not survive the failure of one more',
  },
  {
    breaks: 'quorum survives a removal, and the failure of one more voter after it',
    by: rash('departures', 'WaitingForVoters', (o) =>
      healthyVoters(o).length - 1 === quorum(voterCount(o) - 1) ? removeHealthy(o) : [],
    ),
    in: 'many',
    found: 'removes a voter so that quorum does not survive the failure of one more',
  },
  {
    breaks: 'a voter that runs is removed once its successor votes',
    by: rash(
      'departures',
      'WaitingForReplacement',
      removeVoter((m) => m.claim?.deleting === true),
    ),
    in: 'one',
    found: 'removes a voter that runs before its successor votes',
  },
  {
    breaks: 'a dead voter is removed once its successor is held',
    by: rash(
      'departures',
      'WaitingForReplacement',
      removeVoter((m) => !m.answer.reachable),
    ),
    in: 'one',
    found: 'removes a voter whose successor is not ready',
  },
  {
    breaks: 'a dead voter was down for replaceAfter',
    by: allTold(downIsForLong),
    in: 'one',
    found: 'removes a voter that may come back',
  },
  {
    breaks: 'a dead voter is visibly down: unreachable alone is no proof',
    by: allTold(unreachableIsDown),
    in: 'one',
    found: 'removes a voter that may come back',
  },
  {
    breaks: 'no voter is connected to a dead one',
    by: allTold((o) => unreachableIsDown(unreachableHasNoPeers(o))),
    in: 'one',
    found: 'removes a voter that runs before its successor votes',
  },
  {
    breaks: 'a voter that answers is not lost',
    by: allTold(withoutVolumeIsSilent),
    in: 'one',
    found: 'removes a voter that runs before its successor votes',
  },
  {
    breaks: 'a voter whose claim goes gets a successor',
    by: allTold(noClaimIsDeleted),
    in: 'one',
    found: 'settled though a claim goes or is gone',
  },
  {
    breaks: 'why a voter goes is noted before it goes',
    by: dropping('departures', 'Latch'),
    in: 'one',
    found: 'removes a voter before it is noted why',
  },
  {
    breaks: 'a voter is taken from budget and clients before it is removed',
    by: dropping('departures', 'SetRole'),
    in: 'one',
    found: 'removes a voter that budget and clients still count on',
  },
  {
    breaks: 'the leader hands over before it goes',
    by: told('departures', leadershipWasMoved),
    in: 'one',
    found: 'removes the leader without having tried to move leadership',
  },
  {
    breaks: 'an intention that no longer holds is taken back',
    by: silent('departures', 'KeepingMembers'),
    in: 'one',
    found: 'settled with an intention to remove',
  },
  {
    breaks: 'the Pod of a former member goes',
    by: told(
      'leftovers',
      hidden(({ listed, pod }) => listed === undefined && pod?.deleting === false),
    ),
    in: 'one',
    found: 'what is left of a removed member is not cleaned up',
  },
  {
    breaks: 'the Service of a member that has left is deleted',
    by: told(
      'leftovers',
      members((m) => omit(m, 'service')),
    ),
    in: 'one',
    found: 'settled with the Service of a member that has left',
  },
  {
    breaks: 'a claim that held data is kept until as many healthy voters stand as are wanted',
    by: told(
      'leftovers',
      spec(() => ({ size: 1 })),
    ),
    in: 'one',
    found: 'deletes a claim before enough voters stand',
  },
  {
    breaks: 'whenScaled: Retain keeps the claim of a member that was scaled away',
    by: told('leftovers', givenUp('whenScaled')),
    in: 'one',
    found: 'deletes a claim that is to be retained',
  },
  {
    breaks: 'whenReplaced: Retain keeps the claim of a member that was replaced',
    by: told('leftovers', givenUp('whenReplaced')),
    in: 'stubborn',
    found: 'deletes a claim that is to be retained',
  },
  {
    breaks: 'the claim of a member that was removed by hand is kept',
    by: told('leftovers', removedAsReplaced('ByHand')),
    in: 'one',
    found: 'deletes the claim of a member that was removed by hand',
  },
];
