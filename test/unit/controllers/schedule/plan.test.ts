// What a schedule does at an observation: which run is due, and which snapshots are deleted.
import { describe, expect, test } from '@jest/globals';
import type { EtcdSnapshot, EtcdSnapshotStatus } from '../../../../src/crd/schema/etcdsnapshot.ts';
import type {
  EtcdSnapshotScheduleSpec,
  EtcdSnapshotScheduleStatus,
} from '../../../../src/crd/schema/etcdsnapshotschedule.ts';
import { labels } from '../../../../src/crd/labels.ts';
import { messages } from '../../../../src/crd/schema/messages.ts';
import type { ObservedSchedule } from '../../../../src/controllers/schedule/observed.ts';
import { planSchedule } from '../../../../src/controllers/schedule/plan.ts';
import { buildScheduledSnapshot } from '../../../../src/controllers/schedule/snapshot-of.ts';
import {
  at,
  clusterID,
  clusterWithStore,
  succeededStatus,
  failedStatus,
  scheduleSpec,
} from '../../../support/loop/schedules.ts';

interface Case {
  readonly spec?: Partial<EtcdSnapshotScheduleSpec>;
  readonly status?: Partial<EtcdSnapshotScheduleStatus>;
  readonly snapshots?: readonly EtcdSnapshot[];
  readonly size?: 0 | 3;
  readonly lacksCluster?: true;
  /** When the members of the cluster first started. */
  readonly began?: string;
  readonly deletingSince?: string;
}

const deletedAt = (time: string): EtcdSnapshot => ({
  ...taken('01', succeededStatus),
  metadata: { deletionTimestamp: `2026-01-${time}Z` },
});

/** The schedule is from noon on January 1. */
const look = (
  now: string,
  { spec, status, snapshots = [], size = 3, lacksCluster, began, deletingSince }: Case = {},
): ObservedSchedule => ({
  now: Date.parse(`2026-01-${now}Z`),
  schedule: {
    metadata: { ...at, creationTimestamp: '2026-01-01T12:00:00Z' },
    spec: scheduleSpec(spec),
    ...(status === undefined ? {} : { status: { observedGeneration: 1, ...status } }),
  },
  snapshots,
  others: [],
  ...(deletingSince === undefined ? {} : { deleting: [deletedAt(deletingSince)] }),
  ...(lacksCluster === true
    ? {}
    : { cluster: { ...clusterWithStore(size), status: { observedGeneration: 1, clusterID, ...startOf(began) } } }),
});

const startOf = (day?: string) =>
  day === undefined
    ? {}
    : {
        bootstrap: {
          members: [],
          size: 3,
          version: '3.6.16',
          storage: { medium: 'Disk', size: '1Gi' },
          token: 't',
          startTime: `2026-01-${day}Z`,
        },
      };

const taken = (day: string, status?: EtcdSnapshotStatus, more: Record<string, string> = {}): EtcdSnapshot => {
  const time = `2026-01-${day}T02:00:00Z`;
  const { metadata, spec } = buildScheduledSnapshot(look('01T12:00:00').schedule, Date.parse(time));
  return {
    metadata: { ...metadata, creationTimestamp: time, labels: { ...metadata?.labels, ...more } },
    spec,
    ...(status === undefined ? {} : { status: { ...status, startTime: time } }),
  };
};

function step(o: ObservedSchedule): string {
  const { step, reason } = planSchedule(o);
  if (step === undefined) return reason;
  return step.kind === 'create'
    ? `create ${new Date(step.due).toISOString().slice(8, 16)}`
    : `delete ${step.snapshot.metadata?.name ?? ''}`;
}

const last = (day: string): Case => ({ status: { lastScheduleTime: `2026-01-${day}T02:00:00Z` } });

describe('a run', () => {
  test.each<[string, string, Case, string]>([
    ['is not due before the first time after the creation', '01T12:10:00', {}, 'Scheduled'],
    ['is due at its time', '02T02:00:00', {}, 'create 02T02:00'],
    ['is due a second before its deadline', '02T02:10:00', {}, 'create 02T02:00'],
    ['is left out after its deadline', '02T02:10:01', {}, 'Scheduled'],
    ['happens once', '02T02:00:10', last('02'), 'Scheduled'],
    ['is the newest of missed ones', '05T02:01:00', last('02'), 'create 05T02:00'],
    ['waits for the one before', '03T02:00:00', { ...last('02'), snapshots: [taken('02')] }, 'WaitingForSnapshot'],
    [
      'does not wait for a failed one',
      '03T02:00:00',
      { ...last('02'), snapshots: [taken('02', failedStatus)] },
      'create 03T02:00',
    ],
    ['that an operator left unfinished is finished', '02T02:00:10', { snapshots: [taken('02')] }, 'create 02T02:00'],
    ['is due after the clock was in the future', '03T02:00:00', last('20'), 'create 03T02:00'],
    ['follows the time zone', '02T01:00:00', { spec: { timeZone: 'Europe/Berlin' } }, 'create 02T01:00'],
    ['is immediate if the spec says so', '01T12:00:05', { spec: { immediate: true } }, 'create 01T12:00'],
    [
      'is immediate also after a long time without an operator',
      '03T14:00:00',
      { spec: { immediate: true } },
      'create 03T02:00',
    ],
    ['is immediate only once', '02T01:00:00', { spec: { immediate: true }, ...last('01') }, 'Scheduled'],
    [
      'is immediate again after a restore',
      '02T05:00:09',
      { spec: { immediate: true }, ...last('02'), began: '02T05:00:00' },
      'create 02T05:00',
    ],
    [
      'is not immediate again if the restored cluster has a snapshot',
      '03T05:00:00',
      { spec: { immediate: true }, ...last('03'), began: '03T04:00:00', snapshots: [taken('03', succeededStatus)] },
      'Scheduled',
    ],
    ['is left out while the schedule is suspended', '02T02:00:00', { spec: { suspend: true } }, 'Suspended'],
    ['is left out while no member runs', '02T02:00:00', { size: 0 }, 'Hibernated'],
    ['needs a cluster', '02T02:00:00', { lacksCluster: true }, 'ClusterNotFound'],
    ['needs a day that exists', '02T02:00:00', { spec: { schedule: '0 0 30 2 *' } }, 'InvalidSchedule'],
    ['needs a time zone that exists', '02T02:00:00', { spec: { timeZone: 'Europe/Atlantis' } }, 'InvalidSchedule'],
  ])('%s', (_, now, some, does) => {
    expect(step(look(now, some))).toBe(does);
  });

  test('in the stored zone Local is due by UTC, and the status says so', () => {
    const o = look('02T02:00:00', { spec: { timeZone: 'Local' } });
    expect(step(o)).toBe(step(look('02T02:00:00')));
    expect(planSchedule(o).message).toContain('timeZone Local counts as UTC');
  });

  test('that cannot happen says what to change', () => {
    expect(planSchedule(look('02T02:00:00', { spec: { schedule: '0 0 30 2 *' } }))).toMatchObject({
      state: 'stalled',
      message: messages.scheduleForm,
    });
  });
});

describe('old snapshots', () => {
  const three = [taken('02', succeededStatus), taken('03', succeededStatus), taken('04', succeededStatus)];
  const policy = { spec: { retention: { last: 1 } }, ...last('04') };
  const corrupt: EtcdSnapshotStatus = { ...succeededStatus, contains: ['Corrupt'] };
  const failures = [taken('02', failedStatus), taken('03', failedStatus), taken('04', failedStatus)];

  test.each<[string, Case, string]>([
    ['stay without a policy', { ...last('04'), snapshots: three }, 'Scheduled'],
    ['are deleted one at a time', { ...policy, snapshots: three, deletingSince: '04T02:59:55' }, 'Scheduled'],
    [
      'do not wait for a store that refuses',
      { ...policy, snapshots: three, deletingSince: '04T02:59:00' },
      'delete nightly-20260102-0200',
    ],
    ['are deleted, the oldest first', { ...policy, snapshots: three }, 'delete nightly-20260102-0200'],
    [
      'stay while the schedule is suspended',
      { ...policy, spec: { ...policy.spec, suspend: true }, snapshots: three },
      'Suspended',
    ],
    ['stay while the cluster is hibernated', { ...policy, size: 0, snapshots: three }, 'Hibernated'],
    ['stay without their cluster', { ...policy, lacksCluster: true, snapshots: three }, 'ClusterNotFound'],
    [
      'stay with the label',
      { ...policy, snapshots: [taken('02', succeededStatus, { [labels.keep]: '' }), taken('04', succeededStatus)] },
      'Scheduled',
    ],
    [
      'stay if they are the last of another cluster',
      { ...policy, snapshots: [taken('02', { ...succeededStatus, clusterID: 'old' }), taken('04', succeededStatus)] },
      'Scheduled',
    ],
    [
      'stay if only corrupt ones follow',
      { ...policy, snapshots: [taken('02', succeededStatus), taken('04', corrupt)] },
      'Scheduled',
    ],
    [
      'stay if only failed ones follow',
      { ...policy, snapshots: [taken('02', succeededStatus), taken('03', failedStatus), taken('04', failedStatus)] },
      'SnapshotFailed',
    ],
    ['that failed stay up to the limit', { ...last('04'), snapshots: failures }, 'SnapshotFailed'],
    [
      'that failed are deleted above it',
      { ...last('04'), spec: { failedHistoryLimit: 2 }, snapshots: failures },
      'delete nightly-20260102-0200',
    ],
  ])('%s', (_, some, does) => {
    expect(step(look('04T03:00:00', some))).toBe(does);
  });
});

test('a snapshot has the template, no owner, and a name that says when it was due', () => {
  const template = { ...scheduleSpec().template, labels: { team: 'a' }, annotations: { note: 'b' } };
  const { schedule } = look('02T02:00:00', { spec: { template } });
  const { metadata, spec } = buildScheduledSnapshot(schedule, Date.parse('2026-01-02T02:00:00Z'));
  expect(metadata).toEqual({
    namespace: 'prod',
    name: 'nightly-20260102-0200',
    labels: {
      team: 'a',
      'app.kubernetes.io/name': 'etcd',
      'app.kubernetes.io/managed-by': 'etcd-operator',
      'etcdoperator.dev/part-of': 'shop',
      'etcdoperator.dev/schedule': 'nightly',
    },
    annotations: { note: 'b' },
  });
  expect(spec).toEqual({ ...template.spec, clusterName: 'shop' });
});

describe('the problem of a running snapshot', () => {
  const running = (reason: string, attempt?: number): EtcdSnapshot => {
    const time = '2026-01-03T02:00:00Z';
    return taken('03', {
      observedGeneration: 1,
      conditions: [{ type: 'Ready', status: 'False', reason, message: '', lastTransitionTime: time }],
      ...(attempt === undefined ? {} : { lastFailure: { attempt, reason, message: '', time } }),
    });
  };
  const good = taken('02', succeededStatus);

  test.each<[string, readonly EtcdSnapshot[], string]>([
    ['shows at once for the first one', [running('AgentNotStarted')], 'reconciling AgentNotStarted'],
    ['is no news while a later Pod waits for a node', [good, running('AgentNotStarted')], 'ready Scheduled'],
    ['stalls if the Pod never starts', [good, running('AgentNotStarted', 1)], 'stalled AgentNotStarted'],
    ['can end by itself after one attempt', [good, running('StoreUnreachable', 1)], 'reconciling StoreUnreachable'],
    ['stalls after two attempts', [good, running('StoreUnreachable', 2)], 'stalled StoreUnreachable'],
    ['stalls at once if it needs a person', [good, running('StoreRefused', 1)], 'stalled StoreRefused'],
    ['stalls after the snapshot has failed', [good, taken('03', failedStatus)], 'stalled SnapshotFailed'],
  ])('%s', (_, snapshots, expected) => {
    const { state, reason } = planSchedule(look('03T02:01:00', { ...last('03'), snapshots }));
    expect(`${state} ${reason}`).toBe(expected);
  });
});
