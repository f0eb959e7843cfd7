// The learner that is in the membership list, but has never joined. etcd accepts only one learner at a time, so it must start or leave.
import { replaceAfterMs } from '../../../../crd/helpers/recovery.ts';
import { whyVolumeLost } from '../../assess/data.ts';
import { crashesOnSpec, isStuck } from '../../assess/down.ts';
import { clusterName, latchedClusterID } from '../../assess/identity.ts';
import { isInMemory } from '../../assess/medium.ts';
import {
  awaitsTicket,
  healthyVoters,
  isLearner,
  leaderOf,
  listedPeers,
  neverJoined,
  whyNoLeader,
} from '../../assess/members.ts';
import { seenFor, seenSince, stuckTimer } from '../../assess/timers.ts';
import { changedFields } from '../../assess/trial.ts';
import { fullTroubleOf, nodeTrouble } from '../../assess/troubles.ts';
import { joinTicket } from '../../desired/ticket.ts';
import { matchesDesired } from '../../desired/user-fields.ts';
import { kubectl } from '../../gates/commands.ts';
import { leavingOf } from '../../gates/leaving.ts';
import { act, actIfAny, stalled, wait, waitUntil, type Rule, type Verdict } from '../../gates/rule.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { latchStep, placeOf } from '../../steps/claim.ts';
import { touch } from '../../steps/pod.ts';
import type { Step } from '../../steps/step.ts';
import { ticketOptions, writeTicket } from '../../steps/ticket.ts';

export const unstartedLearner: Rule = {
  name: 'unstarted-learner',
  does: 'Starts the learner that etcd knows and that never joined, or removes it.',
  avoids: 'A learner that never starts takes the only place that etcd has for learners.',
  decide(o) {
    const member = o.members.find((m) => isLearner(m) && neverJoined(m));
    if (member === undefined) return undefined;
    return remove(o, member) ?? start(o, member) ?? waitForJoin(o, member);
  },
};

/** Removes the learner if it cannot start or is not wanted. That is safe: it has no data and no vote. */
function remove(o: Observed, m: Member): Verdict | undefined {
  const why = whyNeverStarts(o, m) ?? whyNotWanted(o, m);
  if (why === undefined || m.listed === undefined) return undefined;
  const via = leaderOf(o)?.name;
  if (via === undefined)
    return wait('WaitingForLeader', `The operator cannot remove the learner ${m.name} yet: ${whyNoLeader(o)}.`);
  return act('RemovingLearner', `The operator removes the learner ${m.name}, which never started: ${why}.`, [
    ...noteNeverJoined(m),
    { kind: 'RemoveLearner', member: m.name, memberID: m.listed.id, via },
  ]);
}

/** Notes NeverJoined on the PVC, which allows its deletion. A PVC with the ID of another member possibly has data, so it gets no such note. */
function noteNeverJoined(m: Member): Step[] {
  if (m.claim?.deleting === true || m.latch.removed === 'NeverJoined' || hasOtherMemberID(m)) return [];
  return latchStep(m, { removed: 'NeverJoined' });
}

/** Whether the PVC is latched to another member ID than the learner's. */
const hasOtherMemberID = ({ latch, listed }: Member): boolean =>
  latch.memberID !== undefined && latch.memberID !== listed?.id;

/** Why the learner can never start: its storage is gone, or belongs to another member. */
function whyNeverStarts(o: Observed, m: Member): string | undefined {
  const [home, what] = isInMemory(o, m) ? [m.pod, 'Pod'] : [m.claim, 'PVC'];
  if (home === undefined) return `its ${what} is deleted`;
  if (home.deleting) return `its ${what} is being deleted`;
  if (hasOtherMemberID(m)) return 'its PVC belongs to an earlier member with the same name';
  // On another volume the learner gets no new Pod. A Pod that it has already can still start.
  return m.claim !== undefined && m.pod === undefined ? whyVolumeLost(m, m.claim) : undefined;
}

/** Why the learner is given up: its node stays down, it makes no progress, or the cluster needs no further member. */
function whyNotWanted(o: Observed, m: Member): string | undefined {
  const isStranded = isStuck(o, m) && seenFor(o, stuckTimer(m), usualMs);
  return (isStranded ? nodeTrouble(o, m) : undefined) ?? leavingOf(o, m)?.why;
}

/** Writes the ticket that starts the learner. It has exactly the current membership list: etcd exits when it starts with another one. */
function start(o: Observed, m: Member): Verdict | undefined {
  if (m.pod === undefined || m.pod.deleting) return undefined;
  const wanted = joinTicket({
    cluster: clusterName(o),
    member: m.name,
    members: listedPeers(o),
    token: tokenOf(o),
    options: ticketOptions(o, m),
  });
  if (matchesDesired(m.ticket?.data, wanted.data)) return undefined;
  const steps = [...latchIdentity(o, m), writeTicket(m, wanted), ...(awaitsTicket(m) ? touch(o, m) : [])];
  return actIfAny('StartingLearner', `The operator starts the new member ${m.name} as a learner.`, steps);
}

/** Records the member ID and the PVC in the latch, before the ticket lets etcd start. */
function latchIdentity(o: Observed, m: Member): Step[] {
  if (m.latch.memberID !== undefined || m.listed === undefined) return [];
  const clusterID = latchedClusterID(o);
  return latchStep(m, { memberID: m.listed.id, ...(clusterID === undefined ? {} : { clusterID }), ...placeOf(m) });
}

const tokenOf = (o: Observed): string => o.cluster.status?.bootstrap?.token ?? '';

/** Waits for the learner to join. Stalls if it crashes on the current spec. */
function waitForJoin(o: Observed, m: Member): Verdict {
  const trouble = fullTroubleOf(o, m);
  if (crashesOnSpec(o, m))
    return stalled('RolloutStalled', `The new member ${m.name} does not start with the current spec: ${trouble}.`, {
      action: `Fix or revert ${changedFields(o)}. The operator then continues.`,
    });
  const isLate = isStuck(o, m) && seenFor(o, stuckTimer(m), usualMs);
  const held = wait(
    'WaitingForLearner',
    `The new member ${m.name} has not joined yet: ${trouble}.`,
    isLate ? adviceOnLate(o, m) : {},
  );
  const after = replaceAfterMs(o.cluster.spec);
  if (after === undefined || !isLate) return held;
  return waitUntil((seenSince(o, stuckTimer(m)) ?? o.now) + after, held);
}

/** After this time a learner counts as late. It usually joins in about a second. */
const usualMs = 30_000;

function adviceOnLate(o: Observed, m: Member): { next: string; action: string } {
  const { replaceAfter } = o.cluster.spec.recovery;
  const log = `The member must reach the others by name on port 2380. Read its log: ${kubectl(o, `logs ${m.name}`)}.`;
  if (replaceAfterMs(o.cluster.spec) !== undefined)
    return { next: `If the member does not join within ${replaceAfter}, the operator replaces it.`, action: log };
  const voter = healthyVoters(o)[0]?.name ?? '';
  const remove = kubectl(o, `exec ${voter} -- etcdctl member remove ${m.listed?.id ?? ''}`);
  return {
    next: `The operator never removes ${m.name} (recovery.replaceAfter: ${replaceAfter}), and no other member can join now.`,
    action: `Read the log of ${m.name}, or remove the member: ${remove}.`,
  };
}
