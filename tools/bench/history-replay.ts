// A history of one hour is restored with the commands of a restore Pod, and so is its snapshot alone.
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { replayPrepareCommand, replayCommand } from '../../src/etcd/replay.ts';
import { realEtcd, type RealTestEnv } from '../../test/support/environments/etcd.ts';
import { ManualHistory } from '../../test/support/environments/manual-history.ts';
import { runRestore, runTool, startStandaloneEtcd } from '../../test/support/environments/restores.ts';
import { task } from '../../test/support/builders/snapshot-task.ts';
import { cpuSeconds, runAgent } from './agent.ts';
import type { HistoryBenchContext } from './history-context.ts';

/** The seconds between two backup segments: the default of a cluster. */
const segmentIntervalSeconds = 2;
/** The seconds between two compactions of etcd: the default of a cluster. */
const compactionIntervalSeconds = 300;

/** The duration of a restore, and what the two processes of its replay use: 0 without a replay. */
interface RestoreFigures {
  readonly ms: number;
  readonly agentCpuSeconds: number;
  readonly agentPeakMB: number;
  readonly etcdCpuSeconds: number;
}

/**
 * Resolves, for each run, to what a restore with one hour of continuous backup costs more than one of its snapshot
 * alone.
 */
export async function measureReplay(around: HistoryBenchContext, runs: number): Promise<readonly RestoreFigures[]> {
  const env = await realEtcd('3.6');
  try {
    await storeOneHour(env, around);
    const all: RestoreFigures[] = [];
    for (let run = 0; run < runs; run += 1) {
      const replayed = await measureOneRestore(env, around, 'Newest');
      const snapshotOnly = await measureOneRestore(env, around, 'Snapshot');
      all.push({ ...replayed, ms: replayed.ms - snapshotOnly.ms });
    }
    return all;
  } finally {
    await env.close();
  }
}

/** Stores an hour of history. The recorder's code writes the segments, without waiting for the hour. */
async function storeOneHour(env: RealTestEnv, { load, recipients, store }: HistoryBenchContext): Promise<void> {
  const source = new ManualHistory(env, 'source', recipients);
  await source.start();
  await source.put('first');
  await source.snapshot();
  await env.stop(source.place);
  const began = source.second;
  for (let second = 0; second < 3_600; second += segmentIntervalSeconds) {
    source.second = began + second;
    for (let n = 0; n < segmentIntervalSeconds * load.perSecond; n += 1)
      source.appendPut(...load.write(second * load.perSecond + n));
    if (second > compactionIntervalSeconds && second % compactionIntervalSeconds === 0)
      source.appendEntry({
        kind: 'Compaction',
        limit: source.revision - BigInt(compactionIntervalSeconds * load.perSecond),
      });
    await source.flushSegment();
  }
  for (const [name, bytes] of source.store.objects) await store.write(name, Readable.from([bytes]), bytes.length);
}

/** Restores the snapshot alone or the newest point of a continuous backup, with the commands of a restore Pod. */
async function measureOneRestore(
  env: RealTestEnv,
  around: HistoryBenchContext,
  target: 'Snapshot' | 'Newest',
): Promise<RestoreFigures> {
  const { version } = env;
  const { name, host, peerURL } = env.place('restored');
  const volume = join(env.folder, name);
  const folder = join(volume, 'restore');
  const copy = join(volume, 'copy');
  const dataDir = join(volume, 'data');
  const { destination } = around;
  const both = { destination, cluster: task.cluster, folder, dataDir, version, quota: 2 ** 31, acceptsAuth: true };
  await mkdir(volume);
  const startedAt = performance.now();
  await runAgent(around, { ...both, kind: 'Fetch', ...(target === 'Newest' && { replay: { target, copy } }) });
  let usage = { agentCpuSeconds: 0, agentPeakMB: 0, etcdCpuSeconds: 0 };
  if (target === 'Newest') {
    await runTool('3.6', replayPrepareCommand({ version, folder, copy }), host);
    await using etcd = await startStandaloneEtcd('3.6', replayCommand({ copy }), host);
    const agent = await runAgent({ ...around, host }, { ...both, kind: 'Replay', copy });
    usage = { agentCpuSeconds: agent.cpuSeconds, agentPeakMB: agent.mb, etcdCpuSeconds: await cpuSeconds(etcd.pid) };
  }
  await runRestore('3.6', { version, name, peerURL, folder, token: name, revisionJump: 1e9 });
  const ms = performance.now() - startedAt;
  await rm(volume, { recursive: true });
  return { ms, ...usage };
}
