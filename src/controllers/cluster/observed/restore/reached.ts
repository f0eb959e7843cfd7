// What a restore of a moment or of a plain file has brought. The Pod says it once, so the PVC keeps it until the status has it. Pure.
import type { Reached } from '../../../../agent/protocol/replay-task.ts';
import type { BootstrapStatus } from '../../../../crd/schema/etcdcluster.ts';
import { isMoment, usualJump } from '../../../../crd/helpers/recovery.ts';
import type { ReachedStatus, Restore } from '../../../../crd/schema/restore.ts';
import { jsonIn } from '../../../../values/json.ts';
import type { Latch } from '../latch.ts';

/** People can write anything into an annotation. */
export function reachedIn({ reached }: Latch): ReachedStatus | undefined {
  const found = Object(jsonIn(reached));
  const { revision, readTime } = found;
  return typeof revision === 'string' && typeof readTime === 'string' ? found : undefined;
}

/** For the status, when the PVC has its data. */
export function restoredIn(latch: Latch): Pick<BootstrapStatus, 'restoredSnapshot' | 'reached'> {
  const reached = reachedIn(latch);
  return { restoredSnapshot: latch.restored ?? '', ...(reached === undefined ? {} : { reached }) };
}

/** Nobody knows which revisions the clients of the saved cluster have seen. A watch behind the moment waits without a word. */
export function warnedOfJump(reached: Reached, restore: Restore | undefined): Reached {
  const { revisionJump = usualJump } = restore !== undefined && isMoment(restore) ? restore : {};
  if (revisionJump >= usualJump) return reached;
  const words = `With \`revisionJump\` ${String(revisionJump)}, clients that watched the saved cluster can miss changes. Restart them.`;
  return { ...reached, warning: `${reached.warning ?? ''} ${words}`.trim() };
}
