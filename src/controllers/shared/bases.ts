// Which EtcdSnapshots can be a base of the history of a cluster: a point-in-time recovery starts with one, and replays
// the writes after it. Pure.
import { isInHistoryFolder } from '../../agent/protocol/history-folder.ts';
import { hasCorruptAlarm } from '../../agent/protocol/snapshot-match.ts';
import { snapshotTakenAt } from '../../crd/helpers/snapshot-facts.ts';
import { earlierClusterIDs } from '../../crd/helpers/recovery.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { isDataMissing } from '../../crd/labels.ts';
import { durationMs } from '../../values/duration.ts';
import { wholeQuantity } from '../../values/quantity.ts';
import { isInFuture } from '../../values/time.ts';

/**
 * Whether point-in-time recovery can start from the snapshot: it has succeeded, has sound data of this very
 * EtcdCluster, and is in the continuous backup's folder.
 */
export function isBase(cluster: EtcdCluster, { status }: EtcdSnapshot): boolean {
  const { result, location, clusterID = '', contains } = status ?? {};
  if (result !== 'Succeeded' || location === undefined || hasCorruptAlarm(contains)) return false;
  return (
    [cluster.status?.clusterID, ...earlierClusterIDs(cluster)].includes(clusterID) &&
    isInHistoryFolder(cluster, location)
  );
}

/**
 * Whether the status can offer the EtcdSnapshot as a base of the continuous backup: the store has its data, and the
 * backup's keys decrypt it.
 */
export const isUsableBaseSnapshot = (cluster: EtcdCluster, snapshot: EtcdSnapshot): boolean =>
  isBase(cluster, snapshot) && !isDataMissing(snapshot) && hasKeysOfHistory(cluster, snapshot);

/**
 * Whether each encryption key of the continuous backup decrypts the snapshot. A snapshot can have its own `encryption`,
 * such as an offline key.
 */
export function hasKeysOfHistory(cluster: EtcdCluster, { spec }: EtcdSnapshot): boolean {
  const own = spec.encryption?.recipients ?? [];
  const ofHistory = cluster.spec.backup?.encryption?.recipients ?? [];
  return own.length === 0 || (ofHistory.length > 0 && ofHistory.every((recipient) => own.includes(recipient)));
}

/** Whether the snapshot is dated in the future, so that its age is unknown. */
export const isMisdated = (snapshot: EtcdSnapshot, now: number): boolean => isInFuture(snapshotTakenAt(snapshot), now);

export const baseIntervalMs = 24 * 3_600_000;

/** The size of the next snapshot: the largest database of a member. 0 if none is known. */
export const databaseGigabytes = ({ status }: EtcdCluster): number =>
  Math.max(0, ...(status?.members ?? []).map(({ dbSize = '' }) => wholeQuantity(dbSize) ?? 0)) / 1e9;

/**
 * The amount of recorded writes that a point-in-time recovery replays after a base snapshot: transactions, bytes and
 * time span.
 */
interface Replay {
  readonly transactions: number;
  /** The compressed size of the writes. */
  readonly bytes: number;
  /** The time over which they were recorded. */
  readonly spanMs: number;
}

/** The lowest measured speed at which recorded writes are replayed, in transactions per millisecond. */
const replayTransactionsPerMs = 6.4;
/** The lowest measured speed at which recorded writes are replayed, in compressed bytes per millisecond. */
const replayBytesPerMs = 10_000;
/**
 * The extra time that a replay needs for each encrypted segment of the continuous backup, because of its key exchange.
 */
const encryptedSegmentMs = 4;

/** The longest replay of recorded writes, for each GB of the database, before another base snapshot is justified. */
const maxReplayMsPerGigabyte = 300_000;

/**
 * Whether a replay takes long enough to justify another base: 5 minutes for each GB of the database, and at least 5
 * minutes. With a fixed limit, a large and busy cluster would take one snapshot after another.
 */
export function isReplayTooLong(cluster: EtcdCluster, { transactions, bytes, spanMs }: Replay): boolean {
  const { history, encryption } = cluster.spec.backup ?? {};
  const isEncrypted = history !== undefined && (encryption?.recipients ?? []).length > 0;
  // Each interval with a write has a segment.
  const segments = isEncrypted ? Math.min(transactions, spanMs / durationMs(history.interval)) : 0;
  const replayMs = transactions / replayTransactionsPerMs + bytes / replayBytesPerMs + segments * encryptedSegmentMs;
  return replayMs > maxReplayMsPerGigabyte * Math.max(1, databaseGigabytes(cluster));
}

/** The PVC that has the snapshot. Undefined for object storage. */
export const snapshotClaimNameOf = ({ status }: EtcdSnapshot): string | undefined =>
  status?.location?.destination.volumeClaim?.claimName;
