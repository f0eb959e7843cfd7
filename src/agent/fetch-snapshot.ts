// The first step of a restore from a store: brings a database to the volume of the member.
import { restorePaths } from '../etcd/restore.ts';
import { download, emptyFolder, type FetchTools } from './restore/download.ts';
import { findSnapshot } from './restore/find-snapshot.ts';
import { fetchFile } from './restore/plain-file.ts';
import { fetchBase } from './replay/fetch-base.ts';
import { noteSource, restoredBefore } from './formats/restored-volume.ts';
import type { Answer, FetchTask } from './protocol/task.ts';

export type { FetchTools };

export async function fetchSnapshot(task: FetchTask, tools: FetchTools): Promise<Answer> {
  const before = await restoredBefore(task);
  if (before !== undefined) return before;
  if (task.file !== undefined) return fetchFile(task, task.file, tools);
  if (task.replay !== undefined) return fetchBase(task, task.replay, tools);
  const found = await findSnapshot(task, tools.store);
  await emptyFolder(task.folder);
  await download(found, restorePaths(task.folder).snapshot, tools);
  await noteSource(task, found);
  return { ok: true, ...found };
}
