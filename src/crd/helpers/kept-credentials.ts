// What becomes of the client CA and the password seed, with which applications log in, when their EtcdCluster is
// deleted and created again. The cluster controller decides, in `status.credentials`. Pure.
import type { EtcdCluster } from '../schema/etcdcluster.ts';

/** Whether the credentials outlive the EtcdCluster, as its backups do. Their Secrets then have no owner. */
export const retainsCredentials = ({ spec, status }: EtcdCluster): boolean =>
  spec.backup?.destination !== undefined || status?.credentials?.retained === true;

/**
 * Whether the cluster uses the credentials that an earlier one with its name has left. If not, it replaces them.
 * Undefined until its source is known: nothing is issued from them meanwhile, and nothing is deleted.
 */
export const inheritsCredentials = ({ status }: EtcdCluster): boolean | undefined =>
  status?.credentials?.continuesEarlier;
