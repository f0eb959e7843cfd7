// The Certificate that cert-manager fulfils. Pure.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { tlsNames } from '../../crd/tls-names.ts';
import type { Kind, KubeObject } from '../../kube/objects.ts';
import { same } from '../../values/same.ts';
import { isAddress } from '../../values/server-name.ts';
import { milliseconds } from '../../values/time.ts';
import type { WantedLeaf } from './wanted.ts';

export type Request = KubeObject & {
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status?: { readonly conditions?: readonly { readonly type: string; readonly message?: string }[] };
};

export const requests: Kind<Request> = {
  apiVersion: 'cert-manager.io/v1',
  kind: 'Certificate',
  plural: 'certificates',
  namespaced: true,
};

/** The spec of the cert-manager Certificate for the members. Undefined with another issuer. */
export function wantedRequest({ metadata, spec }: EtcdCluster, server: WantedLeaf): Request['spec'] | undefined {
  const { client, duration, renewBefore } = spec.tls ?? {};
  if (client?.issuer.type !== 'CertManager') return undefined;
  const addresses = server.names.filter(isAddress);
  return {
    secretName: tlsNames(metadata?.name ?? '').issued,
    issuerRef: client.issuer.issuerRef,
    commonName: server.commonName,
    dnsNames: server.names.filter((name) => !isAddress(name)),
    ipAddresses: addresses,
    duration,
    renewBefore,
    privateKey: { algorithm: 'ECDSA', size: 256, rotationPolicy: 'Always' },
    usages: ['digital signature', 'server auth', 'client auth'],
  };
}

/** Whether the Certificate has all wanted fields. Others can add more. */
export const isAsWanted = (found: Request | undefined, wanted: Request['spec']): boolean =>
  Object.entries(wanted ?? {}).every(([field, value]) => same(found?.spec?.[field], value));

/** How long cert-manager gets before a person is asked. An issuer with ACME needs minutes. */
const issuingMs = 300_000;

/** Advice for a Certificate whose Secret does not exist. Undefined: it is too early to ask a person. */
export function whyNotIssued(request: Request | undefined, now: number): string | undefined {
  const { metadata, status } = { ...request };
  if (!(now - milliseconds(metadata?.creationTimestamp ?? '') >= issuingMs)) return undefined;
  const words = status?.conditions?.find(({ type }) => type === 'Issuing')?.message ?? 'it has no Secret';
  return `check \`tls.client.issuer.issuerRef\`, and the CertificateRequests (${words.replaceAll(/\s+/g, ' ').slice(0, 70)})`;
}
