// The Certificate that cert-manager fulfils. Pure.
import { certManagerLifetimesOf } from '../../crd/helpers/certificate-lifetimes.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { Kind, KubeObject } from '../../kube/objects.ts';
import { deepEqual } from '../../values/deep-equal.ts';
import { isIPAddress } from '../../values/server-name.ts';
import { parseTimeMs } from '../../values/time.ts';
import { issuedSecretName, type DesiredLeafSecret, type TlsSide } from './wanted.ts';

export type CertManagerCertificate = KubeObject & {
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly message?: string }[] };
};

export const certManagerCertificateKind: Kind<CertManagerCertificate> = {
  apiVersion: 'cert-manager.io/v1',
  kind: 'Certificate',
  plural: 'certificates',
  namespaced: true,
};

/** The spec of the cert-manager Certificate for the members. Undefined with another issuer. */
export function desiredCertificateSpec(
  cluster: EtcdCluster,
  leaf: DesiredLeafSecret,
): CertManagerCertificate['spec'] | undefined {
  const side = cluster.spec.tls?.[leaf.side];
  if (side?.issuer?.type !== 'CertManager') return undefined;
  const addresses = leaf.names.filter(isIPAddress);
  return {
    secretName: issuedSecretName(cluster, leaf.side),
    issuerRef: side.issuer.issuerRef,
    commonName: leaf.commonName,
    dnsNames: leaf.names.filter((name) => !isIPAddress(name)),
    ...(addresses.length > 0 && { ipAddresses: addresses }),
    ...certManagerLifetimesOf(cluster.spec.tls),
    privateKey: { algorithm: 'ECDSA', size: 256, rotationPolicy: 'Always' },
    usages: ['digital signature', 'server auth', 'client auth'],
  };
}

/** Whether the cert-manager Certificate has all wanted fields. Others can add more. */
export const hasCertificateSpec = (
  found: CertManagerCertificate | undefined,
  wanted: CertManagerCertificate['spec'],
): boolean => Object.entries(wanted ?? {}).every(([field, value]) => deepEqual(found?.spec?.[field], value));

/** How long cert-manager gets before a person is asked. An issuer with ACME needs minutes. */
const issuanceTimeoutMs = 300_000;

/** Advice for a cert-manager Certificate whose Secret does not exist. Undefined: it is too early to ask a person. */
export function whyNotIssued(
  request: CertManagerCertificate | undefined,
  side: TlsSide,
  now: number,
): string | undefined {
  const { metadata, status } = request ?? {};
  if (!(now - parseTimeMs(metadata?.creationTimestamp ?? '') >= issuanceTimeoutMs)) return undefined;
  const message = status?.conditions?.find(({ type }) => type === 'Issuing')?.message ?? 'it has no Secret';
  return `check \`tls.${side}.issuer.issuerRef\`, and the CertificateRequests (${message.replaceAll(/\s+/g, ' ').slice(0, 70)})`;
}
