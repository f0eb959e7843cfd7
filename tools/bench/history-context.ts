// The inputs that the benchmarks of the recorder and of the replay share.
import type { Destination } from '../../src/crd/schema/destination.ts';
import type { Store } from '../../src/stores/store.ts';
import type { AgentEnvironment } from './agent.ts';

/** A benchmark's write workload: its rate, and a generator of keys and values. */
export interface WriteLoad {
  readonly perSecond: number;
  /** The key and the value of the write with this number. */
  readonly write: (count: number) => readonly [string, string];
}

/**
 * What the benchmarks of continuous backup share: the agent's folders, the write load, the store, and the encryption
 * recipients.
 */
export interface HistoryBenchContext extends AgentEnvironment {
  readonly load: WriteLoad;
  readonly destination: Destination;
  readonly store: Store;
  readonly recipients: readonly string[];
}
