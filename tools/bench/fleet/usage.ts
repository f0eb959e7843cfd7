// CPU and memory use of the local cluster's processes, from /proc.
import { readdirSync, readFileSync } from 'node:fs';

/** The program name under which the CPU and memory of the operator's processes are counted. */
export const operatorProgram = 'operator';
/** The clock ticks per second in which /proc reports CPU time. */
const ticksPerSecond = 100;

/** Lists each process in /proc with its program, its CPU seconds so far, and its peak resident memory. */
function processes(): { readonly program: string; readonly seconds: number; readonly peakMB: number }[] {
  return readdirSync('/proc')
    .filter((entry) => /^\d+$/.test(entry))
    .flatMap((pid) => {
      const [, name, fields = ''] = /\((.*)\) (.*)/.exec(readProcFile(pid, 'stat')) ?? [];
      if (name === undefined) return [];
      // Its own time, and that of children that have ended: kube-proxy works through `nft`.
      const times = fields.split(' ').slice(11, 15).map(Number);
      const seconds = times.reduce((sum, ticks) => sum + ticks, 0) / ticksPerSecond;
      const peakKiB = Number(/^VmHWM:\s*(\d+)/m.exec(readProcFile(pid, 'status'))?.[1] ?? 0);
      return [{ program: programOf(pid, name), seconds, peakMB: (peakKiB * 1024) / 1e6 }];
    });
}

/** The program name under which a process is counted: `simulation` for this one, `operator`, or else its own name. */
function programOf(pid: string, name: string): string {
  if (Number(pid) === process.pid) return 'simulation';
  return readProcFile(pid, 'cmdline').includes('/app/main.js') ? operatorProgram : name;
}

/** Reads a file in /proc/PID. Empty for a process that has ended meanwhile. */
function readProcFile(pid: string, file: string): string {
  try {
    return readFileSync(`/proc/${pid}/${file}`, 'utf8');
  } catch {
    return '';
  }
}

/** Seconds of CPU so far, by program. */
export function cpuSecondsByProgram(): Map<string, number> {
  const byProgram = [...Map.groupBy(processes(), ({ program }) => program)];
  return new Map(byProgram.map(([program, all]) => [program, all.reduce((sum, { seconds }) => sum + seconds, 0)]));
}

/** The highest peak resident memory among the operator's running processes, in MB. */
export const peakOfOperatorMB = (): number =>
  Math.max(...processes().flatMap(({ program, peakMB }) => (program === operatorProgram ? [peakMB] : [])));
