// The addresses of a local cluster in each IP family. All runs have the same: each has its own network namespaces.
import { joinHostPort } from '../../src/values/server-name.ts';
import type { ClusterNode } from './layout.ts';

/** The only IP family of a local cluster's nodes, Pods and Services. Loopback has both, as in any Kubernetes. */
export type IPFamily = 'IPv4' | 'IPv6';

/** The addresses and CIDRs of a local cluster. */
export interface Addresses {
  /** The bridge that connects the nodes. The API server listens there. */
  readonly bridge: string;
  readonly bridgePrefix: number;
  readonly defaultRoute: string;
  readonly podRange: string;
  readonly serviceRange: string;
  /** The ClusterIP of the Service `kubernetes`. */
  readonly apiserverService: string;
  /** The ClusterIP of CoreDNS. */
  readonly dns: string;
  ofNode(node: ClusterNode): string;
  podRangeOf(node: ClusterNode): string;
}

export const addressesIn: Readonly<Record<IPFamily, Addresses>> = {
  IPv4: {
    bridge: '172.30.0.1',
    bridgePrefix: 24,
    defaultRoute: '0.0.0.0/0',
    podRange: '10.244.0.0/16',
    serviceRange: '10.96.0.0/12',
    apiserverService: '10.96.0.1',
    dns: '10.96.0.10',
    ofNode: ({ number }) => `172.30.0.${10 + number}`,
    podRangeOf: ({ number }) => `10.244.${number}.0/24`,
  },
  IPv6: {
    bridge: 'fd00:172:30::1',
    bridgePrefix: 64,
    defaultRoute: '::/0',
    podRange: 'fd00:10:244::/56',
    serviceRange: 'fd00:10:96::/112',
    apiserverService: 'fd00:10:96::1',
    dns: 'fd00:10:96::a',
    ofNode: ({ number }) => `fd00:172:30::${10 + number}`,
    podRangeOf: ({ number }) => `fd00:10:244:${number}::/64`,
  },
};

export const apiserverPort = 6443;

/** The URL of the API server, as seen inside the local cluster. */
export const apiserverURL = ({ bridge }: Addresses): string => `https://${joinHostPort(bridge, apiserverPort)}`;
