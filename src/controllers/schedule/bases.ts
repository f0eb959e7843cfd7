// Which snapshots the history of the cluster needs, whatever the retention says. Pure.
// Danger avoided: stored writes lose the snapshot that a restore of them starts with.
import { isReadableBy } from '../../agent/protocol/usable-bases.ts';
import { snapshotTakenAt } from '../../crd/helpers/snapshot-facts.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import type { BackupStatus } from '../../crd/schema/history.ts';
import { durationMs } from '../../values/duration.ts';
import { parseTimeMs } from '../../values/time.ts';
import { baseIntervalMs, isBase, isReplayTooLong, isUsableBaseSnapshot } from '../shared/bases.ts';

/**
 * The EtcdSnapshots that retention must keep, because point-in-time recovery starts from them. `all`: those of the
 * cluster, of any schedule or of none.
 */
export function neededBases(cluster: EtcdCluster | undefined, all: readonly EtcdSnapshot[]): ReadonlySet<EtcdSnapshot> {
  const keep = cluster?.spec.backup?.history?.keep;
  if (cluster === undefined || keep === undefined) return new Set();
  const bases = all.filter((each) => isBase(cluster, each)).toSorted((a, b) => snapshotTakenAt(a) - snapshotTakenAt(b));
  const backup = cluster.status?.backup ?? {};
  // The recovery window in the status counts only the usable bases. The others are kept too: another key or a newer
  // etcd can restore them.
  const usable = bases.filter((each) => isUsableBaseSnapshot(cluster, each) && !isTooNew(cluster, each));
  return new Set([bases, usable].flatMap((view) => neededAmong(cluster, view, backup, durationMs(keep))));
}

const isTooNew = ({ status }: EtcdCluster, snapshot: EtcdSnapshot): boolean =>
  status?.version !== undefined && !isReadableBy({ etcdVersion: snapshot.status?.etcdVersion ?? '' }, status.version);

/** Those of these base snapshots that the recovery window needs, so that retention must keep them. */
function neededAmong(
  cluster: EtcdCluster,
  bases: readonly EtcdSnapshot[],
  backup: BackupStatus,
  keepMs: number,
): readonly EtcdSnapshot[] {
  const kept = basesSinceOldest(bases, backup, keepMs);
  return [
    ...minimalChain(cluster, kept),
    ...basesAroundWindowStart(kept, backup, keepMs),
    ...basesAfterInterruptions(kept, backup),
  ];
}

/**
 * The bases from the oldest one of the recovery window on. Until the status has a window, it can begin `keep` before
 * the newest snapshot.
 */
function basesSinceOldest(bases: readonly EtcdSnapshot[], { from, oldestBase }: BackupStatus, keepMs: number) {
  const named = bases.findIndex(({ status }) => status?.location?.manifest === oldestBase);
  if (named >= 0) return bases.slice(named);
  const start = from === undefined ? (bases.map(snapshotTakenAt).at(-1) ?? 0) - keepMs : parseTimeMs(from);
  const last = bases.findLastIndex((each) => snapshotTakenAt(each) <= start);
  return bases.slice(Math.max(0, last));
}

/**
 * Chooses the base snapshots to keep: the oldest one, and the fewest others that leave a base for each day and no
 * replay that is too long. The operator has taken none of its own for these times. Without them, no old write could
 * ever be deleted.
 */
function minimalChain(cluster: EtcdCluster, bases: readonly EtcdSnapshot[]): readonly EtcdSnapshot[] {
  const chain: EtcdSnapshot[] = [];
  for (const [n, base] of bases.entries()) {
    const last = chain.at(-1);
    const next = bases[n + 1];
    if (last === undefined || next === undefined || !isWithinBaseInterval(cluster, last, next)) chain.push(base);
  }
  return chain;
}

/**
 * Whether two snapshots of one etcd cluster are close enough, in time and in revisions, to need no base between them.
 */
function isWithinBaseInterval(cluster: EtcdCluster, from: EtcdSnapshot, to: EtcdSnapshot): boolean {
  const spanMs = snapshotTakenAt(to) - snapshotTakenAt(from);
  // The bytes of the recorded writes count as zero, because only the recorder knows them.
  const replay = { transactions: revisionOf(to) - revisionOf(from), bytes: 0, spanMs };
  return (
    from.status?.clusterID === to.status?.clusterID && spanMs <= baseIntervalMs && !isReplayTooLong(cluster, replay)
  );
}

/** The etcd revision of an EtcdSnapshot. Zero if its status has none. */
const revisionOf = ({ status }: EtcdSnapshot): number => Number(status?.revision ?? 0);

/**
 * The tolerance for comparing the times of snapshots with the recovery window: the status is up to a minute old, and
 * clocks differ.
 */
const windowToleranceMs = 300_000;

/**
 * The base snapshots taken up to `keep` before the end of the recovery window, where it should begin.
 * The continuous backup agent moves the window's start to the next base by itself, and possibly has done so.
 */
const basesAroundWindowStart = (bases: readonly EtcdSnapshot[], { until = '' }: BackupStatus, keepMs: number) =>
  bases.filter((each) => snapshotTakenAt(each) <= parseTimeMs(until) - keepMs + windowToleranceMs);

/** The base snapshots from which the recovery window possibly continues after a gap in the continuous backup. */
const basesAfterInterruptions = (bases: readonly EtcdSnapshot[], { interruptions = [] }: BackupStatus) =>
  interruptions.flatMap(({ from, until }) => {
    const since = bases.filter((each) => snapshotTakenAt(each) >= parseTimeMs(from) - windowToleranceMs);
    if (until === undefined) return since;
    const near = since.filter((each) => Math.abs(snapshotTakenAt(each) - parseTimeMs(until)) <= windowToleranceMs);
    return [...near, ...since.filter((each) => snapshotTakenAt(each) <= parseTimeMs(until)).slice(-1)];
  });
