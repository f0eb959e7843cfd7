// Whether the database of a member of a copy has room for the writes after a takeover. etcd compares the size of the file with the quota, and
// the file never shrinks by itself. A copy is fed also above its quota, so nothing else notices that it is full. Pure.

/** Bytes. */
export interface Space {
  readonly dbSize: number;
  readonly dbSizeInUse: number;
}

export const isNearQuota = ({ dbSize }: Space, quota: number): boolean => dbSize >= 0.9 * quota;

/** The first writes would raise the alarm NOSPACE. */
export const isFull = ({ dbSize }: Space, quota: number): boolean => dbSize >= 0.98 * quota;

/**
 * `sourceSize`: of the file of the source, which holds the same data. It counts because etcd reports pages that a compaction has freed only
 * after a later write.
 */
export const needsDefragmentation = (space: Space, quota: number, sourceSize: number): boolean =>
  isNearQuota(space, quota) && space.dbSize - Math.min(space.dbSizeInUse, sourceSize) >= 0.05 * quota;
