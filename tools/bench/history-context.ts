// The inputs that the benchmarks of the recorder and of the replay share.
import type { Destination } from '../../src/crd/schema/destination.ts';
import type { Store } from '../../src/stores/store.ts';
import type { AgentEnvironment } from './agent.ts';

export interface WriteLoad {
  readonly perSecond: number;
  /** The key and the value of the write with this number. */
  readonly write: (count: number) => readonly [string, string];
}

export interface HistoryBenchContext extends AgentEnvironment {
  readonly load: WriteLoad;
  readonly destination: Destination;
  readonly store: Store;
  readonly recipients: readonly string[];
}
