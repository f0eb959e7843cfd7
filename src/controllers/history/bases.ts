// Takes the base snapshots that a history needs, and deletes them when it no longer does. Any complete snapshot in the
// same folder counts. Pure.
import { isInHistoryFolder } from '../../agent/protocol/history-folder.ts';
import { startTimeInName } from '../../agent/protocol/names.ts';
import { snapshotTakenAt } from '../../crd/helpers/snapshot-facts.ts';
import { isStandbyBeforeTakeover } from '../../crd/helpers/standby-takeover.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { labels } from '../../crd/labels.ts';
import { isMarkedForRediscovery } from '../../crd/helpers/origin.ts';
import { exponentialDelayMs } from '../../values/backoff.ts';
import { durationMs } from '../../values/duration.ts';
import { hash } from '../../values/hash.ts';
import { podStartTimeoutMs } from '../../values/platform-times.ts';
import { timeSince, earlierTime, isInFuture, latestPastTime, parseTimeMs } from '../../values/time.ts';
import {
  isMisdated,
  baseIntervalMs,
  databaseGigabytes,
  hasKeysOfHistory,
  isBase,
  isReplayTooLong,
  isUsableBaseSnapshot,
} from '../shared/bases.ts';
import { retentionStep, type RetentionStep } from '../shared/retention.ts';
import { lastReportedBackup } from './known.ts';
import type { ObservedHistory } from './observed.ts';
import {
  isAboutToBeReplaced,
  podAgeMs,
  currentRecorderOf,
  stateForCurrentSpec,
  stateForCurrentCluster,
} from './recorder.ts';

export type BaseStep = { readonly kind: 'CreateBase'; readonly snapshot: EtcdSnapshot } | RetentionStep;

/** Plans the creation of a base snapshot that is due, or else the deletion of one that is expired or failed. */
export function baseSteps(o: ObservedHistory): readonly BaseStep[] {
  if (isBaseDue(o)) return [{ kind: 'CreateBase', snapshot: buildBaseSnapshot(o) }];
  // Each deletion of data needs a Pod, so only one snapshot is deleted at a time.
  const [snapshot] = o.bases.some((each) => hasRecentDeletion(each, o.now)) ? [] : deletableBases(o);
  const step = retentionStep(o.now, o.bases, snapshot);
  return step === undefined ? [] : [step];
}

/**
 * Whether the deletion of this EtcdSnapshot began in the last 30 s. A store that refuses one deletion holds up the
 * others only for that long.
 */
const hasRecentDeletion = ({ metadata }: EtcdSnapshot, now: number): boolean =>
  timeSince(now, parseTimeMs(metadata?.deletionTimestamp ?? '')) < 30_000;

const isNotBeingDeleted = ({ metadata }: EtcdSnapshot): boolean => metadata?.deletionTimestamp === undefined;
/** Whether the EtcdSnapshot has no result yet, and is not being deleted. */
const isOpen = (snapshot: EtcdSnapshot): boolean =>
  isNotBeingDeleted(snapshot) && snapshot.status?.result === undefined;

export const baseInProgress = ({ bases }: ObservedHistory): EtcdSnapshot | undefined =>
  bases.find((snapshot) => isOpen(snapshot) && !isMarkedForRediscovery(snapshot));

export function isBaseDue(o: ObservedHistory): boolean {
  const { spec, status } = o.cluster;
  if (spec.backup?.history === undefined || spec.size === 0 || status?.clusterID === undefined) return false;
  if (isStandbyBeforeTakeover(o.cluster) || baseInProgress(o) !== undefined) return false;
  if (isFirstBaseDue(o)) return true;
  if (o.others.some((other) => isUpcomingBase(o, other))) return false;
  return needsOf(o).some((need) => need.since <= o.now && !isBaseNeedMet(o, need));
}

/**
 * Whether the first recorder of this etcd cluster starts, so that the Pod of its base can start beside it. That agent
 * waits for the recorder; other snapshots do not, and so cannot serve. The recorder's Pod must exist: on a volume for
 * one node, agents follow it.
 */
function isFirstBaseDue(o: ObservedHistory): boolean {
  const { clusterID } = o.cluster.status ?? {};
  const isNew = o.report === undefined ? lastReportedBackup(o).until === undefined : o.report.clusterID !== clusterID;
  const pod = currentRecorderOf(o);
  return (
    isNew &&
    pod !== undefined &&
    !isAboutToBeReplaced(o, pod) &&
    podAgeMs(pod, o.now) < podStartTimeoutMs &&
    !o.bases.some(({ status }) => status?.clusterID === clusterID)
  );
}

/** Whether this running snapshot of a schedule or of a person will probably serve as a base snapshot. */
function isUpcomingBase({ cluster }: ObservedHistory, snapshot: EtcdSnapshot): boolean {
  const { incompleteLocation: place, lastFailure } = snapshot.status ?? {};
  const isRunning = isOpen(snapshot) && lastFailure === undefined;
  return isRunning && place !== undefined && isInHistoryFolder(cluster, place) && hasKeysOfHistory(cluster, snapshot);
}

interface BaseNeed {
  /** Only a snapshot that began at this time or later helps; milliseconds since the epoch. */
  readonly since: number;
  /** The need lasts until the recorder has found that snapshot in the store. */
  readonly isOfRecorder?: true;
}

/** The reasons for a new base snapshot: a divergent member, the age of the newest base, or the recorder's need. */
function needsOf(o: ObservedHistory): readonly BaseNeed[] {
  const state = stateForCurrentCluster(o);
  const newest = latestPastTime(o.now, parseTimeMs(state?.newestBase?.time ?? '') || 0);
  const found = (o.cluster.status?.integrity?.divergent ?? []).map(({ time }) => parseTimeMs(time));
  const times = [...found, ...(isRecorderStarting(o) ? [] : [o.now - baseIntervalMs])];
  return [
    ...times.filter((since) => since > newest).map((since) => ({ since })),
    ...recorderNeedsBaseSince(o).map((time) => ({
      since: wholeSeconds(pastTimeOfNeed(o, time)),
      isOfRecorder: true as const,
    })),
  ];
}

/**
 * Since when the recorder needs a base snapshot. A time in the future counts as the creation of the recorder's Pod, so
 * that it postpones nothing.
 */
function pastTimeOfNeed(o: ObservedHistory, time: string): number {
  if (!isInFuture(parseTimeMs(time), o.now)) return parseTimeMs(time);
  return latestPastTime(o.now, 0, parseTimeMs(currentRecorderOf(o)?.metadata?.creationTimestamp ?? '') || 0);
}

/** Whether the recorder still gets time to say how old its newest base is. */
function isRecorderStarting(o: ObservedHistory): boolean {
  if (stateForCurrentCluster(o)?.newestBase !== undefined) return false;
  const pod = currentRecorderOf(o);
  return pod === undefined || isAboutToBeReplaced(o, pod) || podAgeMs(pod, o.now) < podStartTimeoutMs;
}

/**
 * Since when the recorder needs a new base snapshot: it asks for one, or too many writes follow the newest. Empty: no
 * need.
 */
function recorderNeedsBaseSince(o: ObservedHistory): readonly string[] {
  const { needsBaseSince, newestBase } = stateForCurrentCluster(o) ?? {};
  if (needsBaseSince !== undefined) return [needsBaseSince];
  const isLong =
    newestBase !== undefined &&
    isReplayTooLong(o.cluster, { ...newestBase, spanMs: o.now - parseTimeMs(newestBase.time) });
  return isLong ? [newestBase.time] : [];
}

/** The time rounded down to seconds, as in the status of an EtcdSnapshot. */
const wholeSeconds = (time: number): number => Math.floor(time / 1000) * 1000;

/**
 * Whether an existing snapshot meets this need for a new base snapshot.
 * If the recorder does not find it, another one follows, after a back-off that doubles up to 5 hours.
 */
function isBaseNeedMet(o: ObservedHistory, { since, isOfRecorder }: BaseNeed): boolean {
  const known = isOfRecorder && stateForCurrentCluster(o)?.newestBase?.manifest;
  const ends = [...o.bases, ...o.others]
    .filter((each) => !isMisdated(each, o.now))
    .filter(
      (each) => isNotBeingDeleted(each) && isUsableBaseSnapshot(o.cluster, each) && snapshotTakenAt(each) >= since,
    )
    .filter(({ status }) => status?.clusterID === o.cluster.status?.clusterID && status?.location?.manifest !== known)
    .map(({ status }) => parseTimeMs(status?.completionTime ?? ''));
  if (ends.length === 0) return false;
  return isOfRecorder !== true || timeSince(o.now, ...ends) < exponentialDelayMs(backOff, ends.length - 1);
}

/** The back-off between base snapshots that the recorder does not find in the store. */
const backOff = { firstMs: 300_000, maxMs: 64 * 300_000 };

/**
 * Builds the next base snapshot. It has no owner, because the continuous backup outlives its cluster. Its name follows
 * from the other bases, so two operators create the same one.
 */
function buildBaseSnapshot({ cluster, bases }: ObservedHistory): EtcdSnapshot {
  const { namespace = '', name = '', uid } = cluster.metadata ?? {};
  const suffix = hash([uid, bases.map(({ metadata }) => metadata?.uid ?? '').toSorted()]).slice(0, 7);
  return {
    metadata: {
      namespace,
      name: `${name}-base-${suffix}`,
      labels: {
        [labels.name]: 'etcd',
        [labels.managedBy]: 'etcd-operator',
        [labels.partOf]: name,
        [labels.baseOf]: name,
      },
    },
    spec: {
      clusterName: name,
      compression: 'Zstd',
      verify: 'Checksum',
      // The timeout is an hour for each 2 GB, because no field of the cluster can raise it.
      timeout: `${Math.max(1, Math.ceil(databaseGigabytes(cluster) / 2))}h`,
      ignoreAlarms: false,
      deletionPolicy: 'Delete',
    },
  };
}

/** Expired and failed bases, the oldest first. The last failure stays: it says what is wrong. */
function deletableBases(o: ObservedHistory): readonly EtcdSnapshot[] {
  const all = o.bases
    .filter((each) => !isMisdated(each, o.now))
    .toSorted((a, b) => snapshotTakenAt(a) - snapshotTakenAt(b))
    .slice(0, -1);
  const isFailure = (each: EtcdSnapshot): boolean => each.status?.result === 'Failed' && !isMarkedForRediscovery(each);
  return all
    .filter((each) => isNotBeingDeleted(each) && each.metadata?.labels?.[labels.keep] === undefined)
    .filter((each) => isFailure(each) || isExpired(o, each));
}

/**
 * Whether a base snapshot of a continuous backup is past its retention. The recorder and the status must both name a
 * later one as the oldest, or the oldest writes would lose their base. The age counts from the newest write in the
 * store: while nothing new is stored, nothing is deleted.
 */
function isExpired(o: ObservedHistory, snapshot: EtcdSnapshot): boolean {
  const { oldestBase, until = '' } = stateForCurrentSpec(o) ?? {};
  const { spec, status } = o.cluster;
  if (!isBase(o.cluster, snapshot)) return false;
  const own = startTimeInName(snapshot.status?.location?.manifest ?? '');
  const isPassed = [oldestBase, status?.backup?.oldestBase].every(
    (base) => base !== undefined && own < startTimeInName(base),
  );
  return isPassed && Math.min(parseTimeMs(until), earlierTime(o)) - snapshotTakenAt(snapshot) > keepMs(spec);
}

const keepMs = ({ backup }: ObservedHistory['cluster']['spec']): number => durationMs(backup?.history?.keep ?? '');
