// Reads `spec.recovery`, and says whether a cluster without quorum can continue with the data that is left. Pure.
import { quorum } from '../etcd/quorum.ts';
import { durationMs } from '../values/duration.ts';
import { listedShortly } from '../values/sentence.ts';
import type { EtcdClusterSpec } from './etcdcluster.ts';

/** How long a member must be down before the operator replaces it, in milliseconds. Undefined means never. */
export const replaceAfterMs = ({ recovery: { replaceAfter } }: EtcdClusterSpec): number | undefined =>
  replaceAfter === 'Never' ? undefined : durationMs(replaceAfter);

/** The names of all voters, by what is left of their data. */
export interface DataLeft {
  readonly survivors: readonly string[];
  readonly away: readonly string[];
  readonly lost: readonly string[];
  /** The survivors run, but elect no leader. */
  readonly leaderless?: boolean | undefined;
  /** The PVC with the data that the last recovery continued with. */
  readonly oldPVC?: string | undefined;
}

/** As in an EtcdOperation of type RecoverQuorum. */
export interface RecoveryAsked {
  readonly survivor?: string | undefined;
  readonly givenUp?: readonly string[] | undefined;
}

/** The members that the cluster can continue with. Without a member that has data, a person can name the old PVC. */
export function candidates(left: DataLeft, { survivor, givenUp = [] }: RecoveryAsked): readonly string[] {
  const { survivors, away, oldPVC } = left;
  if (survivor !== undefined && survivor === oldPVC) return survivors.length + away.length === 0 ? [oldPVC] : [];
  return survivors.filter((name) => !givenUp.includes(name) && (survivor === undefined || name === survivor));
}

/**
 * Why the cluster does not continue with the data that is left. Undefined: it does. Time alone never gives a member up: members that do not
 * answer can still serve clients behind a broken network.
 */
export function whyNotRecovered(left: DataLeft, asked: RecoveryAsked): string | undefined {
  const { survivors, away, lost } = left;
  const isKept = (name: string): boolean => asked.givenUp?.includes(name) !== true;
  const returning = away.filter(isKept);
  if (returning.length > 0)
    return `${listedShortly(returning)} can come back with their data. Wait for them, or name them in givenUp`;
  const present = survivors.filter(isKept);
  if (left.leaderless !== true && present.length >= quorum(survivors.length + away.length + lost.length))
    return `${listedShortly(present)} have their data, and are a quorum. Fix what keeps them down, or name them in givenUp`;
  return candidates(left, asked).length > 0 ? undefined : whyNoCandidate(left, asked);
}

function whyNoCandidate({ survivors, oldPVC }: DataLeft, { survivor, givenUp = [] }: RecoveryAsked): string {
  const named = survivors.filter((name) => givenUp.includes(name) && (survivor ?? name) === name);
  if (named.length > 0) return `${listedShortly(named)} still has data, but givenUp names it. Remove it from givenUp`;
  if (survivor !== undefined) return `the operator cannot read data of ${survivor}`;
  return oldPVC === undefined
    ? 'no member has data. To go back to a snapshot, create an EtcdOperation of type Restore'
    : `no member has data. To continue with the data from before the last recovery, set survivor to ${oldPVC}`;
}
