// Tenants are the EtcdUsers of other namespaces. Their certificates stay valid after they have gone, and only
// authentication confines them. Pure.
import { hasNoOwner, type KubeObject } from '../../kube/objects.ts';
import { annotations, labels } from '../labels.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../schema/etcdcluster.ts';
import { inheritsCredentials } from './kept-credentials.ts';

const hasDelegations = ({ auth }: EtcdClusterSpec): boolean => (auth?.delegations ?? []).length > 0;

/**
 * Whether members can start only on data with authentication on, because the cluster has or had tenants. After the last
 * tenant, only the spec can turn authentication off.
 */
export function needsAuthInData({ spec, status }: EtcdCluster, tenants = status?.tenants): boolean {
  return hasDelegations(spec) || (tenants !== undefined && (tenants.present || spec.auth?.enabled === true));
}

/** What the Secret of the client CA says about tenants. It can outlive `status.tenants`, as their certificates do. */
export type TenantsNote = 'Present' | 'Former' | 'None';

/**
 * An unknown text counts as tenants. The operator writes the note, empty or not, before it lets the Secret outlive its
 * cluster. So such a Secret without the note has lost it, and there can have been tenants.
 */
export function tenantsNoteOf(secret: KubeObject | undefined): TenantsNote {
  const text = secret?.metadata?.annotations?.[annotations.tenants];
  const isKept = secret?.metadata?.labels?.[labels.clusterUID] !== undefined && hasNoOwner(secret);
  if (text === undefined) return isKept ? 'Former' : 'None';
  return text === '' ? 'None' : text === 'Former' ? text : 'Present';
}

/** The note that the Secret is to have. Until the cluster has an ID, the status follows the note that is there. */
export function wantedTenantsNote(cluster: EtcdCluster, found?: string): string {
  const { status } = cluster;
  const isLost = found === undefined && inheritsCredentials(cluster) === true;
  if (status?.clusterID === undefined && !isLost) return found ?? '';
  if (status?.tenants === undefined) return '';
  return status.tenants.present ? 'Present' : 'Former';
}

/**
 * The message if the first restore would turn authentication off despite delegations. A mistake only until the first
 * member starts: a cluster that has started so can get delegations later.
 */
export const tenantRestoreProblems = (spec: EtcdClusterSpec): readonly string[] =>
  hasDelegations(spec) && spec.bootstrap?.restore?.auth === 'TurnOff'
    ? [
        'bootstrap.restore.auth must not be TurnOff with auth.delegations. Each tenant could use all keys. Remove TurnOff, or add the delegations when the cluster runs.',
      ]
    : [];
