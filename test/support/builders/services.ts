// The two Services of a cluster, as the operator creates them.
import type { ClusterName } from '../../../src/controllers/cluster/desired/names.ts';
import { desiredClientService, desiredPeersService } from '../../../src/controllers/cluster/desired/services.ts';
import type { EtcdClusterSpec } from '../../../src/crd/schema/etcdcluster.ts';
import type { Service } from '../../../src/kube/objects.ts';

/** The cluster name and `spec.service` from which a cluster's Services are built. */
interface ServicesInput {
  readonly cluster: ClusterName;
  readonly spec: Pick<EtcdClusterSpec, 'service'>;
}

/** Builds a cluster's client Service and peers Service, as the operator creates them. */
export const desiredServices = ({ cluster, spec }: ServicesInput): readonly Service[] => [
  desiredClientService(cluster, spec.service),
  desiredPeersService(cluster),
];
