// Whether NetworkPolicies admit a TCP connection to a Pod, as the API reference of networking.k8s.io/v1 defines it.
// Pure. It shares no code with the operator. It does not know nodes: Kubernetes always admits connections from the node
// of a Pod.
import { BlockList, isIPv6 } from 'node:net';
import type { V1IPBlock, V1LabelSelector, V1NetworkPolicyPeer, V1NetworkPolicyPort } from '@kubernetes/client-node';
import type { KubeObject, NetworkPolicy, Raw } from '../../src/kube/objects.ts';

/** Kubernetes labels, by key. */
type Labels = Readonly<Record<string, string>>;

/** A TCP connection to a Pod's port, to check against NetworkPolicies. */
export interface Connection {
  /** A Pod, or an address outside of the Pod network. */
  readonly from: KubeObject | string;
  readonly to: KubeObject;
  readonly port: number;
  /** Of the namespace of `from`, besides the label with its name. */
  readonly namespaceLabels?: Labels;
}

/** One ingress rule of a NetworkPolicy: the peers and ports that it admits. */
interface IngressRule {
  readonly from?: readonly Raw<V1NetworkPolicyPeer>[];
  readonly ports?: readonly Raw<V1NetworkPolicyPort>[];
}

/** The policies that restrict the ingress of this Pod. */
export const isolatingPolicies = (
  policies: readonly NetworkPolicy[],
  { metadata }: KubeObject,
): readonly NetworkPolicy[] =>
  policies.filter(
    (policy) =>
      policy.metadata?.namespace === metadata?.namespace &&
      (policy.spec?.policyTypes ?? ['Ingress']).includes('Ingress') &&
      selects(policy.spec?.podSelector ?? {}, metadata?.labels),
  );

/**
 * Whether the NetworkPolicies admit a connection. A Pod without a policy admits everything; otherwise one rule of any
 * policy is enough.
 */
export function admits(policies: readonly NetworkPolicy[], connection: Connection): boolean {
  const found = isolatingPolicies(policies, connection.to);
  const rules = found.flatMap(({ spec }): readonly IngressRule[] => spec?.ingress ?? []);
  return found.length === 0 || rules.some((rule) => ruleAdmits(rule, connection));
}

/**
 * Whether one ingress rule of a NetworkPolicy admits a connection. An empty list of ports or peers matches everything.
 */
const ruleAdmits = ({ from = [], ports = [] }: IngressRule, connection: Connection): boolean =>
  (ports.length === 0 || ports.some((port) => hasPort(port, connection.port))) &&
  (from.length === 0 || from.some((peer) => isPeer(peer, connection)));

/** Whether a NetworkPolicy's port or port range includes this TCP port. Throws for a named port. */
function hasPort({ protocol = 'TCP', port, endPort }: Raw<V1NetworkPolicyPort>, number: number): boolean {
  if (typeof port === 'string') throw new Error(`named ports are not supported: ${port}`);
  return protocol === 'TCP' && (port === undefined || (port <= number && number <= (endPort ?? port)));
}

/** Whether a NetworkPolicy peer (selectors or IP block) matches the source of a connection. */
function isPeer(
  { podSelector, namespaceSelector, ipBlock }: Raw<V1NetworkPolicyPeer>,
  connection: Connection,
): boolean {
  const { from, to, namespaceLabels } = connection;
  if (typeof from === 'string') return ipBlock !== undefined && isInBlock(ipBlock, from);
  if (ipBlock !== undefined) return false;
  const { namespace = '', labels } = { ...from.metadata };
  const isInNamespace =
    namespaceSelector === undefined
      ? namespace === to.metadata?.namespace
      : selects(namespaceSelector, { ...namespaceLabels, 'kubernetes.io/metadata.name': namespace });
  return isInNamespace && selects(podSelector ?? {}, labels);
}

/** Whether a Kubernetes label selector matches these labels. */
function selects({ matchLabels = {}, matchExpressions = [] }: Raw<V1LabelSelector>, labels: Labels = {}): boolean {
  const meets = ({ key, operator, values = [] }: (typeof matchExpressions)[number]): boolean => {
    const value = labels[key];
    const isListed = value !== undefined && values.includes(value);
    const answers = { In: isListed, NotIn: !isListed, Exists: key in labels, DoesNotExist: !(key in labels) };
    return Object.entries(answers).some(([name, isMet]) => name === operator && isMet);
  };
  return Object.entries(matchLabels).every(([key, value]) => labels[key] === value) && matchExpressions.every(meets);
}

/** Whether an IP address is in a NetworkPolicy's `ipBlock`, and in none of its exceptions. */
const isInBlock = ({ cidr, except = [] }: Raw<V1IPBlock>, address: string): boolean =>
  isInRange(cidr, address) && !except.some((range) => isInRange(range, address));

/** Whether an IPv4 or IPv6 address is in a CIDR range. */
export function isInRange(cidr: string, address: string): boolean {
  const [network = '', bits] = cidr.split('/');
  const family = (each: string) => (isIPv6(each) ? 'ipv6' : 'ipv4');
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family(network));
  return list.check(address, family(address));
}
