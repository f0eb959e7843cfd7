// Which certificates a cluster needs, and for which names. Pure.
import { clientUser } from '../../crd/helpers/client-user.ts';
import { advertisedHosts } from '../../crd/helpers/advertised.ts';
import { domainOfServiceURL } from '../../crd/helpers/cluster-domain.ts';
import { isTLSReported } from '../../crd/helpers/tls-modes.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { exclusivePeerName, tlsNames } from '../../crd/tls-names.ts';
import type { Pod } from '../../kube/objects.ts';
import { isServerName } from '../../crd/validate.ts';
import { canonicalServerName, hostOfURL, withoutTrailingDot } from '../../values/server-name.ts';

/** The two sides of TLS, each with its own CA: connections between members (peer), and connections with clients. */
export const tlsSides = ['peer', 'client'] as const;
export type TlsSide = (typeof tlsSides)[number];

type FixedName = 'peer' | 'server' | 'operator' | 'client';

/** The name of one of a cluster's leaf certificates: a fixed one, or `user-NAME` for a user of etcd. */
export type LeafName = FixedName | `user-${string}`;

export interface DesiredLeafSecret {
  readonly name: LeafName;
  readonly side: TlsSide;
  readonly secret: string;
  readonly commonName: string;
  /** Sorted. */
  readonly names: readonly string[];
}

/**
 * The domain of the cluster, as its status reports it. A cluster that adopts running members has no status at first, so
 * until then its certificates, with the names `issued`, stay as they are.
 */
export function reportedDomainOf({ status }: EtcdCluster, issued: readonly string[], operatorDomain: string): string {
  const ofWildcards = issued.flatMap((name) => /^\*\.(?:[^.]+\.){1,2}svc\.(.+)/.exec(name)?.[1] ?? []);
  const unreported = ofWildcards.includes(operatorDomain) ? undefined : ofWildcards[0];
  return withoutTrailingDot(domainOfServiceURL(status?.endpoint) ?? unreported ?? operatorDomain);
}

/** The domain of the cluster, and those that members or clients can still use. */
export const domainsInUse = ({ cluster, domain }: ServerNameInputs): readonly string[] => [
  domain,
  ...(cluster.status?.formerDomains ?? []),
];

/**
 * The leaf certificates that a cluster needs: peer, server, operator, client, and one for each user with a certificate.
 */
export function wantedLeaves(cluster: EtcdCluster, domain: string): readonly DesiredLeafSecret[] {
  const { name = '', namespace = '' } = cluster.metadata ?? {};
  // The first name identifies a member. Members find each other by the names of their Services. Only this cluster
  // trusts the CA.
  const peerNames = domainsInUse({ cluster, domain }).flatMap((each) => [
    `${name}-peers.${namespace}.svc.${each}`,
    `*.${namespace}.svc.${each}`,
  ]);
  return [
    leafOf(name, 'peer', 'peer', peerNames),
    serverLeaf({ cluster, domain }),
    // With authentication, etcd gives this common name all rights.
    leafOf(name, 'operator', 'root', []),
    leafOf(name, 'client', clientUser, []),
    ...certificateUsers(cluster).map((user) => userLeaf(name, user)),
  ];
}

export const isApplicationLeaf = ({ name }: DesiredLeafSecret): boolean =>
  name === 'client' || name.startsWith('user-');

export const memberLeafName = (side: TlsSide) => (side === 'peer' ? 'peer' : 'server');

/** The peer certificate that the operator asks another issuer for. */
export function externalPeerLeaf({ cluster, domain }: ServerNameInputs): DesiredLeafSecret {
  const names = domainsInUse({ cluster, domain }).flatMap((each) => requiredPeerNames({ cluster, domain: each }));
  return leafOf(cluster.metadata?.name ?? '', 'peer', 'peer', names);
}

/** The names that a peer certificate of another issuer must have. The wildcard covers those of future members. */
export function requiredPeerNames({ cluster: { metadata }, domain }: ServerNameInputs): readonly string[] {
  const { name = '', namespace = '' } = metadata ?? {};
  return [`*.${namespace}.svc.${domain}`, exclusivePeerName(name, namespace, domain)];
}

/** The Secret in which another issuer provides the certificate of the members. Undefined for the operator. */
export function issuedSecretName({ metadata, spec }: EtcdCluster, side: TlsSide): string | undefined {
  const { type, secretName } = spec.tls?.[side].issuer ?? {};
  const { issued, peerIssued } = tlsNames(metadata?.name ?? '');
  if (type !== 'CertManager') return secretName;
  return side === 'peer' ? peerIssued : issued;
}

export const certificateUsers = ({ spec }: EtcdCluster): readonly string[] =>
  (spec.auth?.users ?? []).filter(({ certificate }) => certificate).map(({ name }) => name);

/** The client certificate of an etcd user. etcd takes the common name as the user. */
export const userLeaf = (cluster: string, user: string): DesiredLeafSecret => ({
  name: `user-${user}`,
  side: 'client',
  secret: tlsNames(cluster).user(user),
  commonName: user,
  names: [],
});

/** Whether `object` (`Kind/name`) is the Secret of a user's certificate. Without it, the cluster still works. */
export const isUserCertificateSecret = ({ metadata }: EtcdCluster, object: string): boolean =>
  object.startsWith(`Secret/${tlsNames(metadata?.name ?? '').user('')}`);

/** What decides the names in the server certificate. */
export interface ServerNameInputs {
  /** With all defaults. */
  readonly cluster: EtcdCluster;
  /** The DNS domain of the cluster, from `reportedDomainOf`. */
  readonly domain: string;
  /** The names that members still advertise, from `stillAdvertised`. */
  readonly namesInUse?: readonly string[];
}

/**
 * The names in the server certificate that `status.endpoint` has, or that a member still advertises in its client URLs.
 * After a change of the spec, that goes on until the member restarts.
 */
export function stillAdvertised(
  { status }: EtcdCluster,
  pods: readonly Pod[],
  names: readonly string[] = [],
): readonly string[] {
  const hosts = pods
    .flatMap(({ spec }) => spec?.containers ?? [])
    .flatMap(({ command = [], args = [] }) => [...command, ...args])
    .flatMap((word) => /^--advertise-client-urls=(.*)/.exec(word)?.[1]?.split(',') ?? [])
    .concat(status?.endpoint ?? [])
    .filter((url) => URL.canParse(url))
    .map(hostOfURL);
  return names.filter((name) => hosts.includes(name));
}

export function serverLeaf({ cluster, domain, namesInUse = [] }: ServerNameInputs): DesiredLeafSecret {
  const { metadata, spec } = cluster;
  const { name = '', namespace = '' } = metadata ?? {};
  // All certificates are renewed on time, also while the spec is wrong.
  const extraNames = [...(spec.tls?.client.extraNames ?? []), ...advertisedHosts(spec)].filter(isServerName);
  const own = domainsInUse({ cluster, domain }).flatMap((each) => serverNames(name, namespace, each));
  return leafOf(name, 'server', 'server', [...own, ...extraNames, ...namesInUse]);
}

const leafOf = (cluster: string, name: FixedName, commonName: string, names: readonly string[]): DesiredLeafSecret => ({
  name,
  side: name === 'peer' ? 'peer' : 'client',
  secret: tlsNames(cluster)[name],
  commonName,
  names: [...new Set(names.map(canonicalServerName))].sort(),
});

function serverNames(name: string, namespace: string, domain: string): readonly string[] {
  const service = `${name}-client`;
  const members = `*.${name}-peers.${namespace}.svc`;
  return [
    service,
    `${service}.${namespace}`,
    `${service}.${namespace}.svc`,
    `${service}.${namespace}.svc.${domain}`,
    members,
    `${members}.${domain}`,
    // For `kubectl port-forward`, and for commands inside of the Pod.
    'localhost',
    '127.0.0.1',
    '::1',
  ];
}

/**
 * The sides (peer, client) that need TLS certificates: as long as the spec asks for them, or a member still has them.
 * Only the status says what an omitted mode means, so until it does, nothing is issued or withdrawn.
 */
export function sidesInUse({ spec: { tls }, status }: Pick<EtcdCluster, 'spec' | 'status'>): readonly TlsSide[] {
  if (!isTLSReported(status) && tlsSides.some((side) => tls?.[side].mode === undefined)) return [];
  const modes = { peer: [tls?.peer.mode, status?.tls?.peerMode], client: [tls?.client.mode, status?.tls?.clientMode] };
  return tlsSides.filter((side) => modes[side].some((mode) => mode !== undefined && mode !== 'Disabled'));
}
