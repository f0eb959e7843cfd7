// Whether EtcdUsers of other namespaces have credentials, or had a certificate from a CA that members still trust.
// Pure.
import type { EtcdClusterStatus } from '../../../../crd/schema/etcdcluster.ts';
import { parseTimeMs, rfc3339 } from '../../../../values/time.ts';
import type { Observed } from '../../observed/observed.ts';
import { accountsInEtcd } from './accounts.ts';
import { isAuthOn } from './auth.ts';

/**
 * The other namespaces whose EtcdUsers have an account in this cluster. From the grants ConfigMap, and from etcd:
 * somebody can have deleted the ConfigMap.
 */
export function namespacesOfTenants(o: Observed): readonly string[] {
  // A grant is recorded before it is given, and none is given until authentication is on.
  const granted = (o.grants?.notes?.grants ?? []).filter(
    ({ given, earlier }) => isAuthOn(o) || (given ?? earlier) !== undefined,
  );
  const accounts = [...granted, ...accountsInEtcd(o)];
  return [...new Set(accounts.map(({ namespace }) => namespace))]
    .filter((namespace) => namespace !== o.cluster.metadata?.namespace)
    .sort();
}

/**
 * The next `status.tenants`: whether other namespaces have etcd accounts, and since when. Kept until the CA of the last
 * tenant is no longer trusted. A new EtcdCluster takes it from the Secret of the client CA that it finds.
 */
export function tenantsStatus(o: Observed): EtcdClusterStatus['tenants'] {
  const { tenantsNote: note } = o;
  const before = o.cluster.status?.tenants;
  const present = namespacesOfTenants(o).length > 0 || note === 'Present';
  if (note === 'None' && !present) return undefined;
  if (note === 'Former' && before === undefined) return { present, sinceTime: rfc3339(o.now) };
  if (present !== (before?.present ?? false)) return { present, sinceTime: rfc3339(o.now) };
  if (before === undefined || present) return before;
  return (o.certificates?.trustingSince ?? 0) > parseTimeMs(before.sinceTime) ? undefined : before;
}
