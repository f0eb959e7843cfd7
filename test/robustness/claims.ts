// Turns statuses into the claims that `writer check` compares with the record of the clients (tools/writer/history).
import type { RecoveryStatus } from '../../src/crd/schema/etcdcluster.ts';
import type { EtcdClusterStatus } from '../../src/crd/schema/status.ts';
import type { EtcdSnapshot } from '../../src/crd/schema/etcdsnapshot.ts';
import type { BackupStatus } from '../../src/crd/schema/history.ts';
import type { Restore } from '../../src/crd/schema/restore.ts';
import { earlyPatch } from './schedule.ts';

/** Where the data of a cluster ID came from. epochs.go explains the fields. */
export interface Epoch {
  readonly cluster: string | undefined;
  readonly parent: string | undefined;
  readonly mayLose?: boolean;
  readonly revision?: number;
  readonly raftIndex?: number | undefined;
  readonly keepsUntil?: string | undefined;
  readonly sourceStopped?: Date;
  readonly dropsFrom?: string | undefined;
  readonly lacksRevisionBump?: boolean;
}

/** A write has the time at which the recorder got it. The status lists the spans in which that was later than this. */
const recorderDelayMs = 5000;

/** Each second to which the status says that the cluster can be restored. */
export function offeredTimes(backup: BackupStatus = {}): string[] {
  const { interruptions = [], lateSpans = [], newerVersions = [] } = backup;
  const excluded = [...interruptions, ...lateSpans, ...newerVersions];
  const times: string[] = [];
  for (let time = Date.parse(backup.from ?? ''); time <= Date.parse(backup.until ?? ''); time += 1000) {
    const isOutside = (span: { from: string; until?: string }) =>
      time < Date.parse(span.from) || time > Date.parse(span.until ?? '');
    if (excluded.every(isOutside)) times.push(new Date(time).toISOString());
  }
  return times;
}

/** A time that the status of this EtcdCluster has offered, for this version of etcd. */
export interface RestorePoint {
  readonly name: string;
  readonly version: string;
  readonly time: string;
}

/** What the user knew and asked for when creating an EtcdOperation. */
export interface RestoreRequest {
  readonly restore?: Restore | undefined;
  readonly snapshot?: EtcdSnapshot | undefined;
  readonly lastOfferedTime?: string | undefined;
}

/** The epoch of a cluster whose data an EtcdOperation has replaced. */
export function replacedEpoch(status: EtcdClusterStatus, recovery: RecoveryStatus, request: RestoreRequest): Epoch {
  const { restore } = request;
  // A restore of the newest data can copy a member, in order to lose nothing. Any other target must come from the
  // store.
  const isOfSurvivor = restore === undefined || (restore.target === 'Newest' && recovery.survivor !== undefined);
  const survived = {
    cluster: status.clusterID,
    parent: recovery.clusterID,
    mayLose: restore === undefined || recovery.possiblyIncomplete === true,
    raftIndex: recovery.lastIndex,
  };
  // etcd before 3.4.27 has no `--bump-revision` (CHANGELOG-3.4.md of etcd).
  const lacksRevisionBump = status.bootstrap?.version === earlyPatch;
  return { ...(isOfSurvivor ? survived : restoredEpoch(status, request)), lacksRevisionBump };
}

/**
 * The epoch of a cluster that was restored from the store. The request sets the limits, so a status cannot excuse
 * another target.
 */
export function restoredEpoch({ clusterID, bootstrap }: EtcdClusterStatus, request: RestoreRequest): Epoch {
  const { target = 'Snapshot', time } = request.restore ?? {};
  const source = target === 'Snapshot' ? request.snapshot?.status : bootstrap?.reached;
  return {
    cluster: clusterID,
    parent: source?.clusterID,
    mayLose: true,
    revision: Number(source?.revision),
    keepsUntil: promisedTime(request),
    dropsFrom: time,
  };
}

function promisedTime({ restore, snapshot, lastOfferedTime }: RestoreRequest): string | undefined {
  const time = restore?.target === 'Newest' ? lastOfferedTime : restore?.time;
  return time === undefined ? snapshot?.status?.startTime : new Date(Date.parse(time) - recorderDelayMs).toISOString();
}
