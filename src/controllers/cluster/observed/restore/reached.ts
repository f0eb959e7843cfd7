// The result of a point-in-time restore, or of the restore of a plain file. The Pod reports it once, so the PVC keeps
// it until the status has it. Pure.
import type { RestoredPoint } from '../../../../agent/protocol/replay-task.ts';
import type { BootstrapStatus } from '../../../../crd/schema/etcdcluster.ts';
import { isPointInTimeRestore, defaultRevisionJump } from '../../../../crd/helpers/recovery.ts';
import type { ReachedStatus, Restore } from '../../../../crd/schema/restore.ts';
import { tryParseJSON } from '../../../../values/json.ts';
import type { Latch } from '../latch.ts';

/**
 * Parses the PVC annotation with the revision that a point-in-time restore has reached. Undefined if it is malformed:
 * people can edit annotations.
 */
export function parseReachedNote({ reached }: Latch): ReachedStatus | undefined {
  const found = Object(tryParseJSON(reached));
  const { revision, readTime } = found;
  return typeof revision === 'string' && typeof readTime === 'string' ? found : undefined;
}

/** The fields of `status.bootstrap` for a PVC whose restore is complete. */
export function restoreResultOf(latch: Latch): Pick<BootstrapStatus, 'restoredSnapshot' | 'reached'> {
  const reached = parseReachedNote(latch);
  return { restoredSnapshot: latch.restored ?? '', ...(reached === undefined ? {} : { reached }) };
}

/**
 * Adds a warning if `revisionJump` is below the default. Nobody knows which revisions the clients of the saved cluster
 * have seen, and a watch from beyond the recovery target waits silently.
 */
export function withRevisionJumpWarning(reached: RestoredPoint, restore: Restore | undefined): RestoredPoint {
  const { revisionJump = defaultRevisionJump } = restore !== undefined && isPointInTimeRestore(restore) ? restore : {};
  if (revisionJump >= defaultRevisionJump) return reached;
  const text = `With \`revisionJump\` ${String(revisionJump)}, clients that watched the saved cluster can miss changes. Restart them.`;
  return { ...reached, warning: `${reached.warning ?? ''} ${text}`.trim() };
}
