// The benchmark `age`: what the agents cost before their download, with a continuous backup of 30 and of 300 days.
import { EventEmitter, once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { HistoryCatalog } from '../../src/agent/history/catalog.ts';
import { RetentionManager } from '../../src/agent/history/record/retention-manager.ts';
import type { HistoryState } from '../../src/agent/protocol/record-task.ts';
import { credentialsFolder, type AgentTask } from '../../src/agent/protocol/task.ts';
import { rfc3339 } from '../../src/values/time.ts';
import { task as example } from '../../test/support/builders/snapshot-task.ts';
import { s3At, s3Keys } from '../../test/support/environments/s3.ts';
import { bundleOperator } from '../build/bundle.ts';
import { AgedStore, dayMs, hourMs } from './age/aged-store.ts';
import { startSlowS3 } from './age/slow-s3.ts';
import { cpuSeconds, mountSecret, startAgent } from './agent.ts';
import { formatMeasurement, type Measurement } from './page.ts';

/** What the measurement of an agent waits for: its first download, its result, or a state in its log. */
type Goal = 'download' | 'inventory' | 'newest write' | 'window';

interface Costs {
  readonly requests: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly mb: number;
}

/** With more days, this process writes the first summary: a recorder needs minutes of CPU for the XML of the lists. */
const maxDaysOfFirstList = 30;

export async function measureAge(runs: number, report: (line: string) => void): Promise<readonly Measurement[]> {
  const app = await mkdtemp(join(tmpdir(), 'bench-age-'));
  try {
    await bundleOperator(app);
    await mountSecret(app, credentialsFolder, s3Keys);
    const all: Measurement[] = [];
    for (const days of [30, 300]) {
      for await (const figure of measureDays(app, days, runs)) {
        report(formatMeasurement(figure));
        all.push(figure);
      }
    }
    return all;
  } finally {
    await rm(app, { recursive: true, force: true });
  }
}

async function* measureDays(app: string, days: number, runs: number): AsyncGenerator<Measurement> {
  const store = new AgedStore(days, Math.floor(Date.now() / 1000) * 1000);
  const requests = new EventEmitter();
  using s3 = await startSlowS3(store, (method, name) =>
    requests.emit(method === 'GET' && name.endsWith('.db.zst') ? 'download' : 'request'),
  );
  const { record, ...tasks } = tasksOf(app, s3.endpoint, days, store.end);
  if (days <= maxDaysOfFirstList)
    yield* figuresOf(`${days} days, first recorder, its window`, [await measure(app, requests, record, 'window')]);
  else await new RetentionManager(new HistoryCatalog(store, example.destination, example.cluster), record).listAll();
  const budget = { requests: 100 + 2 * days };
  const rows = [
    ['restore to Newest', tasks.newest, 'download', budget],
    ['restore to a time', tasks.time, 'download', budget],
    ['key restore', tasks.keys, 'download', budget],
    ['restore test', tasks.trial, 'download', budget],
    ['restarted recorder, its newest write', record, 'newest write', { seconds: 15 }],
    ['restarted recorder, its window', record, 'window', budget],
    ['kubectl etcdc backups', tasks.inventory, 'inventory', {}],
  ] as const;
  for (const [title, task, goal, targets] of rows) {
    const all: Costs[] = [];
    for (let run = 0; run < runs; run += 1) all.push(await measure(app, requests, task, goal));
    yield* figuresOf(`${days} days, ${title}`, all, targets);
  }
}

/** No etcd runs. The agents need none before their download, and get the address of the store for it. */
function tasksOf(app: string, endpoint: string, days: number, end: number) {
  const { cluster } = example;
  const place = { destination: { ...example.destination, ...s3At(endpoint) }, cluster };
  const source = { ...place, earlierIDs: [], endpoints: [endpoint] };
  const volume = { folder: join(app, 'restore'), quota: 2 ** 31 };
  const fetch = {
    kind: 'Fetch',
    ...place,
    ...volume,
    dataDir: join(app, 'data'),
    version: '3.6.16',
    acceptsAuth: true,
  } as const;
  const copy = join(app, 'copy');
  // Just before a base, so a whole day follows the one before.
  const moment = { target: 'Time', time: rfc3339(end - (days / 2) * dayMs) } as const;
  const keys = { keys: { prefix: '/' }, moment, overwrite: false, shunned: [], askedTime: rfc3339(end), delayMs: 0 };
  const recording = { recipients: [], salt: '', intervalMs: 2_000, keepMs: days * dayMs, divergent: [] };
  return {
    newest: { ...fetch, replay: { target: 'Newest', copy } },
    time: { ...fetch, replay: { ...moment, copy } },
    trial: { ...fetch, replay: { target: 'Newest', copy, trialMs: 3 * hourMs } },
    keys: { kind: 'RestoreKeys', ...source, ...volume, ...keys },
    record: { kind: 'Record', ...source, ...recording },
    inventory: { kind: 'Inventory', ...place },
  } as const satisfies Record<string, AgentTask>;
}

/** Runs an agent from the start of its process to the goal. */
async function measure(app: string, requests: EventEmitter, task: AgentTask, goal: Goal): Promise<Costs> {
  const cpuBefore = await cpuSeconds(process.pid, 'ended children');
  const startedAt = performance.now();
  const { child, ended, peakMB } = startAgent({ app, root: app }, task);
  let count = 0;
  requests.removeAllListeners().on('request', () => (count += 1));
  createInterface(child.stdout).on('line', (line) => goalsIn(line).forEach((each) => requests.emit(each)));
  const reached = once(requests, goal).then(() => ({
    requests: count,
    seconds: (performance.now() - startedAt) / 1000,
  }));
  const costs = await Promise.race([reached, once(child, 'close').then(() => undefined)]);
  if (costs === undefined) throw new Error(`the agent has ended early: ${await readFile(join(app, 'answer'), 'utf8')}`);
  child.kill('SIGKILL');
  await ended;
  return { ...costs, cpuSeconds: (await cpuSeconds(process.pid, 'ended children')) - cpuBefore, mb: await peakMB };
}

function goalsIn(line: string): readonly Goal[] {
  const { history, inventory }: { history?: HistoryState; inventory?: unknown } = JSON.parse(line);
  if (inventory !== undefined) return ['inventory'];
  if (history?.from !== undefined) return ['newest write', 'window'];
  return history?.resumedCompleteTime === undefined ? [] : ['newest write'];
}

const units = [
  ['requests', 'requests'],
  ['seconds', 's'],
  ['cpuSeconds', 'CPU s'],
  ['mb', 'peak MB'],
] as const;

const figuresOf = (title: string, all: readonly Costs[], targets: Partial<Costs> = {}): readonly Measurement[] =>
  units.map(([field, unit]) => {
    const most = targets[field];
    return { title: `${title}, ${unit}`, values: all.map((each) => each[field]), ...(most && { most }) };
  });
