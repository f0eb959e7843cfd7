// Which members get no clients, and for how long beyond the time that their start is allowed to take. This measures the
// outcome, so it holds for causes that have no name here. Pure.
// Danger avoided: a slow start, or a wait that the operator itself imposes, counts as a failure.
import { podStartTimeoutMs } from '../../../../values/platform-times.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { hasTimerLasted, timer, type Timer } from '../../observed/timers.ts';
import { awaitsAuth } from '../auth/auth.ts';
import { awaitsReplacementForClients } from '../auth/login.ts';
import { openIncidentOf } from '../degraded/incidents.ts';
import { isKeptFromClients } from '../degraded/mitigation.ts';
import { isRoutable } from '../diagnosis/clients.ts';
import { diagnose } from '../diagnosis/diagnose.ts';
import { hasProcess, loadingAllowanceMs, normalRestartMs } from '../diagnosis/server.ts';
import { awaitsDNS } from '../dns.ts';
import { hasFailedAfterBackOff } from '../failed-pods.ts';
import { hasOtherData, isStartAwaited } from '../integrity/starts.ts';
import { isHealthy, isLearner, isOnDeadNode, isVoter } from '../members.ts';
import { isReturningToService, withdrawalExpiryMs } from '../membership/withdrawal.ts';
import { isOutdated } from '../outdated.ts';
import { areSidecarsProven, failingSidecarOf } from '../sidecars.ts';
import { isStandbyCluster } from '../standby/standby.ts';

/** How long a voter gets no clients, beyond its allowed start, before it gets a changed spec out of turn. */
const correctAfterMs = 30_000;

/** How long a changed member gets no clients, beyond its allowed start, before the rollout stalls. */
const stallAfterMs = 70_000;

export const unservedTimer = (o: Observed, m: ObservedMember): Timer => timer('unserved', m, o.membership.known);

/**
 * Whether the kubelet has started or refused the member's container, and the member serves no clients although nothing
 * excuses that. A learner is to get none, so it counts while it makes no progress.
 */
export function isUnserved(o: Observed, m: ObservedMember): boolean {
  const { server, clients, replacement } = diagnose(o, m);
  if (['absent', 'terminating', 'waiting'].includes(server.state)) return false;
  const fails = isLearner(m)
    ? replacement.state === 'stuck' || ('by' in replacement && replacement.by === 'spec')
    : // A sidecar in a crash loop is ready for a moment at each start.
      !isRoutable(clients) || failingSidecarOf(o, m) !== undefined || failsItsClients(o, m);
  return fails && !isExcused(o, m);
}

/** Like `isUnserved`, but also before the kubelet has started the container. */
export const isUnservedOrPending = (o: Observed, m: ObservedMember): boolean =>
  diagnose(o, m).server.state === 'waiting' ? !isExcused(o, m) : isUnserved(o, m);

/** A Pod stays Ready while its etcd is too slow to serve, as after a resize. Without a quorum, each member fails. */
const failsItsClients = (o: Observed, m: ObservedMember): boolean =>
  isVoter(m) && o.membership.known && ['unhealthy', 'slow'].includes(diagnose(o, m).health.state);

/** Whether another rule is responsible for the member, or no spec can be why it gets no clients. */
function isExcused(o: Observed, m: ObservedMember): boolean {
  const { server, health } = diagnose(o, m);
  if (isStandbyCluster(o) || isOnDeadNode(o, m) || awaitsDNS(o, server) || hasOtherData(m)) return true;
  if (health.state === 'defragmenting' || isWithdrawnAsDegraded(o, m)) return true;
  return isHealthy(m) && isGateClosedOnPurpose(o, m);
}

const isGateClosedOnPurpose = (o: Observed, m: ObservedMember): boolean =>
  isStartAwaited(o, m) || awaitsAuth(o) || awaitsReplacementForClients(o, m) || isWithdrawnForChange(o, m);

/** The gate of a new Pod has never been open. Only a slow disk is known to be none of its spec's doing. */
const isWithdrawnAsDegraded = (o: Observed, m: ObservedMember): boolean =>
  (m.pod?.degradedSince !== undefined || openIncidentOf(o, m)?.cause === 'SlowDisk') && isKeptFromClients(o, m);

function isWithdrawnForChange(o: Observed, m: ObservedMember): boolean {
  const { stoppingSince = 0, withdrawnAt } = m.pod ?? {};
  const isAboutToStop = isOutdated(o, m) && Math.abs(o.now - stoppingSince) < withdrawalExpiryMs(o);
  return isAboutToStop || (withdrawnAt !== undefined && isReturningToService(o, m));
}

/** Whether the member is healthy, and nothing in its Pod keeps clients away. The kubelet can be a second late. */
export function hasComeToServe(o: Observed, m: ObservedMember): boolean {
  if (!isHealthy(m) || !areSidecarsProven(o, m) || diagnose(o, m).server.passesProbes !== true) return false;
  return (m.pod?.inQuorum === true && m.pod.closedForeignGate === undefined) || isWithdrawnAsDegraded(o, m);
}

/** How long after the start of its container a member is allowed to get no clients. */
const allowedStartMs = (o: Observed, m: ObservedMember): number =>
  loadingAllowanceMs(o) + (awaitsPlatform(o, m) ? podStartTimeoutMs : normalRestartMs);

/** Whether etcd works, and the Pod waits for a load balancer, the kubelet, or the image of a sidecar. */
function awaitsPlatform(o: Observed, m: ObservedMember): boolean {
  const { clients } = diagnose(o, m);
  if (!isHealthy(m) || clients.state !== 'heldBack' || failingSidecarOf(o, m) !== undefined) return false;
  const isPulling = m.pod?.sidecars?.some(({ runningSince }) => runningSince === undefined) === true;
  return isPulling || clients.by === 'foreignGate' || clients.by === 'unknown';
}

/** Whether the member has not come to serve in the time that a start with a working spec takes at most. */
export function isStartOverdue(o: Observed, m: ObservedMember): boolean {
  const { server } = diagnose(o, m);
  if (hasFailedAfterBackOff(m)) return !isExcused(o, m);
  if (server.state === 'waiting') return server.isOverdue && !isExcused(o, m);
  const allowedMs = allowedStartMs(o, m);
  const limitMs = allowedMs >= podStartTimeoutMs ? allowedMs : allowedMs + stallAfterMs;
  return isUnserved(o, m) && hasTimerLasted(o, unservedTimer(o, m), limitMs);
}

/** Whether the member has served no clients for 30 s beyond its allowed start, and its Pod differs from the spec. */
export function needsCorrection(o: Observed, m: ObservedMember): boolean {
  if (m.pod?.deleting !== false || !isOutdated(o, m) || isExcused(o, m)) return false;
  return hasBeenUnhealthy(o, m) || (!isRoutable(diagnose(o, m).clients) && hasFailedBeyondStart(o, m));
}

/** Whether the clients of the member get errors, or it has no process whose start could be disturbed. */
function hasBeenUnhealthy(o: Observed, m: ObservedMember): boolean {
  const { server, health, replacement } = diagnose(o, m);
  if (health.state === 'unhealthy') return hasTimerLasted(o, timer('unwell', m), correctAfterMs);
  return replacement.state === 'down' && replacement.forMs >= correctAfterMs && !hasProcess(server);
}

/** Whether the member has served no clients for 30 s, and for as long beyond its allowed start. */
export function hasFailedBeyondStart(o: Observed, m: ObservedMember): boolean {
  const { crash, uptimeMs = Infinity } = diagnose(o, m).server;
  const isStarting = crash?.isLooping !== true && uptimeMs < allowedStartMs(o, m) + correctAfterMs;
  return !isStarting && isUnserved(o, m) && hasTimerLasted(o, unservedTimer(o, m), correctAfterMs);
}
