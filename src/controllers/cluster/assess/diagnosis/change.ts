// How a member takes a change: whether it is back after its restart, and whether its spec is why it does not run. Pure.
// Danger avoided: members are replaced one after another, although each new one fails on the same spec.
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { hasTimerLasted, timer, timerStartedAt } from '../../observed/timers.ts';
import { isDNSDown } from '../dns.ts';
import { isVoter, isOnDeadNode, healthyVoters, isHealthy } from '../members.ts';
import { isOutdated, membersToUpdate, hasSameSpec } from '../outdated.ts';
import { isForLackOfSpace } from './crash.ts';
import { type Server, normalRestartMs, hasProcess, hasEndedUncleanly } from './server.ts';

export interface Change {
  /**
   * Of a voter that has got its new Pod or image in a rollout, and is not healthy yet. `underWay`: no longer than a
   * restart usually takes, or its start makes progress.
   */
  readonly restart: 'none' | 'underWay' | 'overdue';
  /**
   * `cleared`: a healthy voter has the same Pod spec, or etcd has not failed in a way that a spec can cause.
   * `untested`: no healthy voter has it, and the Pod still waits. `blamed`: it is taken as the cause, so a replacement
   * would not help. `inconclusive`: the member was down before it, is outdated, or has no node. That blocks no
   * replacement.
   */
  readonly spec: 'cleared' | 'untested' | 'blamed' | 'inconclusive';
  /** No member has started with this spec for 20 s. The cause can also be a Pod that waits for Kubernetes. */
  readonly hasFailedToStart: boolean;
}

export function changeOf(o: Observed, m: ObservedMember, server: Server): Change {
  const spec = specVerdictOf(o, m, server);
  const isLate = hasTimerLasted(o, timer('unstarted', m), normalRestartMs);
  const hasFailedToStart = isLate && spec !== 'cleared';
  if (!isAwaited(o, m)) return { restart: 'none', spec, hasFailedToStart };
  return { restart: isLate && !isStartProgressing(o, m, server) ? 'overdue' : 'underWay', spec, hasFailedToStart };
}

/** The status names the last member of a rollout until it is back. */
const isAwaited = (o: Observed, m: ObservedMember): boolean =>
  isVoter(m) &&
  m.pod !== undefined &&
  !isHealthy(m) &&
  !isOutdated(o, m) &&
  (membersToUpdate(o).length > 0 || o.cluster.status?.rollout?.member === m.name);

/** Whether the Pod waits for Kubernetes and is not overdue, or its first process has just started or still loads. */
function isStartProgressing(o: Observed, m: ObservedMember, server: Server): boolean {
  if (m.pod === undefined || isOnDeadNode(o, m)) return false;
  if (server.state === 'waiting') return !server.isOverdue;
  return (
    server.startupWork === 'loading' || (!hasEndedUncleanly(m.pod) && (server.uptimeMs ?? Infinity) < normalRestartMs)
  );
}

function specVerdictOf(o: Observed, m: ObservedMember, server: Server): Change['spec'] {
  const worksElsewhere = healthyVoters(o).some((voter) => hasSameSpec(voter, m)) && !exceedsMemoryLimit(m, server);
  if (!canFailOnSpec(m, server) || worksElsewhere) return 'cleared';
  if (m.pod?.node === undefined || isOutdated(o, m) || wasDownBefore(o, m)) return 'inconclusive';
  return server.state === 'waiting' ? 'untested' : 'blamed';
}

/** That another member stays below the same limit proves nothing: one that catches up needs more, and so does a learner. */
const exceedsMemoryLimit = ({ pod }: ObservedMember, { crash }: Server): boolean =>
  crash?.cause === 'OutOfMemory' && pod?.resources?.asked?.limits?.['memory'] !== undefined;

function canFailOnSpec({ pod, claim }: ObservedMember, server: Server): boolean {
  // After a clean exit the kubelet starts etcd again, but it can wait for some minutes before that.
  if (pod === undefined || pod.container.end?.code === 0) return false;
  // A volume that could not grow keeps its Pod on the old quota, which no other member has any more.
  if (claim !== undefined && isForLackOfSpace(pod.container.end)) return false;
  return !hasProcess(server);
}

/** A member that was down this long before its Pod was created was not merely restarting. */
const longerThanRestartMs = 15_000;

function wasDownBefore(o: Observed, m: ObservedMember): boolean {
  const since = timerStartedAt(o, timer('down', m));
  return since !== undefined && (m.pod?.createdAt ?? o.now) - since >= longerThanRestartMs;
}

/** Whether etcd exits because of the new spec, for example on a flag. A new member shows that only when it joins. */
export const crashesOnSpec = (o: Observed, { server, change }: { server: Server; change: Change }): boolean =>
  change.spec === 'blamed' && (server.reported === 'exited' || server.state === 'crashing') && !isDNSDown(o);
