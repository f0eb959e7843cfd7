// Tracks which schedules are idle. Until its next run, such a schedule needs no request: watches report a change of its cluster or of a snapshot.
import type { EtcdCluster } from '../../crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../crd/schema/etcdsnapshot.ts';
import { labels } from '../../crd/labels.ts';
import { isStandby } from '../../crd/schema/phases.ts';
import type { Change } from '../../kube/watcher.ts';
import { keyOf } from '../runtime/loop.ts';
import type { ObservedSchedule } from './observed.ts';
import type { SchedulePlan } from './plan.ts';

/** Milliseconds since the epoch. */
interface Rest {
  readonly from: number;
  readonly until: number;
}

/** Which schedules can skip reconciles, and which ones a watch event wakes. All keys are `namespace/name`. */
export class Rests {
  /** `running`: a reconcile has begun, and nothing has changed since. */
  readonly #rests = new Map<string, Rest | 'running'>();
  /** By schedule: its cluster. */
  readonly #clusterOf = new Map<string, string>();
  /** By cluster: all that a schedule depends on. */
  readonly #fields = new Map<string, string>();

  /** How much longer the schedule is idle. Undefined: a reconcile is due. */
  leftMs(key: string, now: number): number | undefined {
    const rest = this.#rests.get(key);
    return typeof rest === 'object' && rest.from <= now && now < rest.until ? rest.until - now : undefined;
  }

  /** Call this before the reads of a reconcile. Without watches, no idle period follows. */
  begin(key: string, isWatching: boolean): void {
    if (isWatching) this.#rests.set(key, 'running');
    else this.end(key);
  }

  /** Makes the schedule idle until its next run, if it has nothing to do. With something to delete, it waits for a restore or for another deletion. */
  after({ now, schedule, restoring }: ObservedSchedule, { step, refusal, next = Infinity }: SchedulePlan): void {
    const key = keyOf(schedule);
    const isIdle = step === undefined && refusal === undefined && restoring === undefined;
    if (isIdle && this.#rests.get(key) === 'running') this.#rests.set(key, { from: now, until: next });
  }

  end(key: string): void {
    this.#rests.delete(key);
  }

  endAll(): void {
    this.#rests.clear();
  }

  // Each of these returns the schedules that need a reconcile.

  bySchedule(schedule: ObservedSchedule['schedule'], change: Change): readonly string[] {
    const key = keyOf(schedule);
    if (change === 'DELETED') this.#clusterOf.delete(key);
    else this.#clusterOf.set(key, `${schedule.metadata?.namespace ?? ''}/${schedule.spec.clusterName}`);
    return [key];
  }

  byCluster(cluster: EtcdCluster, change: Change): readonly string[] {
    const [key, fields] = [keyOf(cluster), fieldsOf(cluster)];
    if (change === 'DELETED') this.#fields.delete(key);
    else if (this.#fields.get(key) === fields) return [];
    else this.#fields.set(key, fields);
    return this.#schedulesOf(key);
  }

  /** The schedules that a snapshot affects. Only a watch that begins reports a finished snapshot as added. Those of others count when they are finished. */
  bySnapshot({ metadata, spec, status }: EtcdSnapshot, change: Change): readonly string[] {
    const { namespace = '', labels: its = {} } = metadata ?? {};
    const own = (its[labels.schedule] ?? '') === '' ? [] : [`${namespace}/${its[labels.schedule] ?? ''}`];
    if (status?.result === undefined) return own;
    return change === 'ADDED' ? [] : [...own, ...this.#schedulesOf(`${namespace}/${spec.clusterName}`)];
  }

  #schedulesOf(cluster: string): readonly string[] {
    return [...this.#clusterOf].flatMap(([key, its]) => (its === cluster ? [key] : []));
  }
}

function fieldsOf(cluster: EtcdCluster): string {
  const { uid, generation, deletionTimestamp } = cluster.metadata ?? {};
  const { clusterID, bootstrap, backup: { oldestBase, interruptions } = {} } = cluster.status ?? {};
  const ofData = [clusterID, bootstrap?.startTime, isStandby(cluster), oldestBase, interruptions];
  return JSON.stringify([uid, generation, deletionTimestamp, ofData]);
}
