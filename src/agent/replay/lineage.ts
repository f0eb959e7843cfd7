// Whether an etcd cluster continues the others that have backups in its folder. Pure.
// Danger avoided: a restore prefers a cluster that started empty, or one of two that ran at the same time, and nobody
// notices.
import { defaultRevisionJump } from '../../crd/helpers/recovery.ts';
import { AgentError } from '../failure.ts';
import type { ClusterBackups } from '../history/inventory.ts';
import { maxHandoverMs } from '../history/restore-plan.ts';

/**
 * Throws SnapshotUnclear unless the etcd cluster chosen for a restore clearly continues all others with backups in the
 * same folder.
 */
export function assertContinuesOthers(chosen: ClusterBackups, all: readonly ClusterBackups[]): void {
  const others = all.filter((each) => each !== chosen).sort((a, b) => Number(b.revision - a.revision));
  for (const other of others) {
    const doubt = ambiguityMessage(chosen, other) ?? parentAmbiguityMessage(chosen, other, others);
    if (doubt !== undefined) throw new AgentError('SnapshotUnclear', `The etcd cluster ${chosen.clusterID} ${doubt}.`);
  }
}

/**
 * Why the etcd cluster chosen for a restore possibly does not continue another one: both ran at once, or it can lack
 * that data. Else undefined.
 */
function ambiguityMessage(chosen: ClusterBackups, other: ClusterBackups): string | undefined {
  const [earlier, later] = other.until <= chosen.until ? [other, chosen] : [chosen, other];
  const hasJumped = later.revision > defaultRevisionJump && later.revision > earlier.revision;
  // The clocks of a cluster and its successor can differ a little.
  if (earlier.until - later.from > (hasJumped ? maxHandoverMs : 0)) return `ran at the same time as ${other.clusterID}`;
  const isContinued = other === later || hasJumped || other.revision <= 1n;
  return isContinued ? undefined : `is the newest, but possibly lacks the data of ${other.clusterID}`;
}

/**
 * The message if it is unclear which earlier cluster's data the chosen backup has, because a cluster in between
 * possibly started empty, and got writes. The store does not say whose data a restore or a quorum recovery took.
 */
function parentAmbiguityMessage(
  chosen: ClusterBackups,
  other: ClusterBackups,
  all: readonly ClusterBackups[],
): string | undefined {
  const between = all.find(
    ({ until, revision }) =>
      other.until < until && until < chosen.until && revision > 1n && revision < defaultRevisionJump,
  );
  return between === undefined || other.revision <= 1n
    ? undefined
    : `has the data of ${other.clusterID}, or that of ${between.clusterID}, which possibly started empty`;
}
