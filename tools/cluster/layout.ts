// Names and paths of a local cluster: the same in every run, because each run has namespaces of its own.
// Paths are those seen inside a run, where its folder is always mounted at /run/cluster. Constants only, no I/O.

/** A Kubernetes node of the local cluster: its name, zone, network namespace and paths. */
export interface ClusterNode {
  readonly name: string;
  readonly zone: string;
  /** Counts from 1. The addresses of the node follow from it. */
  readonly number: number;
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
  number,
  link: `veth${number}`,
  netns: `/run/netns/node${number}`,
  folder: `${runFolder}/node${number}`,
  containerdSocket: `/run/containerd-node${number}.sock`,
}));

/** The DNS domain of the local cluster. */
export const domain = 'cluster.local';

/** The folder with the local cluster's certificates, keys and component kubeconfigs. */
export const pkiFolder = `${runFolder}/pki`;

/** The path of the admin kubeconfig for processes inside the local cluster's Linux namespaces. */
export const insideKubeconfig = `${runFolder}/inside.kubeconfig`;
/** The path of the admin kubeconfig for processes on the host, which reach the API server through the TCP relay. */
export const hostKubeconfig = `${runFolder}/kubeconfig`;

/** The socket on which the keeper takes faults for volumes with a size. */
export const volumeFaultSocket = '/run/volume-faults.sock';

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
