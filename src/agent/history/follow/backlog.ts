// The backlog of a watch: the revisions that etcd has, and the agent has not received. For each 1,000 of them, etcd
// loads all the rest into memory, and blocks writes meanwhile. No call tells their size, so it is sampled.
import type { Transaction } from './transactions.ts';

/** The largest backlog that an agent catches up with. */
export interface BacklogLimits {
  readonly revisions: number;
  readonly bytes: number;
}

/** Five minutes of 200 writes a second, of 1 kB each. */
export const defaultBacklogLimits: BacklogLimits = { revisions: 60_000, bytes: 64 * 2 ** 20 };

/** The most revisions in one watch response of etcd. */
export const revisionsPerResponse = 1_000;

/** The size of the first sample. A backlog that is no longer than this is not sampled. */
export const firstSampleRevisions = 8;

/** The estimated bytes that a transaction takes in etcd's memory: keys, values, and an object for each put. */
export const backlogBytesOf = ({ request, puts }: Transaction): number => request.length + 100 * puts.length;

/** Reads the bytes of each of `count` revisions, beginning `depth` revisions before the end of the backlog. */
export type BacklogSampler = (depth: number, count: number) => Promise<readonly number[]>;

/**
 * Whether a backlog has more than `maxBytes`, by an estimate. A sample makes etcd load all revisions from its start on.
 * So the samples go back from the newest revision, each twice as far, and only if the last one predicts that this fits.
 */
export async function exceedsBytes(revisions: number, maxBytes: number, sample: BacklogSampler): Promise<boolean> {
  let bytes = 0;
  let covered = 0;
  for (let depth = firstSampleRevisions; depth < revisions; depth *= 2) {
    const average = typicalBytes(await sample(depth, Math.min(depth - covered, revisionsPerResponse)));
    bytes += average * (depth - covered);
    covered = depth;
    if (bytes + average * Math.min(depth, revisions - depth) > maxBytes) return true;
  }
  return false;
}

/** The average without the largest revision: one mass delete must fit, and says nothing about the others. */
const typicalBytes = (sizes: readonly number[]): number =>
  sizes.length < 2 ? 0 : (sizes.reduce((sum, size) => sum + size) - Math.max(...sizes)) / (sizes.length - 1);
