// Gives restored data its first raft index. Etcd's tool starts each log at the beginning, and src/etcd/first-index.ts says why that is too low.
import { open, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { firstIndex } from '../../etcd/first-index.ts';
import { restorePaths } from '../../etcd/restore.ts';
import { entriesOf, pageInside, readBucket } from '../formats/bbolt.ts';
import { listsOfBuckets, newestMeta, readPage } from '../formats/database-file.ts';
import { addToChecksum, fieldsIn, moveSnapshot, written } from '../formats/raft-log.ts';
import { namesIn } from '../formats/restored-volume.ts';
import type { FinishTask } from '../protocol/task.ts';
import { editBuckets, valueOf } from './turn-off.ts';

/** Files in the folder of the restore, which an earlier container of the Pod leaves. */
const notes = { first: 'first-index', known: 'known-index' } as const;

/** Saves the raft index that the restored data must start with. For members that start together: all need the same one. */
export const noteFirstIndex = (folder: string, index: bigint): Promise<void> =>
  writeFile(join(folder, notes.first), String(index));

/** Keeps the index of the download before a replay replaces that file. */
export const noteSnapshotIndex = async (folder: string): Promise<void> =>
  writeFile(join(folder, notes.known), String(await indexIn(restorePaths(folder).snapshot)));

/** Rewrites the raft index in the restored WAL, snap files and database. Runs after etcd's tool, while the download still exists. */
export async function liftIndex(task: FinishTask, nowMs: number): Promise<void> {
  const { folder } = task;
  const index = (await readNote(folder, notes.first)) ?? firstIndex(await highestKnown(task), nowMs);
  const member = join(restorePaths(folder).data, 'member');
  const snap = join(member, 'snap');
  await moveSnapshot(join(member, 'wal'), index);
  for (const name of (await readdir(snap)).filter((each) => each.endsWith('.snap'))) {
    const moved = name.replace(/-\w+/, `-${index.toString(16).padStart(16, '0')}`);
    await writeFile(join(snap, moved), withIndex(await readFile(join(snap, name)), index));
    await rm(join(snap, name));
  }
  await editBuckets(join(snap, 'db'), { meta: (page) => valueOf(page, indexKey)?.writeBigUInt64BE(index) });
  for (const note of Object.values(notes)) await rm(join(folder, note), { force: true });
}

async function highestKnown({ folder, replacedIndex = 0 }: FinishTask): Promise<bigint> {
  const ofSnapshot = (await readNote(folder, notes.known)) ?? (await indexIn(restorePaths(folder).snapshot));
  return ofSnapshot > replacedIndex ? ofSnapshot : BigInt(replacedIndex);
}

const readNote = async (folder: string, name: string): Promise<bigint | undefined> =>
  (await namesIn(folder)).includes(name) ? BigInt(await readFile(join(folder, name), 'utf8')) : undefined;

const indexKey = 'consistent_index';

/** The last raft entry that a database has applied. Zero if the database names none. */
async function indexIn(path: string): Promise<bigint> {
  await using file = await open(path);
  const meta = await newestMeta(file);
  const buckets = (await listsOfBuckets(file, meta)).flatMap(({ bytes }) => entriesOf(bytes));
  const [, bucket] = buckets.find(([name]) => String(name) === 'meta') ?? [];
  if (bucket === undefined) return 0n;
  const { root } = readBucket(bucket);
  const page = root === 0 ? pageInside(bucket) : (await readPage(file, meta, root)).bytes;
  return valueOf(page, indexKey)?.readBigUInt64BE() ?? 0n;
}

/** Re-encodes a .snap file with another index. The file has a checksum and a snapshot. That has data and metadata, and the metadata has the index. */
function withIndex(file: Uint8Array, index: bigint): Uint8Array {
  const snapshot = inner(fieldsIn(file)[2]);
  const moved = written({ ...snapshot, 2: written({ ...inner(snapshot[2]), 2: index }) });
  return written({ 1: BigInt(addToChecksum(0, moved)), 2: moved });
}

const inner = (field: bigint | Uint8Array | undefined) => (field instanceof Uint8Array ? fieldsIn(field) : {});
