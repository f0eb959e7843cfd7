// Reads whether an earlier cluster with this name has given certificates of its client CA to other namespaces.
import { inheritsCredentials } from '../../../../crd/helpers/kept-credentials.ts';
import { tenantsNoteOf } from '../../../../crd/helpers/tenants.ts';
import { tlsNames } from '../../../../crd/tls-names.ts';
import { orAbsentOrForbidden } from '../../../../kube/absent.ts';
import type { Kube } from '../../../../kube/kube.ts';
import { secretKind } from '../../../../kube/objects.ts';
import type { Observed } from '../../observed/observed.ts';

/**
 * Only until the status has its first cluster ID. The trust ConfigMap cannot tell: it has an inherited CA only after the
 * restore has begun, which must know this before.
 */
export async function observeTenantsNote(
  kube: Kube,
  { cluster }: Pick<Observed, 'cluster'>,
): Promise<Pick<Observed, 'tenantsNote'>> {
  const { clusterID, recoveries = [], tenants } = cluster.status ?? {};
  if (clusterID !== undefined || recoveries.length > 0) return {};
  if (inheritsCredentials(cluster) === false && tenants === undefined) return {};
  const { namespace = '', name = '' } = cluster.metadata ?? {};
  const found = await orAbsentOrForbidden(kube.get(secretKind, { namespace, name: tlsNames(name).clientAuthority }));
  return { tenantsNote: tenantsNoteOf(found) };
}
