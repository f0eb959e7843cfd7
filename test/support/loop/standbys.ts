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
  const ground = new TestEnv();
  ground.kubelet.nodes = 4;
  await addOperatorPod(ground);
  await ground.others.create(etcdClusters, {
    metadata: { ...at },
    spec: exampleSpec({ standby: standbySpec, ...spec }),
  });
  return ground;
}

export async function followingStandby(spec: Spec = {}) {
  const ground = await createStandby(spec);
  const operator = new TestOperator(ground);
  await untilSettled(ground, operator);
  return { ground, operator };
}

export const statusIn = async (ground: TestEnv): Promise<EtcdClusterStatus> =>
  (await ground.cluster()).status ?? { observedGeneration: -1 };

export const untilReason = (ground: TestEnv, operator: TestOperator, reason: string): Promise<void> =>
  reconcileUntil(ground, operator, async () => (await statusIn(ground)).plan?.reason === reason);

export const allIn = async <T extends KubeObject>(ground: TestEnv, kind: Kind<T>): Promise<readonly T[]> =>
  (await ground.others.list(kind, { namespace: at.namespace })).items;

export const namesIn = async (ground: TestEnv, kind: Kind<KubeObject> = claimKind): Promise<readonly string[]> =>
  (await allIn(ground, kind)).map(({ metadata }) => metadata?.name ?? '').sort();

export const memberPods = async (ground: TestEnv) => (await allIn(ground, podKind)).filter((pod) => !isFeederPod(pod));

export async function deleteNamed(ground: TestEnv, kind: Kind<KubeObject>, name: string): Promise<void> {
  const { metadata } = await ground.others.get(kind, { ...at, name });
  await ground.others.delete(kind, { ...at, name }, metadata?.uid ?? '');
}

export async function runReconciles(ground: TestEnv, operator: TestOperator, count: number): Promise<void> {
  for (let pass = 0; pass < count; pass += 1) {
    await operator.pass();
    await ground.moves();
  }
}

/** The last observation of each reason that the plan has on the way to a standby that follows. */
export async function bootstrapObservations(spec: Spec = {}): Promise<(reason: string, step?: string) => Observed> {
  const ground = await createStandby(spec);
  const operator = new TestOperator(ground, undefined, { random: sequentialRandom() });
  const seen = new Map<string, Observed | undefined>();
  await reconcileUntil(ground, operator, async () => {
    const { plan, step } = await statusIn(ground);
    seen.set(`${plan?.reason ?? ''} ${step?.kind ?? ''}`, operator.memory.observed(`${at.namespace}/${at.name}`));
    return plan?.kind === 'Settled';
  });
  return (reason, step = '') => {
    const found = seen.get(`${reason} ${step}`);
    if (found === undefined) throw new Error(`not among ${[...seen.keys()].join()}`);
    return found;
  };
}

type Loose<T> = { readonly [K in keyof T]?: T[K] | undefined };

export const withStandby = (o: Observed, changes: Loose<StandbyFacts>): Observed => ({
  ...o,
  standby: Object.assign({ phase: 'Following', pods: [] } satisfies StandbyFacts, o.standby, changes),
});

export const withState = (o: Observed, changes: Loose<FeederState>): Observed =>
  withStandby(o, { state: Object.assign({ number: 1, run: '', time: '' }, o.standby?.state, changes) });

export const withSource = (o: Observed, changes: Partial<SourceState>): Observed =>
  withState(o, { source: o.standby?.state?.source && { ...o.standby.state.source, ...changes } });

export const withFeederPod = (o: Observed, changes: Loose<FeederPod>): Observed =>
  withStandby(o, { pods: o.standby?.pods.map((pod) => Object.assign({ ...pod }, changes)) });

export const later = (o: Observed, ms: number): Observed => ({ ...o, now: o.now + ms });

/** What a switch leaves on PVCs and members. The status is as before, as a backup tool would bring it back. */
export async function promoteStandby(ground: TestEnv): Promise<void> {
  const names = await namesIn(ground);
  const patch = { metadata: { annotations: { [annotations.standby]: 'TakenOver' } } };
  for (const name of names) await ground.others.patch(claimKind, { ...at, name }, patch);
  await ground.feeders.promote({ members: names.map((name) => ({ name, peerURL: '', clientURL: '' })) });
  ground.etcd.tick(5);
}
