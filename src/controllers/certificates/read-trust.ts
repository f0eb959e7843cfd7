// Reads what earlier reconciles have published and reported in the trust ConfigMap of a cluster.
import { annotations } from '../../crd/labels.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { ConfigMap } from '../../kube/objects.ts';
import type { ObservedCertificates } from './observed.ts';
import { isOwnedBy, parseCertificateProblems, parsePublishedTrust, certificateRefusalOf } from './stored.ts';

/**
 * Reads the published CAs and the reported certificate problems from a cluster's trust ConfigMap. Ignores one that the
 * cluster does not own.
 */
export function parseTrustConfigMap(
  cluster: EtcdCluster,
  trust: ConfigMap | undefined,
): Pick<ObservedCertificates, 'reported' | 'askedPerson' | 'wasRefused' | 'published'> {
  if (trust === undefined || !isOwnedBy(cluster, trust)) return { reported: [], askedPerson: false };
  const published = parsePublishedTrust(trust);
  return {
    reported: parseCertificateProblems(trust),
    askedPerson: trust.metadata?.annotations?.[annotations.certificatesNeedPerson] === 'true',
    ...(certificateRefusalOf(trust) === '' ? {} : { wasRefused: true }),
    ...(published === undefined ? {} : { published }),
  };
}
