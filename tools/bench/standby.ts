// The benchmark `standby`: three members follow three others under writes. Then the source is fenced, both are
// compared, and the standby takes over.
import { randomBytes } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { MemberCall } from '../../src/etcd/call.ts';
import { EtcdConnection } from '../../src/etcd/connection.ts';
import { KV } from '../../src/etcd/gen/rpc_pb.ts';
import { Migration } from '../../test/support/environments/migration.ts';
import { bundleOperator } from '../build/bundle.ts';
import { operatorSettings } from '../build/operator-image.ts';
import { cpuSeconds, peakMemoryMB } from './agent.ts';
import type { Measurement } from './page.ts';

/** The rate of writes to the source cluster in the benchmark `standby`. */
const writesPerSecond = 500;
/** How many distinct keys the writes of the benchmark `standby` cycle through. */
const keyCount = 5_000;

/**
 * The most writes in flight to the source. Further ones are skipped, so a slow source gets fewer, and the report says
 * how many.
 */
const maxPendingWrites = 50;

/**
 * The benchmark `standby`: measures a standby's lag and its feeder's costs while it follows a source under writes, and
 * then the write gap of the cutover.
 */
export async function measureStandby(minutes: number, report: (line: string) => void): Promise<readonly Measurement[]> {
  const app = await mkdtemp(join(tmpdir(), 'bench-standby-'));
  await using _ = { [Symbol.asyncDispose]: () => rm(app, { recursive: true, force: true }) };
  await bundleOperator(app);
  await using move = await Migration.open({ from: '3.6', sizes: [3, 3] });
  move.program = [...operatorSettings.entrypoint.slice(1, -1), join(app, 'agent.js')];
  move.environment = operatorSettings.environment;
  await move.begin();
  const peakMB = peakMemoryMB(move.pid);
  using writer = startWrites(move);
  const began = performance.now();
  const cpuBefore = await cpuSeconds(move.pid);
  const behindMs = await measureMaxLagMs(move, began + minutes * 60_000);
  const seconds = (performance.now() - began) / 1000;
  const cpuPercent = (((await cpuSeconds(move.pid)) - cpuBefore) / seconds) * 100;
  const { count } = writer.acknowledged;
  if (count === 0) throw new Error('the source has acknowledged no write');
  const revision = await move.fence('bench');
  await move.takeOver('bench', revision);
  await move.put('first', {}, move.member);
  const gapMs = performance.now() - writer.acknowledged.time;
  const failedWrites = writer.countFailed();
  await move.endFeeder();
  if (writer.acknowledged.revision > BigInt(revision)) throw new Error('the standby lacks an acknowledged write');
  const rate = Math.round(count / seconds);
  report(
    `standby: ${rate} writes a second for ${minutes} min. All members have the hash of the source at revision ${revision}`,
  );
  return [
    { title: 'replication lag at most, s', values: [behindMs / 1000], most: 5 },
    { title: 'feeder, % of a core', values: [cpuPercent], most: 20 },
    { title: 'feeder at its peak, MB', values: [await peakMB], most: 200 },
    { title: 'from the last write of the source to the first of the standby, s', values: [gapMs / 1000], most: 2 },
    { title: 'failed writes until then', values: [failedWrites] },
  ];
}

/** Polls until `end`, and resolves to the standby's largest lag in milliseconds. */
async function measureMaxLagMs(move: Migration, end: number): Promise<number> {
  let most = 0;
  for (; performance.now() < end; await sleep(1_000)) {
    const { time, halt, copy } = await move.until(() => move.state());
    if (halt !== undefined) throw new Error(halt.message);
    most = Math.max(most, Date.parse(time) - Date.parse(copy?.completeTime ?? time));
  }
  return most;
}

/**
 * Starts writing to the source at a fixed rate, however long the responses take, and tracks the acknowledged writes.
 */
function startWrites(move: Migration) {
  const acknowledged = { count: 0, revision: 0n, time: 0 };
  const connection = new EtcdConnection(move.source, undefined);
  const began = performance.now();
  let sent = 0;
  let waiting = 0;
  let failed = 0;
  async function put(number: number): Promise<void> {
    const key = Buffer.from(`/registry/leases/${number % keyCount}`);
    const value = Buffer.from(randomBytes(32).toString('hex').padEnd(330, 'x'));
    const call = new MemberCall(move.source, connection, Date.now() + 10_000);
    const { header } = await call.sendUnary(KV.method.txn, { success: [{ requestPut: { key, value } }] });
    const revision = header?.revision ?? 0n;
    acknowledged.count += 1;
    if (revision > acknowledged.revision) Object.assign(acknowledged, { revision, time: performance.now() });
  }
  const timer = setInterval(() => {
    for (const due = ((performance.now() - began) / 1000) * writesPerSecond; sent < due; sent += 1) {
      if (waiting >= maxPendingWrites) continue;
      waiting += 1;
      void put(sent)
        .catch(() => (failed += 1))
        .finally(() => (waiting -= 1));
    }
  }, 5);
  return {
    acknowledged,
    countFailed: () => failed,
    [Symbol.dispose]: () => (clearInterval(timer), connection.client.close()),
  };
}
