// The context that all parts of the fleet benchmark share.
import type { Api } from '../../../test/support/e2e/api.ts';
import type { Cluster } from '../../cluster/cluster.ts';
import type { Amount } from '../page.ts';
import type { Clusters } from './clusters.ts';
import type { Kubelet } from './kubelet.ts';
import type { Members } from './members.ts';

export interface Fleet {
  readonly api: Api;
  readonly local: Cluster;
  readonly members: Members;
  readonly kubelet: Kubelet;
  readonly clusters: Clusters;
  /** Of the clusters that are created at once. */
  readonly namespaces: readonly string[];
  /** Prints a figure at once, and keeps it for the table. */
  readonly note: (amount: Amount) => void;
}
