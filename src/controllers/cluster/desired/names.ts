// Names and labels of all objects of an EtcdCluster. They are a contract: manifests and tools of users depend on them.
import type { EtcdCluster, EtcdClusterSpec } from '../../../crd/schema/etcdcluster.ts';
import { labels } from '../../../crd/labels.ts';
import { clientPort, peerPort } from '../../../etcd/arguments.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';

export interface ClusterName {
  readonly name: string;
  readonly namespace: string;
  readonly uid: string;
  /** The DNS domain that the members were created with, e.g. `cluster.local`. */
  readonly domain: string;
  /** What the spec sets on all objects of the cluster, except PVCs. */
  readonly inheritedMetadata?: NonNullable<EtcdClusterSpec['inheritedMetadata']>;
}

/**
 * The identity of an EtcdCluster (name, namespace, UID, DNS domain), from which its objects get their names and
 * metadata.
 */
export function clusterNameOf({ metadata, spec }: EtcdCluster, domain: string): ClusterName {
  const { name = '', namespace = '', uid = '' } = metadata ?? {};
  return withoutUndefined<ClusterName>({ name, namespace, uid, domain, inheritedMetadata: spec.inheritedMetadata });
}

/** The raft role of a member, as the label of its Pod has it. */
export type Role = 'voter' | 'learner';

export const clientServiceName = (cluster: string): string => `${cluster}-client`;
/** The name of the headless Service that gives members their DNS names. */
export const peersServiceName = (cluster: string): string => `${cluster}-peers`;
/** The name of a member's ticket: the ConfigMap without which its etcd does not start. */
export const ticketName = (member: string): string => `${member}-ticket`;
/** The name of the ConfigMap that records which etcd users, roles and passwords the operator has set. */
export const authConfigMapName = (cluster: string): string => `${cluster}-auth`;
export const networkPolicyName = (cluster: string): string => `${cluster}-members`;
/** The name of the feeder's Service and Secret. The name of its Pod also has its number. */
export const feederName = (cluster: string): string => `${cluster}-feeder`;
export const imagePodName = (member: string): string => `${member}-image`;
export const restorePodName = (member: string): string => `${member}-restore`;
export const storeCheckPodName = (cluster: string): string => `${cluster}-store-check`;
/** The value of `app.kubernetes.io/name` on restore Pods. */
export const restoreAppName = 'etcd-restore';

export const clusterLabels = (cluster: ClusterName): Record<string, string> => ({
  [labels.name]: 'etcd',
  [labels.managedBy]: 'etcd-operator',
  [labels.partOf]: cluster.name,
  [labels.cluster]: cluster.name,
  [labels.clusterUID]: cluster.uid,
});

export function withoutClusterUID(all: Readonly<Record<string, string>> = {}): Record<string, string> {
  const { [labels.clusterUID]: _, ...others } = all;
  return others;
}

export const memberLabels = (cluster: ClusterName, member: string): Record<string, string> => ({
  ...clusterLabels(cluster),
  [labels.member]: member,
});

/**
 * The full DNS name of a member for clients. Its own Pod finds the name in /etc/hosts, other Pods through the peers
 * Service.
 */
export const memberHost = (cluster: ClusterName, member: string): string =>
  `${member}.${peersServiceName(cluster.name)}.${cluster.namespace}.svc.${cluster.domain}`;

type Scheme = 'http:' | 'https:';

/** The peer URL of a member. It names the Service of the member, whose address stays when the member gets a new Pod. */
export const peerURL = (cluster: ClusterName, member: string, scheme: Scheme = 'http:'): string =>
  `${scheme}//${member}.${cluster.namespace}.svc.${cluster.domain}:${String(peerPort)}`;

export const clientURL = (cluster: ClusterName, member: string, scheme: Scheme = 'http:'): string =>
  `${scheme}//${memberHost(cluster, member)}:${String(clientPort)}`;

export const clientURLOfService = (cluster: ClusterName, scheme: Scheme): string =>
  `${scheme}//${clientServiceName(cluster.name)}.${cluster.namespace}.svc.${cluster.domain}:${String(clientPort)}`;

/** The member with this peer URL. Undefined for a URL that this operator did not create. */
export function memberOfPeerURL(cluster: ClusterName, url: string): string | undefined {
  const scheme = url.startsWith('https:') ? 'https:' : 'http:';
  const start = `${scheme}//${cluster.name}-`;
  const [suffix = ''] = url.slice(start.length).split('.');
  const member = `${cluster.name}-${suffix}`;
  return memberSuffix.test(suffix) && url === peerURL(cluster, member, scheme) ? member : undefined;
}

/**
 * The random suffix of a member's name. So the member `shop-eu-abcde` belongs to the cluster `shop-eu`, and not to
 * `shop`.
 */
const memberSuffix = /^[a-z0-9]{5}$/;
