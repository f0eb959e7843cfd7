// Three members under writes, without a recorder and with one. Then all are killed, just before the next segment, and
// real etcd replays the store.
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { create, fromBinary, toBinary } from '@bufbuild/protobuf';
import { generateLoad } from '../../src/agent/check/generator.ts';
import { PutConnection } from '../../src/agent/check/put-connection.ts';
import { identitiesFolder } from '../../src/agent/protocol/task.ts';
import { PutRequestSchema, PutResponseSchema } from '../../src/etcd/gen/rpc_pb.ts';
import { metricValue } from '../../src/values/prometheus.ts';
import type { MemberSite } from '../../test/support/environments/etcd.ts';
import { Recording } from '../../test/support/environments/recording.ts';
import { cpuSeconds, startAgent } from './agent.ts';
import type { WriteLoad, HistoryBenchContext } from './history-context.ts';

/**
 * One run's results for the recorder of a continuous backup: its CPU and memory, the members' extra CPU, and the span
 * of lost writes.
 */
export interface RecorderFigures {
  readonly cpuPercent: number;
  readonly peakMB: number;
  /** The CPU of each member without a recorder. */
  readonly baselinePercents: readonly number[];
  /** What each member needs more than without a recorder. */
  readonly memberPercents: readonly number[];
  /** From the oldest acknowledged write that is missing until the loss. */
  readonly lostMs: number;
}

/** How often the benchmark's recorder stores a backup segment. */
const intervalMs = 2_000;
/** How long the write load runs before CPU is measured. */
const warmUpMs = 20_000;
/** For how long CPU is measured with a recorder, and in total without one. */
const measuredMs = 60_000;

/**
 * Measures what a continuous backup's recorder costs beside three members under writes, and which writes are lost when
 * all are killed.
 */
export async function measureRecorder(around: HistoryBenchContext): Promise<RecorderFigures> {
  await using recording = await Recording.open('3.6');
  const { env } = recording;
  recording.store = around.store;
  recording.members = [recording.first, env.place('b'), env.place('c')];
  await recording.startMembers();
  const members = recording.members.map((place) => () => memberCpuSeconds(place));
  using writer = startWrites(recording, around.load);
  await sleep(warmUpMs);
  const before = await measureCpuPercents(members, measuredMs / 2);
  const recorded = await withRecorder(around, recording, async (pid) => {
    await recording.takeBase();
    await sleep(warmUpMs);
    return measureCpuPercents([() => cpuSeconds(pid), ...members], measuredMs);
  });
  const after = await measureCpuPercents(members, measuredMs / 2);
  const { result: lost } = await withRecorder(around, recording, async () => {
    await sleep(warmUpMs / 2);
    await beforeNextSegment(recording);
    return Date.now();
  });
  await Promise.all(recording.members.map((place) => env.stop(place)));
  const { revision } = (await recording.replay(undefined, join(around.root, identitiesFolder))).hash;
  const [cpuPercent = 0, ...beside] = recorded.result;
  const baselinePercents = before.map((percent, at) => (percent + (after[at] ?? 0)) / 2);
  return {
    cpuPercent,
    peakMB: await recorded.peakMB,
    baselinePercents,
    memberPercents: extraCpuPercents(baselinePercents, beside),
    lostMs: lost - (writer.acknowledged.find((each) => each.revision > revision)?.time ?? lost),
  };
}

/**
 * The CPU that each member needs in addition with a recorder, corrected for the machine's speed.
 * The speed of a shared machine changes by a fifth within a minute, which is more than a recorder costs. The member
 * whose need has grown least shows that change: a recorder asks only one member, and that one asks the leader.
 */
function extraCpuPercents(alone: readonly number[], beside: readonly number[]): readonly number[] {
  const slowness = Math.min(...beside.map((percent, at) => percent / (alone[at] ?? 0)));
  return beside.map((percent, at) => percent - (alone[at] ?? 0) * slowness);
}

/** Runs `use` while a recorder runs. The recorder is killed at the end. */
async function withRecorder<T>(around: HistoryBenchContext, recording: Recording, use: (pid: number) => Promise<T>) {
  const { destination, recipients } = around;
  const { child, pid, peakMB } = startAgent(around, { ...recording.task, destination, recipients, intervalMs });
  try {
    createInterface(child.stdout).on('line', (line) => (recording.state = JSON.parse(line).history));
    return { result: await use(pid), peakMB };
  } finally {
    child.kill('SIGKILL');
  }
}

/** Writes the load with the generator of a CheckPerformance, and records the acknowledged writes. */
function startWrites({ members }: Recording, { perSecond, write: next }: WriteLoad) {
  const acknowledged: { readonly revision: bigint; readonly time: number }[] = [];
  const stack = new DisposableStack();
  const ended = new AbortController();
  stack.defer(() => ended.abort());
  void generateLoad({
    links: members.map((at) => stack.use(new PutConnection({ at }))),
    writesPerSecond: perSecond,
    durationMs: 3_600_000,
    patienceMs: Infinity,
    stopping: ended.signal,
    requestOf(count) {
      const [key, value] = next(count);
      return toBinary(PutRequestSchema, create(PutRequestSchema, { key: Buffer.from(key), value: Buffer.from(value) }));
    },
    acknowledged: (answer) =>
      acknowledged.push({ revision: fromBinary(PutResponseSchema, answer).header?.revision ?? 0n, time: Date.now() }),
  });
  return { acknowledged, [Symbol.dispose]: () => stack.dispose() };
}

/** Samples each CPU-seconds counter over `ms`, and resolves to its use in percent of a core. */
async function measureCpuPercents(clocks: readonly (() => Promise<number>)[], ms: number): Promise<readonly number[]> {
  const read = () => Promise.all(clocks.map((clock) => clock()));
  const before = await read();
  await sleep(ms);
  return (await read()).map((seconds, at) => ((seconds - (before[at] ?? 0)) / (ms / 1000)) * 100);
}

/** The CPU seconds that an etcd member has used so far, from its metrics. */
async function memberCpuSeconds({ host }: MemberSite): Promise<number> {
  const page = await (await fetch(`http://${host}:2379/metrics`)).text();
  return metricValue(page, 'process_cpu_seconds_total') ?? Number.NaN;
}

/**
 * Waits until just before the next segment, the worst time for a loss. If that segment comes early, it waits for the
 * one after it.
 */
async function beforeNextSegment({ store, catalog }: Recording): Promise<void> {
  const count = async () => (await store.list(catalog.folder)).length;
  for (let seen = -1; seen !== (await count()); await sleep(intervalMs - 100)) {
    for (const before = await count(); (seen = await count()) === before;) await sleep(10);
  }
}
