// Partial failures on the local cluster: a Pod goes on running, but with a bad disk, a bad network or too little CPU.
// Each fault ends with its scenario at the latest.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { addressesIn } from '../../../tools/cluster/addresses.ts';
import { containerIds, cpuCgroupOf, processesOf, processesWithArgument } from '../../../tools/cluster/chaos.ts';
import { errorCodeOf } from '../../../tools/cluster/exec.ts';
import { detectHost } from '../../../tools/cluster/host.ts';
import { nodeNamed } from '../../../tools/cluster/layout.ts';
import { cgroupOf } from '../../../tools/cluster/node.ts';
import { assertInvariant } from '../e2e/failures.ts';
import { namesOf, type MemberPod } from '../e2e/members.ts';
import { localClusterOf } from '../e2e/nodes.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import { until } from '../e2e/wait.ts';
import { collectOutput } from '../tenants/program-output.ts';

export interface Fault {
  readonly description: string;
  /** How many syncs it has delayed, packets it has dropped, or CPU periods it has throttled. Ask before the end. */
  hits(): Promise<number>;
  /** Can be called more than once. */
  end(): Promise<void>;
}

function register(run: ScenarioRun, fault: Fault): Fault {
  let ended: Promise<void> | undefined;
  const end = () => (ended ??= fault.end());
  run.atEnd(end);
  run.logProgress(fault.description);
  return { ...fault, end };
}

/** Waits for the first hit, so that no test passes because its fault had no effect. */
export async function expectInEffect(run: ScenarioRun, fault: Fault): Promise<void> {
  const look = async () => {
    const hits = await fault.hits();
    return hits > 0 ? { is: hits } : { seen: 'none' };
  };
  run.logProgress(`${fault.description}: ${await until(`an effect of "${fault.description}"`, look, 30)} hits`);
}

/** How soon a disk fault reaches a restarted etcd. */
const attachIntervalMs = 250;

/** Delays each fsync and fdatasync of a member, also in its later containers and Pods. */
export function slowDisk(run: ScenarioRun, { metadata: { name } }: MemberPod, delayMs: number): Promise<Fault> {
  const cgroup = `${cgroupOf(localClusterOf(run).name)}/`;
  const tracers = new Map<number, () => Promise<unknown>>();
  let hits = 0;
  let lastOutput = 'etcd does not run';
  const onOutput = (text: string) => {
    lastOutput = text;
    hits += text.match(/sync\(/g)?.length ?? 0;
  };
  const attach = () => {
    for (const pid of processesWithArgument(cgroup, `--name=${name}`))
      if (!tracers.has(pid)) tracers.set(pid, delaySyncs(pid, delayMs, onOutput));
  };
  attach();
  const timer = setInterval(attach, attachIntervalMs);
  const fault = register(run, {
    description: `each fsync of ${name} waits ${delayMs} ms`,
    hits: () => (hits > 0 ? Promise.resolve(hits) : Promise.reject(new Error(lastOutput))),
    async end() {
      clearInterval(timer);
      await Promise.all([...tracers.values()].map((detach) => detach()));
    },
  });
  return Promise.resolve(fault);
}

/** No sync of the member returns until the fault ends. */
export const stallDisk = (run: ScenarioRun, pod: MemberPod): Promise<Fault> => slowDisk(run, pod, 3_600_000);

/** Attaches strace, and returns the function that detaches it. The kernel resumes a process whose tracer dies. */
function delaySyncs(pid: number, delayMs: number, onOutput: (text: string) => void): () => Promise<unknown> {
  const calls = 'fsync,fdatasync';
  const filters = [`--trace=${calls}`, '--signal=none', `--inject=${calls}:delay_enter=${delayMs}ms`];
  const child = spawn('setpriv', ['--pdeathsig', 'KILL', 'strace', '-f', '-p', String(pid), ...filters], {
    stdio: ['ignore', 'ignore', 'pipe'],
    // A session of its own has its own CPU share. Each system call of etcd waits for strace.
    detached: true,
  });
  child.stderr.setEncoding('utf8').on('data', onOutput);
  const closed = new Promise((resolve) => child.once('close', resolve));
  return () => {
    child.kill('SIGKILL');
    return closed;
  };
}

/** Drops all packets between a Pod and these others, in both directions. */
export function cutLinks(run: ScenarioRun, pod: MemberPod, others: readonly MemberPod[]): Promise<Fault> {
  const own = addressOf(pod);
  const theirs = `{ ${others.map(addressOf).join(', ')} }`;
  return dropPackets(run, pod, `${pod.metadata.name} is cut off from ${namesOf(others).join(', ')}`, [
    `ip saddr ${own} ip daddr ${theirs}`,
    `ip saddr ${theirs} ip daddr ${own}`,
  ]);
}

/** Drops a share of the packets between a Pod and all other Pods, in both directions. */
export function losePackets(run: ScenarioRun, pod: MemberPod, percent: number): Promise<Fault> {
  const { podRange } = addressesIn.IPv4;
  const share = `numgen random mod 100 < ${percent}`;
  return dropPackets(run, pod, `${pod.metadata.name} loses ${percent} % of its packets`, [
    `ip saddr ${addressOf(pod)} ip daddr ${podRange} ${share}`,
    `ip saddr ${podRange} ip daddr ${addressOf(pod)} ${share}`,
  ]);
}

function addressOf({ metadata, status }: MemberPod): string {
  if (status?.podIP === undefined) throw new Error(`${metadata.name} has no address`);
  return status.podIP;
}

/** Filters in the forward hook of the Pod's node, where addresses of Services are already translated. */
async function dropPackets(run: ScenarioRun, pod: MemberPod, description: string, matches: readonly string[]) {
  const { netns } = nodeNamed(pod.spec?.nodeName ?? '');
  const nft = async (command: string) => {
    const started = localClusterOf(run).run(['nsenter', `--net=${netns}`, 'nft', command], { stdio: 'pipe' });
    const output = await collectOutput(started);
    assertInvariant((await started.exited) === 0, `nft ${command}: ${output}`);
    return output;
  };
  const table = `table ip fault_${randomBytes(4).toString('hex')}`;
  const rules = matches.map((match) => `${match} counter drop;`).join(' ');
  await nft(`add ${table} { chain drops { type filter hook forward priority 0; ${rules} }; }`);
  return register(run, {
    description,
    hits: async () =>
      [...(await nft(`list ${table}`)).matchAll(/packets (\d+)/g)].reduce((sum, [, count]) => sum + Number(count), 0),
    end: async () => {
      await nft(`delete ${table}`);
    },
  });
}

/** Limits the CPU of a Pod's running container, without a change that Kubernetes sees. The least is 10 millicores. */
export async function limitCPU(run: ScenarioRun, pod: MemberPod, millicores: number): Promise<Fault> {
  const [pid] = containerIds(JSON.stringify(pod)).flatMap(processesOf);
  assertInvariant(pid !== undefined, `no process of ${pod.metadata.name} runs`);
  const folder = cpuCgroupOf(pid);
  const file = join(folder, detectHost().cgroup === 'v2' ? 'cpu.max' : 'cpu.cfs_quota_us');
  const before = await readFile(file, 'utf8');
  // Microseconds in each period of 100 ms.
  await writeFile(file, String(millicores * 100));
  return register(run, {
    description: `${pod.metadata.name} has ${millicores}m of CPU`,
    hits: async () => Number(/nr_throttled (\d+)/.exec(await readFile(join(folder, 'cpu.stat'), 'utf8'))?.[1]),
    end: () =>
      writeFile(file, before).catch((error: unknown) => {
        // The limit has ended with its container.
        if (errorCodeOf(error) !== 'ENOENT') throw error;
      }),
  });
}
