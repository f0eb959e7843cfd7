// Questions about the EtcdSnapshots of a schedule. Pure.
import { hasCorruptAlarm } from '../../agent/protocol/snapshot-match.ts';
import { snapshotTakenAt } from '../../crd/helpers/snapshot-facts.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { stallOf } from '../../crd/health.ts';
import { natureOf } from '../../crd/reasons.ts';
import { isMarkedAsMisdated, isDataMissing, labels, isHistoryBase } from '../../crd/labels.ts';
import { isMarkedForRediscovery, needsRediscovery } from '../../crd/helpers/origin.ts';
import { expiredSnapshotNames, type RetentionCandidate } from '../../values/retention.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { earlierTime } from '../../values/time.ts';
import { isMisdated } from '../shared/bases.ts';
import { neededBases } from './bases.ts';
import { hasLostClaim } from './claims.ts';
import type { ObservedSchedule } from './observed.ts';
import { buildScheduledSnapshot } from './snapshot-of.ts';

const isComplete = ({ status }: EtcdSnapshot): boolean => status?.result === 'Succeeded';
const isFailed = ({ status }: EtcdSnapshot): boolean => status?.result === 'Failed';
const isVerified = ({ status }: EtcdSnapshot): boolean => (status?.verified ?? 'None') !== 'None';

const newestFirst = (snapshots: readonly EtcdSnapshot[]): readonly EtcdSnapshot[] =>
  snapshots.toSorted((a, b) => snapshotTakenAt(b) - snapshotTakenAt(a));

/** Whether the snapshot's date lies in the future, or once did. */
export const hasUnreliableDate = (snapshot: EtcdSnapshot, now: number): boolean =>
  isMarkedAsMisdated(snapshot) || isMisdated(snapshot, now);

/**
 * The finished snapshot that is dated in the future, and not marked yet, whose date comes first. After that date,
 * nothing else would show that it is wrong.
 */
export const findUnmarkedMisdated = ({ snapshots, others, now }: ObservedSchedule): EtcdSnapshot | undefined =>
  newestFirst([...snapshots, ...others].filter((each) => isMisdated(each, now))).findLast(
    (each) => (isComplete(each) || isFailed(each)) && !isMarkedAsMisdated(each),
  );

/** The snapshots whose age is known, the newest first. */
const datedNewestFirst = (snapshots: readonly EtcdSnapshot[], now: number): readonly EtcdSnapshot[] =>
  newestFirst(snapshots.filter((snapshot) => !hasUnreliableDate(snapshot, now)));

/**
 * The snapshots that count as runs. One that came back from a backup, and has not found its data, holds up no run and
 * says nothing about the schedule.
 */
const countedRuns = (o: ObservedSchedule): readonly EtcdSnapshot[] =>
  o.snapshots.filter((snapshot) => isComplete(snapshot) || !needsRediscovery(snapshot, o));

/** The unfinished EtcdSnapshots of a schedule, the newest first. */
export const activeSnapshots = (o: ObservedSchedule): readonly EtcdSnapshot[] =>
  newestFirst(countedRuns(o).filter((snapshot) => !isComplete(snapshot) && !isFailed(snapshot)));

const conditionOf = ({ status }: EtcdSnapshot, wanted: string) =>
  status?.conditions?.find(({ type }) => type === wanted);

/** Whether the EtcdSnapshot is stalled, has failed twice, or its Pod has not started within the time limit. */
function hasLastingProblem({ status }: EtcdSnapshot): boolean {
  const { attempt = 0, reason = '' } = status?.lastFailure ?? {};
  return stallOf(status) !== undefined || attempt > 1 || reason === 'AgentNotStarted' || natureOf(reason) === 'person';
}

/**
 * Why a snapshot is not complete. Undefined: nothing is wrong. Without a good snapshot, a wait counts before any
 * attempt has failed: the schedule has never been shown to work.
 */
export function activeSnapshotProblem(
  o: ObservedSchedule,
): { readonly reason: string; readonly message: string; readonly isLasting: boolean } | undefined {
  const reasonOf = (snapshot: EtcdSnapshot): string => conditionOf(snapshot, 'Ready')?.reason ?? '';
  const failing = activeSnapshots(o).find(
    (snapshot) =>
      snapshot.status?.lastFailure !== undefined ||
      hasLastingProblem(snapshot) ||
      (natureOf(reasonOf(snapshot)) === 'waiting' && newestGoodSnapshots(o).good === undefined),
  );
  if (failing === undefined) return undefined;
  const message = `EtcdSnapshot ${failing.metadata?.name ?? ''}: ${failing.status?.message ?? ''}`;
  return { reason: reasonOf(failing), message, isLasting: hasLastingProblem(failing) };
}

/**
 * An unfinished snapshot that differs from the template just after an edit of the schedule. Later, a person can change
 * the snapshot alone.
 */
export function findOutdatedSnapshot(o: ObservedSchedule): EtcdSnapshot | undefined {
  const { metadata, status } = o.schedule;
  if (status === undefined || status.observedGeneration === metadata?.generation) return undefined;
  const { spec } = buildScheduledSnapshot(o.schedule, o.now);
  return activeSnapshots(o).find((snapshot) => !deepEqual(snapshot.spec, spec));
}

export const lastFinishedSnapshot = (o: ObservedSchedule): EtcdSnapshot | undefined =>
  datedNewestFirst(countedRuns(o), o.now).find((snapshot) => isComplete(snapshot) || isFailed(snapshot));

/**
 * The newest good snapshot of this very cluster, and the newest verified one. A deleted cluster with the same name had
 * other data. The daily bases of a history do not count: they would hide a schedule that fails.
 */
export function newestGoodSnapshots(o: ObservedSchedule) {
  const { cluster, schedule, snapshots, others } = o;
  const good = datedNewestFirst([...snapshots, ...others.filter((each) => !isHistoryBase(each))], o.now).filter(
    (snapshot) =>
      isComplete(snapshot) &&
      !hasCorruptAlarm(snapshot.status?.contains) &&
      !isDataMissing(snapshot) &&
      !hasLostClaim(o, snapshot) &&
      snapshot.spec.clusterName === schedule.spec.clusterName &&
      (cluster === undefined || snapshot.status?.clusterID === cluster.status?.clusterID),
  );
  return { good: good[0], verified: good.find(isVerified) };
}

/**
 * A schedule's snapshots to delete, the oldest first: those that neither its retention nor a continuous backup needs,
 * and old failures.
 */
export function snapshotsToDelete(o: ObservedSchedule): readonly EtcdSnapshot[] {
  const {
    schedule: { spec },
    cluster,
    snapshots,
    others,
    restoring = [],
  } = o;
  const now = earlierTime(o);
  const needed = neededBases(
    cluster,
    [...snapshots, ...others].filter((snapshot) => !isMisdated(snapshot, now)),
  );
  const names = expiredSnapshotNames(
    snapshots.filter(isComplete).map(toRetentionEntry),
    spec.retention ?? {},
    spec.timeZone ?? 'UTC',
    now,
  );
  const failures = newestFirst(snapshots)
    .filter((snapshot) => isFailedRun(snapshot) && !isKept(snapshot) && !isMisdated(snapshot, now))
    .toSorted((a, b) => Number(isMarkedAsMisdated(a)) - Number(isMarkedAsMisdated(b)));
  const byName = new Map(snapshots.map((snapshot) => [snapshot.metadata?.name, snapshot]));
  return [
    ...names.flatMap((name) => byName.get(name) ?? []),
    ...failures.slice(spec.failedHistoryLimit).toReversed(),
  ].filter((snapshot) => !needed.has(snapshot) && !restoring.includes(snapshot.metadata?.name ?? ''));
}

/**
 * Whether a failed snapshot can be cleaned up. Not one that came back from a backup and has not found its data: it is
 * the only trace of that data, and a person can still correct its destination.
 */
const isFailedRun = (snapshot: EtcdSnapshot): boolean => isFailed(snapshot) && !isMarkedForRediscovery(snapshot);

const toRetentionEntry = (snapshot: EtcdSnapshot): RetentionCandidate => ({
  name: snapshot.metadata?.name ?? '',
  origin: `${snapshot.spec.clusterName} ${snapshot.status?.clusterID ?? ''}${hasCorruptAlarm(snapshot.status?.contains) ? ' corrupt' : ''}`,
  at: snapshotTakenAt(snapshot),
  revision: Number(snapshot.status?.revision ?? 0),
  verified: isVerified(snapshot),
  keep: isKept(snapshot),
  wasMisdated: isMarkedAsMisdated(snapshot),
});

/** Whether the EtcdSnapshot has the keep label, which exempts it from retention. */
const isKept = ({ metadata }: EtcdSnapshot): boolean => metadata?.labels?.[labels.keep] !== undefined;
