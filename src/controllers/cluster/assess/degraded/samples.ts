// The last minute of measurements of the voters, and when the operator takes them. A healthy cluster has none. Pure.
import type { RaftMetrics } from '../../../../etcd/etcd.ts';
import { quorumSize } from '../../../../etcd/quorum.ts';
import { slowFsyncMs } from '../../../../etcd/wal.ts';
import { memoizeByObject } from '../../../../values/memo.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { lateCallMs, type Latency, type MemberSample, type Sample } from '../../observed/degraded.ts';
import { hasOpenNote } from '../../observed/latch.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { isHealthy, isVoter, reachableAnswerOf, voterCount } from '../members.ts';

type SampleInputs = Pick<Observed, 'now' | 'members' | 'membership' | 'earlier'>;

/** The least time between two remembered samples. */
const sampleIntervalMs = 2_500;
/** How long a sample is remembered. */
const sampleTtlMs = 70_000;
/** How long sampling continues after a late call. */
const lateCallTtlMs = 25_000;
/** The least length of a window, and the least number of its fsyncs, for a mean. */
const minWindow = { ms: 8_000, fsyncs: 3 };

/** The voters whose etcd runs. By the label, because a slow cluster often answers no membership list. */
export const sampledVoters = ({ members, membership }: SampleInputs): readonly ObservedMember[] =>
  members.filter(
    (m) => m.pod?.container.state === 'running' && (membership.known ? isVoter(m) : m.pod.role === 'voter'),
  );

const sampleKey = ({ pod, name }: ObservedMember): string => pod?.containerID ?? name;

/** The measurements of the member's current container in this sample. */
export const sampleOf = (sample: Sample, m: ObservedMember): MemberSample | undefined => sample.members[sampleKey(m)];

/** The remembered samples and that of this observation, the newest first. */
export const samplesOf = memoizeByObject((o: SampleInputs): readonly [Sample, ...Sample[]] => [
  currentSample(o),
  ...(o.earlier?.samples ?? []).filter(({ at }) => o.now - at < sampleTtlMs),
]);

function currentSample(o: SampleInputs): Sample {
  const all = sampledVoters(o);
  const healthy = all.filter(isHealthy);
  const fastestMs = Math.min(...all.flatMap(({ answer }) => (answer.reachable ? (answer.latency?.statusMs ?? 0) : [])));
  const measure = (m: ObservedMember) =>
    withoutUndefined<MemberSample>({ isHealthy: isHealthy(m), late: latenessOf(m, fastestMs), raft: m.answer.raft });
  return withoutUndefined<Sample>({
    at: o.now,
    leader: healthy.length >= quorumSize(voterCount(o)) ? healthy.map(reachableAnswerOf)[0]?.leader : undefined,
    members: Object.fromEntries(all.map((m) => [sampleKey(m), measure(m)])),
  });
}

/** A delay that all calls have is that of the operator's own network. A member that gets no clients yet is not late. */
function latenessOf(m: ObservedMember, fastestMs: number): Latency | undefined {
  const { latency, reachable, slow } = m.answer;
  if (latency === undefined || !(reachable || slow === true) || !hasServed(m)) return undefined;
  const late = { statusMs: Math.max(0, latency.statusMs - fastestMs), readMs: Math.max(0, latency.readMs - fastestMs) };
  return Math.max(late.statusMs, late.readMs) >= lateCallMs ? late : undefined;
}

/** Whether the member's gate is open, or the operator has found this container degraded. */
export const hasServed = ({ pod, latch }: ObservedMember): boolean =>
  pod?.inQuorum === true || (latch.degraded?.since ?? 0) > (pod?.resources?.startedAt ?? Infinity);

/** The samples back to the first one that is at least `ms` old, the newest first. Empty if none is so old. */
export const samplesOfLast = (o: Observed, ms: number): readonly Sample[] =>
  samplesOf(o).slice(0, samplesOf(o).findIndex(({ at }) => o.now - at >= ms) + 1);

export interface SampleWindow {
  readonly from: Sample;
  readonly to: Sample;
}

/** The samples as consecutive windows, the newest first. */
export function windowsOf(o: SampleInputs): readonly SampleWindow[] {
  const [newest, ...older] = samplesOf(o);
  const windows: SampleWindow[] = [];
  for (const from of older) {
    const to = windows.at(-1)?.from ?? newest;
    if (to.at - from.at >= minWindow.ms) windows.push({ from, to });
  }
  return windows;
}

export const raftMetricsIn = (sample: Sample, m: ObservedMember): RaftMetrics | undefined => sampleOf(sample, m)?.raft;

/** The mean duration of the member's WAL fsyncs. Undefined if the window has too few of them. */
export function meanFsyncMs(
  { from, to }: SampleWindow,
  m: ObservedMember,
  least = minWindow.fsyncs,
): number | undefined {
  const before = raftMetricsIn(from, m);
  const after = raftMetricsIn(to, m);
  if (before === undefined || after === undefined || after.fsyncs - before.fsyncs < least) return undefined;
  return (1000 * (after.fsyncSeconds - before.fsyncSeconds)) / (after.fsyncs - before.fsyncs);
}

const recentLateSamples = (o: SampleInputs): number =>
  samplesOf(o).filter(
    ({ at, members }) => o.now - at < lateCallTtlMs && Object.values(members).some(({ late }) => late !== undefined),
  ).length;

/** Whether to read the metrics of the voters: after two late observations, a slow fsync, or during an incident. */
export function needsRaftMetrics(o: SampleInputs): boolean {
  if (sampledVoters(o).some(({ latch }) => hasOpenNote(latch))) return true;
  const [to, from] = o.earlier?.samples ?? [];
  const isSlow = (m: ObservedMember) => to && from && (meanFsyncMs({ from, to }, m, 1) ?? 0) > slowFsyncMs;
  return recentLateSamples(o) >= 2 || o.members.some(isSlow);
}

/** The samples to remember for the next observation. Undefined once nothing is suspicious. */
export function samplesToKeep(o: Observed): readonly Sample[] | undefined {
  const isFailing = sampledVoters(o).some((m) => !isHealthy(m) && m.answer.raft !== undefined);
  if (!isFailing && recentLateSamples(o) === 0 && !needsRaftMetrics(o)) return undefined;
  const [, ...older] = samplesOf(o);
  return o.now - (older[0]?.at ?? 0) >= sampleIntervalMs ? samplesOf(o) : older;
}
