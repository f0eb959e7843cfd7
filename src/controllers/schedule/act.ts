// The writes besides the status: creates the snapshot that is due, and deletes old ones.
import type { EtcdSnapshot } from '../../crd/etcdsnapshot.ts';
import type { EtcdSnapshotSchedule } from '../../crd/etcdsnapshotschedule.ts';
import { etcdSnapshots } from '../../crd/kinds.ts';
import { KubeError } from '../../errors.ts';
import { mergePatch } from '../../values/merge-patch.ts';
import type { Writer } from '../status.ts';
import type { ScheduleStep } from './plan.ts';
import { snapshotOf } from './snapshot-of.ts';

export async function act(
  { kube, mayWrite }: Writer,
  schedule: EtcdSnapshotSchedule,
  step: ScheduleStep,
): Promise<void> {
  mayWrite(schedule.metadata?.namespace ?? '');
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
async function createOnce(kube: Writer['kube'], snapshot: EtcdSnapshot): Promise<void> {
  try {
    await kube.create(etcdSnapshots, snapshot);
  } catch (error) {
    if (!(error instanceof KubeError && error.code === 'AlreadyExists')) throw error;
  }
}
