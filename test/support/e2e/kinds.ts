// The kinds that scenarios touch, as the API server addresses them.
import type { V1Deployment, V1Namespace, V1PersistentVolume, V1ResourceQuota } from '@kubernetes/client-node';
import type { Kind, Raw } from '../../../src/kube/objects.ts';

export {
  etcdClusters,
  etcdOperations,
  etcdSnapshots,
  etcdSnapshotSchedules,
  etcdUsers,
} from '../../../src/crd/kinds.ts';
export {
  disruptionBudgetKind,
  claimKind,
  configMapKind,
  leaseKind,
  networkPolicyKind,
  nodeKind,
  podKind,
  secretKind,
  serviceKind,
  storageClassKind,
} from '../../../src/kube/objects.ts';

/** A Kubernetes Namespace object, as JSON. */
export type Namespace = Raw<V1Namespace>;
/** A Kubernetes PersistentVolume object, as JSON. */
export type Volume = Raw<V1PersistentVolume>;
/** A Kubernetes Deployment object, as JSON. */
export type Deployment = Raw<V1Deployment>;

/** The API resource descriptor for Namespaces. */
export const namespaces: Kind<Namespace> = {
  apiVersion: 'v1',
  kind: 'Namespace',
  plural: 'namespaces',
  namespaced: false,
};

/** The API resource descriptor for PersistentVolumes. */
export const volumes: Kind<Volume> = {
  apiVersion: 'v1',
  kind: 'PersistentVolume',
  plural: 'persistentvolumes',
  namespaced: false,
};

/** The API resource descriptor for Deployments. */
export const deployments: Kind<Deployment> = {
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  plural: 'deployments',
  namespaced: true,
};

export const quotaKind: Kind<Raw<V1ResourceQuota>> = {
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  plural: 'resourcequotas',
  namespaced: true,
};
