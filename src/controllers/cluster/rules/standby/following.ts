// A standby that follows its source. Its members have all notes and the current spec before the takeover, so that then only their readiness gate is missing.
import { rfc3339 } from '../../../../values/time.ts';
import { hasStarted } from '../../assess/identity.ts';
import { namesOf } from '../../assess/members.ts';
import { differs } from '../../assess/outdated.ts';
import {
  copyMembers,
  copyState,
  delayOf,
  fedCopy,
  followAll,
  follows,
  isToFollow,
} from '../../assess/standby/standby.ts';
import { whoIsNot } from '../../assess/troubles.ts';
import { specProblems } from '../../assess/wanted.ts';
import { copySpace } from '../../gates/copy-space.ts';
import { actIfAny, wait, type Rule, type Verdict } from '../../gates/rule.ts';
import { feedTrouble, interrupted, otherSource } from '../../gates/standby/source.ts';
import type { Member } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { latchStep } from '../../steps/claim.ts';
import { deletePod } from '../../steps/pod.ts';
import { orderFeeder } from '../../steps/standby/standby.ts';
import type { Step } from '../../steps/step.ts';
import { restoreBootCheck } from '../../steps/ticket.ts';

export const following: Rule = {
  name: 'following',
  does: 'Lets the feeder feed the members of a copy, keeps them as the spec asks for, and says why they are behind.',
  avoids: 'Clients use a member of a copy, or members must restart right after the takeover.',
  decide(o) {
    if (!isToFollow(o)) return undefined;
    if (o.cluster.status?.bootstrap?.startTime === undefined) return undefined;
    return closeGates(o) ?? restart(o) ?? follow(o) ?? record(o) ?? whyBehind(o);
  },
};

/** Closes open readiness gates. The operator never opens one here, but a person can, and a standby answers reads with stale data. */
function closeGates(o: Observed): Verdict | undefined {
  const steps = copyMembers(o).flatMap(({ name: member, pod }): Step[] => {
    if (pod === undefined || pod.deleting || !pod.inQuorum) return [];
    const words = { reason: 'Copy', message: 'The member belongs to a copy.' };
    return [{ kind: 'SetInQuorum', member, uid: pod.uid, inQuorum: false, ...words, at: rfc3339(o.now) }];
  });
  return actIfAny('UpdatingPods', 'The operator takes members of the copy out of the Services for clients.', steps);
}

/** Restarts all outdated members at once, regardless of maintenance windows: no client uses them, and each member that is away stops replication. */
function restart(o: Observed): Verdict | undefined {
  if (o.cluster.spec.rollout.paused || specProblems(o).length > 0) return undefined;
  const outdated = copyMembers(o).filter((m) => m.pod?.deleting === false && differs(o, m, m.latch.version));
  const message = `The operator restarts members of the copy with the current spec: ${namesOf(outdated)}.`;
  return actIfAny('RecreatingPods', message, outdated.flatMap(deletePod));
}

/** Orders the feeder to replicate to the members. Not before the Pods have addresses: DNS would remember for half a minute that their names do not exist. */
function follow(o: Observed): Verdict | undefined {
  const copy = fedCopy(o);
  if (copy === undefined || copyState(o) !== undefined) return undefined;
  if (copyMembers(o).some(({ pod }) => pod?.ip === undefined || pod.deleting)) return undefined;
  return actIfAny(
    'Copying',
    'The operator lets the feeder feed the members.',
    orderFeeder(o, { kind: 'Follow', copy }),
  );
}

/** Latches the members once all follow, and enables their check at boot. The feeder has compared the members before it names their revision. */
function record(o: Observed): Verdict | undefined {
  const steps = (m: Member): Step[] => [...latchStarted(o, m), ...restoreBootCheck(o, m)];
  const members = followAll(o) ? copyMembers(o).filter((m) => steps(m).length > 0) : [];
  const message = `The operator records that these members follow: ${namesOf(members)}.`;
  return actIfAny('RecordingMembers', message, members.flatMap(steps));
}

/** The step that records cluster ID and member ID on the PVC, as the feeder reports them. */
function latchStarted(o: Observed, m: Member): Step[] {
  const { clusterID, members = [] } = copyState(o) ?? {};
  const memberID = members.find(({ name }) => name === m.name)?.id;
  if (hasStarted(m) || clusterID === undefined || memberID === undefined) return [];
  return latchStep(m, { clusterID, memberID, started: rfc3339(o.now) });
}

/** A standby with at most this replication lag counts as current. */
const mostDelayMs = 10_000;

/** Reports why the standby does not follow, or lags. Undefined if it is current. */
function whyBehind(o: Observed): Verdict | undefined {
  // The rule `feeder` says why.
  if (o.standby?.state === undefined) return undefined;
  return otherSource(o) ?? waitForMembers(o) ?? feedTrouble(o) ?? makingRoom(o) ?? catchingUp(o);
}

/** Reports a defragmentation as the cause of lag: the members get no writes meanwhile, which is no lack of CPU. */
function makingRoom(o: Observed): Verdict | undefined {
  const obstacle = copySpace(o).find(({ reason }) => reason === 'Defragmenting');
  return obstacle && wait('Defragmenting', obstacle.message);
}

function waitForMembers(o: Observed): Verdict | undefined {
  const down = copyMembers(o).filter(({ pod }) => pod?.container.state !== 'running' || pod.deleting);
  if (down.length === 0) return undefined;
  return interrupted(o, `The copy does not follow, because ${whoIsNot('ready', o, down)}.`, {
    next: 'The copy goes on when all members run.',
    action: 'If this stays, fix what `status.members` says. If you delete the PVC of a member, the copy begins again.',
  });
}

function catchingUp(o: Observed): Verdict | undefined {
  if (!followAll(o)) {
    const others = copyMembers(o).filter((m) => !follows(o, m));
    const what = others.length === 0 ? 'compares the members' : `waits for ${namesOf(others)}`;
    return wait('CopyBehind', `The copy does not follow yet: the feeder ${what}.`);
  }
  if ((delayOf(o) ?? Infinity) <= mostDelayMs) return undefined;
  return wait(
    'CopyBehind',
    'The copy is more than 10 s behind the source. `status.standby.behind` counts the revisions.',
    {
      action:
        'If the number grows, give the feeder more CPU in spec.backup.agent.resources, or the members faster volumes.',
    },
  );
}
