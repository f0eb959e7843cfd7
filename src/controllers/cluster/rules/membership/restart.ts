// Which member restarts next, and why it waits: the PodDisruptionBudget, a cordoned node, a maintenance window, or a
// wrong image. Pure.
import { isMinorAbove } from '../../../../etcd/upgrade-path.ts';
import { rfc3339 } from '../../../../values/time.ts';
import { diagnose } from '../../assess/diagnosis/diagnose.ts';
import { reachableAnswerOf, isOnCordonedNode, isVoter, leaderOf } from '../../assess/members.ts';
import { isOutdated, needsNewPod, podDifferenceOf } from '../../assess/outdated.ts';
import { canEndAlarm } from '../../assess/rollout/outage.ts';
import { isResizable } from '../../assess/rollout/resize.ts';
import { formatRestartRequester } from '../../assess/rollout/restart.ts';
import { needsCorrection } from '../../assess/serving.ts';
import { awaitsNewPod } from '../../assess/storage/volumes.ts';
import { versionWithoutQuorum } from '../../assess/versions/rollback.ts';
import { nextVersionOf } from '../../assess/versions/upgrade-path.ts';
import { windowClosedNow, type WindowInputs } from '../../assess/wanted.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { latchStep } from '../../steps/claim.ts';
import { stepsToUpdate, type EndPod } from '../../steps/member.ts';
import { deletePod, evictPod } from '../../steps/pod.ts';
import type { Step } from '../../steps/step.ts';
import { restoreImageAdvice } from '../outages/edited-image.ts';
import { stalled, wait, waitUntil, type Held, type RuleVerdict } from '../shared/rule.ts';
import { versionAllowedNow } from '../versions/version-gate.ts';

/** The outdated voter that a rollout updates next. The leader is last. */
export function nextToUpdate(o: Observed): ObservedMember | undefined {
  const leader = leaderOf(o);
  // First a member whose restart can end an alarm: no other one can restart outside of a maintenance window.
  // Then a member that the budget has counted: for two minutes, Kubernetes allows no other one.
  // Then a member whose file system grows with its new Pod: the next volume waits for that.
  // Resizes are last: the kubelet can still apply a lower limit that the operator has given up.
  const turnOf = (each: ObservedMember) =>
    16 * Number(isResizable(o, each)) +
    Number(each === leader) -
    12 * Number(canEndAlarm(o, each, 'restart')) -
    4 * Number(isOnlyDisruptedPod(o, each)) -
    2 * Number(awaitsNewPod(each)) +
    4 * Number(isRestartBlockedByCordon(o, each));
  // Among equals, a withdrawn member keeps its turn when leadership moves: the wait for proxies would begin again.
  return o.members
    .filter((m) => isVoter(m) && isOutdated(o, m))
    .sort((a, b) => turnOf(a) - turnOf(b) || Number(isWithheldForStop(o, b)) - Number(isWithheldForStop(o, a)))[0];
}

function isWithheldForStop(o: Observed, m: ObservedMember): boolean {
  const { service } = diagnose(o, m);
  return service.state === 'withheld' && service.by === 'stop';
}

/**
 * The end of the status sentence on why a member restarts: for a new spec or etcd version, on request, or to
 * defragment.
 */
export function describeRestartPurpose(o: Observed, m: ObservedMember): string {
  const reason = podDifferenceOf(o, m)?.reason;
  if (reason === 'version') return `with etcd ${nextVersionOf(o, m) ?? ''}`;
  if (reason === 'request') return `as ${formatRestartRequester(o)}`;
  return reason === 'defragmentation' ? 'to defragment its database' : 'with the new spec';
}

// A member that fails gets the spec out of turn, also without a quorum.

export const versionOfCorrection = (o: Observed, m: ObservedMember): string | undefined =>
  versionWithoutQuorum(o, m) ?? versionAllowedNow(o, m);

export const correctionSteps = (o: Observed, m: ObservedMember, version: string, end: EndPod): Step[] => [
  ...latchRollback(o, m, version),
  ...stepsToUpdate(o, m, version, end),
];

/** The step that records a rollback to an older minor, so that it can be undone. */
function latchRollback(o: Observed, m: ObservedMember, version: string): Step[] {
  const { version: own = version, rolledBackFrom } = m.latch;
  const isNew = !o.membership.known && isMinorAbove(own, version) && rolledBackFrom !== own;
  return isNew ? latchStep(m, { rolledBackFrom: own }) : [];
}

// Whether the PodDisruptionBudget allows the restart of a member that works, and how its Pod ends.
//
// The API server allows no eviction while another Pod is not Ready, also if etcd serves there again. The operator knows
// that from etcd, so it does not wait for the kubelet. First it counts the disruption in the budget, as the API server
// does. From then on, no other tool can evict a Pod. At its next observation it deletes the Pod, if all other members
// still serve.

/**
 * Waits while the PodDisruptionBudget forbids the restart: another tool can be evicting a Pod right now. An eviction
 * would be refused, with a less helpful message.
 */
export function waitForBudget(o: Observed, m: ObservedMember): RuleVerdict | undefined {
  if (!isBudgetCurrent(o))
    return wait(
      'WaitingForBudget',
      `The restart of ${m.name} waits until Kubernetes has applied the changed PodDisruptionBudget.`,
    );
  if (!isBudgetExhausted(o) || isDeletable(o, m) || isBudgetExhaustedByUnreadyPod(o, m)) return undefined;
  return wait(
    'WaitingForBudget',
    `The restart of ${m.name} waits: the PodDisruptionBudget allows no eviction now. Another Pod is being evicted, or is not Ready yet.`,
  );
}

const isBudgetExhausted = ({ budget }: Observed): boolean => budget?.status?.disruptionsAllowed === 0;

/** The Pods that the PodDisruptionBudget counts as about to end. */
const disruptedPodNames = ({ budget }: Observed): readonly string[] => Object.keys(budget?.status?.disruptedPods ?? {});

const isOnlyDisruptedPod = (o: Observed, m: ObservedMember): boolean => disruptedPodNames(o).join() === m.name;

/**
 * Whether no other tool can evict a Pod while this one is deleted. Also if Pods that are not Ready keep the budget below its
 * minimum: it would never allow the restart that repairs them.
 */
function isDeletable(o: Observed, m: ObservedMember): boolean {
  const { currentHealthy = 0, desiredHealthy = 0 } = o.budget?.status ?? {};
  const isBelowMinimum = currentHealthy < desiredHealthy && disruptedPodNames(o).length === 0;
  return isOnlyDisruptedPod(o, m) || (isBelowMinimum && needsCorrection(o, m));
}

/**
 * Whether only an unready Pod exhausts the budget: no eviction is under way, and clients still reach another member.
 */
function isBudgetExhaustedByUnreadyPod(o: Observed, m: ObservedMember): boolean {
  const voters = o.members.filter(isVoter);
  const ready = voters.filter(({ pod }) => pod?.ready === true);
  const healthy = o.budget?.status?.currentHealthy ?? 0;
  const isAlone = ready.every((other) => other === m);
  return disruptedPodNames(o).length === 0 && ready.length < voters.length && healthy >= ready.length && !isAlone;
}

/**
 * Whether the API server accepts an eviction of the member, and no second one beyond the budget. It does not count that
 * of a Pod that is not Ready, so the budget must have stopped counting that Pod as healthy.
 */
function isEvictable(o: Observed, m: ObservedMember): boolean {
  if (m.pod?.ready === true) return !isBudgetExhausted(o);
  const { currentHealthy = 0, desiredHealthy = 0 } = o.budget?.status ?? {};
  return currentHealthy >= desiredHealthy && currentHealthy <= o.members.filter(({ pod }) => pod?.ready).length;
}

/**
 * Evicts the Pod. If that is not possible, first counts the disruption in the budget, and deletes the Pod at the next
 * observation.
 */
export const endPodWithinBudget =
  (o: Observed): EndPod =>
  (m) => {
    if (isEvictable(o, m)) return evictPod(m);
    if (isDeletable(o, m)) return deletePod(m);
    const { metadata: { resourceVersion = '' } = {}, status: { currentHealthy = 1 } = {} } = o.budget ?? {};
    return [
      { kind: 'CountDisruption', member: m.name, resourceVersion, healthy: currentHealthy - 1, at: rfc3339(o.now) },
    ];
  };

// Restarts wait for cordoned nodes. A new Pod of the member gets no node if its volume belongs to this one.

/** Whether the member needs a new Pod while its node is cordoned. */
function isRestartBlockedByCordon(o: Observed, m: ObservedMember): boolean {
  const version = versionAllowedNow(o, m);
  return version !== undefined && isOnCordonedNode(o, m) && needsNewPod(o, m, version);
}

export function waitForUncordon(o: Observed, m: ObservedMember): Held | undefined {
  if (!isRestartBlockedByCordon(o, m)) return undefined;
  const node = m.pod?.node ?? '';
  return stalled('WaitingForNode', `${m.name} does not restart, because its node ${node} is cordoned.`, {
    next: 'The member restarts when its node accepts Pods again, or when a drain moves the member.',
    action: `After the maintenance of the node, run \`kubectl uncordon ${node}\`.`,
  });
}

// Whether changes wait for a window of `spec.maintenance`. Repairs never ask.

/**
 * Waits for the next maintenance window; undefined while changes are allowed. `message`: what waits. `meanwhile`:
 * another sentence about the time until the window opens.
 */
export function waitForMaintenanceWindow(o: WindowInputs, message: string, meanwhile = ''): RuleVerdict | undefined {
  const closed = windowClosedNow(o);
  if (closed === undefined) return undefined;
  const { until } = closed;
  if (until === undefined)
    return wait('WaitingForWindow', message, {
      next: `No maintenance window ever opens.${meanwhile}`,
      action: 'Change the schedule in `spec.maintenance.windows`, or remove that field.',
    });
  const next = `The next maintenance window opens at ${rfc3339(until)}.${meanwhile}`;
  return waitUntil(until, wait('WaitingForWindow', message, { next }));
}

// Members whose image contains another version of etcd than the operator chose.

/**
 * Says so if the member runs another etcd version than intended. The tag of an image can name another version than the
 * image contains, or somebody changed the image in the Pod.
 */
export function describeVersionMismatch(o: Observed, m: ObservedMember): string | undefined {
  const running = reachableAnswerOf(m)?.version;
  const { version } = m.latch;
  if (isOutdated(o, m) || m.pod?.changing === true || running === undefined || version === undefined) return undefined;
  return running === version ? undefined : `it runs etcd ${running} instead of ${version}`;
}

/**
 * Tells a mislabelled image from one that somebody changed in the Pod. `wrong`: members that run a wrong version. Their
 * data still has the version that the operator chose: otherwise `storedVersionProblem` holds back the rollout.
 */
export function diagnoseWrongImage(o: Observed, wrong: readonly ObservedMember[]): { why: string; action: string } {
  const changed = wrong.find(({ pod }) => pod?.imageReplaced === true);
  return changed === undefined
    ? {
        why: 'An image contains another etcd version than its tag.',
        action: 'Set `spec.image` to an image with the right version.',
      }
    : {
        why: 'A person or another tool has changed the image of a Pod.',
        action: restoreImageAdvice(o, changed),
      };
}

/** Whether Kubernetes has observed the latest generation of the PodDisruptionBudget. */
const isBudgetCurrent = ({ budget }: Observed): boolean =>
  (budget?.status?.observedGeneration ?? 0) >= (budget?.metadata?.generation ?? 0);
