// Secrets that have a name of ours, but neither our labels nor our owner. Pure.
// Danger avoided: somebody follows the advice, and deletes a key that members trust, or a Secret that the spec names.
import { annotations } from '../../crd/labels.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import type { Secret } from '../../kube/objects.ts';
import { isOwnCA } from '../../pki/authority.ts';
import { firstCertificateOf, isSignedByCA, splitPEMCertificates, certificateFacts } from '../../pki/certificate.ts';
import { secretFieldText } from '../../pki/secret-data.ts';
import { hasOwnCA } from './leftover.ts';
import type { StoredCertificates } from './stored.ts';

/** Whether any field of the spec has this name, such as that of an issuer, a trusted CA or a password. */
const isNamedInSpec = ({ spec }: EtcdCluster, object: string): boolean =>
  object.startsWith('Secret/') && JSON.stringify(spec).includes(JSON.stringify(object.slice('Secret/'.length)));

/**
 * Leaves out the Secrets that a tool has written again without their metadata, so that the operator takes them back.
 * They have a CA that members trust or that the operator has created, or a certificate that it has issued. `trusted`: as PEM.
 */
export function withoutRewrittenSecrets(
  cluster: EtcdCluster,
  taken: readonly string[],
  { authorities, leaves }: Pick<StoredCertificates, 'authorities' | 'leaves'>,
  trusted: string,
): readonly string[] {
  if (taken.length === 0) return taken;
  const cas = splitPEMCertificates(trusted);
  const certificateIn = ({ data }: Secret, file = 'tls.crt') => firstCertificateOf(secretFieldText(data, file));
  const hasTrustedCA = (secret: Secret) => ['tls.crt', 'next.crt'].some((f) => cas.includes(certificateIn(secret, f)));
  // Others can issue certificates with a supplied CA too.
  const isIssuedHere = (secret: Secret) =>
    cas.some(
      (ca) =>
        isSignedByCA(certificateIn(secret), ca) &&
        (isOwnCA(certificateFacts(ca) ?? { subject: '' }) || secret.metadata?.annotations?.[annotations.writtenAt]),
    );
  const ours = [
    ...Object.values(authorities).filter((secret) => hasTrustedCA(secret) || hasOwnCA(secret)),
    ...Object.values({ ...leaves }).filter((secret) => secret !== undefined && isIssuedHere(secret)),
  ].map((secret) => `Secret/${secret?.metadata?.name ?? ''}`);
  return taken.filter((object) => !ours.includes(object) || isNamedInSpec(cluster, object));
}

/** `object`: `Kind/name`. */
export function nameConflictMessage(cluster: EtcdCluster, object: string): string {
  const { peerAuthority, clientAuthority } = tlsNames(cluster.metadata?.name ?? '');
  if (isNamedInSpec(cluster, object))
    return `${object} has a name that the operator needs for a Secret of its own. Copy it to another name, and put that name into the spec.`;
  return [peerAuthority, clientAuthority].some((name) => object === `Secret/${name}`)
    ? `${object} lacks the operator's labels. If it has the CA for this cluster, add them: see docs/tls.md#your-own-ca. If it belongs to others, delete it.`
    : `${object} has a name that the cluster needs, and belongs to others. After you delete it, the operator creates its own.`;
}
