// The cases of the benchmark `large`. Each one has a new member.
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { BulkClient, type BulkPuts } from '../../../test/support/environments/bulk-client.ts';
import { gateway } from '../../../test/support/environments/gateway.ts';
import { keysTask } from '../../../test/support/environments/keys.ts';
import { Migration } from '../../../test/support/environments/migration.ts';
import { operatorSettings } from '../../build/operator-image.ts';
import { cpuSeconds, peakMemoryMB, runAgent } from '../agent.ts';
import type { Measurement } from '../page.ts';
import { cpuSecondsFor, memberOptions, RecordedMember, secondsFor } from './recorded-member.ts';
import { agentLimitMB, singleMeasurement, singlePuts, smallKeys } from './shared.ts';

/** Compares the CPU of the backup recorder with that of `etcdctl watch` for the same puts, from small to 10 MB. */
export async function measurePuts(app: string): Promise<Measurement[]> {
  await using member = await RecordedMember.start(app);
  await using recorder = await member.startRecorder();
  await member.recording.takeBase();
  using watch = await member.startWatch();
  const compare = async (title: string, puts: BulkPuts, most?: number) => {
    const write = () => member.client.putMany(puts).then(() => member.untilStored());
    const [own = 0, theirs = 0] = await cpuSecondsFor([recorder, watch], write);
    return [
      singleMeasurement(`${title}: recorder, CPU s`, own),
      singleMeasurement(`${title}: against etcdctl watch, ×`, own / theirs, most),
    ];
  };
  return [
    ...(await compare('20,000 single puts', singlePuts(20_000, 330), 1.2)),
    ...(await compare('300,000 batched puts', smallKeys(300_000), 1)),
    ...(await compare('300 values of 1 MB', singlePuts(300, 1e6), 2.5)),
    ...(await compare('30 values of 10 MB', singlePuts(30, 1e7))),
    singleMeasurement('all these puts: recorder at its peak, MB', await recorder.stop(), agentLimitMB),
  ];
}

/**
 * Measures a delete of 300,000 keys in one revision, under `etcdctl watch` and then under a recorder, and the key
 * restore that brings them back.
 */
export async function measureMassDelete(app: string): Promise<Measurement[]> {
  const baseline = await deleteUnderEtcdctl(app);
  await using member = await RecordedMember.start(app);
  const { client, recording, destination } = member;
  await client.putMany(smallKeys(300_000));
  await using recorder = await member.startRecorder();
  await recording.takeBase();
  let seconds = 0;
  const [memberCpu = 0] = await cpuSecondsFor([member, recorder], async () => {
    seconds = await secondsFor(() => client.deletePrefix('/bulk/').then(() => member.untilStored()));
  });
  const peakMB = await recorder.stop();
  const task = { ...keysTask(recording, '/bulk/', client.revision - 1n), destination };
  const restore = await runAgent(member.agents, { ...task, previewRevision: Number(client.revision) });
  const { count } = await gateway(recording.first, 'kv/range', {
    key: btoa('/bulk/'),
    range_end: btoa('/bulk0'),
    count_only: true,
  });
  if (count !== '300000') throw new Error(`the key restore has written ${count} keys`);
  return [
    singleMeasurement('delete of 300,000 keys: until stored, s', seconds, 10),
    singleMeasurement('delete of 300,000 keys: recorder at its peak, MB', peakMB, agentLimitMB),
    singleMeasurement(
      'delete of 300,000 keys: CPU of the member against that with etcdctl watch, ×',
      memberCpu / baseline,
      1.5,
    ),
    singleMeasurement('key restore of 300,000 keys, CPU s', restore.cpuSeconds, 15),
    singleMeasurement('key restore of 300,000 keys: agent at its peak, MB', restore.mb, agentLimitMB),
  ];
}

/**
 * Measures the peak memory of a key restore of 10 MB values: half from the base snapshot and half from segments, over
 * other large values.
 */
export async function measureLargeKeyRestore(app: string): Promise<Measurement[]> {
  await using member = await RecordedMember.start(app);
  const { client, recording, destination } = member;
  const put = (prefix: string) => client.putMany({ ...singlePuts(8, 0, prefix), value: () => randomBytes(1e7) }, 1);
  await put('/large/a');
  await using recorder = await member.startRecorder();
  await recording.takeBase();
  await put('/large/b');
  const task = { ...keysTask(recording, '/large/', client.revision), destination, overwrite: true };
  await client.deletePrefix('/large/');
  await put('/large/a');
  await member.untilStored();
  await recorder.stop();
  const { mb } = await runAgent(member.agents, { ...task, previewRevision: Number(client.revision) });
  return [singleMeasurement('key restore of 16 values of 10 MB: agent at its peak, MB', mb, agentLimitMB)];
}

/**
 * Measures a member's CPU seconds for a delete of 300,000 keys under `etcdctl watch`, as the baseline for the recorder.
 */
async function deleteUnderEtcdctl(app: string): Promise<number> {
  await using member = await RecordedMember.start(app);
  await member.client.putMany(smallKeys(300_000));
  using watch = await member.startWatch();
  const [seconds = 0] = await cpuSecondsFor([member, watch], () => member.client.deletePrefix('/bulk/'));
  return seconds;
}

/**
 * Measures the time and the feeder's CPU and memory until a standby has applied a delete of 300,000 keys in one
 * revision.
 */
export async function measureStandbyDelete(app: string): Promise<Measurement[]> {
  await using move = await Migration.open({ from: '3.6', sourceOptions: memberOptions });
  move.program = [...operatorSettings.entrypoint.slice(1, -1), `${app}/agent.js`];
  move.environment = operatorSettings.environment;
  using client = new BulkClient(move.source);
  await move.begin();
  const peakMB = peakMemoryMB(move.pid);
  const untilApplied = () => move.waitForState(({ copy }) => BigInt(copy?.revision ?? 0) >= client.revision);
  await client.putMany(smallKeys(300_000)).then(untilApplied);
  const cpuBefore = await cpuSeconds(move.pid);
  const sourceSeconds = await secondsFor(() => client.deletePrefix('/bulk/'));
  const seconds = sourceSeconds + (await secondsFor(untilApplied));
  const feederCpu = (await cpuSeconds(move.pid)) - cpuBefore;
  await move.endFeeder();
  const title = 'delete of 300,000 keys';
  return [
    singleMeasurement(`${title}: until applied on a standby, s`, seconds, 10),
    singleMeasurement(`${title}: of that, until the source has answered, s`, sourceSeconds),
    singleMeasurement(`${title}: feeder, CPU s`, feederCpu),
    singleMeasurement(`${title}: feeder at its peak, MB`, await peakMB, agentLimitMB),
  ];
}

/**
 * Counts the gaps of the recorder and of `etcdctl watch` in a minute of 1,000 writes a second. Every 5 s, all but the
 * last 1,000 revisions are compacted.
 */
export async function measureCompactions(app: string): Promise<Measurement[]> {
  await using member = await RecordedMember.start(app);
  await using _ = await member.startRecorder();
  using watch = await member.startWatch();
  const { client, recording } = member;
  const startedAt = performance.now();
  for (let tenths = 1; tenths <= 600; tenths += 1) {
    await client.putMany(singlePuts(100, 330), 32);
    if (tenths % 50 === 0)
      await gateway(recording.first, 'kv/compaction', { revision: String(client.revision - 1_000n) });
    await sleep(Math.max(0, startedAt + 100 * tenths - performance.now()));
  }
  const rate = 60e6 / (performance.now() - startedAt);
  await member.untilStored();
  const gaps = (await recording.recoveryWindows()).length - 1;
  return [
    singleMeasurement('12 compactions: writes a second', rate),
    singleMeasurement('12 compactions: gaps of etcdctl watch', Number(watch.hasEnded())),
    singleMeasurement('12 compactions: gaps of the recorder', gaps, 0),
  ];
}
