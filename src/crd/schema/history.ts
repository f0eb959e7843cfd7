// The schemas of `spec.backup.history` and `status.backup` of an EtcdCluster: all writes between the snapshots.
import { Type, type Static } from '@sinclair/typebox';
import { durationSchema } from './duration.ts';
import { maxListedSpans } from '../helpers/listed-spans.ts';
import { messages } from './messages.ts';
import { list, object, size, text, time, openEnum } from './schema.ts';

export const historySchema = object(
  'Continuous backup: stores all writes beside the snapshots, for point-in-time recovery. An empty object turns this on. Needs backup.destination. If you remove the field, what is stored stays.',
  {
    interval: durationSchema(
      'How often writes are stored, from 1s to 5m. After the loss of all members, the writes of this time are missing. Default: 2s.',
      messages.historyInterval,
      { default: '2s', most: '5m' },
    ),
    keep: durationSchema('How long writes are kept, such as 72h or 30d. Default: 72h.', messages.historyKeep, {
      default: '72h',
    }),
  },
);

const interruptionSchema = object('A time to which no restore is possible.', {
  from: time('The last time before it that can be restored.'),
  until: Type.Optional(time('The first time after it that can be restored. Absent until the next snapshot.')),
  cause: openEnum('The cause in one word. docs/backup-reference.md explains each.'),
});

const lateSpanSchema = object('A time in which the recorder was more than 5 s behind, or had a wrong clock.', {
  from: time('Its beginning.'),
  until: time('Its end.'),
});

const newerVersionSpanSchema = object('A time whose snapshots the current version of etcd cannot read.', {
  from: time('Its beginning.'),
  until: time('Its end.'),
  version: text('The oldest minor version that can restore it, such as 3.6.', { maxLength: 32 }),
});

const revisionField = (description: string) => text(description, { maxLength: 32 });

const restoreTestSchema = object(
  'The last restore test: after each run of a schedule with verify: Restore, the operator restores the last hours to a temporary volume. Absent without such a schedule.',
  {
    time: time('When the restore test ended.'),
    result: openEnum<'Succeeded' | 'Failed'>('Succeeded or Failed.'),
    reason: text('The reason in one word. docs/backup-reference.md explains each.', { maxLength: 128 }),
    message: text('What the restore test has verified, or why it has failed.', { maxLength: 1024 }),
    comparedRevision: Type.Optional(
      revisionField('The last revision at which the restored data had the hash that the recorder has stored.'),
    ),
    lastSuccessTime: Type.Optional(time('When a restore test last worked.')),
  },
);

export const backupStatusSchema = object(
  'The recovery window: the times to which the cluster can be restored. The operator writes this once a minute, and at once for an interruption. Absent without spec.backup.history.',
  {
    from: Type.Optional(time('The start of the recovery window. Absent until the history has a snapshot.')),
    until: Type.Optional(time('The end of the recovery window. The store can have up to a minute of later writes.')),
    interruptions: Type.Optional(
      list('The newest 16 interruptions, the oldest first.', interruptionSchema, maxListedSpans),
    ),
    lateSpans: Type.Optional(
      list(
        'The newest 16 times in which a restore needs a revision instead of a time.',
        lateSpanSchema,
        maxListedSpans,
      ),
    ),
    newerVersions: Type.Optional(
      list(
        'After a downgrade: the newest 16 times that only a newer version of etcd can restore.',
        newerVersionSpanSchema,
        maxListedSpans,
      ),
    ),
    oldestBase: Type.Optional(
      text(
        'The manifest of the snapshot that a restore to the oldest point in time starts with. No retention deletes it.',
        {
          maxLength: 1024,
        },
      ),
    ),
    size: Type.Optional(size('Size of the writes in the store, without the snapshots.')),
    trial: Type.Optional(restoreTestSchema),
  },
);

/**
 * The schema fields of `status.integrity` for continuous backup: the last revision with equal data on all voters, and
 * the members that diverged.
 */
export const historyIntegrityFields = {
  equalRevision: Type.Optional(
    revisionField('The last compacted revision at which all voters had the same data. Only with spec.backup.history.'),
  ),
  divergent: Type.Optional(
    list(
      'The last 16 members that had other data than most voters. Only with spec.backup.history, which gives up the writes that it has from them.',
      object('A member.', {
        name: text('Name of the member.', { maxLength: 63 }),
        id: text('Member ID in hexadecimal.', { maxLength: 32 }),
        equalRevision: revisionField(
          'The last revision at which the member is known to have had the right data, or 0.',
        ),
        time: time('When the operator found the difference.'),
      }),
      16,
    ),
  ),
};

/** The type of `status.backup`: the recovery window of the continuous backup, its gaps and its last restore test. */
export type BackupStatus = Static<typeof backupStatusSchema>;
/** The result of the last restore test of the continuous backup. */
export type RestoreTestStatus = Static<typeof restoreTestSchema>;
