// The controller of EtcdSnapshotSchedules. It creates the snapshot that is due, and deletes old ones.
import type { EtcdSnapshot } from '../../crd/etcdsnapshot.ts';
import type { EtcdSnapshotSchedule } from '../../crd/etcdsnapshotschedule.ts';
import { etcdSnapshots, etcdSnapshotSchedules } from '../../crd/kinds.ts';
import { labels } from '../../crd/labels.ts';
import { KubeError } from '../../errors.ts';
import type { Told } from '../../kube/events.ts';
import type { Kube } from '../../kube/kube.ts';
import { mergePatch } from '../../values/merge-patch.ts';
import type { Controller, ControllerOptions } from '../loop.ts';
import { startController, type SmallController } from '../passes.ts';
import type { Writer } from '../status.ts';
import { observeSchedule } from './observe.ts';
import type { ObservedSchedule } from './observed.ts';
import { planSchedule, type SchedulePlan, type ScheduleStep } from './plan.ts';
import { reportSchedule } from './report.ts';
import { snapshotOf } from './snapshot-of.ts';

export const scheduleController: SmallController<'schedule', ObservedSchedule, SchedulePlan> = {
  subject: 'schedule',
  kind: etcdSnapshotSchedules,
  related: [{ kind: etcdSnapshots, nameLabel: labels.schedule }],
  observe: observeSchedule,
  plan: planSchedule,
  report: reportSchedule,
  event: (_, status) => scheduleEvent(status),
  act: actOnSchedule,
  // A run counts only when its snapshot exists. Two operators cannot do the same twice: the name of a snapshot is unique for its run, and a
  // deletion names the UID.
  actsFirst: true,
  afterRefusal: (_, plan, refusal) => ({ plan: { ...plan, refusal }, fails: true }),
  nextPassMs: nextSchedulePassMs,
};

export const startSchedules = (options: ControllerOptions): Controller =>
  startController(options, scheduleController, { kube: options.kube, now: () => Date.now() });

function scheduleEvent(status: EtcdSnapshotSchedule['status']): Told | undefined {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  if (ready === undefined) return undefined;
  return { type: ready.status === 'True' ? 'Normal' : 'Warning', reason: ready.reason, message: ready.message };
}

async function actOnSchedule(
  { kube, mayWrite }: Writer,
  schedule: EtcdSnapshotSchedule,
  { step }: SchedulePlan,
): Promise<void> {
  if (step === undefined) return;
  mayWrite(schedule.metadata?.namespace ?? '');
  await executeScheduleStep(kube, schedule, step);
}

async function executeScheduleStep(kube: Kube, schedule: EtcdSnapshotSchedule, step: ScheduleStep): Promise<void> {
  if (step.kind === 'create') return createOnce(kube, snapshotOf(schedule, step.due));
  const { namespace = '', name = '', uid = '', resourceVersion = '' } = step.snapshot.metadata ?? {};
  if (step.kind === 'correct') {
    const spec = mergePatch(step.snapshot.spec, snapshotOf(schedule, 0).spec);
    await kube.patch(etcdSnapshots, { namespace, name }, { metadata: { uid, resourceVersion }, spec });
    return;
  }
  await kube.delete(etcdSnapshots, { namespace, name }, uid);
}

/** The name says when the snapshot was due. So no run happens twice, also after an operator that stopped right after this write. */
async function createOnce(kube: Kube, snapshot: EtcdSnapshot): Promise<void> {
  try {
    await kube.create(etcdSnapshots, snapshot);
  } catch (error) {
    if (!(error instanceof KubeError && error.code === 'AlreadyExists')) throw error;
  }
}

/** The controller does not watch the cluster, so passes follow by time. */
const idleMs = 30_000;

/** After a step, the next one can be due at once. */
function nextSchedulePassMs({ now }: ObservedSchedule, { next, step }: SchedulePlan): number {
  if (step !== undefined) return 0;
  return next === undefined || next <= now ? idleMs : Math.min(idleMs, next - now);
}
