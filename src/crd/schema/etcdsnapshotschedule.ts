// EtcdSnapshotSchedule: regular snapshots of a cluster, and which of them stay. The only source of its types and its
// CRD.
import { Type, type Static } from '@sinclair/typebox';
import type { KubeObject } from '../../kube/objects.ts';
import { cronScheduleSchema, isCronCEL, isTimeZoneCEL, timeZoneSchema } from './cron.ts';
import { durationSchema } from './duration.ts';
import { deletionPolicySchema, snapshotFields } from './etcdsnapshot.ts';
import { messages } from './messages.ts';
import { annotationsSchema, labelsSchema } from './metadata.ts';
import { instanceLabels, maxClusterNameLength, maxScheduleNameLength, patterns } from './patterns.ts';
import { flag, integer, list, object, text, time, unlessStored } from './schema.ts';
import { conditionSchema, observedGeneration } from './status.ts';

const optionalCount = (description: string) => Type.Optional(integer(description, { minimum: 1, maximum: 10_000 }));

const retentionSchema = object(
  'Which snapshots stay. The operator deletes a snapshot that no field keeps. The newest snapshot of each etcd cluster always stays. So does a snapshot with the label etcdoperator.dev/keep. Default: all.',
  {
    last: optionalCount('Number of the newest snapshots that stay.'),
    hourly: optionalCount('The newest snapshot of an hour stays, for this many of the latest hours that have one.'),
    daily: optionalCount('The newest snapshot of a day stays, for this many of the latest days that have one.'),
    weekly: optionalCount('The newest snapshot of a week stays, for this many of the latest weeks that have one.'),
    monthly: optionalCount('The newest snapshot of a month stays, for this many of the latest months that have one.'),
    maxAge: Type.Optional(
      durationSchema(
        'Snapshots that are older are deleted, whatever the other fields say. Without other fields, all newer ones stay. The age counts from the newest snapshot. For example 30d or 12w: m means minutes, not months.',
        messages.scheduleMaxAge,
      ),
    ),
  },
);

const templateSchema = object(
  'What the EtcdSnapshots of this schedule look like.',
  {
    labels: Type.Optional(
      labelsSchema(
        'More labels of the EtcdSnapshots.',
        { reserved: messages.templateLabels, form: messages.templateLabelForm },
        instanceLabels,
      ),
    ),
    annotations: Type.Optional(
      annotationsSchema('More annotations of the EtcdSnapshots.', {
        reserved: messages.templateAnnotations,
        form: messages.templateAnnotationForm,
      }),
    ),
    spec: object(
      'The spec of the EtcdSnapshots, without clusterName.',
      { ...snapshotFields, deletionPolicy: deletionPolicySchema },
      { default: {} },
    ),
  },
  { default: {} },
);

const scheduleSpecSchema = object('Which cluster to save, when, and for how long.', {
  clusterName: text('Name of an EtcdCluster in the same namespace.', {
    maxLength: maxClusterNameLength,
    rules: [{ rule: `self.matches('${patterns.clusterName}')`, message: messages.operationCluster }],
  }),
  schedule: cronScheduleSchema('When a snapshot is due', [
    unlessStored({ rule: isCronCEL('self'), message: messages.scheduleForm }),
  ]),
  timeZone: Type.Optional(
    timeZoneSchema([unlessStored({ rule: isTimeZoneCEL('self'), message: messages.scheduleTimeZone })]),
  ),
  suspend: flag('True: the schedule creates no snapshots and deletes none. Default: false.', { default: false }),
  immediate: flag(
    'Take the first snapshot at once, also after a restore. With false, it waits for the schedule. Default: true.',
    { default: true },
  ),
  startingDeadline: durationSchema(
    'How late a snapshot can start, such as 90s or 1h. After that, the operator waits for the next one. Default: 1w.',
    messages.startingDeadline,
    { default: '1w' },
  ),
  retention: Type.Optional(retentionSchema),
  failedHistoryLimit: integer('Number of failed EtcdSnapshots that stay. Default: 3.', {
    default: 3,
    minimum: 0,
    maximum: 100,
  }),
  template: templateSchema,
});

const scheduleStatusSchema = object(
  'The last and the next snapshot. Only the operator writes it.',
  {
    observedGeneration,
    lastScheduleTime: Type.Optional(time('When the last snapshot was due that the operator created.')),
    lastSuccessfulTime: Type.Optional(
      time('When the newest good snapshot of the cluster began. The snapshot has all earlier writes.'),
    ),
    lastVerifiedTime: Type.Optional(time('When the newest verified snapshot of the cluster began.')),
    lastSnapshot: Type.Optional(text('Name of the newest good EtcdSnapshot of the cluster.', { maxLength: 63 })),
    earlierClusterID: Type.Optional(
      text('An earlier etcd cluster with snapshots in the same folder, whose data this cluster possibly lacks.', {
        maxLength: 32,
      }),
    ),
    nextScheduleTime: Type.Optional(time('When the next snapshot is due.')),
    active: Type.Optional(list('EtcdSnapshots that are not complete yet.', text('The name.', { maxLength: 63 }), 32)),
    conditions: Type.Optional(
      list(
        'Ready, Reconciling, Stalled. ForeignEndpoint, ClockSkew and DeletionFailing only as warnings.',
        conditionSchema,
        16,
        ['type'],
      ),
    ),
  },
  { default: { observedGeneration: -1 } },
);

export const etcdSnapshotSchedule = object(
  'Regular snapshots of an etcd cluster.',
  { spec: scheduleSpecSchema, status: Type.Optional(scheduleStatusSchema) },
  { rules: [{ rule: `size(self.metadata.name) <= ${maxScheduleNameLength}`, message: messages.scheduleName }] },
);

/** The spec of an EtcdSnapshotSchedule with its defaults, as the API server returns it. */
export type EtcdSnapshotScheduleSpec = Static<typeof scheduleSpecSchema>;
export type EtcdSnapshotScheduleStatus = Static<typeof scheduleStatusSchema>;

export interface EtcdSnapshotSchedule extends KubeObject {
  spec: EtcdSnapshotScheduleSpec;
  status?: EtcdSnapshotScheduleStatus | undefined;
}
