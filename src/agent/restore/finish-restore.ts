// Makes the restored data the data of the member. Only the rename counts: before it, the member has no data, and a restore begins again.
import { readdir, rename, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { restorePaths } from '../../etcd/restore.ts';
import { sync } from '../../stores/volume-files.ts';
import { Failure } from '../failure.ts';
import { liftIndex } from './lift-index.ts';
import { requireAuth } from './require-auth.ts';
import { namesIn, noted, restoredBefore } from '../formats/restored-volume.ts';
import type { Answer, FinishTask } from '../protocol/task.ts';
import { turnOff } from './turn-off.ts';

export async function finishRestore(task: FinishTask, now: () => number = Date.now): Promise<Answer> {
  const before = await restoredBefore(task);
  if (before !== undefined) return before;
  const { folder, dataDir, copy, auth } = task;
  const { snapshot, data } = restorePaths(folder);
  // Etcd's tool writes the log last. Data without a log can start as another cluster.
  if ((await namesIn(join(data, 'member/wal'))).length === 0) {
    throw new Failure('SnapshotInterrupted', 'The restored data is not complete.');
  }
  const found = await noted(folder);
  const database = join(data, 'member/snap/db');
  if (auth === 'Require') await requireAuth(database);
  await turnOff(database, { auth: auth === 'TurnOff' });
  await liftIndex(task, now());
  await syncAll(data);
  await rm(snapshot, { force: true });
  if (copy !== undefined) await rm(copy, { recursive: true, force: true });
  await sync(folder);
  await rename(data, dataDir);
  await sync(folder);
  await sync(dirname(dataDir));
  return { ok: true, isRestored: true, ...found };
}

async function syncAll(folder: string): Promise<void> {
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    await sync(join(entry.parentPath, entry.name));
  }
  await sync(folder);
}
