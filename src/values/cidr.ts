// Address ranges in the form that each version of Kubernetes accepts.
import { canonicalServerName, hasValidAddress } from './server-name.ts';

/**
 * The same range without host bits, IPv4-mapped notation or a leading zero in its length: Kubernetes 1.36 refuses
 * those in new objects. Takes what `patterns.cidr` matches. A malformed address stays, so that Kubernetes names it.
 */
export function canonicalCIDR(cidr: string): string {
  const [address = '', suffix] = cidr.split('/');
  if (suffix === undefined || !hasValidAddress(address)) return cidr;
  const length = Number(suffix);
  if (!address.includes(':')) return `${maskGroups(address.split('.').map(Number), 8, length).join('.')}/${length}`;
  const groups = maskGroups(ipv6Groups(address), 16, length);
  const network = groups.map((group) => group.toString(16)).join(':');
  if (!network.startsWith('0:0:0:0:0:ffff:')) return `${canonicalServerName(network)}/${length}`;
  const octets = groups.slice(6).flatMap((group) => [group >> 8, group & 0xff]);
  return `${octets.join('.')}/${length - 96}`;
}

/** Keeps the first `length` bits of an address, whose groups have `width` bits each. */
const maskGroups = (groups: readonly number[], width: number, length: number): number[] =>
  groups.map((group, index) => group - (group % 2 ** Math.max(0, (index + 1) * width - length)));

/** The eight groups of a valid IPv6 address. */
function ipv6Groups(address: string): number[] {
  const [head = [], tail = []] = canonicalServerName(address)
    .split('::')
    .map((half) => half.split(':').map((group) => Number.parseInt(`0${group}`, 16)));
  return [...head, ...Array.from({ length: 8 - head.length - tail.length }, () => 0), ...tail];
}
