// The memory of the processes in Pods, from /proc. The figures of a cgroup include the page cache, which grows with
// each file.
import { readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { MemberPod } from '../../../test/support/e2e/members.ts';

/** Samples the anonymous memory in MiB of the Node.js, etcd and etcdutl processes in these Pods, by `POD/PROGRAM`. */
export function sampleMemory(pods: readonly MemberPod[]): (readonly [string, number])[] {
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .flatMap((pid) => {
      const cgroups = readProcessFile(pid, 'cgroup');
      const pod = pods.find(({ metadata }) => cgroups.includes(metadata.uid));
      if (pod === undefined) return [];
      const program = basename(readProcessFile(pid, 'cmdline').split('\0')[0] ?? '');
      if (!['node', 'etcd', 'etcdutl'].includes(program)) return [];
      const [, kibibytes = 0] = /^RssAnon:\s+(\d+)/m.exec(readProcessFile(pid, 'status')) ?? [];
      return [[`${pod.metadata.name}/${program}`, Math.round(Number(kibibytes) / 1024)] as const];
    });
}

/**
 * The OOM kills of the whole machine since its start. The operator can delete a killed Pod before anybody has seen its
 * status.
 */
export const countOOMKills = (): number => Number(/^oom_kill (\d+)/m.exec(readFileSync('/proc/vmstat', 'utf8'))?.[1]);

/** Reads a file in /proc/PID. Empty for a process that has ended. */
function readProcessFile(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    // The process has ended.
    return '';
  }
}
