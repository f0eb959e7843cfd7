// EtcdSnapshotSchedules in tests: their controller, and a snapshot controller that does what a test says.
import { runReconcile } from '../../../src/controllers/runtime/generic-controller.ts';
import type { EtcdSnapshot, EtcdSnapshotStatus } from '../../../src/crd/schema/etcdsnapshot.ts';
import type { EtcdSnapshotSchedule, EtcdSnapshotScheduleSpec } from '../../../src/crd/schema/etcdsnapshotschedule.ts';
import { etcdClusters, etcdSnapshots, etcdSnapshotSchedules } from '../../../src/crd/kinds.ts';
import { scheduleController } from '../../../src/controllers/schedule/controller.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { loopSpec } from '../../unit/controllers/cluster/desired/example.ts';
import { FakeKube, type OtherClient } from '../fakes/kube.ts';
import type { WriteInterceptor } from './loop.ts';
import { ControllerHarness } from './controller-harness.ts';

/** Namespace and name of the EtcdSnapshotSchedule under test. */
export const at = { namespace: 'prod', name: 'nightly' };
/** The etcd cluster ID in the status of the test cluster and of its snapshots. */
export const clusterID = 'cafe';

/** Builds an EtcdSnapshotSchedule spec, by default for 02:00 each night. */
export const scheduleSpec = (changes: Partial<EtcdSnapshotScheduleSpec> = {}): EtcdSnapshotScheduleSpec => ({
  clusterName: 'shop',
  schedule: '0 2 * * *',
  suspend: false,
  immediate: false,
  startingDeadline: '10m',
  failedHistoryLimit: 3,
  template: {
    spec: { compression: 'Zstd', verify: 'Checksum', timeout: '1h', ignoreAlarms: false, deletionPolicy: 'Delete' },
  },
  ...changes,
});

/** A cluster whose snapshots go to a bucket. */
export const clusterWithStore = (size = 3) => ({
  spec: loopSpec({ size, backup: { destination: { type: 'S3', s3: { bucket: 'saved', pathStyle: false } } } }),
});

/** The status of an EtcdSnapshot that has succeeded. */
export const succeededStatus: EtcdSnapshotStatus = {
  observedGeneration: 1,
  result: 'Succeeded',
  clusterID,
  verified: 'Checksum',
};
/** The status of an EtcdSnapshot that has failed because the store is down. */
export const failedStatus: EtcdSnapshotStatus = {
  observedGeneration: 1,
  result: 'Failed',
  message: 'The store is down.',
};

/** A fake API server and clock for tests of an EtcdSnapshotSchedule. The test decides how each snapshot ends. */
export class ScheduleTestEnv {
  now = Date.parse('2026-01-01T12:00:00Z');
  /** How far the operator's own clock is ahead of `now`. */
  operatorSkewMs = 0;
  readonly kube = new FakeKube({ now: () => new Date(this.now) });
  readonly others: OtherClient = this.kube.asOther();

  async create(changes: Partial<EtcdSnapshotScheduleSpec> = {}): Promise<void> {
    const cluster = { namespace: at.namespace, name: 'shop' };
    await this.others.create(etcdClusters, { metadata: cluster, ...clusterWithStore() });
    const born = { metadata: {}, status: { observedGeneration: 1, clusterID } };
    await this.others.patch(etcdClusters, cluster, born, 'status');
    await this.others.create(etcdSnapshotSchedules, { metadata: { ...at }, spec: scheduleSpec(changes) });
  }

  async edit(spec: Partial<EtcdSnapshotScheduleSpec>): Promise<void> {
    await this.others.patch(etcdSnapshotSchedules, at, { metadata: {}, spec });
  }

  schedule(): Promise<EtcdSnapshotSchedule> {
    return this.others.get(etcdSnapshotSchedules, at);
  }

  async snapshots(): Promise<readonly EtcdSnapshot[]> {
    return (await this.others.list(etcdSnapshots, { namespace: at.namespace })).items;
  }

  async names(): Promise<readonly string[]> {
    return (await this.snapshots()).map(({ metadata }) => metadata?.name ?? '').sort();
  }

  /** Every snapshot that is not over ends like this. */
  async finishSnapshots(status: EtcdSnapshotStatus = succeededStatus): Promise<void> {
    for (const { metadata, status: before } of await this.snapshots()) {
      if (before?.result !== undefined) continue;
      const startTime = metadata?.creationTimestamp ?? rfc3339(this.now);
      const patch = { metadata: {}, status: { ...status, startTime } };
      await this.others.patch(etcdSnapshots, { ...at, name: metadata?.name ?? '' }, patch, 'status');
    }
  }

  /** Advances the clock and reconciles the schedule. Snapshots end with `status`. */
  async advanceUntil(
    schedules: ScheduleControllerHarness,
    until: string,
    status: EtcdSnapshotStatus | undefined = succeededStatus,
  ): Promise<void> {
    const end = Date.parse(until);
    while (this.now < end) {
      await schedules.pass();
      if (status !== undefined) await this.finishSnapshots(status);
      this.now = Math.min(end, this.now + Math.max(1_000, await this.#pauseAfter(schedules)));
    }
    await schedules.pass();
  }

  /**
   * Without work, the controller polls every 30 s. Nothing changes until the next run, so most of these polls are left
   * out.
   */
  async #pauseAfter({ nextMs = 300_000 }: ScheduleControllerHarness): Promise<number> {
    if (nextMs !== 30_000) return nextMs;
    const { status } = await this.schedule();
    const next = Date.parse(status?.nextScheduleTime ?? '') - this.now;
    return next > 0 ? Math.min(next, 300_000) : nextMs;
  }
}

/** Runs the EtcdSnapshotSchedule controller on demand. */
export class ScheduleControllerHarness extends ControllerHarness {
  constructor(
    env: Pick<ScheduleTestEnv, 'kube' | 'now'> & { readonly operatorSkewMs?: number },
    around?: WriteInterceptor,
  ) {
    const sources = { kube: env.kube, now: () => env.now, skewMs: () => env.operatorSkewMs ?? 0 };
    super(env, (ports, key) => runReconcile(scheduleController, { ...ports, sources }, key), around);
  }

  pass(): Promise<void> {
    return this.reconcileKey(`${at.namespace}/${at.name}`);
  }
}
