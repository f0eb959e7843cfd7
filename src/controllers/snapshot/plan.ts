// The plan for a snapshot: taking it, finding it again, deleting its data, or clearing up. Pure.
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { isNotedAsSought, missingNote } from '../../crd/helpers/origin.ts';
import { reasons } from '../../crd/reasons.ts';
import { idleMs, remove, waiting } from './rules/attempt.ts';
import { dataNews } from './rules/data-missing.ts';
import { deletion } from './rules/deletion.ts';
import { finding } from './rules/finding.ts';
import type { ObservedSnapshot } from './observed.ts';
import type { SnapshotPlan } from './progress.ts';
import { hasFinalizer, isBeingDeleted, isEdited, isOver, placeOf } from './assess/state.ts';
import { withKeptSettings } from './rules/settings.ts';
import { taking } from './rules/taking.ts';

export function planSnapshot(o: ObservedSnapshot): SnapshotPlan {
  if (o.isNamespaceEnding === true) return waiting('NamespaceDeleting', reasons.NamespaceDeleting.meaning);
  return withNote(o, withKeptSettings(o, isOver(o.snapshot) ? afterwards(o) : inTurn(o, work(o))));
}

function work(o: ObservedSnapshot): SnapshotPlan {
  if (isBeingDeleted(o.snapshot)) return deletion(o);
  return o.isSought === true ? finding(o) : taking(o);
}

/** Defers a new agent while the namespace has enough. Thousands of EtcdSnapshots are deleted or come back at once, and must not fill the nodes. */
function inTurn({ isCrowded }: ObservedSnapshot, plan: SnapshotPlan): SnapshotPlan {
  const { progress, steps } = plan;
  if (isCrowded !== true || progress === undefined || !steps.some(({ kind }) => kind === 'CreateAgent')) return plan;
  return waiting(progress.reason, `${progress.message} It begins when other agents in this namespace have ended.`);
}

function afterwards({ snapshot, agents }: ObservedSnapshot): SnapshotPlan {
  const present = snapshot.spec.deletionPolicy === 'Delete';
  const needsFinalizer = !isBeingDeleted(snapshot) && present !== hasFinalizer(snapshot);
  const steps = [...remove(agents), ...(needsFinalizer ? [{ kind: 'SetFinalizer', present } as const] : [])];
  const data = dataNews(snapshot);
  return data === undefined ? { steps } : { steps, data };
}

/** Adds the step that copies the status into the origin annotation. But one that came back is the only trace of the data, until that is found. */
function withNote({ snapshot, isSought }: ObservedSnapshot, plan: SnapshotPlan): SnapshotPlan {
  const { stored, incomplete } = plan.progress ?? {};
  const isKept = isBeingDeleted(snapshot) || ((isSought ?? isNotedAsSought(snapshot)) && stored === undefined);
  const note = isKept ? undefined : missingNote(snapshot, stored?.location ?? incomplete ?? placeOf(snapshot));
  return note === undefined ? plan : { ...plan, steps: [...plan.steps, { kind: 'NoteOrigin', note }] };
}

/** Whether a reconcile would change nothing but the kept settings. A Pod that is left triggers its own reconcile. */
export const rests = (snapshot: EtcdSnapshot): boolean =>
  isOver(snapshot) &&
  !isEdited(snapshot) &&
  dataNews(snapshot) === undefined &&
  planSnapshot({ now: 0, snapshot, agents: [], members: [] }).steps.length === 0;

/** Stretches the requeue delay: all snapshots that only wait have 50 reconciles a second together, so a new one does not wait behind them. */
export const paced = (ms: number, open: number): number => (ms < idleMs ? ms : Math.max(ms, open * 20));
