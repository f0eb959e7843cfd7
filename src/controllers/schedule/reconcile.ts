// One pass over one schedule: observe → plan → act → report. The act comes first, so that the status has its result. Two operators cannot do
// the same twice: the name of a snapshot is unique for its run, and a deletion names the UID.
import type { EtcdSnapshotSchedule, EtcdSnapshotScheduleStatus } from '../../crd/etcdsnapshotschedule.ts';
import { etcdSnapshotSchedules } from '../../crd/kinds.ts';
import { disposition, KubeError } from '../../errors.ts';
import { same } from '../../values/same.ts';
import type { PassPorts } from '../passes.ts';
import { writeStatus } from '../status.ts';
import { act } from './act.ts';
import { observeSchedule, type Sources } from './observe.ts';
import type { ObservedSchedule } from './observed.ts';
import { planSchedule, type SchedulePlan } from './plan.ts';
import { reportSchedule } from './report.ts';

export type Ports = PassPorts<Sources, EtcdSnapshotSchedule>;

/** `key` is `namespace/name`. A throw makes the queue back off. */
export async function reconcile(ports: Ports, key: string): Promise<void> {
  const [namespace = '', name = ''] = key.split('/');
  const o = await observeSchedule(ports.sources, { namespace, name });
  if (o === undefined) return;
  const decided = planSchedule(o);
  try {
    const refusal = await tryToAct(ports, o, decided);
    await report(ports, o, decided, refusal);
    if (refusal !== undefined) throw refusal;
  } catch (error) {
    if (disposition(error) !== 'observeAgain') throw error;
    return ports.later(key, againMs);
  }
  ports.later(key, nextLook(o, decided));
}

/** Returns a refusal that does not end by itself: the status shows it. */
async function tryToAct(
  ports: Ports,
  { schedule }: ObservedSchedule,
  { step }: SchedulePlan,
): Promise<KubeError | undefined> {
  if (step === undefined) return undefined;
  try {
    await act(ports, schedule, step);
    return undefined;
  } catch (error) {
    if (error instanceof KubeError && disposition(error) === 'retrySlowly') return error;
    throw error;
  }
}

async function report(
  ports: Ports,
  o: ObservedSchedule,
  decided: SchedulePlan,
  refusal: KubeError | undefined,
): Promise<void> {
  const { schedule } = o;
  const status = reportSchedule(o, decided, refusal);
  if (same(status, schedule.status)) return;
  await writeStatus(ports, etcdSnapshotSchedules, schedule, status);
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  if (ready === undefined || headline(status) === headline(schedule.status)) return;
  const { reason, message } = ready;
  ports.onNews(schedule, { type: ready.status === 'True' ? 'Normal' : 'Warning', reason, message });
}

const headline = (status: EtcdSnapshotScheduleStatus | undefined): string =>
  (status?.conditions ?? []).map((c) => `${c.type} ${c.status} ${c.reason}`).join();

const againMs = 200;

/** The schedule does not watch its cluster, so it looks again by time. */
const idleMs = 30_000;

/** After a step, the operator looks at once for the next one. */
function nextLook({ now }: ObservedSchedule, { next, step }: SchedulePlan): number {
  if (step !== undefined) return 0;
  return next === undefined || next <= now ? idleMs : Math.min(idleMs, next - now);
}
