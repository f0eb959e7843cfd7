// Distortions of one observation. A rule that is given one acts as if it did not check that fact.
import type { Answer } from '../../../src/controllers/cluster/observed/answer.ts';
import type { Latch, Removal } from '../../../src/controllers/cluster/observed/latch.ts';
import type { Member } from '../../../src/controllers/cluster/observed/member.ts';
import type { EarlierObservation, Observed } from '../../../src/controllers/cluster/observed/observed.ts';
import type { PodFacts } from '../../../src/controllers/cluster/observed/pod.ts';

export type Lie = (o: Observed) => Observed;

type Spec = Observed['cluster']['spec'];
type Reachable = Extract<Answer, { reachable: true }>;

export function omit<T extends object, K extends keyof T>(whole: T, ...keys: readonly K[]): Omit<T, K> {
  const rest = { ...whole };
  for (const key of keys) Reflect.deleteProperty(rest, key);
  return rest;
}

export const spec =
  (change: (spec: Spec) => Partial<Spec>): Lie =>
  (o) => ({ ...o, cluster: { ...o.cluster, spec: { ...o.cluster.spec, ...change(o.cluster.spec) } } });

export const rolloutSpec = (changes: Partial<Spec['rollout']>): Lie =>
  spec(({ rollout }) => ({ rollout: { ...rollout, ...changes } }));

export const earlier =
  (change: (look: EarlierObservation, o: Observed) => EarlierObservation): Lie =>
  (o) =>
    o.earlier === undefined ? o : { ...o, earlier: change(o.earlier, o) };

export const members =
  (change: (m: Member, o: Observed) => Member): Lie =>
  (o) => ({ ...o, members: o.members.map((m) => change(m, o)) });

export const hidden =
  (isHidden: (m: Member) => boolean): Lie =>
  (o) => ({ ...o, members: o.members.filter((m) => !isHidden(m)) });

export const latches = (change: (latch: Latch, o: Observed) => Latch): Lie =>
  members((m, o) => ({ ...m, latch: change(m.latch, o) }));

export const pods = (change: (pod: PodFacts) => Partial<PodFacts>): Lie =>
  members((m) => (m.pod === undefined ? m : { ...m, pod: { ...m.pod, ...change(m.pod) } }));

export const answers = (change: (answer: Reachable, o: Observed) => Partial<Reachable>): Lie =>
  members((m, o) => (m.answer.reachable ? { ...m, answer: { ...m.answer, ...change(m.answer, o) } } : m));

export const databasesHave = (bytes: number): Lie => answers(() => ({ dbSize: bytes, dbSizeInUse: bytes }));

export const noClaimIsDeleted = members((m) => (m.claim ? { ...m, claim: { ...m.claim, deleting: false } } : m));

export const pendingPodsAreReady = pods(({ container }) =>
  container.state === 'pending' ? { container: { state: 'awaitsTicket', message: '' } } : {},
);

export const removedAsReplaced = (truth: Removal): Lie =>
  latches((latch) => (latch.removed === truth ? { ...latch, removed: 'Replaced' } : latch));

/** Pretends that the operator has used up its tries to transfer leadership. */
export const leadershipWasMoved: Lie = (o) => {
  const [from = ''] = o.members.flatMap(({ answer }) => (answer.reachable ? (answer.leader ?? []) : []));
  return { ...o, earlier: { ...lastLook(o), moved: { from, times: 3 } } };
};

/** The previous observation, or an empty one in the first reconcile. */
export const lastLook = ({ earlier, now }: Observed): EarlierObservation =>
  earlier ?? { now, numbersAt: now, learners: {}, since: {} };
