// The lifecycle of a whole cluster in memory: what users do to it, and how it must end, for the tests of the loop.
import { expect } from '@jest/globals';
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { KubeError } from '../../../src/errors.ts';
import {
  claimKind,
  configMapKind,
  podKind,
  serviceKind,
  type Kind,
  type KubeObject,
} from '../../../src/kube/objects.ts';
import { exampleSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import type { Propagation } from '../fakes/apiserver-rules.ts';
import { expectCompleteCluster, untilSettled } from './loop-end.ts';
import { at, TestOperator, type TestEnv } from './loop.ts';

/** How a story continues: what users do while the operator acts, when it is over, and its checks. The same for every copy of the test environment. */
export interface StoryScript {
  /** Called after every reconcile: what a user does when something has come so far. */
  readonly meanwhile?: (ground: TestEnv) => Promise<void>;
  readonly isOver: (ground: TestEnv) => Promise<boolean>;
  readonly check: (ground: TestEnv, when: string) => Promise<void>;
}

export interface LifecycleStory {
  readonly title: string;
  readonly begin: (ground: TestEnv) => Promise<StoryScript>;
}

export async function runStory(ground: TestEnv, operator: TestOperator, course: StoryScript): Promise<void> {
  const plans: string[] = [];
  while (plans.length < 150) {
    await operator.pass();
    if (operator.isStopped) return;
    await ground.moves();
    await course.meanwhile?.(ground);
    if (await course.isOver(ground)) return;
    const { reason, message } = (await clusterOf(ground))?.status?.plan ?? { reason: 'gone', message: '' };
    plans.push(`${reason}: ${message}`);
  }
  throw new Error(`not over after:\n${plans.slice(-4).join('\n')}`);
}

/** Undefined when it is gone. */
export async function clusterOf(ground: TestEnv): Promise<EtcdCluster | undefined> {
  try {
    return await ground.cluster();
  } catch (error) {
    if (error instanceof KubeError && error.code === 'NotFound') return undefined;
    throw error;
  }
}

export async function createCluster(ground: TestEnv, changes: SpecChanges): Promise<void> {
  await ground.others.create(etcdClusters, { metadata: { ...at }, spec: exampleSpec(changes) });
}

export async function createSettled(ground: TestEnv, changes: SpecChanges): Promise<void> {
  await createCluster(ground, changes);
  await untilSettled(ground, new TestOperator(ground));
}

export async function editSpec(ground: TestEnv, spec: object): Promise<void> {
  const patch = { metadata: {}, spec };
  await ground.others.patch(etcdClusters, at, patch);
}

/** The garbage collector has done its part when this resolves, unless it is held. */
export async function deleteCluster(ground: TestEnv, propagation: Propagation): Promise<void> {
  ground.others.deleteBy(etcdClusters, at, propagation);
  await nextTick();
}

export const whenDeleted = (is: 'Retain' | 'Delete'): SpecChanges => ({
  storage: { retention: { whenDeleted: is, whenScaled: 'Delete', whenReplaced: 'Delete' } },
});

export async function listAll<T extends KubeObject>(ground: TestEnv, kind: Kind<T>): Promise<readonly T[]> {
  return (await ground.others.list(kind, { namespace: at.namespace })).items;
}

export const uidsOf = async <T extends KubeObject>(ground: TestEnv, kind: Kind<T>): Promise<readonly string[]> =>
  (await listAll(ground, kind)).map(({ metadata }) => metadata?.uid ?? '').sort();

/** What makes a cluster the one that it is. */
export interface ClusterIdentity {
  readonly clusterID: string | undefined;
  readonly claims: readonly string[];
  readonly pods: readonly string[];
}

export const identityOf = async (ground: TestEnv): Promise<ClusterIdentity> => ({
  clusterID: (await clusterOf(ground))?.status?.clusterID,
  claims: await uidsOf(ground, claimKind),
  pods: await uidsOf(ground, podKind),
});

/** Settled on what is asked for now, by this reason. */
export async function isSettled(ground: TestEnv, reason = 'Settled'): Promise<boolean> {
  const { status, metadata } = (await clusterOf(ground)) ?? {};
  return (
    status?.plan?.kind === 'Settled' &&
    status.plan.reason === reason &&
    status.observedGeneration === metadata?.generation
  );
}

/** Expects the same cluster as before, complete, with all its Pods, Services and ConfigMaps owned by the current object. */
export async function expectAdopted(ground: TestEnv, before: ClusterIdentity, when: string): Promise<void> {
  await expectCompleteCluster(ground, 3, when);
  const { metadata } = await ground.cluster();
  const { clusterID, claims: now } = await identityOf(ground);
  const objects = (
    await Promise.all([podKind, serviceKind, configMapKind].map((kind) => listAll<KubeObject>(ground, kind)))
  ).flat();
  const owners = objects.map((object) => object.metadata?.ownerReferences?.map(({ uid }) => uid));
  expect({ when, clusterID, claims: now }).toEqual({ when, clusterID: before.clusterID, claims: before.claims });
  expect({ when, owners }).toEqual({ when, owners: objects.map(() => [metadata?.uid]) });
}

/** Nothing is left of the cluster but these claims, and none of them is going. */
export async function expectGone(ground: TestEnv, kept: readonly string[], when: string): Promise<void> {
  const going = (await listAll(ground, claimKind)).filter(({ metadata }) => metadata?.deletionTimestamp !== undefined);
  expect({
    when,
    cluster: await clusterOf(ground),
    pods: await uidsOf(ground, podKind),
    services: await uidsOf(ground, serviceKind),
    tickets: await uidsOf(ground, configMapKind),
    claims: await uidsOf(ground, claimKind),
    going,
  }).toEqual({ when, cluster: undefined, pods: [], services: [], tickets: [], claims: [...kept].sort(), going: [] });
}

export async function isGone(ground: TestEnv): Promise<boolean> {
  return (await clusterOf(ground)) === undefined && (await listAll(ground, podKind)).length === 0;
}

/** Lets the fakes finish what they do by themselves. */
export const nextTick = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
