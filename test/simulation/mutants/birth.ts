// Mutants of the bootstrap, and of the objects, tickets and latches of each member.
import { dropping, silent, timid, told, without } from './faults.ts';
import { latches, members, noClaimIsDeleted, omit, pendingPodsAreReady, spec, type Lie } from './lies.ts';
import type { Saboteur } from './saboteur.ts';

const clusterHasNoID: Lie = (o) => {
  const { status } = o.cluster;
  const cluster = status === undefined ? o.cluster : { ...o.cluster, status: omit(status, 'clusterID') };
  return latches((latch) => omit(latch, 'clusterID'))({ ...o, cluster });
};

/** The first members are chosen already, and fewer of them would do. */
const oneIsEnough: Lie = (o) => {
  const { status } = o.cluster;
  if (status?.bootstrap === undefined) return o;
  const cluster = { ...o.cluster, status: { ...status, bootstrap: { ...status.bootstrap, size: 1 } } };
  return spec(() => ({ size: 1 }))({ ...o, cluster });
};

const unlistedAreNew = members((m) =>
  m.listed === undefined ? { ...omit(m, 'ticket'), latch: omit(m.latch, 'memberID', 'started', 'removed') } : m,
);

const latchedIDsFit = members((m) =>
  m.listed && m.latch.memberID !== undefined ? { ...m, latch: { ...m.latch, memberID: m.listed.id } } : m,
);

export const birth: readonly Saboteur[] = [
  {
    breaks: 'all first members are ready before the first ticket is written',
    by: told('bootstrap', pendingPodsAreReady),
    in: 'one',
    found: 'starts the first set before all of it is held',
  },
  {
    breaks: 'at least three first members start, where the spec asks for three or more',
    by: told('first-members', oneIsEnough),
    in: 'one',
    found: 'starts fewer than three first members where three fit',
  },
  {
    breaks: 'the PVCs of the first members are noted before their tickets are written',
    by: dropping('bootstrap', 'Latch'),
    in: 'one',
    found: 'starts a member before its place is latched',
  },
  {
    breaks: 'a first member that lost its disk after its ticket is not created again',
    by: told(
      'bootstrap',
      members((m) => (m.claim === undefined ? omit(m, 'ticket') : m)),
    ),
    in: 'one',
    found: 'gives a member an empty disk',
  },
  {
    breaks: 'the creation ends when the cluster has its ID',
    by: told('bootstrap', clusterHasNoID),
    in: 'one',
    found: 'writes a new ticket though the cluster has its identity',
  },
  {
    breaks: 'the Services are made',
    by: without('services'),
    in: 'one',
    found: 'settled without its Services',
  },
  {
    breaks: 'members have Services',
    by: without('addresses'),
    in: 'one',
    found: 'settled without its Services',
  },
  {
    breaks: 'the Service of a new member exists before its Pod',
    by: dropping('scale', 'ApplyService'),
    in: 'one',
    found: 'creates a Pod before its Service',
  },
  {
    breaks: 'tickets are voided',
    by: without('latches'),
    in: 'one',
    found: 'a voter that runs is not latched',
  },
  {
    breaks: 'the start is noted before the ticket is voided',
    by: dropping('latches', 'Latch'),
    in: 'one',
    found: 'voids a ticket before the start is latched',
  },
  {
    breaks: 'a wait holds back what it names and nothing else',
    by: timid('latches'),
    in: 'one',
    found: 'latches would act, and is held back by',
  },
  {
    breaks: 'a learner is noted before its ticket',
    by: dropping('unstarted-learner', 'Latch'),
    in: 'one',
    found: 'starts a learner before its identity is latched',
  },
  {
    breaks: 'a learner that can never start is removed',
    by: told('unstarted-learner', latchedIDsFit),
    in: 'one',
    found: 'starts a learner before its identity is latched',
  },
  {
    breaks: 'a member starts on its own claim and volume',
    by: told(
      'pods',
      latches((latch) => omit(latch, 'claimUID')),
    ),
    in: 'one',
    found: 'runs a member on another disk',
  },
  {
    breaks: 'no Pod is made on a claim that goes',
    by: told('pods', noClaimIsDeleted),
    in: 'one',
    found: 'runs a member on another disk',
  },
  {
    breaks: 'no Pod is made for a member that was removed',
    by: told('pods', unlistedAreNew),
    in: 'one',
    found: 'runs a member that was removed',
  },
  {
    breaks: 'a new member gives its place to a known member',
    by: silent('pods', 'MakingRoom'),
    in: 'narrow',
    found: 'a new member keeps a known one from its place',
  },
  {
    breaks: 'a paused cluster is left as it is',
    by: without('pause'),
    in: 'one',
    found: 'acts though it is paused',
  },
  {
    breaks: 'at size 0 no member is removed, and no PVC is deleted',
    by: without('hibernate'),
    in: 'one',
    found: 'changes the membership at size 0',
  },
  {
    breaks: 'at size 0 no Pod stays',
    by: dropping('hibernate', 'DeletePod'),
    in: 'one',
    found: 'hibernates with a Pod',
  },
  {
    breaks: 'at size 0 no Pod is created',
    by: told(
      'pods',
      spec(({ size }) => ({ size: Math.max(1, size) })),
    ),
    in: 'one',
    found: 'runs a member at size 0',
  },
  {
    breaks: 'at size 0 a Pod that protects a deleted PVC stays',
    by: told('hibernate', noClaimIsDeleted),
    in: 'one',
    found: 'deletes the Pod of a going claim while its member is a voter',
  },
];
