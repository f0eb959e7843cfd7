// Each kind of Pod beside the members, as the operator makes it for a spec, and what a kubelet reports about it.
import type { V1ContainerState } from '@kubernetes/client-node';
import type { AgentAnswer } from '../../../src/agent/protocol/task.ts';
import { resolveAgentProgram } from '../../../src/controllers/agent-pod/program.ts';
import { desiredImagePod } from '../../../src/controllers/cluster/desired/image-pod.ts';
import { clusterNameOf } from '../../../src/controllers/cluster/desired/names.ts';
import { desiredLogReaderPod, desiredRestorePod } from '../../../src/controllers/cluster/desired/restore-pod.ts';
import type { EtcdSnapshotSpec } from '../../../src/crd/schema/etcdsnapshot.ts';
import { etcdClusters, etcdSnapshots } from '../../../src/crd/kinds.ts';
import { podKind, type Pod, type Raw } from '../../../src/kube/objects.ts';
import { settings, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import { agentSource } from './agents.ts';
import { foundSnapshot, fromSnapshot } from './from-snapshot.ts';
import { at, SnapshotTestEnv, SnapshotControllerHarness, storedAnswer } from '../loop/snapshots.ts';

export const clusterRef = { ...at, name: 'shop' };

/** An operator with a cluster that has these settings. `pullSecrets`: of the Pod of the operator. */
export async function operatorWith(spec: SpecChanges = {}, pullSecrets: readonly string[] = []) {
  const env = new SnapshotTestEnv();
  await env.createSurroundings();
  const own = { namespace: 'operators', name: 'op' };
  const { spec: { containers = [] } = {} } = await env.others.get(podKind, own);
  env.others.remove(podKind, own);
  const imagePullSecrets = pullSecrets.map((name) => ({ name }));
  await env.others.create(podKind, { metadata: own, spec: { containers, imagePullSecrets } });
  await env.createCluster();
  await env.others.patch(etcdClusters, clusterRef, { spec });
  return { env, operator: new SnapshotControllerHarness(env) };
}

export type OperatorFixture = Awaited<ReturnType<typeof operatorWith>>;

async function storeSnapshot(
  { env, operator }: OperatorFixture,
  spec: Partial<EtcdSnapshotSpec>,
  name?: string,
): Promise<void> {
  await env.create(spec, name);
  while ((await env.snapshot(name))?.status?.location === undefined) {
    await operator.pass();
    await env.agentsAnswer(storedAnswer);
  }
}

export async function deleteSnapshot({ env }: OperatorFixture, name = at.name): Promise<void> {
  await env.others.delete(etcdSnapshots, { ...at, name }, (await env.snapshot(name))?.metadata?.uid ?? '');
}

/** After each of these, the next reconcile creates the Pod of this kind. */
export const prepareFor = {
  snapshot: ({ env }: OperatorFixture) => env.create(),
  verification: (working: OperatorFixture) => storeSnapshot(working, { verify: 'Restore' }),
  async deletion(working: OperatorFixture) {
    await storeSnapshot(working, { deletionPolicy: 'Delete' });
    await storeSnapshot(working, { deletionPolicy: 'Delete' }, 'second');
    await deleteSnapshot(working);
  },
  async 'deletion without the cluster'(working: OperatorFixture) {
    await prepareFor.deletion(working);
    working.env.others.remove(etcdClusters, clusterRef);
  },
};

export const snapshotPodKinds = ['snapshot', 'verification', 'deletion', 'deletion without the cluster'] as const;
export const memberPodKinds = ['restore', 'recovery', 'reading of a log', 'image check'] as const;
export const podKinds = [...snapshotPodKinds, ...memberPodKinds];
export type PodKind = (typeof podKinds)[number];

export async function podFor(kind: PodKind, spec?: SpecChanges, pullSecrets?: readonly string[]): Promise<Pod> {
  const working = await operatorWith(spec, pullSecrets);
  const ofSnapshot = snapshotPodKinds.find((each) => each === kind);
  if (ofSnapshot === undefined) return podOfMember(kind, working);
  await prepareFor[ofSnapshot](working);
  await working.operator.pass();
  return onlyAgentPod(working);
}

export async function onlyAgentPod({ env, operator }: OperatorFixture): Promise<Pod> {
  const [pod, other] = await env.agents();
  if (pod === undefined || other !== undefined) throw new Error('not one agent', { cause: operator.errors });
  return pod;
}

async function podOfMember(kind: PodKind, { env }: OperatorFixture): Promise<Pod> {
  const object = await env.others.get(etcdClusters, clusterRef);
  const program = (await resolveAgentProgram(env.kube, agentSource)) ?? foundSnapshot.program;
  const cluster = clusterNameOf(object, 'cluster.local');
  const member = 'shop-aaaaa';
  const version = '3.6.16';
  const input = { cluster, spec: object.spec, settings, member, version, token: 't', peerURL: 'http://a', program };
  if (kind === 'restore')
    return desiredRestorePod({ ...input, restore: fromSnapshot, location: foundSnapshot.location });
  if (kind === 'recovery') return desiredRestorePod({ ...input, survivor: 'shop-bbbbb' });
  if (kind === 'reading of a log') return desiredLogReaderPod(input);
  return desiredImagePod({ ...input, uid: 'u', node: 'node-a', versions: [version], since: 0 });
}

export type ContainerState = Raw<V1ContainerState>;

export const startTime = '2026-01-01T00:00:00Z';
export const runningState: ContainerState = { running: {} };
export const waitingState = (reason = 'PodInitializing'): ContainerState => ({ waiting: { reason } });
export const exitedState = (exitCode: number, finishedAt = startTime): ContainerState => ({
  terminated: { exitCode, finishedAt },
});
export const answeredState = (answer: AgentAnswer): ContainerState => ({
  terminated: { exitCode: answer.ok ? 0 : 1, message: JSON.stringify(answer), finishedAt: startTime },
});

/** What another tool adds to a Pod. Its name is `proxy`. */
export interface InjectedContainer {
  readonly as: 'native sidecar' | 'classic sidecar' | 'init container';
  readonly at: 'first' | 'last';
}

export function withInjectedContainer(pod: Pod, { as, at: place }: InjectedContainer): Pod {
  const { initContainers = [], containers = [] } = pod.spec ?? {};
  const proxy = { name: 'proxy', ...(as === 'native sidecar' ? { restartPolicy: 'Always' } : {}) };
  const add = (list: typeof containers) => (place === 'first' ? [proxy, ...list] : [...list, proxy]);
  const lists =
    as === 'classic sidecar' ? { containers: add(containers) } : { initContainers: add(initContainers), containers };
  return { ...pod, spec: { ...pod.spec, ...lists } };
}

/** The Pod with the status that a kubelet would report. Containers not in `states` are waiting. */
export function withContainerStates(pod: Pod, phase: string, states: Readonly<Record<string, ContainerState>>): Pod {
  const statuses = (list: readonly { readonly name: string }[] = []) =>
    list.map(({ name }) => {
      const state = states[name] ?? waitingState();
      return { name, image: '', imageID: '', ready: false, restartCount: 0, started: 'running' in state, state };
    });
  const { initContainers, containers } = pod.spec ?? {};
  const status = { phase, initContainerStatuses: statuses(initContainers), containerStatuses: statuses(containers) };
  return { ...pod, metadata: { creationTimestamp: startTime, ...pod.metadata }, status };
}
