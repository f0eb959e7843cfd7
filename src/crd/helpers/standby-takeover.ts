// Tells a standby from a cluster that has taken over. Pure.
import type { EtcdCluster } from '../schema/etcdcluster.ts';

/**
 * Whether the cluster is still a standby: it answers no linearizable read, and its data can be replaced at any time.
 */
export const isStandbyBeforeTakeover = ({ spec, status }: EtcdCluster): boolean =>
  spec.standby !== undefined && status?.standby?.phase !== 'TakenOver';
