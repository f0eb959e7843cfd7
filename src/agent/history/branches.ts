// Links runs by their hashes. A recorder on a lost node can go on beside its successor, so the segments of a generation
// form a tree. Pure.
// Danger avoided: a restore crosses a missing segment, or replays what a member with other data has sent.
import { noHash, generationName, type Generation, type Invalidation } from './names.ts';
import type { InterruptionCause } from '../protocol/record-task.ts';
import type { SegmentRun } from './runs.ts';

/**
 * An unbroken chain of backup segment runs, up to a tip that nothing continues. Branches of one generation share their
 * first runs.
 */
export interface HistoryBranch {
  readonly part: Generation;
  /** Why it does not continue an earlier one. */
  readonly cause: InterruptionCause;
  readonly runs: readonly SegmentRun[];
  /** The revision before its first entry, and after its last one. */
  readonly after: bigint;
  readonly last: bigint;
  /**
   * The times of its first and of its last segment. After a clock went back, other segments can be earlier or later.
   */
  readonly since: number;
  readonly until: number;
}

/** A map key for a run of segments: its generation, and the hash of its last segment. */
const runID = (generation: Generation, hash: string): string => `${generationName(generation)}/${hash}`;

/**
 * Links runs of backup segments by their hashes into unbroken chains, one for each tip. Leaves out invalidated runs.
 */
export function branchesOf(
  all: readonly SegmentRun[],
  invalidations: readonly Invalidation[],
): readonly HistoryBranch[] {
  const valid = new Map(
    all.filter((run) => !isInvalidated(run, invalidations)).map((run) => [runID(run.part, run.end.hash), run]),
  );
  const continued = new Set([...valid.values()].map(({ part, before }) => runID(part, before)));
  const previousOf = predecessorsIn(all);
  return [...valid]
    .filter(([id]) => !continued.has(id))
    .map(([, tip]) => {
      const runs = chainEndingAt(tip, ({ part, before }) => valid.get(runID(part, before)));
      const [first = tip] = runs;
      const cause = interruptionCauseOf(first, previousOf.get(first), invalidations);
      const { last, time: until } = tip.end;
      return { part: tip.part, cause, runs, after: first.after, last, since: first.since, until };
    });
}

/**
 * The hash-linked runs of backup segments that lead to `tip`, the oldest first. Numbers must fall, so forged names make
 * no loop.
 */
function chainEndingAt(tip: SegmentRun, parentOf: (run: SegmentRun) => SegmentRun | undefined): readonly SegmentRun[] {
  const chain: SegmentRun[] = [];
  let run: SegmentRun | undefined = tip;
  while (run !== undefined && run.number < (chain.at(-1)?.number ?? Infinity)) {
    chain.push(run);
    run = parentOf(run);
  }
  return chain.reverse();
}

/**
 * Maps each run of backup segments to the run that was begun just before it for the same etcd cluster ID, on any
 * branch.
 */
function predecessorsIn(all: readonly SegmentRun[]): ReadonlyMap<SegmentRun, SegmentRun | undefined> {
  const clusters = [...Map.groupBy(all, ({ part }) => part.clusterID).values()];
  return new Map(
    clusters.flatMap((runs) =>
      runs
        .sort((a, b) => a.part.begin - b.part.begin || a.number - b.number)
        .map((run, at) => [run, runs[at - 1]] as const),
    ),
  );
}

/**
 * Why the continuous backup has a gap before this run of consecutive segments, such as a diverged member or a missing
 * segment.
 */
function interruptionCauseOf(
  { part, before }: SegmentRun,
  previous: SegmentRun | undefined,
  invalidations: readonly Invalidation[],
): InterruptionCause {
  if (previous !== undefined && isInvalidated(previous, invalidations)) return 'MemberDiverged';
  return previous?.part.begin === part.begin && before !== noHash ? 'SegmentMissing' : part.cause;
}

/** Whether a run of segments has writes from a member that was later found to have divergent data. */
const isInvalidated = ({ part, since, end }: SegmentRun, invalidations: readonly Invalidation[]): boolean =>
  invalidations.some(
    ({ clusterID, id, equalRevision, time }) =>
      clusterID === part.clusterID && id === end.member && end.last > BigInt(equalRevision) && since <= time,
  );
