// A small cluster to compute objects of, as the API server would answer it; each test says only what differs.
import type { EtcdClusterSpec } from '../../../../../src/crd/schema/etcdcluster.ts';
import type { ClusterName } from '../../../../../src/controllers/cluster/desired/names.ts';
import type { OperatorSettings } from '../../../../../src/process/settings.ts';
import type { PodInput } from '../../../../../src/controllers/cluster/desired/pod.ts';

export const cluster: ClusterName = {
  name: 'shop',
  namespace: 'prod',
  uid: '7b0d1c9e-5c5e-4b0a-9d5e-1f2a3b4c5d6e',
  domain: 'cluster.local',
};

export const settings: OperatorSettings = {
  clusterDomain: 'cluster.local',
  etcdImageRepository: 'gcr.io/etcd-development/etcd',
  etcdImagePullSecrets: [],
  defaultVersion: '3.6.16',
};

type Storage = EtcdClusterSpec['storage'];

/** Of storage and rollout only what differs. */
export type SpecChanges = Partial<Omit<EtcdClusterSpec, 'storage' | 'rollout'>> & {
  readonly storage?: Partial<Storage>;
  readonly rollout?: Partial<EtcdClusterSpec['rollout']>;
};

const storage: Storage = {
  size: '8Gi',
  medium: 'Disk',
  updatePolicy: 'InPlace',
  retention: { whenDeleted: 'Retain', whenScaled: 'Delete', whenReplaced: 'Delete' },
};

export const withChanges = (spec: EtcdClusterSpec, changes: SpecChanges): EtcdClusterSpec => ({
  ...spec,
  ...changes,
  storage: { ...spec.storage, ...changes.storage },
  rollout: { ...spec.rollout, ...changes.rollout },
});

/** The spec of a cluster that controllers reconcile. It has no `tls`, so the cluster gets mutual TLS. */
export const loopSpec = (changes: SpecChanges = {}): EtcdClusterSpec => withChanges(example, changes);

/** The spec for objects and observations that are built by hand. It says http, because they have no certificates. */
export const exampleSpec = (changes: SpecChanges = {}): EtcdClusterSpec => loopSpec({ tls: plainHTTP, ...changes });

export const plainHTTP: NonNullable<EtcdClusterSpec['tls']> = {
  client: { mode: 'Disabled', requireCertificate: true, issuer: { type: 'Operator' } },
  peer: { mode: 'Disabled' },
  duration: '2160h',
  renewBefore: '720h',
};

const example: EtcdClusterSpec = {
  size: 3,
  version: '3.6.16',
  image: { pullPolicy: 'IfNotPresent' },
  resources: { requests: { cpu: '100m', memory: '256Mi' } },
  storage,
  etcd: { autoCompaction: { mode: 'Periodic', period: '5m' } },
  integrity: { checkAtBoot: true, onCorruption: 'Replace' },
  recovery: { replaceAfter: '5m' },
  rollout: { paused: false, onlyMember: 'Replace', snapshotBefore: 'IfDestination' },
  disruptionBudget: 'Managed',
  service: { type: 'ClusterIP' },
  deletionProtection: false,
  paused: false,
};

/** The input for a Pod of this spec. */
export const examplePod = (spec: SpecChanges = {}, changes: Partial<PodInput> = {}): PodInput => ({
  cluster,
  spec: exampleSpec(spec),
  settings,
  member: 'shop-abcde',
  version: '3.6.16',
  role: 'voter',
  ...changes,
});
