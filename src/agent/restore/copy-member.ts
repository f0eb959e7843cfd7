// Copies the data of an old member whose cluster has lost its quorum. The old volume is mounted read-only, so that another attempt finds the same.
// Danger avoided: etcd drops acknowledged writes if it starts alone on data whose last entries are not marked as committed.
import { cp, mkdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { copyServerName, restorePaths } from '../../etcd/restore.ts';
import { snapshotOpener } from '../../etcd/snapshot.ts';
import { CheckedStream } from '../formats/check-stream.ts';
import { Failure } from '../failure.ts';
import { writeIdentity, readIdentity } from '../identity.ts';
import { onceStarted, type Patience } from './once-started.ts';
import { commitAll, readLog } from '../formats/raft-log.ts';
import { noteSource, restoredBefore, withRoom } from '../formats/restored-volume.ts';
import { withinTime } from '../silence.ts';
import type { Answer, CopyTask, ReadLogTask, SaveTask } from '../protocol/task.ts';

export async function copyMember(task: CopyTask): Promise<Answer> {
  const before = await restoredBefore(task);
  if (before !== undefined) return before;
  const { from, folder, copy } = task;
  // What an earlier Pod has left is possibly cut short, or an etcd has changed it.
  for (const left of [folder, copy]) await rm(left, { recursive: true, force: true });
  // Fails if the volume is not mounted.
  for (const own of [folder, copy]) await mkdir(own, { mode: 0o700 });
  await withRoom(cp(join(from, member), join(copy, member), { recursive: true }), 'a copy of the old data');
  const lastEntry = await commitAll(join(copy, log));
  await writeIdentity(copy, copyServerName);
  await noteSource(task, { lastEntry });
  return { ok: true, lastEntry };
}

export const readLogOf = async ({ from }: ReadLogTask): Promise<Answer> => ({
  ok: true,
  lastEntry: (await readLog(join(from, log))).last,
});

const member = 'member';
const log = `${member}/wal`;

export interface SaveTools extends Patience {
  /** How long etcd can be silent, in milliseconds. */
  readonly silenceMs: number;
  /** The address of the clone's etcd. */
  readonly host: string;
}

/** Saves a snapshot of the cloned member. Its etcd runs alone, in the same Pod. */
export async function saveCopy({ folder, copy }: SaveTask, tools: SaveTools): Promise<Answer> {
  const { host, silenceMs } = tools;
  const openSnapshot = snapshotOpener(readIdentity);
  const { size } = await stat(join(copy, member, 'snap/db'));
  // Etcd answers the read before the stream only when it has applied the whole log.
  const stream = await onceStarted(() => openSnapshot({ host, serverName: copyServerName, tls: copy }), tools, size);
  const silent = () => new Failure('SnapshotInterrupted', `Etcd sent nothing for ${silenceMs / 1000} s.`);
  const checked = new CheckedStream(withinTime(stream.pieces, silenceMs, silent), stream.revision);
  try {
    await withRoom(writeFile(restorePaths(folder).snapshot, checked, { flag: 'wx', mode: 0o600 }), 'the snapshot');
  } finally {
    stream.cancel();
  }
  return { ok: true };
}
