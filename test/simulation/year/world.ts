// The state of a simulated year: true time, three clocks, the objects in Kubernetes, and the store.
import type { expiredHours } from '../../../src/agent/history/record/retention.ts';
import type { SnapshotManifest } from '../../../src/agent/protocol/task.ts';
import type { ObservedSchedule } from '../../../src/controllers/schedule/observed.ts';
import type { SchedulePlan } from '../../../src/controllers/schedule/plan.ts';
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import type { EtcdSnapshot } from '../../../src/crd/schema/etcdsnapshot.ts';
import type { EtcdSnapshotSchedule } from '../../../src/crd/schema/etcdsnapshotschedule.ts';
import { readClock } from '../../../src/kube/operator-clock.ts';
import { rfc3339, type ClockReading } from '../../../src/values/time.ts';
import { at, clusterID, clusterWithStore, scheduleSpec } from '../../support/loop/schedules.ts';
import { begin, endOf, schedules, startOf, type Fault, type Story } from './story.ts';

/** Replaces parts of the real code. */
export interface Mutation {
  readonly observedSchedule?: (o: ObservedSchedule) => ObservedSchedule;
  readonly schedulePlan?: (plan: SchedulePlan) => SchedulePlan;
  readonly expiredHours?: typeof expiredHours;
  readonly certificateClock?: (clock: ClockReading) => ClockReading;
}

/** When something was really done, and how wrong the clock was that dated it. */
export interface Truth {
  readonly trueTime: number;
  readonly errorMs: number;
}

export interface StoredSnapshot extends Truth {
  readonly manifest: SnapshotManifest;
  readonly isScheduled: boolean;
}

export const program = { image: 'example.com/etcd-operator:1', command: ['agent'], pullSecrets: [] };

export class World {
  readonly story: Story;
  readonly mutation: Mutation;
  trueTime = begin;
  cluster: EtcdCluster;
  schedule: EtcdSnapshotSchedule;
  readonly snapshots = new Map<string, EtcdSnapshot>();
  /** By the name of the manifest. */
  readonly store = new Map<string, StoredSnapshot>();
  /** Also those that are deleted, the oldest first. */
  readonly taken: StoredSnapshot[] = [];
  #uids = 0;

  constructor(story: Story, mutation: Mutation) {
    this.story = story;
    this.mutation = mutation;
    const { spec } = clusterWithStore();
    const history = story.keepDays && { history: { interval: '2s', keep: `${String(story.keepDays)}d` } };
    this.cluster = {
      metadata: { ...at, name: 'shop', ...this.#identity() },
      spec: { ...spec, backup: { ...spec.backup, ...history } },
      status: { observedGeneration: 1, clusterID },
    };
    this.schedule = {
      metadata: { ...at, ...this.#identity() },
      spec: scheduleSpec({ schedule: schedules[story.runs].schedule, retention: story.retention }),
    };
  }

  /** Clients write once a second. */
  get revision(): bigint {
    return BigInt(Math.floor((this.trueTime - begin) / 1000) + 1);
  }

  get #faults(): readonly Fault[] {
    return this.story.faults.filter((fault) => startOf(fault) <= this.trueTime && this.trueTime < endOf(fault));
  }

  has(kind: Fault['kind']): boolean {
    return this.#faults.some((fault) => fault.kind === kind);
  }

  /** How far a clock is ahead of true time. Of overlapping faults, the later one counts. */
  errorOf(clock: 'operator' | 'API server' | 'agents'): number {
    const fault = this.#faults.findLast((each) => each.kind === 'clock' && ['all', clock].includes(each.of));
    return fault?.kind === 'clock' ? fault.errorMs : 0;
  }

  /** What the operator reads. */
  get clock(): ClockReading {
    const error = this.errorOf('API server');
    return readClock({ now: () => this.trueTime + error, skewMs: () => this.errorOf('operator') - error });
  }

  get agentTime(): number {
    return this.trueTime + this.errorOf('agents');
  }

  /** As the API server: nothing happens if the name exists. */
  create(snapshot: EtcdSnapshot): void {
    const name = snapshot.metadata?.name ?? '';
    if (this.snapshots.has(name)) return;
    this.snapshots.set(name, { ...snapshot, metadata: { ...snapshot.metadata, ...this.#identity() } });
  }

  /** Changes the metadata. An object that is being deleted goes with its last finalizer. */
  patch({ metadata: { name = '' } = {} }: EtcdSnapshot, change: NonNullable<EtcdSnapshot['metadata']>): void {
    const before = this.snapshots.get(name);
    if (before === undefined) return;
    const annotations = { ...before.metadata?.annotations, ...change.annotations };
    const metadata = { ...before.metadata, ...change, annotations };
    const { deletionTimestamp, finalizers = [] } = metadata;
    if (deletionTimestamp !== undefined && finalizers.length === 0) this.snapshots.delete(name);
    else this.snapshots.set(name, { ...before, metadata });
  }

  removeAnnotation(snapshot: EtcdSnapshot, key: string): void {
    const { [key]: _, ...annotations } = snapshot.metadata?.annotations ?? {};
    this.snapshots.set(snapshot.metadata?.name ?? '', { ...snapshot, metadata: { ...snapshot.metadata, annotations } });
  }

  delete(snapshot: EtcdSnapshot): void {
    this.patch(snapshot, { deletionTimestamp: rfc3339(this.clock.now) });
  }

  #identity() {
    this.#uids += 1;
    return { uid: this.#uids.toString(16).padStart(8, '0'), generation: 1, creationTimestamp: rfc3339(this.clock.now) };
  }
}
