// Names, addresses and paths of a local cluster: the same in every run, because each run has namespaces of its own.
// Paths are those seen inside a run, where its folder is always mounted at /run/cluster. Constants only, no I/O.

/** A Kubernetes node of the local cluster: its name, zone, addresses, network namespace and paths. */
export interface ClusterNode {
  readonly name: string;
  readonly zone: string;
  readonly address: string;
  readonly podRange: string;
  /** The node's end of its cable is eth0; this is the other end, on the bridge. */
  readonly link: string;
  readonly netns: string;
  readonly folder: string;
  readonly containerdSocket: string;
}

/** The path at which a local cluster's folder is mounted inside its own mount namespace. */
export const runFolder = '/run/cluster';

/** The three Kubernetes nodes of a local cluster, each in a zone of its own. */
export const nodes: readonly ClusterNode[] = [1, 2, 3].map((number) => ({
  name: `node${number}`,
  zone: `zone-${number}`,
  address: `172.30.0.${10 + number}`,
  podRange: `10.244.${number}.0/24`,
  link: `veth${number}`,
  netns: `/run/netns/node${number}`,
  folder: `${runFolder}/node${number}`,
  containerdSocket: `/run/containerd-node${number}.sock`,
}));

/** The Linux bridge that connects the nodes of a local cluster. */
export const bridge = { name: 'kube0', address: '172.30.0.1', prefix: 24 };
/** The Pod CIDR of the local cluster. */
export const podRange = '10.244.0.0/16';
/** The Service CIDR of the local cluster. */
export const serviceRange = '10.96.0.0/12';
/** The DNS domain of the local cluster. */
export const domain = 'cluster.local';
/** The ClusterIP of CoreDNS in the local cluster. */
export const dnsAddress = '10.96.0.10';

/** The addresses, port and URL of the API server, as seen inside the local cluster. */
export const apiserver = {
  address: bridge.address,
  port: 6443,
  serviceAddress: '10.96.0.1',
  url: `https://${bridge.address}:6443`,
};

/** The folder with the local cluster's certificates, keys and component kubeconfigs. */
export const pkiFolder = `${runFolder}/pki`;

/** The path of the admin kubeconfig for processes inside the local cluster's Linux namespaces. */
export const insideKubeconfig = `${runFolder}/inside.kubeconfig`;
/** The path of the admin kubeconfig for processes on the host, which reach the API server through the TCP relay. */
export const hostKubeconfig = `${runFolder}/kubeconfig`;

/** The path of the kubeconfig of a local cluster's component or node. */
export function kubeconfigOf(user: string): string {
  return `${pkiFolder}/${user}.kubeconfig`;
}

/** The local cluster's node of this name. Throws if there is none. */
export function nodeNamed(name: string): ClusterNode {
  const found = nodes.find((node) => node.name === name);
  if (found === undefined) {
    throw new Error(`there is no node ${name}; the nodes are ${nodes.map((node) => node.name).join(', ')}`);
  }
  return found;
}
