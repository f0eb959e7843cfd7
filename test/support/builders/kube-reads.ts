// Raw objects of the cluster `shop` as the API server answers them, for tests of how they are read and joined: each says only what differs.
import { memberLabels, peerURL } from '../../../src/controllers/cluster/desired/names.ts';
import type { KubeReads } from '../../../src/controllers/cluster/observe/kube.ts';
import { latchAnnotations, type Latch } from '../../../src/controllers/cluster/observed/latch.ts';
import type { ListedMember, ObservedMembership } from '../../../src/controllers/cluster/observed/answer.ts';
import { labels } from '../../../src/crd/labels.ts';
import type { Claim, ConfigMap, ObjectMeta, Pod } from '../../../src/kube/objects.ts';
import { cluster, exampleSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';

/** `a` is short for the member `shop-aaaaa`. */
export const nameOf = (short: string): string => `shop-${short.repeat(5)}`;

const owner = { apiVersion: 'etcdoperator.dev/v1alpha1', kind: 'EtcdCluster', name: cluster.name, uid: cluster.uid };

export type MetaChanges = Partial<ObjectMeta>;

/** Made for an earlier cluster of this name. */
export const ofEarlierCluster = (short: string): MetaChanges => ({
  labels: { ...memberLabels(cluster, nameOf(short)), [labels.clusterUID]: 'an-earlier-one' },
});

export const orphaned: MetaChanges = { ownerReferences: [] };

/** Runs on its node, unless said otherwise. */
export function pod(short: string, status: Pod['status'] = runningStatus, metadata: MetaChanges = {}): Pod {
  const name = nameOf(short);
  return {
    metadata: {
      name,
      uid: `pod-${short}`,
      labels: memberLabels(cluster, name),
      ownerReferences: [owner],
      ...metadata,
    },
    spec: { containers: [], nodeName: `node-${short}` },
    ...(status === undefined ? {} : { status }),
  };
}

const container = { name: 'etcd', image: '', imageID: '', ready: false, restartCount: 0 };

export const runningStatus: Pod['status'] = {
  phase: 'Running',
  podIP: '10.0.0.1',
  containerStatuses: [{ ...container, state: { running: {} } }],
};

export const crashLoopStatus: Pod['status'] = {
  phase: 'Running',
  podIP: '10.0.0.1',
  containerStatuses: [{ ...container, state: { waiting: { reason: 'CrashLoopBackOff' } } }],
};

/** Bound, with what is latched on it. */
export function claim(short: string, latch: Latch = {}, metadata: MetaChanges = {}): Claim {
  const name = nameOf(short);
  return {
    metadata: {
      name,
      uid: `claim-${short}`,
      labels: memberLabels(cluster, name),
      annotations: latchAnnotations(latch),
      ...metadata,
    },
    spec: { volumeName: `volume-${short}` },
    status: { phase: 'Bound' },
  };
}

export function ticket(short: string, metadata: MetaChanges = {}): ConfigMap {
  const name = nameOf(short);
  const meta = { name: `${name}-ticket`, uid: `ticket-${short}`, labels: memberLabels(cluster, name) };
  return { metadata: { ...meta, ownerReferences: [owner], ...metadata } };
}

export const kubeReads = (changes: Partial<KubeReads> = {}, spec: SpecChanges = {}): KubeReads => ({
  cluster: { metadata: { ...cluster }, spec: exampleSpec(spec), status: { observedGeneration: 1, clusterID: 'c1' } },
  pods: [],
  imagePods: [],
  restorePods: [],
  claims: [],
  tickets: [],
  services: [],
  budget: undefined,
  tasks: [],
  found: {},
  foundPods: {},
  logs: {},
  volumes: {},
  nodes: {},
  classes: {},
  ...changes,
});

export const unknownMembership: ObservedMembership = { known: false, why: 'nobody answers' };

/** Voters, by their short names. */
export const membership = (...shorts: readonly string[]): ObservedMembership => ({
  known: true,
  members: shorts.map((short): ListedMember => ({
    id: `${short}1`,
    name: nameOf(short),
    peerURLs: [peerURL(cluster, nameOf(short))],
    isLearner: false,
  })),
});
