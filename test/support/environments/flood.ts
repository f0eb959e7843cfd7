// What a user with the role `edit` can create in one namespace: very many objects of each kind that the operator
// watches, each with very large annotations. The API server stores one character in their place, and a proxy expands
// it: that saves gigabytes in the server.
import {
  etcdClusters,
  etcdOperations,
  etcdSnapshots,
  etcdSnapshotSchedules,
  etcdUsers,
} from '../../../src/crd/kinds.ts';
import { labels } from '../../../src/crd/labels.ts';
import type { Kube, Name } from '../../../src/kube/kube.ts';
import {
  disruptionBudgetKind,
  claimKind,
  configMapKind,
  networkPolicyKind,
  podKind,
  serviceKind,
  type Kind,
  type KubeObject,
} from '../../../src/kube/objects.ts';

/**
 * The character that stands for a huge annotation until a proxy expands it. Go writes it into JSON unescaped, and no
 * other text has it.
 */
const placeholder = '\u007f';

/** The 250 kB of filler that replace each placeholder in a response of the API server. */
const padding = Buffer.alloc(250_000, 'x');

/**
 * Replaces each placeholder character in a response stream with 250 kB of filler, so that small stored objects arrive
 * as huge ones.
 */
export async function* expandPlaceholders(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    let from = 0;
    for (let at = chunk.indexOf(placeholder); at >= 0; at = chunk.indexOf(placeholder, from)) {
      yield* [chunk.subarray(from, at), padding];
      from = at + 1;
    }
    yield chunk.subarray(from);
  }
}

/**
 * Builds object number `n` of each watched kind for a flood test. Every second one belongs to the first cluster, and
 * every second EtcdUser names `foreign`.
 */
function objectsOf(namespace: string, n: number, foreign: Name): readonly (readonly [Kind<KubeObject>, object])[] {
  const name = `flood-${String(n)}`;
  const clusterName = n % 2 === 0 ? 'flood-0' : name;
  const plain = { namespace, name, annotations: { 'example.com/note': placeholder } };
  const ours = { [labels.managedBy]: 'etcd-operator', [labels.cluster]: clusterName };
  const labelled = { ...plain, name: `${name}-other`, labels: ours };
  const destination = { type: 'VolumeClaim', volumeClaim: { claimName: 'snapshots' } };
  const schedule = { clusterName, schedule: '0 2 1 1 *', template: { spec: { destination } } };
  const user = { cluster: n % 2 === 0 ? foreign : { name }, permissions: [{ access: 'ReadWrite', prefix: '/a/' }] };
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return [
    [etcdClusters, { metadata: plain, spec: { size: 1 } }],
    [etcdOperations, { metadata: plain, spec: { clusterName, type: 'Defragment' } }],
    [etcdSnapshots, { metadata: plain, spec: { clusterName, destination } }],
    [etcdSnapshotSchedules, { metadata: plain, spec: schedule }],
    [etcdUsers, { metadata: plain, spec: user }],
    [podKind, { metadata: labelled, spec: { containers: [{ name: 'a', image: 'a' }] } }],
    [claimKind, { metadata: labelled, spec: claim }],
    [configMapKind, { metadata: { ...labelled, name: `${name}-grants` } }],
    [serviceKind, { metadata: labelled, spec: { clusterIP: 'None' } }],
    [networkPolicyKind, { metadata: labelled, spec: { podSelector: {} } }],
    [disruptionBudgetKind, { metadata: labelled, spec: { maxUnavailable: 1 } }],
  ];
}

/** Floods a namespace with objects of each kind that the operator watches, numbered from `first` up to before `end`. */
export async function createFloodObjects(
  kube: Kube,
  namespace: string,
  [first, end]: readonly [number, number],
  foreign: Name,
) {
  for (let n = first; n < end; n += 1)
    await Promise.all(objectsOf(namespace, n, foreign).map(([kind, object]) => kube.create(kind, object)));
}
