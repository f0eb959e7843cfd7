// The plan for a snapshot: taking it, deleting its data, or clearing up. Pure.
import { reasons } from '../../crd/reasons.ts';
import { remove, waiting } from './rules/attempt.ts';
import { deletion } from './rules/deletion.ts';
import type { ObservedSnapshot } from './observed.ts';
import type { SnapshotPlan } from './progress.ts';
import { hasFinalizer, isBeingDeleted, isOver } from './assess/state.ts';
import { withKeptSettings } from './rules/settings.ts';
import { taking } from './rules/taking.ts';

export function planSnapshot(o: ObservedSnapshot): SnapshotPlan {
  if (o.isNamespaceEnding === true) return waiting('NamespaceDeleting', reasons.NamespaceDeleting.meaning);
  if (!isOver(o.snapshot)) return withKeptSettings(o, isBeingDeleted(o.snapshot) ? deletion(o) : taking(o));
  const present = o.snapshot.spec.deletionPolicy === 'Delete';
  const needsFinalizer = !isBeingDeleted(o.snapshot) && present !== hasFinalizer(o.snapshot);
  return { steps: [...remove(o.agents), ...(needsFinalizer ? [{ kind: 'SetFinalizer', present } as const] : [])] };
}
