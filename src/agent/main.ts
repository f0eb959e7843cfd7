// The agent: does the one task that the operator gave its Pod, and writes the answer into the termination message.
// Tests pass another file for the answer, a folder that has the mounted folders, and a loopback address of their own.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createEtcd } from '../etcd/client.ts';
import type { Destination } from '../crd/schema/destination.ts';
import { snapshotOpener } from '../etcd/snapshot.ts';
import { openStore } from '../stores/open.ts';
import { usualPatience } from '../stores/patience.ts';
import { answerTo, Failure } from './failure.ts';
import type { CheckLine } from './protocol/check-task.ts';
import { check } from './check/check.ts';
import { compareRestored } from './restore/compare-restored.ts';
import { copyMember, readLogOf, saveCopy } from './restore/copy-member.ts';
import { fetchSnapshot } from './fetch-snapshot.ts';
import { findAgain } from './restore/find-again.ts';
import { finishRestore } from './restore/finish-restore.ts';
import type { HistoryLine, RecordTask } from './protocol/record-task.ts';
import { standStill } from './history/follow/gathering.ts';
import { Recorder, usualPace, usualWaitingBytes } from './history/record/recorder.ts';
import { reopening } from './history/record/reopening.ts';
import { readIdentity } from './identity.ts';
import type { KeysTask } from './protocol/keys-task.ts';
import { listChanges } from './keys/list-changes.ts';
import type { KeysTools } from './keys/own-history.ts';
import type { Patience } from './restore/once-started.ts';
import { removeSnapshot } from './snapshot/remove-snapshot.ts';
import { replayHistory } from './replay/replay.ts';
import { feederFolders } from './protocol/feed-task.ts';
import { fetchFromFeeder } from './standby/fetch-base.ts';
import { serveCopy, type FeederLine } from './standby/serve.ts';
import { takeSnapshot } from './snapshot/take-snapshot.ts';
import {
  caFolder,
  credentialsFolder,
  identitiesFolder,
  memberFolder,
  taskVariable,
  volumeFolder,
  type Answer,
  type ProgressLine,
  type Task,
} from './protocol/task.ts';

const [, , answerFile = '/dev/termination-log', root = '/', host = '127.0.0.1'] = process.argv;

const storeFolders = {
  credentials: join(root, credentialsFolder),
  ca: join(root, caFolder),
  volume: join(root, volumeFolder),
};

async function perform(task: Task, stopping: AbortSignal): Promise<Answer> {
  if (task.kind === 'Finish') return finishRestore(task);
  if (task.kind === 'Copy') return copyMember(task);
  if (task.kind === 'ReadLog') return readLogOf(task);
  if (task.kind === 'Check') return check(task, { identity, say, stopping, patienceMs: 30_000 });
  if (task.kind === 'Record') return record(task, stopping);
  if (task.kind === 'Feed') return serveCopy(task, { root, say, stopping });
  const waiting = { stopping, patienceMs: 300_000, silenceMs: 60_000 };
  if (task.kind === 'Save') return saveCopy(task, { ...waiting, host });
  if (task.kind === 'FetchBase')
    return fetchFromFeeder(task, { ...waiting, progress, keyFolder: join(root, feederFolders.key) });
  return performWithStore(task, waiting);
}

async function performWithStore(
  task: Exclude<Extract<Task, { readonly destination: Destination }>, RecordTask>,
  waiting: Patience & { readonly silenceMs: number },
): Promise<Answer> {
  const store = await openStore(task.destination, storeFolders);
  if (task.kind === 'Delete') return removeSnapshot(task, store);
  if (task.kind === 'Find') return findAgain(task, store);
  if (task.kind === 'Compare') return compareRestored(task, { ...waiting, store });
  const tools = { ...waiting, store, progress };
  const identities = join(root, identitiesFolder);
  if (task.kind === 'Fetch') return fetchSnapshot(task, { ...tools, identities });
  if (task.kind === 'Replay') return replayHistory(task, { ...tools, identities, host });
  if (task.kind !== 'Snapshot') return readKeys(task, { ...tools, identities, now: Date.now });
  return takeSnapshot(task, {
    ...tools,
    etcd: createEtcd({ findIdentity: identity }),
    connectMs: 30_000,
    openSnapshot: snapshotOpener(identity),
    now: Date.now,
  });
}

/** Runs ListChanges or RestoreKeys. The latter is imported on demand, because only it loads SQLite. */
async function readKeys(task: KeysTask, tools: KeysTools): Promise<Answer> {
  if (task.kind === 'ListChanges') return listChanges(task, tools);
  const { restoreKeys } = await import('./keys/restore-keys.ts');
  return restoreKeys(task, { ...tools, identity });
}

/** Runs the recorder until the Pod stops. It retries by itself, so its store gives up early, and the status reports the problem early. */
async function record(task: RecordTask, stopping: AbortSignal): Promise<Answer> {
  const store = reopening(() => openStore(task.destination, storeFolders, { ...usualPatience, outageMs: 5_000 }));
  const usual = { pace: usualPace, waitingBytes: usualWaitingBytes, standStill };
  await new Recorder(task, { store, identity, say, stopping, ...usual }).run();
  return { ok: true };
}

const identity = () => readIdentity(join(root, memberFolder));

const say = (line: ProgressLine | HistoryLine | FeederLine | CheckLine): unknown =>
  process.stdout.write(`${JSON.stringify(line)}\n`);

const progress = (progressPercent: number): unknown => say({ progressPercent });

function end(answer: Answer, task?: Task): never {
  writeFileSync(answerFile, JSON.stringify(answer));
  // If an earlier Pod has restored the data, the next container must not do it again.
  const isLast = answer.ok && answer.isRestored === true && task?.kind !== 'Finish';
  // Connections that are still open would keep the process.
  process.exit(answer.ok && !isLast ? 0 : 1);
}

const stopping = new AbortController();
const stopped = new Failure('SnapshotInterrupted', 'The Pod of the agent was stopped.');

/** How long the store gets after a signal to remove incomplete uploads. */
const cleaningMs = 10_000;

for (const signal of ['SIGTERM', 'SIGINT']) {
  process.once(signal, () => {
    stopping.abort();
    setTimeout(() => end(answerTo(stopped)), cleaningMs);
  });
}

try {
  const task: Task = JSON.parse(process.env[taskVariable] ?? '');
  end(await perform(task, stopping.signal), task);
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.stack : String(error)}\n`);
  end(answerTo(stopping.signal.aborted ? stopped : error));
}
