// How an agent divides memory and CPU in V8. The flags are not on the command line, because a change of that replaces
// running Pods.
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/**
 * How much garbage V8's old generation can gather, buffers included. With V8's own limit, a transfer causes a full
 * collection for every 5 MB. A fixed percentage would leave the larger heap of 100,000 leases no room for a mass
 * delete.
 */
const headroomBytes = 32 * 2 ** 20;

/**
 * The size from which a buffer counts as large for the agent's memory: two such must not be held together if one is
 * enough.
 */
export const largeBufferBytes = 16 * 2 ** 20;

/**
 * Sets the V8 garbage collection and compiler flags that keep an agent's memory and CPU use low, and keeps adjusting
 * the heap growth.
 */
export function tuneAgentHeap(): void {
  // The young generation has 2 MB, for which helper threads cost more than they save.
  setFlagsFromString('--no-parallel-scavenge');
  // The top compiler tier costs more CPU than it saves, except for code that runs for each key. The default is 3,000.
  setFlagsFromString('--invocation-count-for-turbofan=30000');
  const setGrowth = () =>
    setFlagsFromString(
      `--heap-growing-percent=${Math.max(25, Math.ceil((100 * headroomBytes) / getHeapStatistics().used_heap_size))}`,
    );
  setGrowth();
  setInterval(setGrowth, 2_000).unref();
}

/** Frees unused buffers now. V8 would notice the pressure only after the next one is filled. */
export function collectGarbage(): void {
  setFlagsFromString('--expose-gc');
  // The second collection waits for the first one to release its buffers.
  runInNewContext('gc(); gc()');
}

/**
 * The size of an etcd value from which a garbage collection is forced after it: its copies would fill the heap's
 * headroom.
 */
const largeValueBytes = 5 * 2 ** 20;

/**
 * Forces a garbage collection after a large value, because the copies of the next one would not fit beside its copies.
 */
export function collectGarbageAfter(bytes: number): void {
  if (bytes >= largeValueBytes) collectGarbage();
}
