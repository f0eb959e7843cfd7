// Group, version and names of our kinds.
import type { Kind } from '../kube/objects.ts';
import type { EtcdCluster } from './schema/etcdcluster.ts';
import type { EtcdOperation } from './schema/etcdoperation.ts';
import type { EtcdSnapshot } from './schema/etcdsnapshot.ts';
import type { EtcdSnapshotSchedule } from './schema/etcdsnapshotschedule.ts';
import type { EtcdUser } from './schema/etcduser.ts';

/** The API group of this operator's CRDs. */
export const group = 'etcdoperator.dev';
/** The API group and version of the operator's custom resources. */
export const apiVersion = `${group}/v1alpha1`;

/** Describes the kind EtcdCluster for the Kubernetes client. */
export const etcdClusters: Kind<EtcdCluster> = {
  apiVersion,
  kind: 'EtcdCluster',
  plural: 'etcdclusters',
  namespaced: true,
};

/** Describes the kind EtcdOperation for the Kubernetes client. */
export const etcdOperations: Kind<EtcdOperation> = {
  apiVersion,
  kind: 'EtcdOperation',
  plural: 'etcdoperations',
  namespaced: true,
};

/** Describes the kind EtcdSnapshot for the Kubernetes client. */
export const etcdSnapshots: Kind<EtcdSnapshot> = {
  apiVersion,
  kind: 'EtcdSnapshot',
  plural: 'etcdsnapshots',
  namespaced: true,
};

/** Describes the kind EtcdSnapshotSchedule for the Kubernetes client. */
export const etcdSnapshotSchedules: Kind<EtcdSnapshotSchedule> = {
  apiVersion,
  kind: 'EtcdSnapshotSchedule',
  plural: 'etcdsnapshotschedules',
  namespaced: true,
};

/** Describes the kind EtcdUser for the Kubernetes client. */
export const etcdUsers: Kind<EtcdUser> = { apiVersion, kind: 'EtcdUser', plural: 'etcdusers', namespaced: true };
