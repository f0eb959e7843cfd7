// The lease cases of the benchmark `large`. CPU seconds depend on the machine, so a burst also gets a baseline and a
// lower bound.
import { connect } from 'node:http2';
import { setTimeout as sleep } from 'node:timers/promises';
import { ttlLookupsPerRound } from '../../../src/agent/history/follow/member-connection.ts';
import { ByteWriter } from '../../../src/etcd/byte-writer.ts';
import { withPrefix } from '../../../src/etcd/raw-grpc.ts';
import { forEachConcurrently } from '../../../test/support/environments/bulk-client.ts';
import { cpuSeconds } from '../agent.ts';
import type { Measurement } from '../page.ts';
import { cpuSecondsFor, intervalMs, RecordedMember } from './recorded-member.ts';
import { agentLimitMB, singleMeasurement, singlePuts } from './shared.ts';

/** How many puts warm up the recorder before a burst of writes is measured. */
const putsBeforeBurst = 30_000;
/** How many writes a burst of the lease benchmark has. */
const burstSize = 5_000;
/** The start of the titles of the lease burst's figures. */
const burstTitle = '5,000 puts with a new lease each';

/** Runs one burst of the lease benchmark: calls `write` 5,000 times, 16 at a time. */
const burstOf = (write: (n: number) => Promise<unknown>): Promise<void> => forEachConcurrently(burstSize, 16, write);

/** Grants a new etcd lease, and puts one key with it. */
async function putWithLease({ client }: RecordedMember, n: number): Promise<void> {
  await client.grant(BigInt(n + 1));
  await client.putMany({ ...singlePuts(1, 330, `/leased/${n}/`), lease: BigInt(n + 1) });
}

/** Measures the backup recorder's lag and CPU in a burst of puts that each have a new lease. */
export async function measureLeaseBurst(app: string): Promise<Measurement[]> {
  const { lag, cpu } = await measureBurst(app, putWithLease);
  return [
    singleMeasurement(`${burstTitle}: lag of the store at most, s`, lag, intervalMs / 1000 + 1),
    singleMeasurement(`${burstTitle}: recorder, CPU s`, cpu, 2),
  ];
}

/**
 * Measures a just-started recorder's CPU in a burst of puts with new leases, and its CPU and memory when a member with
 * 100,000 leases restarts.
 */
export async function measureManyLeases(app: string): Promise<Measurement[]> {
  await using member = await RecordedMember.start(app);
  await using recorder = await member.startRecorder();
  const { recording } = member;
  await recording.takeBase();
  const writeBurst = () => burstOf((n) => putWithLease(member, n)).then(() => member.untilStored());
  const [burstCpu = 0] = await cpuSecondsFor([recorder], writeBurst);
  const lookupCpu = await bareLookupCpuSeconds(recording.first.host);
  await forEachConcurrently(95_000, 128, (n) => putWithLease(member, burstSize + n));
  await member.untilStored();
  const [reconnectCpu = 0] = await cpuSecondsFor([recorder], async () => {
    await recording.env.quit(recording.first);
    await recording.startMembers();
    await recording.waitUntilStored();
  });
  return [
    singleMeasurement(`${burstTitle}: a recorder that has just started, CPU s`, burstCpu),
    singleMeasurement(`${burstTitle}: a bare HTTP/2 client for their TTLs, CPU s`, lookupCpu),
    singleMeasurement('reconnect with 100,000 leases: recorder until caught up, CPU s', reconnectCpu, 3),
    singleMeasurement('100,000 leases: recorder at its peak, MB', await recorder.stop(), agentLimitMB),
  ];
}

/**
 * Measures two baselines for the lease burst: the same puts without leases, and the recorder of the previous release,
 * whose bundle is in `previousApp`.
 */
export async function measureLeaseBaselines(app: string, previousApp: string): Promise<Measurement[]> {
  const plain = await measureBurst(app, ({ client }, n) => client.putMany(singlePuts(1, 330, `/plain/${n}/`)));
  const previous = await measureBurst(previousApp, putWithLease);
  return [
    singleMeasurement('5,000 puts without a lease: recorder, CPU s', plain.cpu),
    singleMeasurement(`${burstTitle}: recorder of the previous release, CPU s`, previous.cpu),
  ];
}

/**
 * The lag and the CPU seconds of a recorder in a burst. It has recorded other puts before, as in production: V8
 * compiles its code only once.
 */
async function measureBurst(app: string, write: (member: RecordedMember, n: number) => Promise<unknown>) {
  await using member = await RecordedMember.start(app);
  await using recorder = await member.startRecorder();
  await member.recording.takeBase();
  await member.client.putMany(singlePuts(putsBeforeBurst, 330), 32);
  await member.untilStored();
  let lag = 0;
  const [cpu = 0] = await cpuSecondsFor([recorder], async () => {
    const writing = burstOf((n) => write(member, n));
    lag = await maxLagSeconds(member, writing);
  });
  return { lag, cpu };
}

/** The CPU seconds of this process for the TTL lookups of a burst, without deadlines or decoding. */
async function bareLookupCpuSeconds(host: string): Promise<number> {
  const session = connect(`http://${host}:2379`);
  using _ = { [Symbol.dispose]: () => session.close() };
  const writer = new ByteWriter();
  const headers = {
    ':method': 'POST',
    ':path': '/etcdserverpb.Lease/LeaseTimeToLive',
    'content-type': 'application/grpc',
  };
  const lookUp = (n: number) =>
    new Promise((resolve, reject) => {
      const request = withPrefix(writer.int64Field(1, BigInt(n + 1)).take());
      session.request(headers).on('end', resolve).on('error', reject).resume().end(request);
    });
  const before = await cpuSeconds(process.pid);
  await forEachConcurrently(burstSize, ttlLookupsPerRound, lookUp);
  return (await cpuSeconds(process.pid)) - before;
}

/** The longest time that a write waits for the store, sampled ten times a second until all of `writing` is stored. */
async function maxLagSeconds(member: RecordedMember, writing: Promise<void>): Promise<number> {
  const done = writing.then(() => member.untilStored()).then(() => true);
  let waiting: { revision: bigint; time: number }[] = [];
  let most = 0;
  for (let isDone = false; !isDone;) {
    isDone = await Promise.race([done, sleep(100, false)]);
    const time = performance.now();
    most = Math.max(most, time - (waiting[0]?.time ?? time));
    waiting.push({ revision: member.client.revision, time });
    const stored = await member.storedRevision();
    waiting = waiting.filter(({ revision }) => revision > stored);
  }
  return most / 1000;
}
