// Voters whose etcd is healthy, but to which the client Service sends no clients. Only the outcome and its duration
// count, so this also covers a cause that the diagnosis has no name for. Pure.
// Danger avoided: the status calls a cluster healthy that no client can reach.
import { podStartTimeoutMs, readinessUpdateTimeoutMs } from '../../../../values/platform-times.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { hasTimerLasted, timer } from '../../observed/timers.ts';
import { awaitsAuth } from '../auth/auth.ts';
import { isForOperatorOnly } from '../auth/login.ts';
import { isKeptFromClients } from '../degraded/mitigation.ts';
import { isHeldByEndpoints, type Clients } from '../diagnosis/clients.ts';
import { diagnose } from '../diagnosis/diagnose.ts';
import { isComparisonOverdue, isGateHeldForComparison } from '../integrity/starts.ts';
import { healthyVoters, isHealthy, isVoter, voters } from '../members.ts';
import { failingSidecarOf } from '../sidecars.ts';
import { isStandbyCluster } from '../standby/standby.ts';
import { isPaused } from '../wanted.ts';
import { withdrawalExpiryMs } from './withdrawal.ts';

const isRouted = (o: Observed, m: ObservedMember): boolean => diagnose(o, m).clients.state === 'routed';

/** Whether the client Service has a Pod that is Ready, not terminating, and not left out of its endpoints. */
export const hasRoutedMember = (o: Observed): boolean => o.members.some((m) => isRouted(o, m));

/** The healthy voters that get clients. */
export const readyVoters = (o: Observed): readonly ObservedMember[] => healthyVoters(o).filter((m) => isRouted(o, m));

/** Whether a healthy voter gets no clients, although the operator wants it to. */
export function isUnrouted(o: Observed, m: ObservedMember): boolean {
  if (!isVoter(m) || !isHealthy(m) || isRouted(o, m) || isStandbyCluster(o)) return false;
  // A pause also stops the rules that would open the gate.
  return m.pod?.inQuorum === true || isPaused(o) || !isWithheldOnPurpose(o, m);
}

/** Other rules report these members. A withdrawal or a comparison counts only for as long as it can take. */
const isWithheldOnPurpose = (o: Observed, m: ObservedMember): boolean =>
  Math.abs(o.now - (m.pod?.stoppingSince ?? m.pod?.withdrawnAt ?? 0)) < withdrawalExpiryMs(o) ||
  m.latch.data === 'Differs' ||
  isWithheldForAuth(o, m) ||
  (isGateHeldForComparison(o, m) && !isComparisonOverdue(o, m)) ||
  isKeptFromClients(o, m);

const isWithheldForAuth = (o: Observed, m: ObservedMember): boolean => awaitsAuth(o) || isForOperatorOnly(o, m);

/**
 * `waiting`: the cluster is not Ready. `lasting`: it is also Degraded. `overdue`: it is also Stalled. Undefined for a
 * member that gets clients, and during the seconds that Kubernetes needs after an ordinary restart.
 */
export function unreadinessOf(o: Observed, m: ObservedMember): 'waiting' | 'lasting' | 'overdue' | undefined {
  if (hasFailingSidecarOfSpec(o, m)) return 'overdue';
  if (!isUnrouted(o, m)) return undefined;
  const hasLasted = (ms: number) => hasTimerLasted(o, timer('unrouted', m), ms);
  if (hasLasted(failingSidecarOf(o, m) === undefined ? podStartTimeoutMs : lastingMs)) return 'overdue';
  if (hasLasted(lastingMs) && !awaitsPlatform(diagnose(o, m).clients)) return 'lasting';
  return isEvident(o, m) || hasLasted(readinessUpdateTimeoutMs) ? 'waiting' : undefined;
}

/** Whether the cause has a name, or no other member gets clients. With a closed gate, the rule `roles` is at work. */
function isEvident(o: Observed, m: ObservedMember): boolean {
  const { clients } = diagnose(o, m);
  return m.pod?.inQuorum === true && ('name' in clients || isHeldByEndpoints(clients) || !hasRoutedMember(o));
}

/** Longer than probes and connections need after a start, also on a busy node. */
const lastingMs = 30_000;

/** The spec is the cause then, so no time has to pass. */
export function hasFailingSidecarOfSpec(o: Observed, m: ObservedMember): boolean {
  const sidecar = failingSidecarOf(o, m);
  return sidecar !== undefined && sidecar.injected !== true;
}

/** A load balancer, the pull of a sidecar's image and the end of a Pod can take minutes when nothing is wrong. */
function awaitsPlatform(clients: Clients): boolean {
  if (clients.state === 'routed') return false;
  return clients.by === 'sidecar'
    ? clients.runningSince === undefined
    : ['foreignGate', 'deletion'].includes(clients.by);
}

export const hasUnreadyVoter = (o: Observed): boolean => voters(o).some((m) => unreadinessOf(o, m) !== undefined);

/** The voters whose unreadiness makes the cluster Degraded. */
export const lastinglyUnreadyVoters = (o: Observed): readonly ObservedMember[] =>
  voters(o).filter((m) => ['lasting', 'overdue'].includes(unreadinessOf(o, m) ?? ''));
