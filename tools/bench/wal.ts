// The benchmark `wal`: what the raft snapshots of a small volume cost small writes. Three processes, without Kubernetes.
import { randomBytes } from 'node:crypto';
import type { EtcdOptions } from '../../src/etcd/arguments.ts';
import { until } from '../../test/support/e2e/wait.ts';
import { BulkClient, forEachConcurrently } from '../../test/support/environments/bulk-client.ts';
import { realEtcd } from '../../test/support/environments/etcd.ts';
import type { Measurement } from './page.ts';

const writes = 20_000;
const clients = 32;
const value = randomBytes(300);

const settings: Readonly<Record<string, Partial<EtcdOptions>>> = {
  "etcd's defaults": {},
  'the defaults for 8Gi': { volumeBytes: 8 * 2 ** 30 },
  'the defaults for 1Gi': { volumeBytes: 2 ** 30 },
};

/** The settings alternate, so that a change in the load of the machine affects all of them. */
export async function measureWAL(runs: number, report: (line: string) => void): Promise<readonly Measurement[]> {
  const results: (Result & { readonly name: string })[] = [];
  for (let run = 0; run < runs; run += 1) {
    for (const [name, options] of Object.entries(settings)) {
      const result = await writeSmallValues(options);
      report(`wal: ${result.perSecond.toFixed(0)} writes a second with ${name}`);
      results.push({ name, ...result });
    }
  }
  return Object.keys(settings).flatMap((name) => {
    const own = results.filter((result) => result.name === name);
    return [
      { title: `with ${name}: writes a second`, values: own.map(({ perSecond }) => perSecond) },
      { title: 'the same: p99 latency, ms', values: own.map(({ p99Ms }) => p99Ms) },
    ];
  });
}

interface Result {
  readonly perSecond: number;
  readonly p99Ms: number;
}

/** Writes to the leader of a new cluster. */
async function writeSmallValues(options: Partial<EtcdOptions>): Promise<Result> {
  const env = await realEtcd('3.6');
  await using _ = { [Symbol.asyncDispose]: () => env.close() };
  const members = ['a', 'b', 'c'].map((name) => env.place(name));
  for (const member of members) env.start(member, { state: 'new', members, token: 'wal' }, options);
  const leader = await until('a leader', async () => {
    const all = await Promise.all(members.map((member) => env.etcd.status(member)));
    const found = members[all.findIndex(({ leader: id, header }) => id === header.memberID)];
    return found === undefined ? { seen: 'none' } : { is: found };
  });
  using client = new BulkClient(leader);
  const latencies: number[] = [];
  const startedAt = performance.now();
  await forEachConcurrently(writes, clients, async (n) => {
    const sentAt = performance.now();
    await client.putMany({ prefix: `/small/${n}/`, count: 1, value: () => value });
    latencies.push(performance.now() - sentAt);
  });
  const perSecond = (1000 * writes) / (performance.now() - startedAt);
  return { perSecond, p99Ms: latencies.toSorted((a, b) => a - b)[Math.floor(0.99 * writes)] ?? 0 };
}
