// Says what stands in the way of `storage.maxSize`. Pure.
import { growthObstacle, isHalfFull, largestUsefulBytes, nextVolumeSize } from '../assess/growth.ts';
import { reachableAnswerOf } from '../assess/members.ts';
import { windowClosedNow } from '../assess/wanted.ts';
import { quotaOf } from '../desired/arguments.ts';
import { bytesOf } from '../observed/grown-size.ts';
import type { Observed } from '../observed/observed.ts';
import type { Warning } from './warning.ts';

/** Warns that the database can become full, because the automatic growth of its volumes or its quota is blocked. */
export function growthWarning(o: Observed): Warning | undefined {
  if (o.cluster.spec.storage.maxSize === undefined) return undefined;
  const cause = storageClassGrowthBlocker(o) ?? rolloutGrowthBlocker(o) ?? sizeLimitGrowthBlocker(o);
  return (
    cause && {
      reason: 'StorageGrowthBlocked',
      message: `The database can become full: ${cause.why}.`,
      action: cause.action,
    }
  );
}

/** The cause and the advice if the StorageClass blocks the automatic growth of volumes. Reported also long before the data needs the room. */
function storageClassGrowthBlocker(o: Observed) {
  const obstacle = nextVolumeSize(o.cluster.spec) && growthObstacle(o);
  if (obstacle === undefined) return undefined;
  return {
    why: `spec.storage.maxSize needs volumes that grow, but ${obstacle}`,
    action: 'Set spec.storage.updatePolicy to Replace, or allow the expansion in the StorageClass.',
  };
}

/** The cause and the advice if a larger backend quota waits for a paused rollout or a maintenance window. */
function rolloutGrowthBlocker(o: Observed) {
  const { spec } = o.cluster;
  if (!o.members.some((m) => (reachableAnswerOf(m)?.quota ?? Infinity) < (quotaOf(spec) ?? 0))) return undefined;
  if (spec.rollout.paused)
    return {
      why: 'the larger quota needs a restart, and the rollout is paused',
      action: 'Set spec.rollout.paused to false.',
    };
  return (
    windowClosedNow(o) && {
      why: 'the larger quota needs a restart, which waits for a maintenance window',
      action: 'To go on now, remove spec.maintenance.windows until the quota has grown.',
    }
  );
}

/** The cause and the advice if the data fills half of the quota, and the volumes or the quota have reached their maximum. */
function sizeLimitGrowthBlocker(o: Observed) {
  const { spec } = o.cluster;
  if (!isHalfFull(o, quotaOf(spec)) || nextVolumeSize(spec) !== undefined) return undefined;
  const half = 'the data fills half of the quota or more';
  return bytesOf(spec.storage.size) < largestUsefulBytes(spec)
    ? {
        why: `${half}, and the volumes have reached spec.storage.maxSize`,
        action: 'Delete keys, or raise spec.storage.maxSize.',
      }
    : {
        why: `${half}, and the quota has reached its limit of ${spec.etcd.backendQuota ?? '8Gi'}`,
        action: 'Delete keys, or raise spec.etcd.backendQuota and spec.storage.size.',
      };
}
