// Group, version and names of our kinds.
import type { Kind } from '../kube/objects.ts';
import type { EtcdCluster } from './schema/etcdcluster.ts';
import type { EtcdOperation } from './schema/etcdoperation.ts';
import type { EtcdSnapshot } from './schema/etcdsnapshot.ts';
import type { EtcdSnapshotSchedule } from './schema/etcdsnapshotschedule.ts';
import type { EtcdUser } from './schema/etcduser.ts';

export const group = 'etcdoperator.dev';
export const apiVersion = `${group}/v1alpha1`;

/** The short name of each kind for kubectl. */
export const shortNames = {
  EtcdCluster: 'etcdc',
  EtcdOperation: 'etcdop',
  EtcdSnapshot: 'etcdsnap',
  EtcdSnapshotSchedule: 'etcdsched',
  EtcdUser: 'etcduser',
} as const;

export const etcdClusters: Kind<EtcdCluster> = {
  apiVersion,
  kind: 'EtcdCluster',
  plural: 'etcdclusters',
  namespaced: true,
};

export const etcdOperations: Kind<EtcdOperation> = {
  apiVersion,
  kind: 'EtcdOperation',
  plural: 'etcdoperations',
  namespaced: true,
};

export const etcdSnapshots: Kind<EtcdSnapshot> = {
  apiVersion,
  kind: 'EtcdSnapshot',
  plural: 'etcdsnapshots',
  namespaced: true,
};

export const etcdSnapshotSchedules: Kind<EtcdSnapshotSchedule> = {
  apiVersion,
  kind: 'EtcdSnapshotSchedule',
  plural: 'etcdsnapshotschedules',
  namespaced: true,
};

export const etcdUsers: Kind<EtcdUser> = { apiVersion, kind: 'EtcdUser', plural: 'etcdusers', namespaced: true };
