// Runs programs under a memory limit, as a kubelet does: in a cgroup, where the kernel kills a program that exceeds it.
import { spawn, type ChildProcess } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { makeCgroups, removeCgroups } from '../../../tools/cluster/cgroups.ts';
import { cgroupMount, detectHost } from '../../../tools/cluster/host.ts';
import { cgroupOf } from '../../../tools/cluster/node.ts';

/** A cgroup with a memory limit, in which a test spawns programs. */
export interface MemoryLimit {
  spawn(program: string, args: readonly string[]): ChildProcess;
  /** After its programs have ended. */
  remove(): Promise<void>;
}

/** The mount point and memory limit file of cgroup v1 and v2. */
const layouts = {
  v1: { mount: join(cgroupMount, 'memory'), limit: 'memory.limit_in_bytes' },
  v2: { mount: cgroupMount, limit: 'memory.max' },
};

/** Creates a cgroup with this memory limit, in which the kernel kills a program that exceeds it. */
export async function memoryLimit(bytes: number): Promise<MemoryLimit> {
  const run = `limit-${String(process.pid)}`;
  const host = detectHost();
  const { mount, limit } = layouts[host.cgroup];
  const folder = join(mount, cgroupOf(run), 'program');
  await makeCgroups(run, host);
  await mkdir(folder);
  await writeFile(join(folder, limit), String(bytes));
  const enter = 'echo $$ > "$0/cgroup.procs" && exec "$@"';
  return {
    spawn: (program, args) =>
      spawn('sh', ['-c', enter, folder, program, ...args], { stdio: ['ignore', 'inherit', 'inherit'] }),
    remove: () => removeCgroups(run),
  };
}
