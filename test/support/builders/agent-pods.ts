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
import {
  at,
  createDestinationClaim,
  SnapshotTestEnv,
  SnapshotControllerHarness,
  storedAnswer,
} from '../loop/snapshots.ts';

/** The namespace and name of the test EtcdCluster `shop`. */
export const clusterRef = { ...at, name: 'shop' };

/**
 * Sets up a fake Kubernetes with an EtcdCluster of this spec, and a snapshot controller. `pullSecrets` are those of the
 * operator's Pod.
 */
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

/** A fake Kubernetes with an EtcdCluster, and a harness that runs the snapshot controller against it. */
export type OperatorFixture = Awaited<ReturnType<typeof operatorWith>>;

/** Creates an EtcdSnapshot in the test environment, and reconciles until its status has a location in the store. */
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

/** Deletes an EtcdSnapshot object in the test environment, as a user would. */
export async function deleteSnapshot({ env }: OperatorFixture, name = at.name): Promise<void> {
  await env.others.delete(etcdSnapshots, { ...at, name }, (await env.snapshot(name))?.metadata?.uid ?? '');
}

/** Test setup functions by kind of snapshot agent Pod. After each, the next reconcile creates the Pod of that kind. */
export const prepareFor = {
  snapshot: ({ env }: OperatorFixture) => env.create(),
  verification: (working: OperatorFixture) => storeSnapshot(working, { verify: 'Restore' }),
  async deletion(working: OperatorFixture) {
    await createDestinationClaim(working.env);
    await storeSnapshot(working, { deletionPolicy: 'Delete' });
    await storeSnapshot(working, { deletionPolicy: 'Delete' }, 'second');
    await deleteSnapshot(working);
  },
  async 'deletion without the cluster'(working: OperatorFixture) {
    await prepareFor.deletion(working);
    working.env.others.remove(etcdClusters, clusterRef);
  },
};

/** The kinds of agent Pod that the snapshot controller creates: to take, verify or delete a snapshot. */
export const snapshotPodKinds = ['snapshot', 'verification', 'deletion', 'deletion without the cluster'] as const;
/** The kinds of auxiliary Pod that the operator creates for a member: restore, recovery, log reader and image check. */
export const memberPodKinds = ['restore', 'recovery', 'reading of a log', 'image check'] as const;
/** All kinds of auxiliary Pod that these test builders can create, for snapshots and for members. */
export const podKinds = [...snapshotPodKinds, ...memberPodKinds];
/** A kind of auxiliary Pod of the operator, such as snapshot, restore or image check. */
export type PodKind = (typeof podKinds)[number];

/**
 * Builds the auxiliary Pod of this kind, such as snapshot or restore, as the operator creates it for a cluster spec.
 */
export async function podFor(kind: PodKind, spec?: SpecChanges, pullSecrets?: readonly string[]): Promise<Pod> {
  const working = await operatorWith(spec, pullSecrets);
  const ofSnapshot = snapshotPodKinds.find((each) => each === kind);
  if (ofSnapshot === undefined) return podOfMember(kind, working);
  await prepareFor[ofSnapshot](working);
  await working.operator.pass();
  return onlyAgentPod(working);
}

/** Returns the agent Pod in the test environment. Throws unless there is exactly one. */
export async function onlyAgentPod({ env, operator }: OperatorFixture): Promise<Pod> {
  const [pod, other] = await env.agents();
  if (pod === undefined || other !== undefined) throw new Error('not one agent', { cause: operator.errors });
  return pod;
}

/** Builds a member's restore, recovery, log reader or image check Pod for the test cluster. */
async function podOfMember(kind: PodKind, { env }: OperatorFixture): Promise<Pod> {
  const object = await env.others.get(etcdClusters, clusterRef);
  const program = (await resolveAgentProgram(env.kube, agentSource)) ?? foundSnapshot.program;
  const cluster = clusterNameOf(object, 'cluster.local');
  const member = 'shop-aaaaa';
  const version = '3.6.16';
  const input = { cluster, spec: object.spec, settings, member, version, token: 't', peerURL: 'http://a', program };
  if (kind === 'restore')
    return desiredRestorePod({
      ...input,
      restore: fromSnapshot,
      location: foundSnapshot.location,
      hasClientTLS: false,
    });
  if (kind === 'recovery') return desiredRestorePod({ ...input, survivor: 'shop-bbbbb' });
  if (kind === 'reading of a log') return desiredLogReaderPod(input);
  return desiredImagePod({ ...input, uid: 'u', node: 'node-a', versions: [version], since: 0 });
}

/** The state of a container in a Pod's status: waiting, running or terminated. */
export type ContainerState = Raw<V1ContainerState>;

/** The fixed time at which test Pods are created, and at which their containers finish by default. */
export const startTime = '2026-01-01T00:00:00Z';
/** The Kubernetes state of a running container. */
export const runningState: ContainerState = { running: {} };
/** Builds the Kubernetes state of a container that waits for this reason. */
export const waitingState = (reason = 'PodInitializing'): ContainerState => ({ waiting: { reason } });
/** Builds the Kubernetes state of a container that terminated with this exit code. */
export const exitedState = (exitCode: number, finishedAt = startTime): ContainerState => ({
  terminated: { exitCode, finishedAt },
});
/** Builds the state of a terminated agent container, with the agent's result as its termination message. */
export const answeredState = (answer: AgentAnswer): ContainerState => ({
  terminated: { exitCode: answer.ok ? 0 : 1, message: JSON.stringify(answer), finishedAt: startTime },
});

/** The kind and position of a sidecar or init container, named `proxy`, that another tool injects into a Pod. */
export interface InjectedContainer {
  readonly as: 'native sidecar' | 'classic sidecar' | 'init container';
  readonly at: 'first' | 'last';
}

/** Adds a sidecar or init container named `proxy` to a Pod, as a service mesh would. */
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
