// The spec of a member's Pod. container.ts has its container.
import type { V1PodSpec, V1Toleration, V1TopologySpreadConstraint, V1Volume } from '@kubernetes/client-node';
import type { EtcdClusterSpec } from '../../../crd/etcdcluster.ts';
import { inQuorumGate } from '../../../crd/labels.ts';
import type { Raw } from '../../../kube/objects.ts';
import type { Settings } from '../../../process/settings.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import { desiredContainer, volumeName, type ContainerInput } from './container.ts';
import { peersService, type ClusterName } from './names.ts';
import { podSecurity } from '../../../crd/pod-security.ts';
import { memberSelector } from './services.ts';
import { tlsVolumes } from './tls.ts';

export function podSpec(input: ContainerInput): Raw<V1PodSpec> {
  const { cluster, spec, settings, member } = input;
  const pod = spec.pod ?? {};
  return withoutUndefined<Raw<V1PodSpec>>({
    containers: [desiredContainer(input)],
    volumes: [volume(spec, member), ...tlsVolumes(cluster.name, input.tls).map((each) => each.volume)],
    // Together these fields give the Pod its full DNS name, also in its own /etc/hosts.
    hostname: member,
    subdomain: peersService(cluster.name),
    setHostnameAsFQDN: false,
    // The names of peers have four dots. Kubernetes sets ndots to 5, so DNS would first try each search domain, also those of the node.
    dnsConfig: { options: [{ name: 'ndots', value: '2' }] },
    readinessGates: [{ conditionType: inQuorumGate }],
    restartPolicy: 'Always',
    terminationGracePeriodSeconds: pod.terminationGracePeriodSeconds ?? 30,
    ...commonPodFields(spec, settings),
    affinity: pod.affinity,
    nodeSelector: pod.nodeSelector,
    topologySpreadConstraints: spread(cluster, pod.topologySpreadConstraints),
    schedulerName: pod.schedulerName,
  });
}

/** Fields of every Pod that runs an image of etcd. */
export function commonPodFields(spec: EtcdClusterSpec, settings: Settings): Omit<Raw<V1PodSpec>, 'containers'> {
  const pod = spec.pod ?? {};
  return withoutUndefined<Omit<Raw<V1PodSpec>, 'containers'>>({
    // Kubernetes would add variables for Services in the namespace, and etcd reads all variables that begin with ETCD_.
    enableServiceLinks: false,
    automountServiceAccountToken: false,
    serviceAccountName: pod.serviceAccountName,
    imagePullSecrets: pullSecrets(spec, settings.etcdImagePullSecrets),
    securityContext: podSecurity(spec),
    tolerations: [...nodeTrouble, ...(pod.tolerations ?? [])],
    priorityClassName: pod.priorityClassName,
    runtimeClassName: pod.runtimeClassName,
  });
}

function volume({ storage }: EtcdClusterSpec, member: string): Raw<V1Volume> {
  if (storage.medium === 'Memory') {
    return { name: volumeName, emptyDir: { medium: 'Memory', sizeLimit: storage.size } };
  }
  return { name: volumeName, persistentVolumeClaim: { claimName: member } };
}

function pullSecrets({ image }: EtcdClusterSpec, ofOperator: readonly string[]): { name: string }[] | undefined {
  const secrets = image.pullSecrets ?? ofOperator.map((name) => ({ name }));
  return secrets.length === 0 ? undefined : secrets;
}

/** Without a time limit: only the operator decides when it replaces a member on a failed node. */
const nodeTrouble: readonly Raw<V1Toleration>[] = ['not-ready', 'unreachable'].map((trouble) => ({
  key: `node.kubernetes.io/${trouble}`,
  operator: 'Exists',
  effect: 'NoExecute',
}));

type Spread = Raw<V1TopologySpreadConstraint>;

/** Adds a selector where the user gave none: such a constraint would have no effect. */
function spread(cluster: ClusterName, given: readonly Spread[] | undefined): Spread[] {
  const labelSelector = { matchLabels: memberSelector(cluster) };
  return (given ?? defaultSpread).map((constraint) => ({ labelSelector, ...constraint }));
}

/** Not required, so that a cluster also works with fewer nodes than members. */
const defaultSpread: readonly Spread[] = ['kubernetes.io/hostname', 'topology.kubernetes.io/zone'].map(
  (topologyKey) => ({ maxSkew: 1, topologyKey, whenUnsatisfiable: 'ScheduleAnyway' }),
);
