// The Pod in which etcdctl logs in. In a member it cannot: the image has no shell that could set a variable or write a
// file, etcdctl reads a key more than once, so not from a pipe, and its prompt for a password needs stty. That leaves
// the command line, which the audit log records. Here, the kubelet hands it the Secret. Pure.
import { randomBytes } from 'node:crypto';
import { buildAgentPod } from '../../controllers/agent-pod/pod.ts';
import { partOfValue } from '../../crd/helpers/part-of.ts';
import { containerSecurityContextOf } from '../../crd/helpers/pod-security.ts';
import { apiVersion, etcdClusters } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import { clientPort } from '../../etcd/arguments.ts';
import type { Pod } from '../../kube/objects.ts';
import type { ConnectionInfo } from '../connect/connection-info.ts';
import { podEnvOf } from '../connect/snippets.ts';
import type { Manifest } from '../output.ts';

export const clientContainer = 'etcdctl';

/** Ends a Pod that the plugin could not delete. */
const maxLifetimeSeconds = 12 * 3600;

/** A Pod with the image of this member, in which etcdctl needs no options to reach that member with this login. */
export function clientPodOf(cluster: EtcdCluster, member: Pod, login: ConnectionInfo): Manifest {
  const { namespace = '', name = '', uid = '' } = cluster.metadata ?? {};
  // Each certificate of the members has the name of the Service. But the Service has no member without a quorum.
  const host = `${name}-client.${namespace}.svc`;
  const { endpoints: _, ...credentials } = login;
  const address = `${login.tls === undefined ? 'http' : 'https'}://${host}:${String(clientPort)}`;
  const { env, volumeMounts, volumes } = podEnvOf({ ...credentials, address });
  const { cpu, memory } = cluster.spec.resources.limits ?? {};
  const container = {
    name: clientContainer,
    image: member.spec?.containers.find((each) => each.name === 'etcd')?.image ?? '',
    imagePullPolicy: cluster.spec.image.pullPolicy,
    // The image has no `sleep`. This proxy idles on loopback, and has nothing behind it.
    command: ['/usr/local/bin/etcd', 'gateway', 'start'],
    env,
    volumeMounts,
    // etcdctl holds a whole answer in memory, as the member does.
    resources: { requests: { cpu: '10m', memory: '32Mi' }, limits: { ...(cpu && { cpu }), ...(memory && { memory }) } },
    securityContext: containerSecurityContextOf(cluster.spec),
  };
  // `kubectl drain` stops at a Pod without a controller. Kubernetes allows no owner in another namespace.
  const owner = { apiVersion, kind: etcdClusters.kind, name, uid, controller: true };
  const pod = buildAgentPod({
    spec: cluster.spec,
    placement: 'Apart',
    metadata: {
      name: `${name}-ctl-${randomBytes(4).toString('hex')}`,
      // NetworkPolicies admit the agents that read and write keys by this name.
      labels: { [labels.name]: 'etcd-keys', [labels.partOf]: partOfValue({ namespace, name }, login.namespace) },
      ownerReferences: login.namespace === namespace ? [owner] : [],
    },
    work: {
      containers: [container],
      volumes,
      // That of the agents can be a cloud identity, and a tenant's namespace does not have it.
      serviceAccountName: 'default',
      imagePullSecrets: member.spec?.imagePullSecrets ?? [],
      hostAliases: [{ ip: member.status?.podIP ?? '', hostnames: [host] }],
      affinity: preferNode(member.spec?.nodeName ?? ''),
      activeDeadlineSeconds: maxLifetimeSeconds,
      terminationGracePeriodSeconds: 1,
    },
  });
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { ...pod.metadata, namespace: login.namespace },
    spec: pod.spec ?? {},
  };
}

/** The node of the member has the image already. */
const preferNode = (node: string) => ({
  nodeAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: [
      { weight: 100, preference: { matchFields: [{ key: 'metadata.name', operator: 'In', values: [node] }] } },
    ],
  },
});
