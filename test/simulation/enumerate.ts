// Enumerates all small initial states: a cluster to be bootstrapped (bootstrap-states.ts), or a running one with a few
// faults. Members are a multiset: names matter to no rule, except as a tie-breaker.
import { quorumSize } from '../../src/etcd/quorum.ts';
import {
  leftoverConditions,
  addedLearner,
  learnerConditions,
  mainConditions,
  memberWithClaim,
  newMemberConditions,
  quorumLossConditions,
  healthyVoter,
  voterConditions,
  type Condition,
  type Conditions,
} from './conditions.ts';
import { emptyState, hasQuorum, idOf, isUp, nameOf, noMemory, type SimState, type SimMember } from './state.ts';

export { bootstrapStates, restoreStates } from './bootstrap-states.ts';

/** A member, and whether the operator has seen its fault for long. */
interface ConditionedMember {
  readonly m: SimMember;
  readonly long: boolean;
}

/** Running clusters of `count` voters with at most `most` faults. */
export function* runningStates(count: number, sizes: readonly number[], most: number): Generator<SimState> {
  for (const size of sizes) {
    for (let sick = 0; sick <= Math.min(count, most); sick += 1) {
      for (const chosen of multisets(Object.values(voterConditions), sick)) {
        for (const [rest, used] of extraMemberSets(most - sick)) {
          for (const odd of clusterFaults(count, most - sick - used))
            yield* statesPerLeader(size, count, chosen, rest, odd);
        }
      }
    }
  }
}

/** Every multiset of voters in one of the main conditions, alone and with a half-done change. */
export function* mixedFaultStates(
  count: number,
  sizes: readonly number[],
  odd: Partial<SimState> = {},
): Generator<SimState> {
  const isOf = (names: readonly string[], all: Conditions) => names.flatMap((name) => all[name] ?? []);
  const learners = isOf(['added', 'has caught up', 'never catches up', 'hangs'], learnerConditions);
  const held = isOf(['awaitsTicket'], newMemberConditions);
  const rests: readonly ExtraMembers[] = [
    [],
    ...learners.map((each): ExtraMembers => [[each, addedLearner]]),
    held.map((each) => [each, memberWithClaim] as const),
  ];
  for (const size of sizes) {
    for (const chosen of multisets(Object.values(mainConditions), count)) {
      for (const rest of rests) yield* statesPerLeader(size, count, chosen, rest, odd);
    }
  }
}

/** Five voters shrink to three. Two are chosen for removal, and quorum needs them, because two others hang. */
export function interruptedScaleDownStates(): Generator<SimState> {
  const conditions = ['its removal is noted', 'hangs'].flatMap((name) => voterConditions[name] ?? []);
  return statesPerLeader(3, 5, [...conditions, ...conditions], [], {});
}

/** Clusters with at most `most` faults, in which each new member waits for etcd's publish timeout. */
export function* publishTimeoutStates(count: number, sizes: readonly number[], most: number): Generator<SimState> {
  for (const w of runningStates(count, sizes, most)) yield { ...w, missesAnnouncements: true };
}

/** The members besides the voters, each as a condition and a factory. */
export type ExtraMembers = readonly (readonly [Condition, (index: number) => SimMember])[];

/**
 * What the members run and are latched to run, before any fault is applied. Voters that are alike get the identical
 * object.
 */
export interface MemberBaseline {
  readonly voter: (index: number) => Partial<SimMember>;
  readonly others: Partial<SimMember>;
}

export const versionFields = (version: string): Partial<SimMember> => ({
  image: version,
  noted: version,
  stored: version.replace(/\.\d+$/, ''),
});

function uniformBaseline(version: string): MemberBaseline {
  const all = versionFields(version);
  return { voter: () => all, others: all };
}

/** Builds the given cluster once for each kind of voter that may lead. */
export function* statesPerLeader(
  size: number,
  count: number,
  chosen: readonly Condition[],
  rest: ExtraMembers,
  odd: Partial<SimState>,
  { voter: each, others } = uniformBaseline(odd.asks ?? emptyState.asks),
): Generator<SimState> {
  const voters = Array.from({ length: count }, (_, i) => ({ ...healthyVoter(i), ...each(i) }));
  const sick = voters.map((m, i) => withCondition(voters, m, chosen[i]));
  const more = rest.map(([condition, make], i) => withCondition(voters, { ...make(count + i), ...others }, condition));
  const all = [...sick, ...more];
  const since = Object.fromEntries(all.filter(({ long }) => long).map(({ m }) => [idOf(m), 'long' as const]));
  const world: SimState = {
    ...emptyState,
    size,
    members: all.map(({ m }) => m),
    services: true,
    budget: count > 1 ? quorumSize(count) : undefined,
    bootstrap: voters.map((m) => m.name),
    clusterID: true,
    named: all.length,
    memory: { ...noMemory, since },
    ...odd,
  };
  const isAlike = (i: number, j: number) => chosen[j] === chosen[i] && each(j) === each(i);
  const leaders = sick.filter(({ m }, i) => isUp(m) && sick.findIndex((_, j) => isAlike(i, j)) === i);
  // Etcd takes one learner at a time.
  if (['stray', 'learner'].includes(world.foreign) && more.some(({ m }) => m.listed === 'learner')) return;
  const able = leaders.length > 0 && sick.filter(({ m }) => isUp(m)).length > count / 2;
  if (able) for (const { m } of leaders) yield { ...world, leader: m.name };
  else yield world;
}

function withCondition(all: readonly SimMember[], m: SimMember, condition: Condition | undefined): ConditionedMember {
  const { long = false, ...changes } = condition?.(all, m) ?? {};
  return { m: { ...m, ...changes }, long };
}

/** All multisets of `count` elements, each in the order of `all`. */
function* multisets<T>(all: readonly T[], count: number, from = 0): Generator<readonly T[]> {
  if (count === 0) yield [];
  for (const [index, each] of all.entries()) {
    if (index < from || count === 0) continue;
    for (const rest of multisets(all, count - 1, index)) yield [each, ...rest];
  }
}

/** Combinations of at most one learner, new members, and leftovers of removed members. */
function* extraMemberSets(most: number): Generator<readonly [ExtraMembers, used: number]> {
  yield [[], 0];
  const one = [
    ...Object.values(learnerConditions).map((each) => [each, addedLearner] as const),
    ...Object.values(newMemberConditions).map((each) => [each, memberWithClaim] as const),
    ...Object.values(leftoverConditions).map((each) => [each, memberWithClaim] as const),
  ];
  for (let used = 1; used <= most; used += 1) {
    for (const rest of multisets(one, used))
      if (rest.filter(([, make]) => make === addedLearner).length < 2) yield [rest, used];
  }
}

/** Clusters whose Pods are all gone or terminating. One member had a fault before. */
export function* coldStartStates(count: number, size = count): Generator<SimState> {
  for (const condition of Object.values({ ...voterConditions, 'is well': () => ({}) })) {
    for (const w of statesPerLeader(size, count, [condition], [], {})) {
      for (const ended of [0, 1, count]) {
        const members = w.members.map((m, i) =>
          m.pod === 'running' ? { ...m, ...(i < ended ? podGone : podTerminating) } : m,
        );
        yield { ...w, members, leader: undefined };
      }
    }
  }
}

const podTerminating = { pod: 'deleting', serves: 'no' } as const;
const podGone = { ...podTerminating, pod: 'none', gate: false } as const;

/** Clusters in which some voters' databases are full. One of the others has a fault, or a member joins. */
export function* noSpaceStates(count: number): Generator<SimState> {
  const isFull: Condition = () => ({ fault: 'full' });
  const odd = { alarm: 'NOSPACE' } as const;
  for (let many = 1; many <= count; many += 1) {
    const all = Array.from({ length: many }, () => isFull);
    yield* statesPerLeader(count, count, all, [], odd);
    for (const [rest] of extraMemberSets(1)) yield* statesPerLeader(count, count, all, rest, odd);
    if (many < count)
      for (const condition of Object.values(voterConditions))
        yield* statesPerLeader(count, count, [...all, condition], [], odd);
  }
}

/** Clusters whose members all have an earlier spec, with at most one fault. */
export function* outdatedStates(count: number, size: number, odd: Partial<SimState> = {}): Generator<SimState> {
  for (const by of ['pod', 'image'] as const) {
    yield* rolloutStates(count, size, odd, { by });
    for (const condition of Object.values(voterConditions)) yield* rolloutStates(count, size, odd, { by, condition });
  }
}

/** Clusters of an earlier spec, with which any number of members is OOM-killed in a loop. */
export function* crashLoopStates(count: number): Generator<SimState> {
  const killed =
    (fault: 'oom' | 'thrashes'): Condition =>
    () => ({ pod: 'crashed', fault, serves: 'no' });
  for (let looping = 1; looping <= count; looping += 1)
    for (let running = 0; running <= looping; running += 1) {
      const conditions = Array.from({ length: looping }, (_, i) => killed(i < running ? 'thrashes' : 'oom'));
      for (const w of statesPerLeader(count, count, conditions, [], {}))
        yield { ...w, members: w.members.map((m) => ({ ...m, outdated: 'pod' })) };
    }
}

interface RolloutOptions {
  readonly by?: 'pod' | 'image';
  readonly condition?: Condition;
}

/** Clusters whose members all have an earlier spec, by default without a fault. */
export function* rolloutStates(
  count: number,
  size: number,
  odd: Partial<SimState> = {},
  { by = 'pod', condition = () => ({}) }: RolloutOptions = {},
): Generator<SimState> {
  for (const w of statesPerLeader(size, count, [condition], [], odd))
    yield { ...w, members: w.members.map((m) => ({ ...m, outdated: by })) };
}

/**
 * Voters whose data differs in every way, of a small or a large database, with and without an alarm. Of an even number
 * one is missing.
 */
export function* divergedDataStates(count: number, odd: Partial<SimState> = {}): Generator<SimState> {
  for (const contents of partitions(count)) {
    const conditions = contents.map((content) => conditionByContent.get(content) ?? (() => ({})));
    for (const isLarge of [false, true])
      for (const alarm of ['none', 'CORRUPT'] as const)
        yield* statesPerLeader(count + 1 - (count % 2), count, conditions, [], { isLarge, alarm, ...odd });
  }
}

const contentLabels = ['a', 'b', 'c', 'd', 'e'];

/** The same condition for all with the same data. */
const conditionByContent = new Map(contentLabels.map((content): [string, Condition] => [content, () => ({ content })]));

/** All set partitions of `count` voters by their data. `a, a, b`: the last one has other data than the first two. */
function* partitions(count: number, before: readonly string[] = []): Generator<readonly string[]> {
  if (before.length === count) yield before;
  else
    for (const letter of contentLabels.slice(0, new Set(before).size + 1))
      yield* partitions(count, [...before, letter]);
}

/** Quorum is lost: the voters are in each mixture of these conditions. */
export function* quorumLossStates(count: number, names = Object.keys(quorumLossConditions)): Generator<SimState> {
  const conditions = names.flatMap((name) => quorumLossConditions[name] ?? []);
  for (const chosen of multisets(conditions, count))
    for (const w of statesPerLeader(count, count, chosen, [], {})) if (!hasQuorum(w)) yield w;
}

/** An etcd version that accepts no learner while a voter is down. */
export const oldEtcd: Partial<SimState> = { asks: '3.4.31', clusterVersion: '3.4' };

/** Faults and unusual settings of the cluster as a whole. */
function* clusterFaults(count: number, most: number): Generator<Partial<SimState>> {
  yield {};
  if (most < 1) return;
  yield { services: false };
  yield { clusterID: false };
  yield { budget: count > 1 ? undefined : 1 };
  yield { budget: quorumSize(count) + 1 };
  yield { budget: 1 };
  yield { step: { kind: 'CreateClaim', target: `${nameOf(9)},${nameOf(10)}` } };
  yield oldEtcd;
  yield { retention: 'Retain' };
  yield { alarm: 'NOSPACE' };
  yield { alarm: 'CORRUPT' };
  yield { foreign: 'stray' };
  yield { foreign: 'learner' };
  yield { foreign: 'voter' };
  yield { sticky: true };
  yield { paused: true };
  yield { size: 4 };
  yield { size: 4, followed: 3 };
}
