// Each kind of Pod beside the members, as the operator makes it for a spec, and what a kubelet reports about it.
import type { V1ContainerState } from '@kubernetes/client-node';
import type { Answer } from '../../../src/agent/protocol/task.ts';
import { programOf } from '../../../src/controllers/agent-pod/program.ts';
import { desiredImagePod } from '../../../src/controllers/cluster/desired/image-pod.ts';
import { clusterNameOf } from '../../../src/controllers/cluster/desired/names.ts';
import { desiredReadingPod, desiredRestorePod } from '../../../src/controllers/cluster/desired/restore-pod.ts';
import type { EtcdSnapshotSpec } from '../../../src/crd/schema/etcdsnapshot.ts';
import { etcdClusters, etcdSnapshots } from '../../../src/crd/kinds.ts';
import { pods, type Pod, type Raw } from '../../../src/kube/objects.ts';
import { settings, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { agents } from './agents.ts';
import { found, fromSnapshot } from './from-snapshot.ts';
import { at, SnapshotGround, Snapshots, stored } from '../loop/snapshots.ts';

export const shop = { ...at, name: 'shop' };

/** An operator with a cluster that has these settings. `pullSecrets`: of the Pod of the operator. */
export async function operatorWith(spec: SpecChanges = {}, pullSecrets: readonly string[] = []) {
  const ground = new SnapshotGround();
  await ground.createSurroundings();
  const own = { namespace: 'operators', name: 'op' };
  const { spec: { containers = [] } = {} } = await ground.others.get(pods, own);
  ground.others.remove(pods, own);
  const imagePullSecrets = pullSecrets.map((name) => ({ name }));
  await ground.others.create(pods, { metadata: own, spec: { containers, imagePullSecrets } });
  await ground.createCluster();
  await ground.others.patch(etcdClusters, shop, { spec });
  return { ground, operator: new Snapshots(ground) };
}

export type Working = Awaited<ReturnType<typeof operatorWith>>;

async function store({ ground, operator }: Working, spec: Partial<EtcdSnapshotSpec>, name?: string): Promise<void> {
  await ground.create(spec, name);
  while ((await ground.snapshot(name))?.status?.location === undefined) {
    await operator.pass();
    await ground.agentsAnswer(stored);
  }
}

export async function remove({ ground }: Working, name = at.name): Promise<void> {
  await ground.others.delete(etcdSnapshots, { ...at, name }, (await ground.snapshot(name))?.metadata?.uid ?? '');
}

/** After each of these, the next reconcile creates the Pod of this kind. */
export const before = {
  snapshot: ({ ground }: Working) => ground.create(),
  verification: (working: Working) => store(working, { verify: 'Restore' }),
  async deletion(working: Working) {
    await store(working, { deletionPolicy: 'Delete' });
    await store(working, { deletionPolicy: 'Delete' }, 'second');
    await remove(working);
  },
  async 'deletion without the cluster'(working: Working) {
    await before.deletion(working);
    working.ground.others.remove(etcdClusters, shop);
  },
};

export const ofSnapshots = ['snapshot', 'verification', 'deletion', 'deletion without the cluster'] as const;
export const ofMembers = ['restore', 'recovery', 'reading of a log', 'image check'] as const;
export const podKinds = [...ofSnapshots, ...ofMembers];
export type PodKind = (typeof podKinds)[number];

export async function podFor(kind: PodKind, spec?: SpecChanges, pullSecrets?: readonly string[]): Promise<Pod> {
  const working = await operatorWith(spec, pullSecrets);
  const ofSnapshot = ofSnapshots.find((each) => each === kind);
  if (ofSnapshot === undefined) return podOfMember(kind, working);
  await before[ofSnapshot](working);
  await working.operator.pass();
  return onlyAgent(working);
}

export async function onlyAgent({ ground, operator }: Working): Promise<Pod> {
  const [pod, other] = await ground.agents();
  if (pod === undefined || other !== undefined) throw new Error('not one agent', { cause: operator.errors });
  return pod;
}

async function podOfMember(kind: PodKind, { ground }: Working): Promise<Pod> {
  const object = await ground.others.get(etcdClusters, shop);
  const program = (await programOf(ground.kube, agents)) ?? found.program;
  const [cluster, member, version] = [clusterNameOf(object, 'cluster.local'), 'shop-aaaaa', '3.6.16'];
  const input = { cluster, spec: object.spec, settings, member, version, token: 't', peerURL: 'http://a', program };
  if (kind === 'restore') return desiredRestorePod({ ...input, restore: fromSnapshot, location: found.location });
  if (kind === 'recovery') return desiredRestorePod({ ...input, survivor: 'shop-bbbbb' });
  if (kind === 'reading of a log') return desiredReadingPod(input);
  return desiredImagePod({ ...input, uid: 'u', node: 'node-a', versions: [version], since: 0 });
}

export type State = Raw<V1ContainerState>;

export const startTime = '2026-01-01T00:00:00Z';
export const runs: State = { running: {} };
export const waits = (reason = 'PodInitializing'): State => ({ waiting: { reason } });
export const exits = (exitCode: number, finishedAt = startTime): State => ({ terminated: { exitCode, finishedAt } });
export const answers = (answer: Answer): State => ({
  terminated: { exitCode: answer.ok ? 0 : 1, message: JSON.stringify(answer), finishedAt: startTime },
});

/** What another tool adds to a Pod. Its name is `proxy`. */
export interface Added {
  readonly as: 'native sidecar' | 'classic sidecar' | 'init container';
  readonly at: 'first' | 'last';
}

export function withAdded(pod: Pod, { as, at: place }: Added): Pod {
  const { initContainers = [], containers = [] } = pod.spec ?? {};
  const proxy = { name: 'proxy', ...(as === 'native sidecar' ? { restartPolicy: 'Always' } : {}) };
  const add = (list: typeof containers) => (place === 'first' ? [proxy, ...list] : [...list, proxy]);
  const lists =
    as === 'classic sidecar' ? { containers: add(containers) } : { initContainers: add(initContainers), containers };
  return { ...pod, spec: { ...pod.spec, ...lists } };
}

/** The Pod with the status that a kubelet would report. Containers not in `states` are waiting. */
export function reported(pod: Pod, phase: string, states: Readonly<Record<string, State>>): Pod {
  const statuses = (list: readonly { readonly name: string }[] = []) =>
    list.map(({ name }) => {
      const state = states[name] ?? waits();
      return { name, image: '', imageID: '', ready: false, restartCount: 0, started: 'running' in state, state };
    });
  const { initContainers, containers } = pod.spec ?? {};
  const status = { phase, initContainerStatuses: statuses(initContainers), containerStatuses: statuses(containers) };
  return { ...pod, metadata: { creationTimestamp: startTime, ...pod.metadata }, status };
}
