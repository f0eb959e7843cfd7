// The latency and the lag of each member, from the operator's last full observation. They are not in the status, where
// each change would be a write. Pure.
import { meanFsyncMs, slowFsyncMs, windowsOf } from '../controllers/cluster/assess/degraded/samples.ts';
import { lagOf } from '../controllers/cluster/assess/members.ts';
import { lateCallMs } from '../controllers/cluster/observed/degraded.ts';
import type { ObservedMember } from '../controllers/cluster/observed/member.ts';
import type { Observed } from '../controllers/cluster/observed/observed.ts';
import { rfc3339 } from '../values/time.ts';

export interface LatencyReport {
  readonly time: string;
  /** Calls without a time were quicker than this. */
  readonly thresholdMs: number;
  /** From this fsync time on, a disk counts as slow. */
  readonly slowFsyncMs: number;
  readonly members: readonly MemberLatency[];
}

interface MemberLatency {
  readonly name: string;
  /** The member answers this call alone. */
  readonly statusCall: CallResult;
  /** This call needs the leader and a quorum. Absent for a learner, and if the member answers no call. */
  readonly linearizableRead: CallResult | undefined;
  /** The mean of the last seconds. The operator reads it only while calls are late. */
  readonly fsyncMs: number | undefined;
  /** The entries of the leader's raft log that the member has not applied. */
  readonly lagEntries: number | undefined;
}

/** The operator keeps the time only if one of the two calls was late. */
export interface CallResult {
  readonly ok: boolean;
  readonly ms: number | undefined;
}

export const latencyReportOf = (o: Observed): LatencyReport => ({
  time: rfc3339(o.now),
  thresholdMs: lateCallMs,
  slowFsyncMs,
  members: o.members.filter(({ pod }) => pod !== undefined).map((m) => memberLatencyOf(o, m)),
});

function memberLatencyOf(o: Observed, m: ObservedMember): MemberLatency {
  const { name, answer } = m;
  const [window] = windowsOf(o);
  const fsyncMs = window && meanFsyncMs(window, m);
  return {
    name,
    statusCall: { ok: answer.reachable, ms: answer.latency?.statusMs },
    linearizableRead:
      answer.reachable && !answer.isLearner ? { ok: answer.linearizable, ms: answer.latency?.readMs } : undefined,
    fsyncMs: fsyncMs && Math.round(fsyncMs),
    lagEntries: lagOf(o, m),
  };
}
