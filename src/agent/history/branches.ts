// Links runs by their hashes. A recorder on a lost node can go on beside its successor, so the segments of a generation form a tree. Pure.
// Danger avoided: a restore crosses a missing segment, or replays what a member with other data has sent.
import { noHash, partName, type Part, type Void } from './names.ts';
import type { Cause } from '../protocol/record-task.ts';
import type { Run } from './runs.ts';

/** An unbroken chain of runs that nothing continues. Branches of one generation share their first runs. */
export interface Branch {
  readonly part: Part;
  /** Why it does not continue an earlier one. */
  readonly cause: Cause;
  readonly runs: readonly Run[];
  /** The revision before its first entry, and after its last one. */
  readonly after: bigint;
  readonly last: bigint;
  /** The times of its first and of its last segment. After a clock went back, other segments can be earlier or later. */
  readonly since: number;
  readonly until: number;
}

const idOf = (part: Part, hash: string): string => `${partName(part)}/${hash}`;

export function branchesOf(all: readonly Run[], voids: readonly Void[]): readonly Branch[] {
  const valid = new Map(all.filter((run) => !isVoid(run, voids)).map((run) => [idOf(run.part, run.end.hash), run]));
  const continued = new Set([...valid.values()].map(({ part, before }) => idOf(part, before)));
  const previousOf = predecessorsIn(all);
  return [...valid]
    .filter(([id]) => !continued.has(id))
    .map(([, tip]) => {
      const runs = chainTo(tip, ({ part, before }) => valid.get(idOf(part, before)));
      const [first = tip] = runs;
      const cause = causeOf(first, previousOf.get(first), voids);
      const { last, time: until } = tip.end;
      return { part: tip.part, cause, runs, after: first.after, last, since: first.since, until };
    });
}

/** The runs that lead to `tip`, the oldest first. Numbers must fall, so forged names make no loop. */
function chainTo(tip: Run, parentOf: (run: Run) => Run | undefined): readonly Run[] {
  const chain: Run[] = [];
  let run: Run | undefined = tip;
  while (run !== undefined && run.number < (chain.at(-1)?.number ?? Infinity)) {
    chain.push(run);
    run = parentOf(run);
  }
  return chain.reverse();
}

/** For each run, the one that the recorders of its cluster ID began before it, on any branch. */
function predecessorsIn(all: readonly Run[]): ReadonlyMap<Run, Run | undefined> {
  const clusters = [...Map.groupBy(all, ({ part }) => part.clusterID).values()];
  return new Map(
    clusters.flatMap((runs) =>
      runs
        .sort((a, b) => a.part.begin - b.part.begin || a.number - b.number)
        .map((run, at) => [run, runs[at - 1]] as const),
    ),
  );
}

function causeOf({ part, before }: Run, previous: Run | undefined, voids: readonly Void[]): Cause {
  if (previous !== undefined && isVoid(previous, voids)) return 'MemberDiverged';
  return previous?.part.begin === part.begin && before !== noHash ? 'SegmentMissing' : part.cause;
}

const isVoid = ({ part, since, end }: Run, voids: readonly Void[]): boolean =>
  voids.some(
    ({ clusterID, id, equalRevision, time }) =>
      clusterID === part.clusterID && id === end.member && end.last > BigInt(equalRevision) && since <= time,
  );
