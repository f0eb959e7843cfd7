// One member with a recorder and `etcdctl watch` beside it, both as processes that can be stopped.
import { spawn } from 'node:child_process';
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { volumeFolder } from '../../../src/agent/protocol/task.ts';
import { toHex } from '../../../src/etcd/endpoint.ts';
import { openStore } from '../../../src/stores/open.ts';
import { BulkClient, memberMetric } from '../../../test/support/environments/bulk-client.ts';
import { pidOf } from '../../../test/support/environments/freeze.ts';
import { Recording } from '../../../test/support/environments/recording.ts';
import { ensureBinaries } from '../../build/binaries.ts';
import { cpuSeconds, startAgent, type AgentEnvironment } from '../agent.ts';

/** How often the benchmark's recorder stores a backup segment. */
export const intervalMs = 2_000;

/** The options with which a benchmark's etcd member accepts values of 10 MB. */
export const memberOptions = { maxRequestSize: 11e6 };

/**
 * One real etcd member for a benchmark, beside which a backup recorder and `etcdctl watch` can be started as processes.
 */
export class RecordedMember implements AsyncDisposable {
  readonly recording: Recording;
  readonly client: BulkClient;
  readonly agents: AgentEnvironment;

  private constructor(recording: Recording, app: string) {
    this.recording = recording;
    this.client = new BulkClient(recording.first);
    this.agents = { app, root: recording.env.folder };
  }

  /** `app`: has the bundle. */
  static async start(app: string): Promise<RecordedMember> {
    const recording = await Recording.open('3.6');
    const { env, first, members } = recording;
    const volume = join(env.folder, volumeFolder);
    await mkdir(volume, { recursive: true });
    recording.store = await openStore({ type: 'VolumeClaim' }, { volume, credentials: '', ca: '' });
    env.start(first, { state: 'new', members, token: 'source' }, memberOptions);
    await recording.until(() => recording.put('first'));
    recording.clusterID = toHex((await env.etcd.status(first)).header.clusterID);
    return new RecordedMember(recording, app);
  }

  get destination() {
    return { ...this.recording.task.destination, type: 'VolumeClaim' } as const;
  }

  readonly cpuSeconds = () => memberMetric(this.recording.first, 'process_cpu_seconds_total');

  /** Resolves when the recorder has stored a new write. */
  async startRecorder() {
    const { recording, destination } = this;
    const { child, pid, peakMB } = startAgent(this.agents, { ...recording.task, destination, intervalMs });
    const stop = () => (child.kill('SIGKILL'), peakMB);
    createInterface(child.stdout).on('line', (line) => (recording.state = JSON.parse(line).history));
    await this.untilStored(await recording.put('started')).catch((error: unknown) =>
      stop().then(() => Promise.reject(error)),
    );
    return {
      cpuSeconds: () => cpuSeconds(pid),
      stop,
      [Symbol.asyncDispose]: async () => {
        await stop();
      },
    };
  }

  /** Starts `etcdctl watch` on all keys. Its output goes to /dev/null. */
  async startWatch() {
    const { recording } = this;
    const watchers = () => memberMetric(recording.first, 'etcd_debugging_mvcc_watcher_total');
    const before = await watchers();
    const etcdctl = (await ensureBinaries(['etcd-3.6'], () => undefined))('etcd-3.6', 'etcdctl');
    const child = spawn(etcdctl, [`--endpoints=${recording.first.host}:2379`, 'watch', '--prefix', ''], {
      stdio: 'ignore',
    });
    await recording.until(async () => (await watchers()) > before);
    return {
      cpuSeconds: () => cpuSeconds(pidOf(child)),
      /** It ends at its first gap. */
      hasEnded: () => child.exitCode !== null,
      [Symbol.dispose]: () => void child.kill('SIGKILL'),
    };
  }

  async storedRevision(): Promise<bigint> {
    return (await this.recording.recoveryWindows()).at(-1)?.last ?? 0n;
  }

  untilStored(revision = this.client.revision): Promise<void> {
    return this.recording.until(async () => (await this.storedRevision()) >= revision);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.client[Symbol.dispose]();
    await this.recording[Symbol.asyncDispose]();
  }
}

/** A process whose CPU time can be read. */
interface CpuTimeSource {
  readonly cpuSeconds: () => Promise<number>;
}

/** The CPU seconds that each process uses for `work`, until all of them are about idle. */
export async function cpuSecondsFor(
  processes: readonly CpuTimeSource[],
  work: () => Promise<unknown>,
): Promise<number[]> {
  const whenIdle = async (): Promise<number[]> => {
    for (let earlier: number[] = []; ; await sleep(500)) {
      const now = await Promise.all(processes.map((each) => each.cpuSeconds()));
      if (now.every((seconds, at) => seconds - (earlier[at] ?? -1) < 0.045)) return now;
      earlier = now;
    }
  };
  const before = await whenIdle();
  await work();
  return (await whenIdle()).map((seconds, at) => seconds - (before[at] ?? 0));
}

/** Runs `work`, and resolves to its wall-clock seconds. */
export async function secondsFor(work: () => Promise<unknown>): Promise<number> {
  const startedAt = performance.now();
  await work();
  return (performance.now() - startedAt) / 1000;
}
