// The first step of a restore from a store: brings a database to the volume of the member.
import { restorePaths } from '../etcd/restore.ts';
import { downloadForRestoreTool, recreateFolder, type FetchTools } from './restore/download.ts';
import { findSnapshot } from './restore/find-snapshot.ts';
import { fetchPlainFile } from './restore/plain-file.ts';
import { fetchReplayBase } from './replay/fetch-base.ts';
import { writeRestoreSource, answerIfAlreadyRestored } from './formats/restored-volume.ts';
import type { AgentAnswer, FetchTask } from './protocol/task.ts';

export type { FetchTools };

/**
 * Runs the task Fetch: downloads a snapshot, a plain database file, or the base of a point-in-time recovery to the
 * member's volume.
 */
export async function fetchSnapshot(task: FetchTask, tools: FetchTools): Promise<AgentAnswer> {
  const before = await answerIfAlreadyRestored(task);
  if (before !== undefined) return before;
  if (task.file !== undefined) return fetchPlainFile(task, task.file, tools);
  if (task.replay !== undefined) return fetchReplayBase(task, task.replay, tools);
  const found = await findSnapshot(task, tools.store);
  await recreateFolder(task.folder);
  await downloadForRestoreTool(found, restorePaths(task.folder).snapshot, tools);
  await writeRestoreSource(task, found);
  return { ok: true, ...found };
}
