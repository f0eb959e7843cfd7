// How the operator divides memory and CPU in V8. The reasons: docs/decisions/0039-idle-clusters.md
import { totalmem } from 'node:os';
import v8 from 'node:v8';
import { MiB } from '../values/size-of.ts';

/** The V8 flag for the small young generation with which the image starts Node.js. */
const smallSemiSpaceFlag = '--max-semi-space-size=2';

/**
 * The V8 flags for larger young generations, by the memory limit that has room for them.
 * Most objects of a reconcile then die before V8 moves them, also while many reconciles run.
 */
const semiSpaceFlagsByLimit = [
  // The memory saver would shrink it, again and again.
  { fromBytes: 1024 * MiB, flags: ['--min-semi-space-size=16', '--max-semi-space-size=16'] },
  { fromBytes: 512 * MiB, flags: ['--max-semi-space-size=8'] },
];

/** The Node.js flags for a container with this memory limit. 0: it has none. */
export function nodeFlagsForLimit(limitBytes: number, flags: readonly string[]): readonly string[] {
  const young = semiSpaceFlagsByLimit.find(({ fromBytes }) => limitBytes === 0 || limitBytes >= fromBytes);
  return flags.flatMap((flag) => (flag === smallSemiSpaceFlag ? (young?.flags ?? flag) : flag));
}

/** In bytes: the limit of the container, or else the memory of the machine. */
export const processMemoryLimitBytes = (): number => Math.min(process.constrainedMemory() || Infinity, totalmem());

/** The Node.js flags for an agent: with the small young generation, because an agent has a memory limit of its own. */
export function agentNodeFlags(flags: readonly string[]): readonly string[] {
  const isLarge = (flag: string): boolean => semiSpaceFlagsByLimit.some((young) => young.flags.includes(flag));
  return [...new Set(flags.map((flag) => (isLarge(flag) ? smallSemiSpaceFlag : flag)))];
}

/** The heap size from which the operator turns on V8's memory saver mode: about 600 clusters. */
const largeHeapBytes = 200e6;

/** How often the heap size is checked, to turn V8's memory saver on or off. */
const heapPollIntervalMs = 10_000;

/**
 * The V8 flag that turns the memory saver on or off. It compacts objects, and gives the empty pages back. In a small
 * heap, that costs much CPU for little.
 */
export const memorySaverFlagFor = (heapBytes: number): string =>
  heapBytes < largeHeapBytes ? '--no-memory-saver-mode' : '--memory-saver-mode';

/**
 * Tunes V8 to the memory limit. Call this first: V8 reads the size of the young generation only at its start, so this
 * can replace the process by a new one.
 */
export function tuneHeap(): void {
  const { execPath, execArgv, argv } = process;
  const flags = nodeFlagsForLimit(process.constrainedMemory(), execArgv);
  if (flags.join() !== execArgv.join()) process.execve?.(execPath, [execPath, ...flags, ...argv.slice(1)], process.env);
  // V8 lets its heap grow to four times what lives there. Not on the command line, which agents get too.
  v8.setFlagsFromString('--heap-growing-percent=25');
  // Saves CPU in helper threads. Little code is hot enough for the top compiler tier, whose default is 3,000 calls.
  v8.setFlagsFromString('--no-parallel-scavenge');
  v8.setFlagsFromString('--invocation-count-for-turbofan=30000');
  let mode = memorySaverFlagFor(0);
  setInterval(() => {
    const next = memorySaverFlagFor(v8.getHeapStatistics().total_heap_size);
    if (next !== mode) v8.setFlagsFromString(next);
    mode = next;
  }, heapPollIntervalMs).unref();
}
