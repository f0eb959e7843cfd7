// The benchmark `snapshot`: an agent saves a real member to a folder, as in its Pod. It is compared with the same work
// by hand, and with `etcdctl snapshot save` alone.
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { volumeFolder, type SnapshotTask } from '../../src/agent/protocol/task.ts';
import { toHex } from '../../src/etcd/endpoint.ts';
import { realEtcd, type MemberSite, type RealTestEnv } from '../../test/support/environments/etcd.ts';
import { ensureBinaries } from '../build/binaries.ts';
import { bundleOperator } from '../build/bundle.ts';
import { mountSecret, runAgent } from './agent.ts';
import type { ComparisonRow, Timing } from './page.ts';
import { compressAndVerify } from './snapshot-by-hand.ts';

/** A function that prints one line of a benchmark's progress. */
type Report = (line: string) => void;

/** The size of the database that the benchmark takes snapshots of. */
const databaseSizeMB = 1000;

/** The results of the benchmark `snapshot`: the times of the agent and of etcdctl, and the agent's peak memory. */
interface SnapshotFigures {
  readonly rows: readonly ComparisonRow[];
  /** The most memory that each agent had. */
  readonly agentMB: readonly number[];
}

/**
 * The benchmark `snapshot`: fills a real etcd member, and times its snapshots by the agent and by
 * `etcdctl snapshot save`.
 */
export async function measureSnapshot(runs: number, report: Report): Promise<SnapshotFigures> {
  const folder = await mkdtemp(join(tmpdir(), 'bench-snapshot-'));
  const env = await realEtcd('3.6');
  try {
    await bundleOperator(join(folder, 'app'));
    const place = env.place('a');
    env.start(place, { state: 'new', members: [place], token: 't' }, { quotaBytes: 4 * 2 ** 30 });
    await waitUntilReady(env, place);
    await fill(place);
    report(`snapshot: the database has ${databaseSizeMB} MB`);
    return await measure(env, place, folder, runs);
  } finally {
    await env.close();
    await rm(folder, { recursive: true, force: true });
  }
}

/** Waits until an etcd member answers a request for the member list. */
async function waitUntilReady(env: RealTestEnv, place: MemberSite): Promise<void> {
  const isReady = (): Promise<boolean> =>
    env.etcd.members(place).then(
      () => true,
      () => false,
    );
  while (!(await isReady())) await env.tick();
}

/** How many puts run at once while the database is filled: etcd writes the keys of one batch to the disk together. */
const putConcurrency = 8;

/** Fills a member's database to the benchmark's size, with values of one MB. */
async function fill(place: MemberSite): Promise<void> {
  for (let first = 0; first < databaseSizeMB; first += putConcurrency) {
    const keys = Array.from({ length: Math.min(putConcurrency, databaseSizeMB - first) }, (_, n) => `key-${first + n}`);
    await Promise.all(keys.map((key) => put(place, key)));
  }
}

/** Writes a value of one MB, of which half is random. So compression saves about half. */
async function put({ host }: MemberSite, key: string): Promise<void> {
  const half = 500_000;
  const value = Buffer.concat([randomBytes(half), Buffer.alloc(half, 'a text ')]).toString('base64');
  const body = JSON.stringify({ key: Buffer.from(key).toString('base64'), value });
  const answer = await fetch(`http://${host}:2379/v3/kv/put`, { method: 'POST', body });
  if (!answer.ok) throw new Error(await answer.text());
}

/** Times `runs` snapshots of a member, each by `etcdctl snapshot save` and by the agent. */
async function measure(
  { etcd }: RealTestEnv,
  place: MemberSite,
  folder: string,
  runs: number,
): Promise<SnapshotFigures> {
  const { clusterID, memberID } = (await etcd.status(place)).header;
  const etcdctl = (await ensureBinaries(['etcd-3.6'], () => undefined))('etcd-3.6', 'etcdctl');
  const agents = [] as AgentCosts[];
  const saved: Timing[] = [];
  const verified: Timing[] = [];
  for (let run = 0; run < runs; run += 1) {
    const file = join(folder, 'by-hand.db');
    const startedAt = performance.now();
    await promisify(execFile)(etcdctl, ['--endpoints', `${place.host}:2379`, 'snapshot', 'save', file]);
    saved.push({ ms: performance.now() - startedAt });
    const compressed = await compressAndVerify(file);
    verified.push({ ms: performance.now() - startedAt });
    await rm(file);
    await rm(compressed);
    agents.push(await saveWithAgent(folder, taskFor(place, toHex(clusterID), toHex(memberID))));
  }
  return {
    rows: [
      { title: `snapshot of ${databaseSizeMB} MB, compressed and verified`, operator: agents, hand: verified },
      { title: 'the same against `etcdctl snapshot save` alone', operator: agents, hand: saved },
    ],
    agentMB: agents.map(({ mb }) => mb),
  };
}

/**
 * Builds the agent's task for a snapshot of this member, with the defaults of an EtcdSnapshot: compressed, and read
 * back.
 */
const taskFor = ({ name, host, serverName }: MemberSite, clusterID: string, id: string): SnapshotTask => ({
  kind: 'Snapshot',
  snapshot: { namespace: 'x', name: 's', uid: crypto.randomUUID() },
  cluster: { namespace: 'x', name: 'etcd', id: clusterID },
  member: { name, host, serverName, id },
  destination: { type: 'VolumeClaim', volumeClaim: { claimName: 'x' } },
  compression: 'Zstd',
  recipients: [],
  verify: 'Checksum',
  ignoreAlarms: false,
  startTime: '2026-01-01T00:00:00Z',
  earliestTime: '2026-01-01T00:00:00Z',
});

/** The duration and the peak memory of one run of the snapshot agent. */
interface AgentCosts {
  readonly ms: number;
  readonly mb: number;
}

/** Takes a snapshot with the agent into a temporary folder, and resolves to the agent's duration and peak memory. */
async function saveWithAgent(folder: string, task: SnapshotTask): Promise<AgentCosts> {
  const root = join(folder, 'root');
  await mountSecret(root, volumeFolder, {});
  const took = await runAgent({ app: join(folder, 'app'), root }, task);
  await rm(root, { recursive: true });
  return took;
}
