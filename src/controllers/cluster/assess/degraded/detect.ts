// Finds the one voter that runs, but serves much worse than its peers. Pure.
// Danger avoided: a false alarm. So what leads to a mitigation rests on etcd's own metrics, and never on silence.
import { slowFsyncMs } from '../../../../etcd/wal.ts';
import { memoizeByObject } from '../../../../values/memo.ts';
import type { Latency, Sample, Symptom } from '../../observed/degraded.ts';
import type { ObservedMember } from '../../observed/member.ts';
import type { Observed } from '../../observed/observed.ts';
import { hasTimerLasted, timer } from '../../observed/timers.ts';
import { basicDiagnosisOf } from '../diagnosis/basic.ts';
import { normalRestartMs, loadingAllowanceMs } from '../diagnosis/server.ts';
import { reachableLeaderOf } from '../members.ts';
import { hashDeadlineMs } from '../integrity/starts.ts';
import {
  hasServed,
  meanFsyncMs,
  raftMetricsIn,
  sampledVoters,
  sampleOf,
  samplesOf,
  samplesOfLast,
  windowsOf,
  type SampleWindow,
} from './samples.ts';

/** A degraded member. */
interface Finding extends Symptom {
  readonly member: ObservedMember;
}

/** A member stands out if it takes so many times as long as the median of the others. */
const outlierFactor = 5;
/** How long reads must fail. The first failure takes another 3 s, its timeout. */
const failingMs = 6_000;
/** Or most reads of this time must fail, and at least so many. */
const mostlyFailing = { withinMs: 30_000, least: 3 };
/** A mean fsync from this on explains failing reads. */
const stuckFsyncMs = 500;
/** So many windows in a row must show a slow disk. */
const slowWindows = 3;
/** Answers are slow if this share of them, in this time, is so late. */
const slowAnswers = { share: 0.3, withinMs: 45_000, lateMs: 150 };

/**
 * The degraded member. A symptom that several members have counts for none. A slow leader comes first, because it
 * makes good followers fail.
 */
export const findDegradedMember = memoizeByObject((o: Observed): Finding | undefined => {
  if (o.earlier?.samples === undefined || sampledVoters(o).length < 3) return undefined;
  const judged = sampledVoters(o).filter((m) => !isTooYoungToJudge(o, m) && !isBusy(o, m));
  const onlyOneWith = (symptomOf: (o: Observed, m: ObservedMember) => Symptom | undefined): Finding | undefined => {
    const found = judged.flatMap((member) => {
      const symptom = symptomOf(o, member);
      return symptom === undefined ? [] : [{ ...symptom, member }];
    });
    return found.length === 1 ? found[0] : undefined;
  };
  const slow = onlyOneWith(slowDiskOf);
  if (slow !== undefined && slow.member === reachableLeaderOf(o)) return slow;
  return onlyOneWith(failureOf) ?? slow ?? onlyOneWith(slowAnswersOf);
});

/** Whether the process possibly still loads its database, connects or catches up. */
function isTooYoungToJudge(o: Observed, m: ObservedMember): boolean {
  const { startupWork, uptimeMs = Infinity } = basicDiagnosisOf(o, m).server;
  return startupWork === 'loading' || uptimeMs < (hasServed(m) ? normalRestartMs : 60_000 + loadingAllowanceMs(o));
}

/** Whether the member defragments or receives a snapshot, or has just done so. */
const isBusy = (o: Observed, m: ObservedMember): boolean =>
  basicDiagnosisOf(o, m).health.state === 'defragmenting' ||
  samplesOfLast(o, failingMs).some((sample) => raftMetricsIn(sample, m)?.isBusy === true);

/** The upper median of a figure of the other voters. Undefined unless at least two have it. */
function medianOfOthers(o: Observed, m: ObservedMember, figureOf: (other: ObservedMember) => number | undefined) {
  const figures = sampledVoters(o).flatMap((other) => (other === m ? [] : (figureOf(other) ?? [])));
  return figures.length < 2 ? undefined : figures.toSorted((a, b) => a - b)[Math.floor(figures.length / 2)];
}

/** The figures, if the member's mean fsync in the window is slow, and stands out. */
function describeSlowFsync(
  o: Observed,
  m: ObservedMember,
  window: SampleWindow,
  { aboveMs = slowFsyncMs, least }: { readonly aboveMs?: number; readonly least?: number } = {},
): string | undefined {
  const own = meanFsyncMs(window, m, least) ?? 0;
  const others = medianOfOthers(o, m, (other) => meanFsyncMs(window, other, least)) ?? Infinity;
  if (own <= aboveMs || own < outlierFactor * others) return undefined;
  return `fsync ${String(Math.round(own))} ms, the others ${String(Math.max(1, Math.round(others)))} ms`;
}

/**
 * Whether a disk that was found slow still is, against the best of the others. That needs less proof than a new
 * finding: a second member that stalls or is down must not look like a recovery.
 */
export function isDiskStillSlow(o: Observed, m: ObservedMember): boolean {
  const [window] = windowsOf(o);
  if (window === undefined) return false;
  const own = meanFsyncMs(window, m, 1) ?? 0;
  const others = sampledVoters(o).flatMap((other) => (other === m ? [] : (meanFsyncMs(window, other, 1) ?? [])));
  return own > slowFsyncMs && (others.length === 0 || own >= outlierFactor * Math.min(...others));
}

/** Not while the member sends a snapshot: that reads its whole database, and ends by itself. */
function slowDiskOf(o: Observed, m: ObservedMember): Symptom | undefined {
  const slow = windowsOf(o)
    .slice(0, slowWindows)
    .filter(({ to }) => raftMetricsIn(to, m)?.isSendingSnapshot !== true && raftMetricsIn(to, m)?.isBusy !== true)
    .flatMap((window) => describeSlowFsync(o, m, window) ?? []);
  const [evidence] = slow;
  return evidence !== undefined && slow.length === slowWindows ? { cause: 'SlowDisk', evidence } : undefined;
}

/** Whether the member fails the reads that a quorum answers under one leader. A very slow disk passes some of them. */
function failsReadsAlone(o: Observed, m: ObservedMember): boolean {
  const [{ leader }] = samplesOf(o);
  const fails = (sample: Sample) => sample.leader === leader && sampleOf(sample, m)?.isHealthy === false;
  const recent = samplesOf(o).filter(({ at }) => o.now - at < mostlyFailing.withinMs);
  const failures = recent.filter(fails).length;
  return samplesOfLast(o, failingMs).every(fails) || (failures >= mostlyFailing.least && failures > recent.length / 2);
}

/** Why the member fails reads. Undefined if its metrics show no fault. */
function failureOf(o: Observed, m: ObservedMember): Symptom | undefined {
  const [to] = samplesOf(o);
  const samples = samplesOfLast(o, failingMs);
  const from = samples.at(-1);
  if (from === undefined || to.leader === undefined || !failsReadsAlone(o, m)) return undefined;
  if (samples.every((sample) => raftMetricsIn(sample, m)?.hasLeader === false)) {
    const leader = o.members.find(({ listed }) => listed?.id === to.leader)?.name ?? to.leader;
    return { cause: 'Partitioned', evidence: `no connection to ${leader}` };
  }
  const window = { from, to };
  const evidence = describeSlowFsync(o, m, window, { aboveMs: stuckFsyncMs, least: 1 }) ?? describeStall(o, m, window);
  return evidence === undefined ? undefined : { cause: 'Stuck', evidence };
}

/**
 * The figures, if the member makes no progress on entries that the others had committed before. A hash or a large
 * delete also stops it from applying entries, but not from logging them.
 */
function describeStall(o: Observed, m: ObservedMember, { from, to }: SampleWindow): string | undefined {
  const before = raftMetricsIn(from, m);
  const after = raftMetricsIn(to, m);
  const committed = medianOfOthers(o, m, (other) => raftMetricsIn(from, other)?.committed);
  if (before === undefined || after === undefined || committed === undefined) return undefined;
  const figures = (own: number) => `at index ${String(own)}, the others are past ${String(committed)}`;
  if (after.fsyncs === before.fsyncs && after.committed === before.committed && after.committed < committed)
    return `its raft log stands ${figures(after.committed)}`;
  const isOverdue = after.applied < committed && hasTimerLasted(o, timer('unapplied', m), hashDeadlineMs(o));
  return isOverdue ? `its database stands ${figures(after.applied)}` : undefined;
}

/** The member's recent calls of one kind that were very late, the newest first. */
const lateCallsOf = (o: Observed, m: ObservedMember, call: keyof Latency) =>
  samplesOfLast(o, slowAnswers.withinMs)
    .map((sample) => ({ at: sample.at, ms: sampleOf(sample, m)?.late?.[call] ?? 0 }))
    .filter(({ ms }) => ms >= slowAnswers.lateMs);

/** The late calls must spread over half of the time: one pause, such as a hash, is no slowness. */
function isOftenLate(o: Observed, m: ObservedMember, call: keyof Latency): boolean {
  const times = lateCallsOf(o, m, call).map(({ at }) => at);
  const isSpread = Math.max(...times) - Math.min(...times) >= slowAnswers.withinMs / 2;
  return isSpread && times.length > slowAnswers.share * samplesOfLast(o, slowAnswers.withinMs).length;
}

/** Lack of CPU and packet loss show only in the time of the operator's calls. */
function slowAnswersOf(o: Observed, m: ObservedMember): Symptom | undefined {
  for (const call of ['statusMs', 'readMs'] as const) {
    const own = lateCallsOf(o, m, call).map(({ ms }) => ms);
    const others = medianOfOthers(o, m, (other) => lateCallsOf(o, other, call).length) ?? Infinity;
    if (!isOftenLate(o, m, call) || own.length < outlierFactor * others) continue;
    const share = `${String(own.length)} of ${String(samplesOfLast(o, slowAnswers.withinMs).length)}`;
    const evidence = `${share} answers up to ${String(Math.round(Math.max(...own)))} ms late, the others ${String(others)}`;
    return { cause: 'SlowAnswers', evidence };
  }
  return undefined;
}

/** The voters with a slow disk, and those with slow reads, whatever the others have. */
export function findSlowMembers(o: Observed): Readonly<Record<'disks' | 'reads', readonly ObservedMember[]>> {
  const all = o.earlier?.samples === undefined ? [] : sampledVoters(o);
  const hasSlowDisk = (m: ObservedMember) =>
    windowsOf(o).filter((window) => (meanFsyncMs(window, m) ?? 0) > slowFsyncMs).length >= slowWindows;
  return { disks: all.filter(hasSlowDisk), reads: all.filter((m) => isOftenLate(o, m, 'readMs')) };
}
