// Whether a member's etcd crashes, and why. In a crash loop each process runs for a while, so a running container
// proves nothing. Nor does the last exit, which the kubelet keeps for as long as the Pod lives. Pure.
import { timeSince } from '../../../../values/time.ts';
import type { ContainerEnd, ContainerFacts } from '../../observed/container.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { awaitsLeader, isOnDeadNode, isHealthy } from '../members.ts';

/** The last exit of etcd in the member's Pod if it was a crash, however long ago. */
export interface Crash extends ContainerEnd {
  /** etcd has finished a start since, so the crash explains no present problem. */
  readonly hasStartedSince: boolean;
  /** The process had been restarted already. Not for lost or different data: other rules need that Pod as evidence. */
  readonly isRepeated: boolean;
  /** The member is in a crash loop, whether or not a process runs at this moment. */
  readonly isLooping: boolean;
}

/** A process that has finished its start and has run for so long has left its crash loop. */
const stableAfterMs = 60_000;

/** How long a start can take after a first OOM kill. Near its limit, etcd can thrash for minutes before the next. */
const startAfterOOMKillMs = 30_000;

export function crashOf(o: Observed, m: ObservedMember): Crash | undefined {
  const end = lastCrashOf(m);
  if (end === undefined || m.pod === undefined) return undefined;
  const hasStartedSince = isPastStartup(m);
  const isRepeated = isRepeatedCrash(end, m.pod.container);
  const fitsLoop = hasStartedSince
    ? isRepeated && timeSince(o.now, m.pod.resources?.startedAt ?? 0) < stableAfterMs
    : isRepeated || isOldOOMKill(o, end);
  return { ...end, hasStartedSince, isRepeated, isLooping: fitsLoop && !isHealthy(m) && !isOnDeadNode(o, m) };
}

const isRepeatedCrash = ({ cause }: ContainerEnd, { restarts = 0, state }: ContainerFacts): boolean =>
  cause !== 'EmptyDisk' && cause !== 'DataDiffers' && restarts >= (state === 'running' ? 2 : 1);

const isOldOOMKill = ({ now }: Observed, { cause, at = now }: ContainerEnd): boolean =>
  cause === 'OutOfMemory' && now - at >= startAfterOOMKillMs;

/** What the container runtime reports for a process that ended with its node. */
const rebootExitCode = 255;

function lastCrashOf({ pod }: ObservedMember): ContainerEnd | undefined {
  const end = pod?.deleting === false ? pod.container.end : undefined;
  return [0, rebootExitCode].includes(end?.code ?? 0) ? undefined : end;
}

/** Whether the current process has finished its start, as the kubelet or the operator sees it. */
export function isPastStartup(m: ObservedMember): boolean {
  if (m.pod?.container.state !== 'running') return false;
  return m.pod.containersReady || m.pod.failsReadiness === true || m.answer.reachable || awaitsLeader(m);
}

/** Whether etcd has exited for lack of space. The repair of a WAL fails too then, because it first copies the file. */
export const isForLackOfSpace = (end: ContainerEnd | undefined): boolean =>
  end?.cause === 'DiskFull' || end?.cause === 'WALRepairFailed';
