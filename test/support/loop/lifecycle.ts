// The lifecycle of a whole cluster in memory: what users do to it, and how it must end, for the tests of the loop.
import { expect } from '@jest/globals';
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { KubeError } from '../../../src/errors.ts';
import { orAbsent } from '../../../src/kube/absent.ts';
import {
  claimKind,
  configMapKind,
  crdKind,
  podKind,
  serviceKind,
  type Kind,
  type KubeObject,
} from '../../../src/kube/objects.ts';
import { loopSpec, type SpecChanges } from '../../unit/controllers/cluster/desired/example.ts';
import type { Propagation } from '../fakes/apiserver-rules.ts';
import { expectCompleteCluster, untilSettled } from './loop-end.ts';
import { at, TestOperator, type TestEnv } from './loop.ts';

/**
 * The script of a lifecycle test: what users do between reconciles, when it is over, and its checks. Valid for every
 * copy of the test environment.
 */
export interface LifecycleScript {
  /** Called after every reconcile: what a user does when something has come so far. */
  readonly meanwhile?: (env: TestEnv) => Promise<void>;
  readonly isOver: (env: TestEnv) => Promise<boolean>;
  readonly check: (env: TestEnv, when: string) => Promise<void>;
}

/** A named test case of a cluster's lifecycle: `begin` sets up the environment and returns the script for the rest. */
export interface LifecycleCase {
  readonly title: string;
  readonly begin: (env: TestEnv) => Promise<LifecycleScript>;
}

/**
 * Reconciles and advances the fakes until the lifecycle script is over or the operator is stopped. Throws after 150
 * reconciles.
 */
export async function runLifecycleCase(env: TestEnv, operator: TestOperator, course: LifecycleScript): Promise<void> {
  const plans: string[] = [];
  while (plans.length < 150) {
    await operator.pass();
    if (operator.isStopped) return;
    await env.moves();
    await course.meanwhile?.(env);
    if (await course.isOver(env)) return;
    const { reason, message } = (await clusterOf(env))?.status?.plan ?? { reason: 'gone', message: '' };
    plans.push(`${reason}: ${message}`);
  }
  throw new Error(`not over after:\n${plans.slice(-4).join('\n')}`);
}

/** Reads the test's EtcdCluster. Undefined when it is gone. */
export async function clusterOf(env: TestEnv): Promise<EtcdCluster | undefined> {
  try {
    return await env.cluster();
  } catch (error) {
    if (error instanceof KubeError && error.code === 'NotFound') return undefined;
    throw error;
  }
}

/** Creates the test's EtcdCluster from the example spec with these changes, without reconciling it. */
export async function createCluster(env: TestEnv, changes: SpecChanges): Promise<void> {
  await env.others.create(etcdClusters, { metadata: { ...at }, spec: loopSpec(changes) });
}

/** Creates the test's EtcdCluster, and reconciles until it is settled. */
export async function createSettled(env: TestEnv, changes: SpecChanges): Promise<void> {
  await createCluster(env, changes);
  await untilSettled(env, new TestOperator(env));
}

/** Patches the spec of the test's EtcdCluster. */
export async function editSpec(env: TestEnv, spec: object): Promise<void> {
  const patch = { metadata: {}, spec };
  await env.others.patch(etcdClusters, at, patch);
}

/** The name of the CRD of clusters. */
export const clusterCRD = { name: 'etcdclusters.etcdoperator.dev' };

/** Creates the CRD unless it exists. The operator reads it before it deletes the PVCs of a deleted cluster. */
export async function installClusterCRD({ others }: TestEnv): Promise<void> {
  if ((await orAbsent(others.get(crdKind, clusterCRD))) !== undefined) return;
  await others.create(crdKind, { metadata: { ...clusterCRD, finalizers: ['customresourcecleanup'] } });
}

/**
 * Deletes the test's EtcdCluster with this propagation policy. Resolves when the fake garbage collector is done, unless
 * that is held.
 */
export async function deleteCluster(env: TestEnv, propagation: Propagation): Promise<void> {
  await installClusterCRD(env);
  env.others.deleteBy(etcdClusters, at, propagation);
  await nextTick();
}

/** Builds the spec change that retains or deletes the PVCs when the cluster is deleted. */
export const whenDeleted = (is: 'Retain' | 'Delete'): SpecChanges => ({
  storage: { retention: { whenDeleted: is, whenScaled: 'Delete', whenReplaced: 'Delete' } },
});

/** Lists all objects of a kind in the test cluster's namespace. */
export async function listAll<T extends KubeObject>(env: TestEnv, kind: Kind<T>): Promise<readonly T[]> {
  return (await env.others.list(kind, { namespace: at.namespace })).items;
}

/** The sorted UIDs of all objects of a kind in the test cluster's namespace. */
export const uidsOf = async <T extends KubeObject>(env: TestEnv, kind: Kind<T>): Promise<readonly string[]> =>
  (await listAll(env, kind)).map(({ metadata }) => metadata?.uid ?? '').sort();

/** The etcd cluster ID and the UIDs of PVCs and Pods, to check that a cluster is still the same one. */
export interface ClusterIdentity {
  readonly clusterID: string | undefined;
  readonly claims: readonly string[];
  readonly pods: readonly string[];
}

/** Reads the test cluster's etcd cluster ID and the UIDs of its PVCs and Pods. */
export const identityOf = async (env: TestEnv): Promise<ClusterIdentity> => ({
  clusterID: (await clusterOf(env))?.status?.clusterID,
  claims: await uidsOf(env, claimKind),
  pods: await uidsOf(env, podKind),
});

/** Whether the test cluster's plan is Settled with this reason, for the current generation of its spec. */
export async function isSettled(env: TestEnv, reason = 'Settled'): Promise<boolean> {
  const { status, metadata } = (await clusterOf(env)) ?? {};
  return (
    status?.plan?.kind === 'Settled' &&
    status.plan.reason === reason &&
    status.observedGeneration === metadata?.generation
  );
}

/**
 * Expects the same cluster as before, complete, with all its Pods, Services and ConfigMaps owned by the current object.
 */
export async function expectAdopted(env: TestEnv, before: ClusterIdentity, when: string): Promise<void> {
  await expectCompleteCluster(env, 3, when);
  const { metadata } = await env.cluster();
  const { clusterID, claims: now } = await identityOf(env);
  const objects = (
    await Promise.all([podKind, serviceKind, configMapKind].map((kind) => listAll<KubeObject>(env, kind)))
  ).flat();
  const owners = objects.map((object) => object.metadata?.ownerReferences?.map(({ uid }) => uid));
  expect({ when, clusterID, claims: now }).toEqual({ when, clusterID: before.clusterID, claims: before.claims });
  expect({ when, owners }).toEqual({ when, owners: objects.map(() => [metadata?.uid]) });
}

/**
 * Expects that nothing is left of the cluster but the PVCs with the UIDs in `kept`, and that none of them is
 * terminating.
 */
export async function expectGone(env: TestEnv, kept: readonly string[], when: string): Promise<void> {
  const going = (await listAll(env, claimKind)).filter(({ metadata }) => metadata?.deletionTimestamp !== undefined);
  expect({
    when,
    cluster: await clusterOf(env),
    pods: await uidsOf(env, podKind),
    services: await uidsOf(env, serviceKind),
    tickets: await uidsOf(env, configMapKind),
    claims: await uidsOf(env, claimKind),
    going,
  }).toEqual({ when, cluster: undefined, pods: [], services: [], tickets: [], claims: [...kept].sort(), going: [] });
}

/** Whether the test's EtcdCluster and all Pods in its namespace are deleted. */
export async function isGone(env: TestEnv): Promise<boolean> {
  return (await clusterOf(env)) === undefined && (await listAll(env, podKind)).length === 0;
}

/** Waits one turn of the event loop, so that the fakes finish their pending asynchronous work. */
export const nextTick = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
