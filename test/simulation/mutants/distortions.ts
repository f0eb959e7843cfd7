// Distortions of one observation. A rule that is given one acts as if it did not check that fact.
import type { MemberAnswer } from '../../../src/controllers/cluster/observed/answer.ts';
import type { Latch, RemovalReason } from '../../../src/controllers/cluster/observed/latch.ts';
import type { ObservedMember } from '../../../src/controllers/cluster/observed/member.ts';
import type { EarlierObservation, Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { PodFacts } from '../../../src/controllers/cluster/observed/pod.ts';

export type Distortion = (o: Observed) => Observed;

type Spec = Observed['cluster']['spec'];
type Reachable = Extract<MemberAnswer, { reachable: true }>;

export function omit<T extends object, K extends keyof T>(whole: T, ...keys: readonly K[]): Omit<T, K> {
  const rest = { ...whole };
  for (const key of keys) Reflect.deleteProperty(rest, key);
  return rest;
}

export const distortSpec =
  (change: (spec: Spec) => Partial<Spec>): Distortion =>
  (o) => ({ ...o, cluster: { ...o.cluster, spec: { ...o.cluster.spec, ...change(o.cluster.spec) } } });

export const distortRolloutSpec = (changes: Partial<Spec['rollout']>): Distortion =>
  distortSpec(({ rollout }) => ({ rollout: { ...rollout, ...changes } }));

export const distortEarlier =
  (change: (look: EarlierObservation, o: Observed) => EarlierObservation): Distortion =>
  (o) =>
    o.earlier === undefined ? o : { ...o, earlier: change(o.earlier, o) };

export const distortMembers =
  (change: (m: ObservedMember, o: Observed) => ObservedMember): Distortion =>
  (o) => ({ ...o, members: o.members.map((m) => change(m, o)) });

export const hideMembers =
  (isHidden: (m: ObservedMember) => boolean): Distortion =>
  (o) => ({ ...o, members: o.members.filter((m) => !isHidden(m)) });

export const distortLatches = (change: (latch: Latch, o: Observed) => Latch): Distortion =>
  distortMembers((m, o) => ({ ...m, latch: change(m.latch, o) }));

export const distortPods = (change: (pod: PodFacts) => Partial<PodFacts>): Distortion =>
  distortMembers((m) => (m.pod === undefined ? m : { ...m, pod: { ...m.pod, ...change(m.pod) } }));

export const distortAnswers = (change: (answer: Reachable, o: Observed) => Partial<Reachable>): Distortion =>
  distortMembers((m, o) => (m.answer.reachable ? { ...m, answer: { ...m.answer, ...change(m.answer, o) } } : m));

export const databaseSizeIs = (bytes: number): Distortion =>
  distortAnswers(() => ({ dbSize: bytes, dbSizeInUse: bytes }));

export const noClaimIsDeleted = distortMembers((m) => (m.claim ? { ...m, claim: { ...m.claim, deleting: false } } : m));

export const pendingPodsAreReady = distortPods(({ container }) =>
  container.state === 'pending' ? { container: { state: 'awaitsTicket', message: '' } } : {},
);

export const removedAsReplaced = (truth: RemovalReason): Distortion =>
  distortLatches((latch) => (latch.removed === truth ? { ...latch, removed: 'Replaced' } : latch));

/** Pretends that the operator has used up its tries to transfer leadership. */
export const leadershipWasMoved: Distortion = (o) => {
  const [from = ''] = o.members.flatMap(({ answer }) => (answer.reachable ? (answer.leader ?? []) : []));
  return { ...o, earlier: { ...previousObservation(o), moved: { from, times: 3 } } };
};

/** The previous observation, or an empty one in the first reconcile. */
export const previousObservation = ({ earlier, now }: Observed): EarlierObservation =>
  earlier ?? { now, numbersAt: now, learners: {}, since: {} };
