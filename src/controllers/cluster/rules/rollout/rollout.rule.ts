// The rolling update: changes members to the current spec and version, one at a time, the leader last. A member gets a
// new image in its Pod, other resources in its Pod, or a new Pod.
// Danger avoided: a wrong change, or one restart too many, costs quorum. So each restart needs all other voters healthy
// and connected.
//
// A rollout waits for the first of these:
// 1. An earlier rule that acts, pauses the cluster, or lacks one of the needs of this rule (plan.ts).
// 2. `rollout.paused`, members that join or leave, or a voter that is not well, or is not compared (below). A voter
//    that has failed with the new spec, or an alarm since its restart (failed-change.ts).
// 3. A maintenance window (membership/restart.ts), unless the restart can end an alarm (assess/rollout/outage.ts).
// 4. The steps before another version, the check of images, and the snapshot before (versions/version-gate.ts,
//    versions/images.ts).
// 5. A connected quorum without the member (assess/membership/stop.ts).
// 6. A cordoned node, and the PodDisruptionBudget (membership/restart.ts).
// 7. A dry run of the new Pod (steps/member.ts), the withdrawal from the client Service (membership/withdrawal.ts), and
//    meanwhile the transfer of leadership (membership/leader-transfer.ts).
//
// A voter that gets no clients does not wait for its turn (correction.rule.ts).
// A resize waits only for 1 and for `rollout.paused`, unless it lowers the memory limit (resize.ts).
//
// Why it evicts, and does not wait for Ready: docs/decisions/0007-how-a-change-reaches-the-members.md
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { isSteady, stopBlockerOf } from '../../assess/membership/stop.ts';
import { lacksAdvertisedNodePort } from '../network/client-service.ts';
import { diagnose } from '../../assess/diagnosis/diagnose.ts';
import { hasComeToServe } from '../../assess/diagnosis/service.ts';
import { isInMemory } from '../../assess/medium.ts';
import {
  reachableAnswerOf,
  isHealthy,
  isLearner,
  isVoter,
  formatMemberNames,
  voterCount,
} from '../../assess/members.ts';
import { newMembers } from '../../assess/new-members.ts';
import { isBehindSpec, isOutdated, needsNewPod } from '../../assess/outdated.ts';
import { awaitsWindow, canEndAlarm } from '../../assess/rollout/outage.ts';
import { isResizable, resizeImpossibleReason } from '../../assess/rollout/resize.ts';
import { formatRestartReason } from '../../assess/rollout/restart.ts';
import { isSpecProven, canaryOf } from '../../assess/rollout/canary.ts';
import { downgradeTo, nextVersionOf } from '../../assess/versions/upgrade-path.ts';
import { wantedSize } from '../../assess/wanted.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { stepsToUpdate, type EndPod, dryRunNextPod } from '../../steps/member.ts';
import type { Step } from '../../steps/step.ts';
import { transferLeadershipBefore } from '../membership/leader-transfer.ts';
import { isReplacedForSpec, leavingMembers } from '../membership/leaving.ts';
import {
  waitForBudget,
  endPodWithinBudget,
  nextToUpdate,
  waitForMaintenanceWindow,
  waitForUncordon,
  diagnoseWrongImage,
  describeRestartPurpose,
  describeVersionMismatch,
} from '../membership/restart.ts';
import { isWithdrawnToStop, waitForProxies, withdrawBeforeStop } from '../membership/withdrawal.ts';
import { podStartAdvice } from '../outages/pod-start.ts';
import { actIfAny, stalled, wait, type Rule, type RuleVerdict } from '../shared/rule.ts';
import { imageGate, formatImageCheck } from '../versions/images.ts';
import { renewSnapshotBeforeWindow, snapshotGate, versionAllowedNow, versionGate } from '../versions/version-gate.ts';
import {
  describeOldMembers,
  formatUnreadyMembers,
  resumeAdvice,
  revertAdvice,
  stallOnFailedChange,
  stopOnAlarm,
} from './failed-change.ts';
import { finishResize, startSafeResize, startDisruptiveResize } from './resize.ts';

export const rolloutRule: Rule = {
  name: 'rollout',
  does: 'Brings members to the spec and version, one at a time, the leader last.',
  avoids: 'A wrong change, or one restart too many, costs quorum.',
  decide(o) {
    const failed = stallOnFailedChange(o);
    if (failed !== undefined) return failed;
    const voters = o.members.filter(isVoter);
    const behind = voters.filter((m) => isOutdated(o, m));
    if (behind.length === 0) return waitForLastRestart(o, voters);
    // The rules `departures` and `scale` report a replacement.
    if (behind.some((m) => isReplacedForSpec(o, m))) return undefined;
    const inPlace =
      finishResize(o, behind) ??
      stopOnAlarm(o, behind) ??
      waitForNodePort(o) ??
      waitIfRolloutPaused(o, behind) ??
      startSafeResize(o, behind);
    return inPlace ?? waitForMembershipChanges(o, behind) ?? waitForVoters(o, behind) ?? advanceRollout(o, behind);
  },
};

/** Runs the remaining safety checks of a rolling update in order, and updates the next member if none makes it wait. */
const advanceRollout = (o: Observed, behind: readonly ObservedMember[]): RuleVerdict | undefined =>
  stallOnFailedCanary(o, behind) ??
  renewSnapshotBeforeWindow(o) ??
  waitIfWindowClosed(o, behind) ??
  versionGate(o) ??
  imageGate(o) ??
  snapshotGate(o) ??
  updateNextMember(o, behind);

/**
 * Stalls a rollout whose canary member did not start with the new spec, and was replaced. All members run, but the next
 * one would fail too.
 */
function stallOnFailedCanary(o: Observed, behind: readonly ObservedMember[]): RuleVerdict | undefined {
  const canary = canaryOf(o);
  if (canary === undefined || o.members.some((m) => isVoter(m) && m.name === canary.member)) return undefined;
  const message = `The new spec did not work: ${canary.member} did not start with it, and was replaced.`;
  return stalled('RolloutStalled', message, { next: describeOldMembers(behind), action: revertAdvice(o) });
}

function describeRestartCause(o: Observed, members: readonly ObservedMember[]): string {
  if (!members.some((m) => isBehindSpec(o, m))) return formatRestartReason(o, members);
  return `${formatMemberNames(members)} still ${members.length === 1 ? 'runs' : 'run'} the old spec.`;
}

/** Holds back a rollout while the client Service lacks the node port that members would advertise. */
function waitForNodePort(o: Observed): RuleVerdict | undefined {
  if (!lacksAdvertisedNodePort(o)) return undefined;
  const message = 'No member restarts while the Service lacks the node port that members would advertise.';
  return wait('ApplyingServices', message, {
    action: 'Choose a free port in `spec.service.nodePort` and `spec.service.advertiseURLs`.',
  });
}

function waitIfRolloutPaused(o: Observed, behind: readonly ObservedMember[]): RuleVerdict | undefined {
  if (!o.cluster.spec.rollout.paused) return undefined;
  if (behind.some((m) => canEndAlarm(o, m, 'restart')))
    return stalled('RolloutStalled', 'etcd refuses writes. A restart can end that, but the rollout is paused.', {
      action: resumeAdvice(o),
    });
  return wait(
    'RolloutPaused',
    `${describeRestartCause(o, behind)} No member restarts, because the rollout is paused.`,
    {
      action: 'To continue, set `spec.rollout.paused` to false.',
    },
  );
}

/** Waits for a maintenance window. Checked before each member, so a rollout can stop between two members. */
function waitIfWindowClosed(o: Observed, behind: readonly ObservedMember[]): RuleVerdict | undefined {
  if (!awaitsWindow(o, 'restart')) return undefined;
  const waiting = behind.every((m) => isResizable(o, m))
    ? 'A lower `resources.limits.memory` can kill etcd, so it waits for a maintenance window.'
    : 'No member restarts outside maintenance windows.';
  const to = downgradeTo(o);
  const meanwhile = to === undefined ? '' : ` Until then no member can join, because a downgrade to ${to} is enabled.`;
  return waitForMaintenanceWindow(o, `${describeRestartCause(o, behind)} ${waiting}`, meanwhile);
}

/**
 * Waits for the last restart, which can still fail although all members have the current spec. Stalls if a member runs
 * a wrong version.
 */
function waitForLastRestart(o: Observed, voters: readonly ObservedMember[]): RuleVerdict | undefined {
  const wrong = voters.filter((m) => describeVersionMismatch(o, m) !== undefined);
  if (wrong.length > 0) {
    const { why, action } = diagnoseWrongImage(o, wrong);
    return stalled('RolloutStalled', `${why} ${formatUnreadyMembers(o, wrong)}.`, { action });
  }
  const last = voters.filter((m) => m.pod?.changing === true || diagnose(o, m).restart === 'underWay');
  if (last.length === 0) return undefined;
  const message = `All members have the new spec. The rollout waits for ${formatUnreadyMembers(o, last)}.`;
  return wait('RollingOut', message, withoutUndefined({ action: podStartAdvice(o, last) }));
}

/**
 * Holds back restarts while members join or leave: those that are about to leave need no restart. Other rules report
 * who joins and who leaves.
 */
function waitForMembershipChanges(o: Observed, behind: readonly ObservedMember[]): RuleVerdict | undefined {
  const isMoving = o.members.some(isLearner) || newMembers(o).length > 0 || leavingMembers(o).size > 0;
  if (!isMoving && voterCount(o) === wantedSize(o)) return undefined;
  return wait('WaitingToRestart', describeRestartCause(o, behind), {
    next: 'Members restart when new members have joined and old members have left.',
  });
}

/**
 * Holds back the next restart until all voters are well. Only one member can be down at a time, and that must be the
 * member that restarts.
 */
function waitForVoters(o: Observed, behind: readonly ObservedMember[]): RuleVerdict | undefined {
  const unready = o.members.filter((m) => isVoter(m) && !isReadyForNextRestart(o, m));
  if (unready.length === 0) return undefined;
  // The EtcdOperation reports how many members have restarted for it.
  const all = voterCount(o);
  const progress = behind.some((m) => isBehindSpec(o, m))
    ? `The new spec has reached ${String(all - behind.length)} of ${String(all)} members. `
    : '';
  const message = `${progress}The next restart waits for ${formatUnreadyMembers(o, unready)}.`;
  const isUnderWay = unready.every((m) => isHealthy(m) || diagnose(o, m).restart === 'underWay');
  const details = withoutUndefined({ next: formatImageCheck(o, behind), action: podStartAdvice(o, unready) });
  return wait(isUnderWay ? 'RollingOut' : 'WaitingForVoters', message, details);
}

/** Whether the voter has caught up, runs the right version, and is far enough on its way to serve. */
function isReadyForNextRestart(o: Observed, m: ObservedMember): boolean {
  if (!isSteady(o, m) || describeVersionMismatch(o, m) !== undefined) return false;
  const { service } = diagnose(o, m);
  if (service.missing === 'probes') return m.pod?.inQuorum === true && canSkipReadyWait(o, m);
  if (service.missing === 'gate') return isWithdrawnToStop(o, m);
  // The withdrawal of the next member waits for the gates of others.
  return service.missing === 'foreignGate' || hasComeToServe(service);
}

/**
 * Whether the rollout may go on before this updated member's Pod is Ready. A kubelet reports Ready a second or two
 * after etcd answers. The operator does not wait for that if clients still reach another member. But after the first
 * member with the new spec, only the withdrawal of the next one begins early.
 */
function canSkipReadyWait(o: Observed, m: ObservedMember): boolean {
  const others = o.members.filter((other) => isVoter(other) && other !== m);

  // The operator has just read metrics from the port that the kubelet probes, and the probes fit the etcd version.
  const answersProbes = reachableAnswerOf(m)?.activePeers !== undefined && m.pod?.needsProbes !== true;
  return (
    !isOutdated(o, m) &&
    others.length > 1 &&
    others.every((other) => diagnose(o, other).server.passesProbes === true) &&
    (answersProbes || others.some((other) => !isOutdated(o, other) && other.pod?.staleProbes !== true))
  );
}

/**
 * The steps that update the member. None while it has to wait for its next version, and none if a new Pod would lose
 * data in memory: another member replaces this one.
 */
function memberUpdateSteps(o: Observed, m: ObservedMember, end: EndPod): readonly Step[] {
  const version = versionAllowedNow(o, m);
  if (version === undefined || nextVersionOf(o, m) !== version) return [];
  return isInMemory(o, m) && needsNewPod(o, m, version) ? [] : stepsToUpdate(o, m, version, end);
}

/** Chooses the next member, and updates it if the others keep a connected quorum. */
function updateNextMember(o: Observed, behind: readonly ObservedMember[]): RuleVerdict | undefined {
  const m = nextToUpdate(o);
  if (m === undefined) return undefined;
  return waitForStopBlocker(o, m, behind) ?? resizeOrRestart(o, m, behind);
}

function waitForStopBlocker(
  o: Observed,
  m: ObservedMember,
  behind: readonly ObservedMember[],
): RuleVerdict | undefined {
  const { by, members = [] } = stopBlockerOf(o, m, 'planned') ?? {};
  const names = formatMemberNames(members);
  switch (by) {
    case 'voters':
      return wait('WaitingForVoters', `The restart of ${m.name} waits for ${formatUnreadyMembers(o, members)}.`);
    case 'quorum':
      return wait(
        'WaitingForVoters',
        `${describeRestartCause(o, behind)} No member can restart, because quorum needs every healthy member.`,
      );
    case 'connections':
      return wait(
        'WaitingForConnections',
        `The restart of ${m.name} waits until ${names} ${members.length === 1 ? 'is' : 'are'} connected to the other members.`,
      );
    case 'eviction':
      return wait('WaitingForBudget', `The restart of ${m.name} waits: Kubernetes is evicting ${names}.`);
    // An only voter gets here with `onlyMember: Restart`, or during a downgrade, when no replacement can join.
    case 'onlyVoter':
    case undefined:
      return undefined;
  }
}

/** Resizes the member in place or restarts it, once its node and the PodDisruptionBudget allow it. */
const resizeOrRestart = (o: Observed, m: ObservedMember, behind: readonly ObservedMember[]): RuleVerdict | undefined =>
  isResizable(o, m)
    ? (waitForBudget(o, m) ?? startDisruptiveResize(o, m, behind))
    : (waitForUncordon(o, m) ?? waitForProxiesOrBudget(o, m) ?? restartNow(o, m, behind));

/**
 * The budget counts the previous member a moment after its Pod has become Ready. That delays nothing while the next
 * member waits for proxies, so the status goes on naming that wait.
 */
function waitForProxiesOrBudget(o: Observed, m: ObservedMember): RuleVerdict | undefined {
  const budgetWait = waitForBudget(o, m);
  return budgetWait && (waitForProxies(o, [m], 'restart') ?? budgetWait);
}

/** The act that restarts the next member of a rollout, after all gates have passed. */
function restartNow(o: Observed, m: ObservedMember, behind: readonly ObservedMember[]): RuleVerdict | undefined {
  const nth = `${String(voterCount(o) - behind.length + 1)} of ${String(voterCount(o))}`;
  const why = resizeImpossibleReason(o, [m]);
  const message = `The operator restarts ${m.name} (${nth})${why === undefined ? ` ${describeRestartPurpose(o, m)}` : `, because ${why}`}.`;
  const steps = memberUpdateSteps(o, m, endPodWithinBudget(o));
  if (steps.length === 0) return undefined;
  const dryRun = dryRunNextPod(o, m, nextVersionOf(o, m));
  const eviction = steps.flatMap((step) =>
    step.kind === 'EvictPod' ? { ...step, kind: 'DryRunEviction' as const } : [],
  );
  const withdrawal = withdrawBeforeStop(o, [m], 'restart', [...dryRun, ...eviction]);
  if (withdrawal?.kind === 'act') return withdrawal;
  // Leadership moves while proxies follow the closed gate.
  return (
    transferLeadershipBefore(o, m, 'is restarted') ??
    withdrawal ??
    waitForCanary(o) ??
    actIfAny('RestartingMember', message, [...dryRun, ...steps], withoutUndefined({ next: formatImageCheck(o, [m]) }))
  );
}

/** Holds back the second restart until the kubelet reports the canary as ready. The withdrawal can overlap with that. */
function waitForCanary(o: Observed): RuleVerdict | undefined {
  const updated = o.members.filter((m) => isVoter(m) && !isOutdated(o, m));
  if (updated.length === 0 || isSpecProven(o)) return undefined;
  return wait('RollingOut', `The next restart waits for ${formatUnreadyMembers(o, updated)}.`);
}
