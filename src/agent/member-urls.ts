// Where one particular member of an EtcdCluster answers. Pure.
import { clientPort } from '../etcd/arguments.ts';
import type { MemberListEntry } from '../etcd/etcd.ts';

/**
 * Maps the peer host of one of our members to the name of its Pod, because its Service has only the peer port. Other
 * hosts stay.
 */
export const podHostOf = (peerHost: string): string =>
  peerHost.replace(/^(([^.]+)-[a-z0-9]{5})(?=\.[^.]+\.svc\.)/, '$1.$2-peers');

/**
 * The client URLs of this member alone. They follow from its peer URL, because all members can advertise the same
 * Service or load balancer.
 */
export function directClientURLs(
  { peerURLs, clientURLs }: Pick<MemberListEntry, 'peerURLs' | 'clientURLs'>,
  scheme: string,
): readonly string[] {
  const peerHost = URL.parse(peerURLs[0] ?? '')?.hostname ?? '';
  const host = podHostOf(peerHost);
  if (host === peerHost || clientURLs.length === 0) return clientURLs.map((url) => url.replace(/^https?:/, scheme));
  return [`${scheme}//${host}:${String(clientPort)}`];
}
