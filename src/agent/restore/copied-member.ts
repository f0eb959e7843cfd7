// Checks the files of a member that a backup tool has restored, before a recovery commits itself to them.
import { open, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { AgentError, errorClause } from '../failure.ts';
import { readBucketEntries, readBuckets, readNewestMeta } from '../formats/database-file.ts';
import { maxMissingEntries, readWal } from '../formats/raft-log.ts';
import type { LastRaftEntry } from '../protocol/task.ts';

/** Reads the WAL in this folder `member`. Throws DataDamaged unless it is the whole copy of a voter. */
export const readCopiedMember = (folder: string): ReturnType<typeof readWal> =>
  checkCopy(folder).catch(rethrowAsDamage);

async function checkCopy(folder: string): ReturnType<typeof readWal> {
  const wal = await readWal(join(folder, 'wal'));
  const own = await readValue(join(folder, 'snap/db'), 'members', wal.member.toString(16));
  if (JSON.parse(String(own ?? '{}')).isLearner === true) throw new Error('its member was a learner');
  const applied = await readAppliedIndex(folder);
  const snapshot = Math.min(Number(wal.snapshot[1] ?? 0), await newestSnapshotIndex(join(folder, 'snap')));
  // etcd does not start on a database that is older than its raft snapshot.
  if (applied < snapshot || applied > wal.last.index + maxMissingEntries)
    throw new Error('its files are from different times');
  return { ...wal, last: { ...wal.last, index: Math.max(wal.last.index, applied) } };
}

/** The raft index of the database in this folder `member`. */
export const readAppliedIndex = (folder: string): Promise<number> => readMetaNumber(folder, 'consistent_index');

/** The last raft entry in that database. etcd 3.4 stores no term, so any intact log counts as longer. */
export const readAppliedEntry = (folder: string): Promise<LastRaftEntry> =>
  Promise.all([readMetaNumber(folder, 'term'), readAppliedIndex(folder)]).then(
    ([term, index]) => ({ term, index }),
    rethrowAsDamage,
  );

const readMetaNumber = async (folder: string, key: string): Promise<number> =>
  Number((await readValue(join(folder, 'snap/db'), 'meta', key))?.readBigUInt64BE() ?? 0);

/** Reads one value of a small bucket. */
async function readValue(database: string, bucketName: string, key: string): Promise<Buffer | undefined> {
  await using file = await open(database);
  const meta = await readNewestMeta(file);
  if ((await file.stat()).size < meta.pages * meta.pageSize) throw new Error('its database is incomplete');
  const bucket = (await readBuckets(file, meta)).get(bucketName);
  if (bucket === undefined) throw new Error(`its database lacks the bucket ${bucketName}`);
  return (await readBucketEntries(file, meta, bucket)).find(([each]) => String(each) === key)?.[1];
}

/** The highest raft index in the names of the files TERM-INDEX.snap. */
const newestSnapshotIndex = async (folder: string): Promise<number> =>
  Math.max(...(await readdir(folder)).map((name) => Number.parseInt(/-([\da-f]+)\.snap$/.exec(name)?.[1] ?? '0', 16)));

/**
 * Rethrows an error about a copy's content as DataDamaged. A failed system call, such as for a permission, can pass.
 */
function rethrowAsDamage(error: NodeJS.ErrnoException): never {
  if (error.syscall !== undefined && error.code !== 'ENOENT') throw error;
  throw new AgentError('DataDamaged', `The copy cannot be used: ${errorClause(error)}.`);
}
