// The context that all parts of the fleet benchmark share.
import type { Api } from '../../../test/support/e2e/api.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { OperatorImages } from '../operators.ts';
import type { FleetRow } from '../options.ts';
import type { Measurement } from '../page.ts';
import type { FleetClusters } from './clusters.ts';
import type { FakeKubelet } from './kubelet.ts';
import type { FleetMembers } from './members.ts';

/** What the process of the fleet benchmark measures. */
export interface FleetTask {
  readonly clusters: number;
  readonly replicas: number;
  readonly idleMinutes: number;
  readonly rows: readonly FleetRow[];
  /** Present: the idle costs of both operators are measured. */
  readonly images: OperatorImages | undefined;
}

/**
 * The context that all parts of the fleet benchmark share: API client, simulated members and kubelet, the clusters, and
 * the recorder of figures.
 */
export interface Fleet {
  readonly api: Api;
  readonly local: Cluster;
  readonly members: FleetMembers;
  readonly kubelet: FakeKubelet;
  readonly clusters: FleetClusters;
  /** Of the clusters that are created at once. */
  readonly namespaces: readonly string[];
  /** Prints a figure at once, and keeps it for the table. */
  readonly note: (amount: Measurement) => void;
}
