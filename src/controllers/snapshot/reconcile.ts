// One pass over one snapshot: observe → plan → report → act. The operator writes the status first, under the resourceVersion that it has read.
// So two operators never do the same twice.
import type { EtcdSnapshot, EtcdSnapshotStatus } from '../../crd/etcdsnapshot.ts';
import { etcdSnapshots } from '../../crd/kinds.ts';
import { disposition, KubeError } from '../../errors.ts';
import { same } from '../../values/same.ts';
import type { PassPorts } from '../passes.ts';
import { writeStatus } from '../status.ts';
import { actOnSnapshot } from './act.ts';
import { observeSnapshot, type SnapshotSources } from './observe.ts';
import type { ObservedSnapshot } from './observed.ts';
import { planSnapshot } from './plan.ts';
import type { SnapshotPlan } from './progress.ts';
import { reportSnapshot } from './report.ts';
import { notCreated } from './rules/attempt.ts';

export type Ports = PassPorts<SnapshotSources, EtcdSnapshot>;

const againMs = 200;

/** `key` is `namespace/name`. A throw makes the queue back off. */
export async function reconcile(ports: Ports, key: string): Promise<void> {
  const [namespace = '', name = ''] = key.split('/');
  const o = await observeSnapshot(ports.sources, { namespace, name });
  if (o === undefined) return;
  try {
    const { againMs: ms } = await carryOut(ports, o, planSnapshot(o));
    if (ms !== undefined) ports.later(key, ms);
  } catch (error) {
    if (disposition(error) !== 'observeAgain') throw error;
    ports.later(key, againMs);
  }
}

/** Resolves to the plan that holds now: Kubernetes refuses a Pod for a quota or a policy, for example. Then this attempt has failed. */
async function carryOut(ports: Ports, o: ObservedSnapshot, decided: SnapshotPlan): Promise<SnapshotPlan> {
  const snapshot = await report(ports, o, decided);
  try {
    await actOnSnapshot(ports, snapshot, decided.steps);
    return decided;
  } catch (error) {
    const isStart = decided.steps.some(({ kind }) => kind === 'CreateAgent');
    if (!isStart || !(error instanceof KubeError) || disposition(error) !== 'retrySlowly') throw error;
    const seen = { ...o, snapshot };
    const failed = notCreated(seen, error.message);
    await report(ports, seen, failed);
    return failed;
  }
}

async function report(ports: Ports, o: ObservedSnapshot, decided: SnapshotPlan): Promise<EtcdSnapshot> {
  const { snapshot } = o;
  const status = reportSnapshot(o, decided);
  if (same(status, snapshot.status)) return snapshot;
  const written = await writeStatus(ports, etcdSnapshots, snapshot, status);
  if (decided.progress !== undefined && headline(status) !== headline(snapshot.status)) {
    const { kind, reason, message } = decided.progress;
    const isTrouble = kind === 'stalled' || kind === 'failed';
    ports.onNews(snapshot, { type: isTrouble ? 'Warning' : 'Normal', reason, message });
  }
  return written;
}

const headline = (status: EtcdSnapshotStatus | undefined): string =>
  (status?.conditions ?? []).map((c) => `${c.type} ${c.status} ${c.reason}`).join();
