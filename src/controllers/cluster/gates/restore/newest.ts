// A restore in place to the newest point in time of the cluster's own history. The history was read while the old members could still accept writes.
// Danger avoided: the writes between that read and the end of the old members are lost. Pure.
import type { RestoreStatus } from '../../../../crd/schema/etcdcluster.ts';
import { availableConditionOf, lossDetectionDelayMs } from '../../../../crd/helpers/recovery.ts';
import type { ReachedStatus } from '../../../../crd/schema/restore.ts';
import { quorumSize } from '../../../../etcd/quorum.ts';
import { durationMs } from '../../../../values/duration.ts';
import { parseTimeMs } from '../../../../values/time.ts';
import { isAlarmRaised } from '../../assess/alarms.ts';
import { presumedVoters } from '../../assess/members.ts';
import { dataLeft } from '../../assess/survivor.ts';
import type { Observed } from '../../observed/observed.ts';

/** Whether the restore targets the newest point of this cluster's own continuous backup. The data of any other recovery target or backup is final. */
export const isRestoreToOwnNewest = (o: Observed, { bootstrap }: RestoreStatus, reached: ReachedStatus): boolean =>
  bootstrap.restore?.target === 'Newest' && reached.clusterID === o.cluster.status?.clusterID;

/**
 * Whether the old members can still commit writes. No store then has the very last write, but the volumes of a quorum do. With the alarm CORRUPT, etcd
 * accepts none.
 */
export function possiblyAcceptsWrites(o: Observed): boolean {
  const hasQuorum = o.membership.known || availableConditionOf(o.cluster.status)?.status === 'Unknown';
  return (
    hasQuorum && !isAlarmRaised(o, 'CORRUPT') && dataLeft(o).survivors.length >= quorumSize(presumedVoters(o).length)
  );
}

/** The time by which the last writes of an unavailable cluster are in its continuous backup. Undefined if the restore read the backup after that time. */
export function lastWritesStoredAt({ cluster, now }: Observed, { readTime }: ReachedStatus): number | undefined {
  const { status, lastTransitionTime = '' } = availableConditionOf(cluster.status) ?? {};
  const endedAt = status === 'False' ? parseTimeMs(lastTransitionTime) : now;
  const storedAt = endedAt + durationMs(cluster.spec.backup?.history?.interval ?? '2s') + lossDetectionDelayMs;
  return parseTimeMs(readTime) < storedAt ? storedAt : undefined;
}
