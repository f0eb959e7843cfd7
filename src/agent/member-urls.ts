// Where one particular member of an EtcdCluster answers. Pure.
import { clientPort } from '../etcd/arguments.ts';
import type { MemberListEntry } from '../etcd/etcd.ts';

/** The peer URL of one of our members. Groups: member, cluster, and the DNS suffix of the namespace. */
const ownPeerURL = /^https?:\/\/(([^.]+)-[a-z0-9]{5})\.([^.]+\.svc\.[^:]+):\d+$/;

/** The client URLs of this member alone. They follow from its peer URL, because all members can advertise the same Service or load balancer. */
export function directClientURLs(
  { peerURLs, clientURLs }: Pick<MemberListEntry, 'peerURLs' | 'clientURLs'>,
  scheme: string,
): readonly string[] {
  const [, member, cluster, suffix] = ownPeerURL.exec(peerURLs[0] ?? '') ?? [];
  if (member === undefined || clientURLs.length === 0) return clientURLs.map((url) => url.replace(/^https?:/, scheme));
  return [`${scheme}//${member}.${cluster}-peers.${suffix}:${String(clientPort)}`];
}
