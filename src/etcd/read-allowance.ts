// The part of a deadline that grows with the database. Pure.

/** How much longer etcd can need to read a database of this size, for a hash or at its start. A fast machine needs a tenth of this. */
export const databaseReadAllowanceMs = (bytes: number): number => Math.floor(bytes / 2 ** 30) * 30_000;
