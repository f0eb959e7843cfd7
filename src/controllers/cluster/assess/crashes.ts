// Whether a member's etcd crashes, and why. In a crash loop each process runs for a while, so the state `running`
// proves nothing. Nor does the last exit, which the kubelet keeps for as long as the Pod lives. Pure.
import type { ContainerEnd } from '../observed/container.ts';
import type { ObservedMember } from '../observed/member.ts';
import type { Observed } from '../observed/observed.ts';
import { awaitsLeader, isHealthy, isOnDeadNode } from './members.ts';

/** What the container runtime reports for a process that ended with its node. */
const rebootExitCode = 255;

/** The last exit of etcd in the member's Pod if it was a crash, however long ago. */
export function lastCrashOf({ pod }: ObservedMember): ContainerEnd | undefined {
  const end = pod?.deleting === false ? pod.container.end : undefined;
  return [0, rebootExitCode].includes(end?.code ?? 0) ? undefined : end;
}

/** Whether the current process has finished its start, as the kubelet or the operator sees it. */
export function isPastStartup(m: ObservedMember): boolean {
  if (m.pod?.container.state !== 'running') return false;
  return m.pod.containersReady || m.pod.failsReadiness === true || m.answer.reachable || awaitsLeader(m);
}

/** The last crash, until etcd has started again. Afterwards it explains no problem of the member. */
export const unresolvedCrashOf = (m: ObservedMember): ContainerEnd | undefined =>
  isPastStartup(m) ? undefined : lastCrashOf(m);

/** Whether a restarted process has crashed. Not on lost or different data: other rules need that Pod as evidence. */
export function hasCrashedAfterRestart(m: ObservedMember): boolean {
  const crash = lastCrashOf(m);
  if (crash === undefined || crash.cause === 'EmptyDisk' || crash.cause === 'DataDiffers') return false;
  const { restarts = 0, state } = { ...m.pod?.container };
  return restarts >= (state === 'running' ? 2 : 1);
}

/** A process that has finished its start and has run for so long has left its crash loop. */
const stableAfterMs = 60_000;

/** How long a start can take after a first OOM kill. Near its limit, etcd can thrash for minutes before the next. */
const startAfterOOMKillMs = 30_000;

/** Whether the member is in a crash loop, whether or not a process runs at this moment. */
export function isCrashLooping(o: Observed, m: ObservedMember): boolean {
  if (isHealthy(m) || isOnDeadNode(o, m)) return false;
  if (!isPastStartup(m)) return hasCrashedAfterRestart(m) || isStuckAfterOOMKill(o, m);
  return hasCrashedAfterRestart(m) && o.now - (m.pod?.resources?.startedAt ?? 0) < stableAfterMs;
}

/** Whether the last exit was an OOM kill, and longer ago than a start takes. */
function isStuckAfterOOMKill({ now }: Observed, m: ObservedMember): boolean {
  const { cause, at = now } = lastCrashOf(m) ?? {};
  return cause === 'OutOfMemory' && now - at >= startAfterOOMKillMs;
}

/** Whether the member is in a crash loop, and has no process that has finished its start. A new Pod costs nothing. */
export const isDownInCrashLoop = (o: Observed, m: ObservedMember): boolean => !isPastStartup(m) && isCrashLooping(o, m);
