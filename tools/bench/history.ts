// The benchmark `history`: what a recorder costs, what it loses, and how long a restore replays. With a real server of
// S3, and encryption.
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { generateX25519Identity, identityToRecipient } from 'age-encryption';
import { credentialsFolder, identitiesFolder } from '../../src/agent/protocol/task.ts';
import { startS3TestEnv } from '../../test/support/environments/s3.ts';
import { task } from '../../test/support/builders/snapshot-task.ts';
import { openStoreWith } from '../../test/support/environments/store.ts';
import { bundleOperator } from '../build/bundle.ts';
import { mountSecret } from './agent.ts';
import type { WriteLoad, HistoryBenchContext } from './history-context.ts';
import { measureRecorder, type RecorderFigures } from './history-recorder.ts';
import { measureReplay } from './history-replay.ts';
import type { Measurement } from './page.ts';

/**
 * The write load of the benchmark `history`, like the Leases of Kubernetes: 200 values a second of 330 bytes, of which
 * most are the same each time.
 */
const load: WriteLoad = {
  perSecond: 200,
  write: (count) => [`/registry/leases/${count % 5_000}`, randomBytes(32).toString('hex').padEnd(330, 'x')],
};

/**
 * The benchmark `history`: what the recorder of a continuous backup costs, what it loses, and how long a restore
 * replays.
 */
export async function measureHistory(runs: number, report: (line: string) => void): Promise<readonly Measurement[]> {
  const app = await mkdtemp(join(tmpdir(), 'bench-history-'));
  try {
    await bundleOperator(app);
    const all: RecorderFigures[] = [];
    for (let run = 0; run < runs; run += 1) all.push(await withEmptyStore(app, measureRecorder));
    report('history: the recorder is measured, the replay follows');
    const replays = await withEmptyStore(app, (around) => measureReplay(around, runs));
    const members = all.map((each) => each.memberPercents);
    return [
      { title: 'recorder, % of a core', values: all.map((each) => each.cpuPercent), most: 10 },
      { title: 'recorder at its peak, MB', values: all.map((each) => each.peakMB), most: 160 },
      { title: 'a member without a recorder, % of a core', values: all.flatMap((each) => each.baselinePercents) },
      {
        title: 'largest added CPU of a member with a recorder, % of a core',
        values: members.map((each) => Math.max(...each)),
        most: 2,
      },
      {
        title: 'writes missing after the loss of everything, s',
        values: all.map((each) => each.lostMs / 1000),
        most: 3,
      },
      { title: 'restore of one hour, s more than its snapshot', values: replays.map(({ ms }) => ms / 1000), most: 120 },
      { title: 'replay of one hour: agent, CPU s', values: replays.map((each) => each.agentCpuSeconds) },
      { title: 'replay of one hour: agent at its peak, MB', values: replays.map((each) => each.agentPeakMB) },
      { title: 'replay of one hour: etcd, CPU s', values: replays.map((each) => each.etcdCpuSeconds) },
    ];
  } finally {
    await rm(app, { recursive: true, force: true });
  }
}

/**
 * Runs a measurement of continuous backup with a new S3 server and a new encryption key, and stops the server
 * afterwards.
 */
async function withEmptyStore<T>(app: string, measure: (around: HistoryBenchContext) => Promise<T>): Promise<T> {
  const s3 = await startS3TestEnv({}, 'direct');
  const root = await mkdtemp(join(app, 'root-'));
  const key = await generateX25519Identity();
  try {
    await mountSecret(root, credentialsFolder, s3.credentials);
    await mountSecret(root, identitiesFolder, { key });
    const destination = { ...task.destination, ...s3.destination };
    const store = await openStoreWith(destination, s3.credentials);
    return await measure({ app, root, load, destination, store, recipients: [await identityToRecipient(key)] });
  } finally {
    await s3.close();
  }
}
