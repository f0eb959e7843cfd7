// The first step of the restore of a standby member: downloads the base from the feeder.
import { readFile, writeFile } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { indexLead } from '../../etcd/first-index.ts';
import { restorePaths } from '../../etcd/restore.ts';
import { emptyFolder } from '../restore/download.ts';
import { Failure, wordsOf } from '../failure.ts';
import { refuseUnfit, type Database } from '../restore/find-snapshot.ts';
import { noteFirstIndex } from '../restore/lift-index.ts';
import { noteSource, restoredBefore, withRoom } from '../formats/restored-volume.ts';
import { withinTime } from '../silence.ts';
import type { Answer } from '../protocol/task.ts';
import { reporting, type ReadTools } from '../snapshot/transfer.ts';
import { feederKeyFile, type FetchBaseTask } from '../protocol/feed-task.ts';
import { securedRequest } from '../protocol/secured.ts';

/** What the feeder sends about a base, as JSON in the HTTP header `baseHeaderName`, with indexes in decimal digits. */
export interface BaseHeader extends Database {
  /** Of the source. */
  readonly raftIndex: string;
  /** Where all members start. An older feeder sends none: its members start `indexLead` above the source. */
  readonly firstIndex?: string;
}
export const baseHeader = 'x-base';

export interface BaseTools extends Pick<ReadTools, 'progress' | 'stopping'> {
  /** As `feederFolders.key`. */
  readonly keyFolder: string;
  /** How long the feeder can be silent, in milliseconds. A new Service leads to its Pod only after a while. */
  readonly silenceMs: number;
}

export async function fetchFromFeeder(task: FetchBaseTask, tools: BaseTools): Promise<Answer> {
  const before = await restoredBefore(task);
  if (before !== undefined) return before;
  const answer = await onceAnswered(task, tools);
  try {
    if (answer.statusCode !== 200) throw new Failure('SnapshotNotFound', `The feeder has no base ${task.base}.`);
    const base: BaseHeader = JSON.parse(String(answer.headers[baseHeader]));
    refuseUnfit(base, task);
    await emptyFolder(task.folder);
    await noteFirstIndex(task.folder, BigInt(base.firstIndex ?? BigInt(base.raftIndex) + indexLead));
    using _ = reporting(tools, () => (answer.socket.bytesRead / base.database.size) * 100);
    const silent = () => new Failure('SnapshotInterrupted', `The feeder sent nothing for ${tools.silenceMs / 1000} s.`);
    const pieces = withinTime<Buffer>(answer, tools.silenceMs, silent);
    await withRoom(writeFile(restorePaths(task.folder).snapshot, pieces, { flag: 'wx', mode: 0o600 }), 'the base');
  } finally {
    answer.destroy();
  }
  await noteSource(task, {});
  return { ok: true };
}

async function onceAnswered({ host, base }: FetchBaseTask, tools: BaseTools): Promise<IncomingMessage> {
  const { keyFolder, silenceMs, stopping } = tools;
  const key = await readFile(join(keyFolder, feederKeyFile), 'utf8');
  for (const end = performance.now() + silenceMs; ; await delay(250, undefined, { signal: stopping })) {
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), 5_000);
    try {
      return await securedRequest({ host, key }, `/base/${base}`, AbortSignal.any([stopping, late.signal]));
    } catch (error) {
      // The Service of a new feeder needs a moment. The last error is reported.
      if (performance.now() > end)
        throw new Failure('SnapshotInterrupted', `The feeder at ${host} does not answer: ${wordsOf(error)}.`);
    } finally {
      clearTimeout(timer);
    }
  }
}
