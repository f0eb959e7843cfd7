// The result of a point-in-time restore, or of the restore of a plain file. The Pod reports it once, so the PVC keeps it until the status has it. Pure.
import type { Reached } from '../../../../agent/protocol/replay-task.ts';
import type { BootstrapStatus } from '../../../../crd/schema/etcdcluster.ts';
import { isMoment, usualJump } from '../../../../crd/helpers/recovery.ts';
import type { ReachedStatus, Restore } from '../../../../crd/schema/restore.ts';
import { jsonIn } from '../../../../values/json.ts';
import type { Latch } from '../latch.ts';

/** Parses and validates the note `reached` of a latch: people can write anything into an annotation. */
export function reachedIn({ reached }: Latch): ReachedStatus | undefined {
  const found = Object(jsonIn(reached));
  const { revision, readTime } = found;
  return typeof revision === 'string' && typeof readTime === 'string' ? found : undefined;
}

/** The fields of `status.bootstrap` for a PVC whose restore is complete. */
export function restoredIn(latch: Latch): Pick<BootstrapStatus, 'restoredSnapshot' | 'reached'> {
  const reached = reachedIn(latch);
  return { restoredSnapshot: latch.restored ?? '', ...(reached === undefined ? {} : { reached }) };
}

/**
 * Adds a warning if `revisionJump` is below the default. Nobody knows which revisions the clients of the saved cluster have seen, and a watch from beyond
 * the recovery target waits silently.
 */
export function warnedOfJump(reached: Reached, restore: Restore | undefined): Reached {
  const { revisionJump = usualJump } = restore !== undefined && isMoment(restore) ? restore : {};
  if (revisionJump >= usualJump) return reached;
  const words = `With \`revisionJump\` ${String(revisionJump)}, clients that watched the saved cluster can miss changes. Restart them.`;
  return { ...reached, warning: `${reached.warning ?? ''} ${words}`.trim() };
}
