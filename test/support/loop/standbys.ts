// A cluster with `standby` in the fake test environment.
import type { FeederState, SourceState } from '../../../src/agent/protocol/feed-task.ts';
import type { Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { FeederPod, StandbyFacts } from '../../../src/controllers/cluster/observed/standby/standby.ts';
import type { EtcdClusterStatus } from '../../../src/crd/schema/etcdcluster.ts';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { annotations } from '../../../src/crd/labels.ts';
import { claimKind, podKind, type Kind, type KubeObject } from '../../../src/kube/objects.ts';
import { exampleSpec } from '../../unit/controllers/cluster/desired/example.ts';
import { isFeederPod } from '../fakes/feeder-pod.ts';
import { untilSettled, reconcileUntil } from './loop-end.ts';
import { at, TestEnv, sequentialRandom, TestOperator } from './loop.ts';
import { addOperatorPod } from './restored.ts';

export const standbySpec = {
  source: 'Endpoints',
  endpoints: { urls: ['http://etcd.old.svc:2379'], username: 'root' },
} satisfies NonNullable<ReturnType<typeof exampleSpec>['standby']>;

type Spec = Parameters<typeof exampleSpec>[0];

export async function createStandby(spec: Spec = {}): Promise<TestEnv> {
  const env = new TestEnv();
  env.kubelet.nodes = 4;
  await addOperatorPod(env);
  await env.others.create(etcdClusters, {
    metadata: { ...at },
    spec: exampleSpec({ standby: standbySpec, ...spec }),
  });
  return env;
}

export async function followingStandby(spec: Spec = {}) {
  const env = await createStandby(spec);
  const operator = new TestOperator(env);
  await untilSettled(env, operator);
  return { env, operator };
}

export const statusIn = async (env: TestEnv): Promise<EtcdClusterStatus> =>
  (await env.cluster()).status ?? { observedGeneration: -1 };

export const untilReason = (env: TestEnv, operator: TestOperator, reason: string): Promise<void> =>
  reconcileUntil(env, operator, async () => (await statusIn(env)).plan?.reason === reason);

export const listObjects = async <T extends KubeObject>(env: TestEnv, kind: Kind<T>): Promise<readonly T[]> =>
  (await env.others.list(kind, { namespace: at.namespace })).items;

export const namesIn = async (env: TestEnv, kind: Kind<KubeObject> = claimKind): Promise<readonly string[]> =>
  (await listObjects(env, kind)).map(({ metadata }) => metadata?.name ?? '').sort();

export const memberPods = async (env: TestEnv) => (await listObjects(env, podKind)).filter((pod) => !isFeederPod(pod));

export async function deleteNamed(env: TestEnv, kind: Kind<KubeObject>, name: string): Promise<void> {
  const { metadata } = await env.others.get(kind, { ...at, name });
  await env.others.delete(kind, { ...at, name }, metadata?.uid ?? '');
}

export async function runReconciles(env: TestEnv, operator: TestOperator, count: number): Promise<void> {
  for (let pass = 0; pass < count; pass += 1) {
    await operator.pass();
    await env.moves();
  }
}

/** The last observation of each reason that the plan has on the way to a standby that follows. */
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

type PartialOrUndefined<T> = { readonly [K in keyof T]?: T[K] | undefined };

export const withStandby = (o: Observed, changes: PartialOrUndefined<StandbyFacts>): Observed => ({
  ...o,
  standby: Object.assign({ phase: 'Following', pods: [] } satisfies StandbyFacts, o.standby, changes),
});

export const withState = (o: Observed, changes: PartialOrUndefined<FeederState>): Observed =>
  withStandby(o, { state: Object.assign({ number: 1, run: '', time: '' }, o.standby?.state, changes) });

export const withSource = (o: Observed, changes: Partial<SourceState>): Observed =>
  withState(o, { source: o.standby?.state?.source && { ...o.standby.state.source, ...changes } });

export const withFeederPod = (o: Observed, changes: PartialOrUndefined<FeederPod>): Observed =>
  withStandby(o, { pods: o.standby?.pods.map((pod) => Object.assign({ ...pod }, changes)) });

export const advancedBy = (o: Observed, ms: number): Observed => ({ ...o, now: o.now + ms });

/** What a switch leaves on PVCs and members. The status is as before, as a backup tool would bring it back. */
export async function promoteStandby(env: TestEnv): Promise<void> {
  const names = await namesIn(env);
  const patch = { metadata: { annotations: { [annotations.standby]: 'TakenOver' } } };
  for (const name of names) await env.others.patch(claimKind, { ...at, name }, patch);
  await env.feeders.promote({ members: names.map((name) => ({ name, peerURL: '', clientURL: '' })) });
  env.etcd.tick(5);
}
