// Enumerates all small initial states: a cluster to be bootstrapped (bootstrap-states.ts), or a running one with a few faults. Members are a multiset: names
// matter to no rule, except as a tie-breaker.
import { quorum } from '../../src/etcd/quorum.ts';
import {
  leftoverConditions,
  learner,
  learnerConditions,
  mainConditions,
  memberWithClaim,
  newMemberConditions,
  quorumLosses,
  voter,
  voterConditions,
  type Condition,
  type Conditions,
} from './conditions.ts';
import { emptyWorld, hasQuorum, idOf, isUp, nameOf, noMemory, type World, type WorldMember } from './world.ts';

export { births, restores } from './births.ts';

/** A member, and whether the operator has seen its fault for long. */
interface Placed {
  readonly m: WorldMember;
  readonly long: boolean;
}

/** Running clusters of `count` voters with at most `most` faults. */
export function* standing(count: number, sizes: readonly number[], most: number): Generator<World> {
  for (const size of sizes) {
    for (let sick = 0; sick <= Math.min(count, most); sick += 1) {
      for (const chosen of multisets(Object.values(voterConditions), sick)) {
        for (const [rest, used] of others(most - sick)) {
          for (const odd of oddities(count, most - sick - used)) yield* worldsOf(size, count, chosen, rest, odd);
        }
      }
    }
  }
}

/** Every multiset of voters in one of the main conditions, alone and with a half-done change. */
export function* mixed(count: number, sizes: readonly number[], odd: Partial<World> = {}): Generator<World> {
  const isOf = (names: readonly string[], all: Conditions) => names.flatMap((name) => all[name] ?? []);
  const learners = isOf(['added', 'has caught up', 'never catches up', 'hangs'], learnerConditions);
  const held = isOf(['awaitsTicket'], newMemberConditions);
  const rests: readonly Rest[] = [
    [],
    ...learners.map((each): Rest => [[each, learner]]),
    held.map((each) => [each, memberWithClaim] as const),
  ];
  for (const size of sizes) {
    for (const chosen of multisets(Object.values(mainConditions), count)) {
      for (const rest of rests) yield* worldsOf(size, count, chosen, rest, odd);
    }
  }
}

/** The members besides the voters, each as a condition and a factory. */
export type Rest = readonly (readonly [Condition, (index: number) => WorldMember])[];

/** What the members run and are latched to run, before any fault is applied. Voters that are alike get the identical object. */
export interface Running {
  readonly voter: (index: number) => Partial<WorldMember>;
  readonly others: Partial<WorldMember>;
}

export const running = (version: string): Partial<WorldMember> => ({
  image: version,
  noted: version,
  stored: version.replace(/\.\d+$/, ''),
});

function allRunning(version: string): Running {
  const all = running(version);
  return { voter: () => all, others: all };
}

/** Builds the given cluster once for each kind of voter that may lead. */
export function* worldsOf(
  size: number,
  count: number,
  chosen: readonly Condition[],
  rest: Rest,
  odd: Partial<World>,
  { voter: each, others } = allRunning(odd.asks ?? emptyWorld.asks),
): Generator<World> {
  const voters = Array.from({ length: count }, (_, i) => ({ ...voter(i), ...each(i) }));
  const sick = voters.map((m, i) => withCondition(voters, m, chosen[i]));
  const more = rest.map(([condition, make], i) => withCondition(voters, { ...make(count + i), ...others }, condition));
  const all = [...sick, ...more];
  const since = Object.fromEntries(all.filter(({ long }) => long).map(({ m }) => [idOf(m), 'long' as const]));
  const world: World = {
    ...emptyWorld,
    size,
    members: all.map(({ m }) => m),
    services: true,
    budget: count > 1 ? quorum(count) : undefined,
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

function withCondition(all: readonly WorldMember[], m: WorldMember, condition: Condition | undefined): Placed {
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
function* others(most: number): Generator<readonly [Rest, used: number]> {
  yield [[], 0];
  const one = [
    ...Object.values(learnerConditions).map((each) => [each, learner] as const),
    ...Object.values(newMemberConditions).map((each) => [each, memberWithClaim] as const),
    ...Object.values(leftoverConditions).map((each) => [each, memberWithClaim] as const),
  ];
  for (let used = 1; used <= most; used += 1) {
    for (const rest of multisets(one, used))
      if (rest.filter(([, make]) => make === learner).length < 2) yield [rest, used];
  }
}

/** Clusters whose Pods are all gone or terminating. One member had a fault before. */
export function* cold(count: number, size = count): Generator<World> {
  for (const condition of Object.values({ ...voterConditions, 'is well': () => ({}) })) {
    for (const w of worldsOf(size, count, [condition], [], {})) {
      for (const ended of [0, 1, count]) {
        const members = w.members.map((m, i) => (m.pod === 'running' ? { ...m, ...(i < ended ? gone : ending) } : m));
        yield { ...w, members, leader: undefined };
      }
    }
  }
}

const ending = { pod: 'deleting', serves: 'no' } as const;
const gone = { ...ending, pod: 'none', gate: false } as const;

/** Clusters in which some voters' databases are full. One of the others has a fault, or a member joins. */
export function* full(count: number): Generator<World> {
  const isFull: Condition = () => ({ fault: 'full' });
  const odd = { alarm: 'NOSPACE' } as const;
  for (let many = 1; many <= count; many += 1) {
    const all = Array.from({ length: many }, () => isFull);
    yield* worldsOf(count, count, all, [], odd);
    for (const [rest] of others(1)) yield* worldsOf(count, count, all, rest, odd);
    if (many < count)
      for (const condition of Object.values(voterConditions))
        yield* worldsOf(count, count, [...all, condition], [], odd);
  }
}

/** Clusters whose members all have an earlier spec, with at most one fault. */
export function* outdated(count: number, size: number, odd: Partial<World> = {}): Generator<World> {
  for (const by of ['pod', 'image'] as const) {
    yield* changing(count, size, odd, { by });
    for (const condition of Object.values(voterConditions)) yield* changing(count, size, odd, { by, condition });
  }
}

interface Changing {
  readonly by?: 'pod' | 'image';
  readonly condition?: Condition;
}

/** Clusters whose members all have an earlier spec, by default without a fault. */
export function* changing(
  count: number,
  size: number,
  odd: Partial<World> = {},
  { by = 'pod', condition = () => ({}) }: Changing = {},
): Generator<World> {
  for (const w of worldsOf(size, count, [condition], [], odd))
    yield { ...w, members: w.members.map((m) => ({ ...m, outdated: by })) };
}

/** Voters whose data differs in every way, of a small or a large database, with and without an alarm. Of an even number one is missing. */
export function* differing(count: number, odd: Partial<World> = {}): Generator<World> {
  for (const contents of partitions(count)) {
    const conditions = contents.map((content) => having.get(content) ?? (() => ({})));
    for (const isLarge of [false, true])
      for (const alarm of ['none', 'CORRUPT'] as const)
        yield* worldsOf(count + 1 - (count % 2), count, conditions, [], { isLarge, alarm, ...odd });
  }
}

const letters = ['a', 'b', 'c', 'd', 'e'];

/** The same condition for all with the same data. */
const having = new Map(letters.map((content): [string, Condition] => [content, () => ({ content })]));

/** All set partitions of `count` voters by their data. `a, a, b`: the last one has other data than the first two. */
function* partitions(count: number, before: readonly string[] = []): Generator<readonly string[]> {
  if (before.length === count) yield before;
  else for (const letter of letters.slice(0, new Set(before).size + 1)) yield* partitions(count, [...before, letter]);
}

/** Quorum is lost: the voters are in each mixture of these conditions. */
export function* quorumless(count: number, names = Object.keys(quorumLosses)): Generator<World> {
  const conditions = names.flatMap((name) => quorumLosses[name] ?? []);
  for (const chosen of multisets(conditions, count))
    for (const w of worldsOf(count, count, chosen, [], {})) if (!hasQuorum(w)) yield w;
}

/** An etcd version that accepts no learner while a voter is down. */
export const old: Partial<World> = { asks: '3.4.31', clusterVersion: '3.4' };

/** Faults and unusual settings of the cluster as a whole. */
function* oddities(count: number, most: number): Generator<Partial<World>> {
  yield {};
  if (most < 1) return;
  yield { services: false };
  yield { clusterID: false };
  yield { budget: count > 1 ? undefined : 1 };
  yield { budget: quorum(count) + 1 };
  yield { budget: 1 };
  yield { step: { kind: 'CreateClaim', target: `${nameOf(9)},${nameOf(10)}` } };
  yield old;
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
