// The Services of a cluster: one for clients, one that gives members their DNS names, and one for each member, which
// keeps its address. All select also by the UID of the cluster: Pods of a deleted cluster with the same name possibly
// still exist.
import type { EtcdClusterSpec } from '../../../crd/schema/etcdcluster.ts';
import { labels } from '../../../crd/labels.ts';
import { clientPort, metricsPort, peerPort } from '../../../etcd/arguments.ts';
import type { Service } from '../../../kube/objects.ts';
import { canonicalCIDR } from '../../../values/cidr.ts';
import { withoutUndefined } from '../../../values/without-undefined.ts';
import {
  clientServiceName,
  clusterLabels,
  memberLabels,
  peersServiceName,
  type ClusterName,
  type Role,
} from './names.ts';
import {
  optionalServiceFields,
  ownedObjectMetadata,
  userFields,
  withInherited,
  type UserFields,
} from './user-fields.ts';

/** The fields of the client Service that the spec sets. Kubernetes and other tools can set the rest. */
export function userFieldsOfService(cluster: ClusterName, service: EtcdClusterSpec['service']): UserFields {
  const { labels: own, annotations: notes, loadBalancerSourceRanges: ranges = [] } = service;
  const optional = Object.fromEntries(optionalServiceFields.map((name) => [name, service[name]]));
  const fields = { ...optional, loadBalancerSourceRanges: ranges.length === 0 ? undefined : ranges.map(canonicalCIDR) };
  return withInherited(cluster, userFields(own, notes, withoutUndefined(fields)));
}

/**
 * The Service for clients. Selects only voters: a learner refuses almost all requests. `onlyServing`: and only those
 * with the label `serving`.
 */
export function desiredClientService(
  cluster: ClusterName,
  service: EtcdClusterSpec['service'],
  onlyServing = false,
): Service {
  const voter: Role = 'voter';
  const { nodePort } = service;
  const given = userFieldsOfService(cluster, service);
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedObjectMetadata(cluster, clientServiceName(cluster.name), clusterLabels(cluster), given),
    spec: {
      type: service.type,
      ...given.fields,
      selector: { ...memberSelector(cluster), [labels.role]: voter, ...(onlyServing && { [labels.serving]: 'true' }) },
      ports: [{ ...servicePort('client', clientPort), ...(nodePort === undefined ? {} : { nodePort }) }],
    },
  };
}

/**
 * The headless Service that gives members their DNS names. It also has members that are not ready, so that people and
 * tools can query them.
 */
export function desiredPeersService(cluster: ClusterName): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedObjectMetadata(cluster, peersServiceName(cluster.name), clusterLabels(cluster)),
    spec: {
      clusterIP: 'None',
      publishNotReadyAddresses: true,
      selector: memberSelector(cluster),
      ports: [servicePort('client', clientPort), servicePort('metrics', metricsPort)],
    },
  };
}

/**
 * The Service of one member, for its peers. DNS can return the address of an old Pod for half a minute; the address of
 * a Service stays. Also serves a member that is not ready: other members must find a member before it can become ready.
 * The last two fields are defaults of Kubernetes. They are here so that the operator corrects them: with `Local`, peers
 * on other nodes would not reach the member.
 */
export function desiredMemberService(cluster: ClusterName, member: string): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: ownedObjectMetadata(cluster, member, memberLabels(cluster, member)),
    spec: {
      type: 'ClusterIP',
      publishNotReadyAddresses: true,
      selector: { ...memberSelector(cluster), [labels.member]: member },
      ports: [servicePort('peer', peerPort)],
      sessionAffinity: 'None',
      internalTrafficPolicy: 'Cluster',
    },
  };
}

/** Selects the Pods of members, and no other Pods with labels of the cluster. */
export const memberSelector = (cluster: ClusterName): Record<string, string> => ({
  [labels.name]: 'etcd',
  [labels.cluster]: cluster.name,
  [labels.clusterUID]: cluster.uid,
});

/**
 * Labels that another client added to the selector of a live Service. A merge patch keeps them, so each one must be
 * removed.
 */
export const addedSelectors = (live: Service, desired: Service): readonly string[] =>
  Object.keys(live.spec?.selector ?? {}).filter((name) => desired.spec?.selector?.[name] === undefined);

/** A named TCP port of a Service, with the same target port. */
const servicePort = (name: string, number: number) => ({ name, port: number, targetPort: number, protocol: 'TCP' });
