// What it costs etcd to read a whole database: longer deadlines, and pauses for its clients. Pure.

/**
 * How much longer etcd can need to read a database of this size, for a hash or at its start. A fast machine needs a
 * tenth of this.
 */
export const databaseReadAllowanceMs = (bytes: number): number => Math.floor(bytes / 2 ** 30) * 30_000;

/** Whether the clients of a member with this database would notice a HashKV, during which it applies no write. */
export const isTooLargeToHash = (dbSize: bigint | number): boolean => dbSize > 64 * 2 ** 20;
