// How much of a volume etcd's write-ahead log (WAL) takes. Pure.
// etcd keeps every WAL file with an entry after its last raft snapshot, and at least `max-wals` files. It writes a raft
// snapshot after `snapshot-count` entries of any size, and deletes files twice a minute.
// Why these defaults: docs/decisions/0048-the-wal-budget.md

const MiB = 1024 * 1024;

/** A mean fsync above this is slow. etcd's FAQ asks for a 99th percentile below 10 ms. */
export const slowFsyncMs = 50;

/** The size at which etcd begins the next WAL file, which it has allocated in advance. */
export const walFileBytes = 64_000_000;

/** What every WAL takes at times: the current file, the one allocated in advance, and one that awaits its deletion. */
export const fixedWALBytes = 3 * walFileBytes;

/** How often etcd deletes the WAL files that it no longer needs. */
export const walPurgeIntervalMs = 30_000;

/** etcd's own `snapshot-count` from 3.6 on. */
export const maxDefaultSnapshotCount = 10_000;

/** etcd's own `max-wals`. */
export const maxDefaultWALFiles = 5;

/** The space of a volume that the backend quota leaves for the WAL. */
export const walReserveBytes = (volumeBytes: number): number => Math.min(512 * MiB, volumeBytes / 4);

/**
 * The default `snapshot-count`: one entry for each 2 MiB of the volume. Values of 500 kB then fill a quarter of it
 * between two raft snapshots.
 */
export const snapshotCountForVolume = (volumeBytes: number): number =>
  Math.min(maxDefaultSnapshotCount, Math.max(100, Math.floor(volumeBytes / (2 * MiB))));

/**
 * The default `max-wals`: as many files as fit the reserve, beside the one allocated in advance and the one that awaits
 * its deletion.
 */
export const walFilesForVolume = (volumeBytes: number): number =>
  Math.min(maxDefaultWALFiles, Math.max(1, Math.floor(walReserveBytes(volumeBytes) / walFileBytes) - 2));
