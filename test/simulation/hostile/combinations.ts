// The dimensions of hostile surroundings, and sets of combinations that cover each pair of their values.
import { seededRandom } from '../../support/sampling.ts';

/** No two dimensions share a value, so a list of values names a combination. The first value is the default. */
export const dimensions = {
  size: ['three', 'one', 'five'],
  medium: ['disk', 'memory'],
  transport: ['plain', 'tls'],
  symptom: [
    'noSymptom',
    'exits',
    'hangs',
    'neverConnects',
    'cannotDial',
    'containerUnready',
    'containerCrashes',
    'containerNotCreated',
    'gateClosed',
    'noNode',
    'rejected',
    'stopsSlowly',
  ],
  /** `workingSpec`: a setting that has worked begins to fail. The last two are outside of the spec. */
  cause: ['noCause', 'badSpec', 'workingSpec', 'oneMember', 'allMembers'],
  activity: ['rollout', 'creation', 'upgrade', 'relabeling', 'resize', 'replacement', 'restore'],
  /**
   * `editFills`: the database is full while any member has a new setting. `learnerFills`: the file of each learner
   * reaches the first quota.
   */
  clusterFault: ['noFault', 'quotaBelowData', 'databaseFull', 'editFills', 'learnerFills'],
  /** The last two begin when the first member has stopped. */
  brake: ['noBrake', 'windowClosed', 'paused', 'windowCloses', 'pausedMidway'],
  admission: [
    'noPolicy',
    'changesImage',
    'changesVariable',
    'changesField',
    'refusesSpecPatches',
    'refusesPodUpdates',
    'refusesPods',
    'refusesOtherObjects',
  ],
  admissionBegins: ['never', 'beforeCreation', 'beforeActivity', 'duringActivity', 'atCorrection'],
  /** Before the activity, or after a creation. The images are of the next minor, in one Pod or in all. */
  handEdit: ['noEdit', 'newerImage', 'newerImages', 'peerURLs', 'proxyLabel', 'unreadyEndpoints'],
  backupTool: ['noTool', 'oldLabels', 'oldPods'],
  /** What changes around the operator, and not in the cluster. */
  surroundings: ['sameSurroundings', 'otherDomain', 'clocksDiffer'],
  /** `revertsEarly`: after a minute, without a look at the status. */
  user: ['followsAction', 'revertsEarly'],
} as const;

type Dimension = keyof typeof dimensions;
export type Combination = { readonly [D in Dimension]: (typeof dimensions)[D][number] };
export type Value = Combination[Dimension];

const valueLists: readonly (readonly Value[])[] = Object.values(dimensions);

const isIn = (list: readonly Value[], value: Value): boolean => list.includes(value);

/** Both dimensions are unused, which their first values say, or neither is. */
const isHalfUsed = (a: Value, b: Value, first: readonly Value[], second: readonly Value[]): boolean =>
  isIn(first, a) && isIn(second, b) && (a === first[0]) !== (b === second[0]);

const excludes = (a: Value, b: Value): boolean =>
  isHalfUsed(a, b, dimensions.symptom, dimensions.cause) ||
  isHalfUsed(a, b, dimensions.admission, dimensions.admissionBegins) ||
  (a === 'memory' && b === 'restore') ||
  (a === 'workingSpec' && b === 'creation');

/** Whether these values of two dimensions can occur together. */
export const isPossiblePair = (a: Value, b: Value): boolean => !excludes(a, b) && !excludes(b, a);

export const nameOf = (combination: Combination): string => Object.values(combination).join();

/** The combination with these values, separated by commas. Other dimensions get their first value that fits. */
export function parseCombination(name: string): Combination {
  const asked = name.split(',');
  const given = valueLists.flat().filter((value) => asked.includes(value));
  const unknown = asked.filter((word) => !given.some((value) => value === word));
  if (unknown.length > 0) throw new Error(`no dimension has the value ${unknown.join(', ')}`);
  const values = complete(given, valueLists, (fitting) => fitting[0]);
  if (values.length > valueLists.length || !values.every((a) => values.every((b) => isPossiblePair(a, b))))
    throw new Error(`${name} is no possible combination`);
  return combinationOf(values);
}

function combinationOf(values: readonly Value[]): Combination {
  const of = <T extends Value>(list: readonly [T, ...T[]]): T => list.find((each) => values.includes(each)) ?? list[0];
  const d = dimensions;
  return {
    size: of(d.size),
    medium: of(d.medium),
    transport: of(d.transport),
    symptom: of(d.symptom),
    cause: of(d.cause),
    activity: of(d.activity),
    clusterFault: of(d.clusterFault),
    brake: of(d.brake),
    admission: of(d.admission),
    admissionBegins: of(d.admissionBegins),
    handEdit: of(d.handEdit),
    backupTool: of(d.backupTool),
    surroundings: of(d.surroundings),
    user: of(d.user),
  };
}

/** Adds a value of each missing dimension, in this order. */
function complete(
  given: readonly Value[],
  lists: readonly (readonly Value[])[],
  choose: (fitting: readonly Value[], chosen: readonly Value[]) => Value | undefined,
): Value[] {
  const chosen = [...given];
  for (const list of lists.filter((each) => !given.some((value) => each.includes(value)))) {
    const fitting = list.filter((value) => chosen.every((other) => isPossiblePair(value, other)));
    const value = choose(fitting, chosen);
    if (value === undefined) throw new Error(`none of ${list.join()} fits ${chosen.join()}`);
    chosen.push(value);
  }
  return chosen;
}

const pairKey = (a: Value, b: Value): string => (a < b ? `${a} ${b}` : `${b} ${a}`);

/**
 * A covering array: combinations among which each possible pair of values occurs. It is built greedily, and each seed
 * gives another one.
 */
export function coveringArray(seed: number): readonly Combination[] {
  const draw = seededRandom(seed);
  const shuffled = <T>(items: readonly T[]): T[] =>
    items
      .map((item) => ({ item, rank: draw() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item);
  // The pairs of the largest dimensions go first: they decide how many combinations there are.
  const pairs = valueLists
    .flatMap((first, i) => valueLists.slice(i + 1).map((second) => ({ first, second })))
    .sort((a, b) => b.first.length * b.second.length - a.first.length * a.second.length)
    .flatMap(({ first, second }) => shuffled(first.flatMap((a) => second.map((b) => [a, b] as const))))
    .filter(([a, b]) => isPossiblePair(a, b));
  const covered = new Set<string>();
  const gain = (value: Value, chosen: readonly Value[]) => chosen.filter((b) => !covered.has(pairKey(value, b))).length;
  const found: Combination[] = [];
  for (const pair of pairs) {
    if (covered.has(pairKey(...pair))) continue;
    const values = complete(pair, shuffled(valueLists), (fitting, chosen) =>
      shuffled(fitting)
        .sort((a, b) => gain(b, chosen) - gain(a, chosen))
        .at(0),
    );
    for (const a of values) for (const b of values) covered.add(pairKey(a, b));
    found.push(combinationOf(values));
  }
  return found;
}

const crossed = (first: readonly Value[], second: readonly Value[], ...others: readonly Value[]) =>
  first.flatMap((a) => second.flatMap((b) => (isPossiblePair(a, b) ? parseCombination([a, b, ...others].join()) : [])));

/**
 * Three members with one hostile value. In a covering array, a brake or a refusal often keeps a bad edit from each Pod.
 */
export const simpleCombinations: readonly Combination[] = [
  ...crossed(dimensions.symptom.slice(1), ['rollout', 'creation', 'upgrade', 'restore']),
  ...crossed(dimensions.symptom.slice(1), ['workingSpec'], 'windowClosed'),
  ...crossed(dimensions.clusterFault.slice(1), ['rollout', 'replacement', 'windowCloses']),
  ...crossed(['changesImage', 'changesVariable', 'changesField'], dimensions.activity, 'beforeActivity'),
];
