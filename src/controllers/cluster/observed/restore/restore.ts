// The Pod that restores a snapshot to the volume of the first member, and where the snapshot is. Pure.
import type { Reached } from '../../../../agent/protocol/replay-task.ts';
import type { Answer, FailureReason, LastEntry } from '../../../../agent/protocol/task.ts';
import { isCorrupt, withMoreHistory } from '../../../../agent/protocol/wanted.ts';
import type { Destination } from '../../../../crd/schema/destination.ts';
import type { EtcdCluster, EtcdClusterStatus } from '../../../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../../../crd/schema/etcdsnapshot.ts';
import type { EtcdSnapshotSchedule } from '../../../../crd/schema/etcdsnapshotschedule.ts';
import { annotations } from '../../../../crd/labels.ts';
import type { OperationIdentity } from '../../../../crd/helpers/operation-note.ts';
import { isJustBack, isNotedAsSought, isSought, isUnseen } from '../../../../crd/helpers/origin.ts';
import type { Restore } from '../../../../crd/schema/restore.ts';
import { condition, type Pod } from '../../../../kube/objects.ts';
import { milliseconds } from '../../../../values/time.ts';
import { withoutUndefined } from '../../../../values/without-undefined.ts';
import { answerIn } from '../../../agent-pod/answer.ts';
import type { Program } from '../../../agent-pod/container.ts';
import { explained, isOver, troubleOfOthers, waitOf, type Wait } from '../../../agent-pod/state.ts';
import { restrictionsOf, violationOfRestore } from '../../../../crd/helpers/destination-policy.ts';
import { copyContainer, readingStep, restoreSteps, type SnapshotLocation } from '../../desired/restore-pod.ts';
import { hasEnded, lacksImage, stateOf, troubleOfOnce } from '../container.ts';
import { newestMoment, sameDataAgain } from './last-moment.ts';
import type { Task } from '../operation.ts';
import { troubleOf, type Trouble } from '../snapshots.ts';

/** What the operator needs to create the restore Pod. Only until the first member starts. */
export interface RestoreSource {
  /** Absent if the operator does not know its own image. */
  readonly program?: Program;
  /** Absent if the EtcdSnapshot does not exist or is not complete, and after a loss of quorum. */
  readonly location?: SnapshotLocation;
  /** Of the EtcdSnapshot that `snapshotName` names, in milliseconds since the epoch. */
  readonly snapshotCreatedAt?: number;
  /** What exists instead of a location. */
  readonly awaited?: Awaited;
  /** Why the operator does not choose a snapshot of the schedule by itself. */
  readonly unclear?: string;
  /** Why `restrictDestination` allows no location. With a location: why the edited destination of the EtcdSnapshot is not used. */
  readonly restricted?: string;
  /** The best snapshot if no member has data. Absent until the operator has read all snapshots, and if Kubernetes refuses that. */
  readonly lastResort?: Restore | 'None';
  /** That snapshot is from before the last recovery of quorum. */
  readonly isLastResortOld?: true;
}

/** What a restore waits for: an incomplete EtcdSnapshot, a schedule before its first snapshot, or EtcdSnapshots that are still coming back from a backup. */
export interface Awaited {
  /** Its description, for messages. */
  readonly object: string;
  /** The cluster that has to give the data. Absent if the store possibly has the data already. */
  readonly clusterName?: string;
  readonly trouble?: Trouble;
}

/** The restore in place that an EtcdOperation asks for. */
export interface RestoreAsked extends OperationIdentity {
  readonly restore: Restore;
}

/** The oldest open operation for this very etcd cluster, with a destination that the cluster allows. Undefined if there is none. */
export function restoreAsked(tasks: readonly Task[], cluster: EtcdCluster): RestoreAsked | undefined {
  const first = tasks
    .filter(({ spec }) => spec.type === 'Restore' && spec.clusterID === cluster.status?.clusterID)
    .find(({ spec }) => violationOfRestore(restrictionsOf(cluster), spec.restore) === undefined);
  const { restore } = first?.spec ?? {};
  return first === undefined || restore === undefined
    ? undefined
    : { operation: first.operation, uid: first.uid, restore, createdAt: first.createdAt };
}

/** Where the snapshot to restore is, or why that is not known yet. */
export type Source = Pick<RestoreSource, 'location' | 'awaited' | 'unclear'> & {
  /** The EtcdSnapshot that has the location. */
  readonly snapshot?: EtcdSnapshot;
};

function dataOf(snapshot: EtcdSnapshot | undefined): Source {
  const location = snapshot?.status?.location;
  return snapshot === undefined || location === undefined ? {} : { location, snapshot };
}

/** The location of a complete EtcdSnapshot, or the wait for an incomplete one. */
export function sourceOfSnapshot(snapshot: EtcdSnapshot | undefined): Source {
  if (snapshot === undefined) return {};
  return snapshot.status?.result === 'Succeeded' ? dataOf(snapshot) : { awaited: awaitedOf(snapshot) };
}

function awaitedOf(snapshot: EtcdSnapshot): Awaited {
  const { metadata, spec, status = { observedGeneration: -1 } } = snapshot;
  const clusterName = isUnseen(snapshot) || isNotedAsSought(snapshot) ? undefined : spec.clusterName;
  const trouble = status.result === 'Failed' ? { words: status.message ?? '', needsPerson: true } : troubleOf(status);
  return withoutUndefined({ object: `EtcdSnapshot ${metadata?.name ?? ''}`, clusterName, trouble });
}

/** The snapshot of a schedule to restore, or what to wait for. `snapshots`: those of the schedule, which possibly does not exist. */
export function sourceOfSchedule(
  snapshots: readonly EtcdSnapshot[],
  schedule: EtcdSnapshotSchedule | undefined,
  now: number,
): Source {
  const open = snapshots.filter(
    ({ metadata, status }) => (status?.result ?? metadata?.deletionTimestamp) === undefined,
  );
  // Names have the time of the run. Otherwise the cluster would start with the first snapshot that an agent has found again.
  const newest = goodOnes(snapshots)[0]?.metadata?.name ?? '';
  const newer = open.find((each) => (each.metadata?.name ?? '') > newest && isSought(each, { schedule }));
  if (newer !== undefined) return { awaited: awaitedOf(newer) };
  if (snapshots.some((each) => isJustBack(each, now))) return { awaited: { object: comingBack } };
  const best = newestGood(snapshots);
  if ((best.location ?? best.unclear) !== undefined) return best;
  const [running] = open;
  return running === undefined ? nextRunOf(schedule) : { awaited: awaitedOf(running) };
}

const comingBack = 'the return of the EtcdSnapshots from a backup';

/** The wait for the first snapshot of a schedule. Empty if no run is scheduled. */
function nextRunOf(schedule: EtcdSnapshotSchedule | undefined): Source {
  const isScheduled = schedule?.status?.conditions?.some(({ reason }) => reason === 'Scheduled') === true;
  const object = `the first snapshot of EtcdSnapshotSchedule ${schedule?.metadata?.name ?? ''}`;
  return isScheduled ? { awaited: { object, clusterName: schedule.spec.clusterName } } : {};
}

/** The newest restorable snapshot of a schedule. `unclear` instead if a snapshot of another etcd cluster has a higher revision. */
export function newestGood(snapshots: readonly EtcdSnapshot[]): Source {
  const sorted = goodOnes(snapshots);
  const good = sorted.map(({ metadata: { name = '' } = {}, status = {} }) => {
    const { clusterID = '', revision = '0' } = status;
    return { name, clusterID, revision };
  });
  const [newest] = good;
  const other = withMoreHistory(good);
  if (other === undefined) return dataOf(sorted[0]);
  return {
    unclear: `the newest snapshot, ${newest?.name ?? ''}, has revision ${newest?.revision ?? ''}, but ${other.name} of another etcd cluster has revision ${other.revision}`,
  };
}

/**
 * Chooses what an automatic restore uses: the newest verified snapshot of this data, else the newest unverified one, else the one that the cluster started
 * from. `history`: where the cluster stores its history, if it has one.
 */
export function lastResort(
  snapshots: readonly EtcdSnapshot[],
  status: Continued = {},
  history?: Destination,
): Restore | 'None' {
  const clusterIDs = clustersOf(status);
  const good = goodOnes(snapshots);
  const own = good.filter(({ status: { clusterID = '' } = {} }) => clusterIDs.includes(clusterID));
  const verified = own.find(({ status }) => (status?.verified ?? 'None') !== 'None');
  const best = verified ?? own[0];
  if (best === undefined) return originIn(good, status);
  return newestMoment(best, own, status, history) ?? { source: 'Snapshot', snapshotName: best.metadata?.name ?? '' };
}

/** Whether the snapshot to restore is not of this very etcd cluster. After a recovery of quorum, the old PVC then has newer data. */
export const isOld = (snapshots: readonly EtcdSnapshot[], restore: Restore, { clusterID }: Continued): boolean =>
  !snapshots.some((each) => each.metadata?.name === restore.snapshotName && each.status?.clusterID === clusterID);

/** The restore that created the cluster, if it can be repeated. It can need a key, so all its details stay. */
function originIn(good: readonly EtcdSnapshot[], { bootstrap }: Continued): Restore | 'None' {
  const { restoredSnapshot } = bootstrap ?? {};
  const restore = bootstrap && sameDataAgain(bootstrap);
  if (restore === undefined || restoredSnapshot === undefined) return 'None';
  if (restore.source === 'Location') return restore;
  const snapshotName = good.find(({ status }) => status?.location?.manifest === restoredSnapshot)?.metadata?.name;
  const { scheduleName: _, ...details } = restore;
  return snapshotName === undefined ? 'None' : { ...details, source: 'Snapshot', snapshotName };
}

/** The fields of the status that say where the data of the cluster comes from. */
type Continued = Partial<Pick<EtcdClusterStatus, 'clusterID' | 'recoveries' | 'bootstrap' | 'backup'>>;

/** This etcd cluster, and those whose data it has continued after a loss of quorum. A restore brought other data. */
function clustersOf({ clusterID, recoveries = [] }: Continued): readonly string[] {
  const lastRestore = recoveries.findLastIndex(({ survivor }) => survivor === undefined);
  const continued = recoveries.slice(lastRestore + 1).map((each) => each.clusterID);
  return clusterID === undefined ? [] : [clusterID, ...continued];
}

/** The succeeded snapshots, the newest first. Without those of a corrupt cluster, and those whose data is possibly being deleted. */
function goodOnes(snapshots: readonly EtcdSnapshot[]): readonly EtcdSnapshot[] {
  const good = snapshots.filter(
    (snapshot) =>
      snapshot.metadata?.deletionTimestamp === undefined &&
      snapshot.status?.result === 'Succeeded' &&
      !isCorrupt(snapshot.status?.contains),
  );
  const startOf = ({ status }: EtcdSnapshot): number => milliseconds(status?.startTime ?? '');
  return good.toSorted((a, b) => startOf(b) - startOf(a));
}

export interface RestorePodFacts {
  readonly uid: string;
  readonly deleting: boolean;
  /** Absent until the Pod is scheduled. */
  readonly node?: string;
  /** What the Pod was made from. */
  readonly podHash: string;
  /** Milliseconds since the epoch. */
  readonly createdAt: number;
  /** `done`: the volume has its data, or the log of the old member is read. */
  readonly state: 'working' | 'done' | 'failed';
  /** Why the Pod does not start, or why it failed. Empty while all is well. */
  readonly message: string;
  /** Absent while one of our containers runs, and after the end. */
  readonly wait?: Wait;
  /** The node does not get the image of etcd. */
  readonly lacksEtcdImage?: true;
  /** The reason of the agent that failed. */
  readonly reason?: FailureReason;
  /** When the Pod failed, by the clock of its node. */
  readonly endedAt?: number;
  /** The name of the manifest in the store. Absent until the agent has read the manifest. */
  readonly manifest?: string;
  /** The last log entry of an old member, such as `2/399`. */
  readonly lastEntry?: string;
  readonly reached?: Reached;
}

/** Our containers that run one after another. */
const stepsOf = ({ spec }: Pod): readonly string[] =>
  spec?.containers.some(({ name }) => name === readingStep) === true ? [readingStep] : restoreSteps;

const ours = [...restoreSteps, readingStep, copyContainer];

export function restorePodFacts(pod: Pod): RestorePodFacts {
  const answers = ours.flatMap((name) => answerIn(stateOf(pod, name).terminated?.message) ?? []);
  const good = answers.filter((answer) => answer.ok);
  const known = withoutUndefined({ ...identityOf(pod), node: pod.spec?.nodeName, ...sourceIn(good) });
  if (isRead(pod) || good.some((answer) => answer.isRestored === true)) return { ...known, state: 'done', message: '' };
  const failure = answers.find((answer) => !answer.ok);
  // A Pod that ended without an answer of the agent has restored nothing that counts.
  const hasFailed = failure !== undefined || isOver(pod, stepsOf(pod));
  return withoutUndefined<RestorePodFacts>({
    ...known,
    state: hasFailed ? 'failed' : 'working',
    message: failure === undefined ? troubleOfPod(pod) : explained(pod, ours, failure),
    wait: waitOf(pod, stepsOf(pod)),
    lacksEtcdImage: lacksEtcdImage(pod),
    reason: failure?.reason,
    endedAt: hasFailed ? endOf(pod) : undefined,
  });
}

const lacksEtcdImage = (pod: Pod): true | undefined =>
  [copyContainer, 'prepare', 'restore'].some((name) => lacksImage(pod, name)) ? true : undefined;

/** Whether the Pod has read the raft log of an old member. */
const isRead = (pod: Pod): boolean => answerIn(stateOf(pod, readingStep).terminated?.message)?.ok === true;

type Good = Extract<Answer, { readonly ok: true }>;

/** Where the data comes from. */
function sourceIn(good: readonly Good[]) {
  const [reached] = good.flatMap((answer) => answer.reached ?? []);
  const [lastEntry] = good.flatMap((answer) => answer.lastEntry ?? []);
  const [manifest] = good.flatMap((answer) => answer.manifestName ?? []);
  return { manifest, reached, lastEntry: lastEntry && entryInWords(lastEntry) };
}

const entryInWords = ({ term, index }: LastEntry): string => `${String(term)}/${String(index)}`;

const identityOf = ({ metadata }: Pod): Pick<RestorePodFacts, 'uid' | 'deleting' | 'podHash' | 'createdAt'> => ({
  uid: metadata?.uid ?? '',
  deleting: metadata?.deletionTimestamp !== undefined,
  podHash: metadata?.annotations?.[annotations.podHash] ?? '',
  createdAt: milliseconds(metadata?.creationTimestamp ?? ''),
});

/** When the last of our containers terminated; milliseconds since the epoch. */
function endOf(pod: Pod): number | undefined {
  const ends = ours.flatMap((name) => stateOf(pod, name).terminated?.finishedAt ?? []);
  return ends.length === 0 ? undefined : Math.max(...ends.map(milliseconds));
}

function troubleOfPod(pod: Pod): string {
  const { reason, message } = pod.status ?? {};
  if (hasEnded(pod) && reason !== undefined) return [reason, message].filter((part) => part !== undefined).join(': ');
  const scheduled = condition(pod, 'PodScheduled');
  if (scheduled?.status === 'False') return scheduled.message ?? 'no node has room for the Pod';
  return troubleOfContainers(pod);
}

/** The problem of the first container that has one. The etcd on the cloned data comes first: if it does not run, that is why the next container fails. */
function troubleOfContainers(pod: Pod): string {
  const [own] = [copyContainer, ...stepsOf(pod)].flatMap((name) => troubleOfOnce(pod, name, name) ?? []);
  const isAtWork = stepsOf(pod).some((name) => stateOf(pod, name).running !== undefined);
  return own ?? (isAtWork ? undefined : troubleOfOthers(pod, stepsOf(pod))) ?? '';
}
