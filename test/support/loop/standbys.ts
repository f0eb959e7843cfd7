// A cluster with `standby` in the fake test environment.
import type { FeederState, SourceState } from '../../../src/agent/protocol/feed-task.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { FeederPod, StandbyFacts } from '../../../src/controllers/cluster/observed/standby/standby.ts';
import type { EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { annotations } from '../../../src/crd/labels.ts';
import { claimKind, podKind, type Kind, type KubeObject } from '../../../src/kube/objects.ts';
import { loopSpec } from '../../unit/controllers/cluster/desired/example.ts';
import { isFeederPod } from '../fakes/feeder-pod.ts';
import { untilSettled, reconcileUntil } from './loop-end.ts';
import { at, TestEnv, sequentialRandom, TestOperator } from './loop.ts';
import { addOperatorPod } from './restored.ts';

/** An example `spec.standby`, which follows a source etcd at one URL as root. */
export const standbySpec = {
  source: 'Endpoints',
  endpoints: { urls: ['https://etcd.old.svc:2379'], username: 'root' },
} satisfies NonNullable<ReturnType<typeof loopSpec>['standby']>;

/** Overrides for the example EtcdCluster spec. */
type Spec = Parameters<typeof loopSpec>[0];

/** Creates a test environment with a standby EtcdCluster that is not reconciled yet. */
export async function createStandby(spec: Spec = {}): Promise<TestEnv> {
  const env = new TestEnv();
  env.kubelet.nodes = 4;
  await addOperatorPod(env);
  await env.others.create(etcdClusters, {
    metadata: { ...at },
    spec: loopSpec({ standby: standbySpec, ...spec }),
  });
  return env;
}

/** Creates a standby cluster in a new test environment, and reconciles until it follows its source. */
export async function followingStandby(spec: Spec = {}) {
  const env = await createStandby(spec);
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  return { env, operator };
}

/** The status of the test's EtcdCluster, or a placeholder if it has none yet. */
export const statusIn = async (env: TestEnv): Promise<EtcdClusterStatus> =>
  (await env.cluster()).status ?? { observedGeneration: -1 };

/** Reconciles until the plan in the test cluster's status has this reason. */
export const untilReason = (env: TestEnv, operator: TestOperator, reason: string): Promise<void> =>
  reconcileUntil(env, operator, async () => (await statusIn(env)).plan?.reason === reason);

/** Lists all objects of a kind in the test cluster's namespace. */
export const listObjects = async <T extends KubeObject>(env: TestEnv, kind: Kind<T>): Promise<readonly T[]> =>
  (await env.others.list(kind, { namespace: at.namespace })).items;

/** The sorted names of all objects of a kind, by default PVCs, in the test cluster's namespace. */
export const namesIn = async (env: TestEnv, kind: Kind<KubeObject> = claimKind): Promise<readonly string[]> =>
  (await listObjects(env, kind)).map(({ metadata }) => metadata?.name ?? '').sort();

/** The Pods in the test standby's namespace, without the feeder Pods that copy from the source. */
export const memberPods = async (env: TestEnv) => (await listObjects(env, podKind)).filter((pod) => !isFeederPod(pod));

/** Deletes the object of this kind and name in the test cluster's namespace. */
export async function deleteNamed(env: TestEnv, kind: Kind<KubeObject>, name: string): Promise<void> {
  const { metadata } = await env.others.get(kind, { ...at, name });
  await env.others.delete(kind, { ...at, name }, metadata?.uid ?? '');
}

/** Reconciles `count` times, and advances the fakes after each. */
export async function runReconciles(env: TestEnv, operator: TestOperator, count: number): Promise<void> {
  for (let pass = 0; pass < count; pass += 1) {
    await operator.pass();
    await env.moves();
  }
}

/**
 * Bootstraps a standby until it follows. Returns a lookup of the operator's last observation for each plan reason and
 * step on the way.
 */
export async function bootstrapObservations(spec: Spec = {}): Promise<(reason: string, step?: string) => Observed> {
  const env = await createStandby(spec);
  const operator = new TestOperator(env, undefined, { random: sequentialRandom() });
  const seen = new Map<string, Observed | undefined>();
  await reconcileUntil(env, operator, async () => {
    const { plan, step } = await statusIn(env);
    seen.set(`${plan?.reason ?? ''} ${step?.kind ?? ''}`, operator.memory.observed(`${at.namespace}/${at.name}`));
    return plan?.kind === 'Settled';
  });
  return (reason, step = '') => {
    const found = seen.get(`${reason} ${step}`);
    if (found === undefined) throw new Error(`not among ${[...seen.keys()].join()}`);
    return found;
  };
}

/** Like `Partial`, but a field may also be set to undefined. */
type PartialOrUndefined<T> = { readonly [K in keyof T]?: T[K] | undefined };

/** Copies an observation of a cluster, with changes to its standby facts. */
export const withStandby = (o: Observed, changes: PartialOrUndefined<StandbyFacts>): Observed => ({
  ...o,
  standby: Object.assign({ phase: 'Following', pods: [] } satisfies StandbyFacts, o.standby, changes),
});

/** Copies an observation of a standby, with changes to the state that its feeder reports. */
export const withFeederState = (o: Observed, changes: PartialOrUndefined<FeederState>): Observed =>
  withStandby(o, { state: Object.assign({ number: 1, run: '', time: '' }, o.standby?.state, changes) });

/** Copies an observation of a standby, with changes to what its feeder reports of the source etcd. */
export const withSource = (o: Observed, changes: Partial<SourceState>): Observed =>
  withFeederState(o, { source: o.standby?.state?.source && { ...o.standby.state.source, ...changes } });

/** Copies an observation of a standby, with changes to each of its feeder Pods. */
export const withFeederPod = (o: Observed, changes: PartialOrUndefined<FeederPod>): Observed =>
  withStandby(o, { pods: o.standby?.pods.map((pod) => Object.assign({ ...pod }, changes)) });

/** Copies an observation of a cluster, with its clock `ms` later. */
export const advancedBy = (o: Observed, ms: number): Observed => ({ ...o, now: o.now + ms });

/**
 * Marks the standby's PVCs as taken over and promotes its members, as a switch does. The status stays as before, as a
 * backup tool would restore it.
 */
export async function promoteStandby(env: TestEnv): Promise<void> {
  const names = await namesIn(env);
  const patch = { metadata: { annotations: { [annotations.standby]: 'TakenOver' } } };
  for (const name of names) await env.others.patch(claimKind, { ...at, name }, patch);
  await env.feeders.promote({ members: names.map((name) => ({ name, peerURL: '', clientURL: '' })) });
  env.etcd.tick(5);
}
