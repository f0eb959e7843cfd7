// The schemas of `spec.backup.history` and `status.backup` of an EtcdCluster: all writes between the snapshots.
import { Type, type Static } from '@sinclair/typebox';
import { duration } from './duration.ts';
import { listedSpans } from '../helpers/listed-spans.ts';
import { messages } from './messages.ts';
import { list, object, size, text, time, word } from './schema.ts';

export const history = object(
  'Stores all writes beside the snapshots, so that the cluster can be restored to any moment. An empty object turns this on. Needs backup.destination. If you remove the field, what is stored stays.',
  {
    interval: duration(
      'How often writes are stored, from 1s to 5m. After the loss of all members, the writes of this time are missing. Default: 2s.',
      messages.historyInterval,
      { default: '2s', most: '5m' },
    ),
    keep: duration('How long writes are kept, such as 72h or 30d. Default: 72h.', messages.historyKeep, {
      default: '72h',
    }),
  },
);

const interruption = object('A time to which no restore is possible.', {
  from: time('The last moment before it that can be restored.'),
  until: Type.Optional(time('The first moment after it that can be restored. Absent until the next snapshot.')),
  cause: word('The cause in one word. docs/backups.md explains each.'),
});

const lateSpan = object('A time in which the recorder was more than 5 s behind, or had a wrong clock.', {
  from: time('Its beginning.'),
  until: time('Its end.'),
});

const newerVersion = object('A time whose snapshots the current version of etcd cannot read.', {
  from: time('Its beginning.'),
  until: time('Its end.'),
  version: text('The oldest minor version that can restore it, such as 3.6.', { maxLength: 32 }),
});

const revision = (description: string) => text(description, { maxLength: 32 });

const trial = object(
  'The last trial: after each run of a schedule with verify: Restore, the operator restores the last hours to a temporary volume. Absent without such a schedule.',
  {
    time: time('When the trial ended.'),
    result: word<'Succeeded' | 'Failed'>('Succeeded or Failed.'),
    reason: text('The reason in one word. docs/backups.md explains each.', { maxLength: 128 }),
    message: text('What the trial has proven, or why it has failed.', { maxLength: 1024 }),
    comparedRevision: Type.Optional(
      revision('The last revision at which the restored data had the hash that the recorder has stored.'),
    ),
    lastSuccessTime: Type.Optional(time('When a trial last worked.')),
  },
);

export const backupStatus = object(
  'To which moments the cluster can be restored. The operator writes this once a minute, and at once for an interruption. Absent without spec.backup.history.',
  {
    from: Type.Optional(time('The oldest moment. Absent until the history has a snapshot.')),
    until: Type.Optional(time('The newest moment. The store is up to a minute further.')),
    interruptions: Type.Optional(list('The newest 16 interruptions, the oldest first.', interruption, listedSpans)),
    lateSpans: Type.Optional(
      list('The newest 16 times in which a restore needs a revision instead of a time.', lateSpan, listedSpans),
    ),
    newerVersions: Type.Optional(
      list(
        'After a downgrade: the newest 16 times that only a newer version of etcd can restore.',
        newerVersion,
        listedSpans,
      ),
    ),
    oldestBase: Type.Optional(
      text('The manifest of the snapshot that a restore to the oldest moment starts with. No retention deletes it.', {
        maxLength: 1024,
      }),
    ),
    size: Type.Optional(size('Size of the writes in the store, without the snapshots.')),
    trial: Type.Optional(trial),
  },
);

/** Fields of `status.integrity`. */
export const integrityOfHistory = {
  equalRevision: Type.Optional(
    revision('The last compacted revision at which all voters had the same data. Only with spec.backup.history.'),
  ),
  divergent: Type.Optional(
    list(
      'The last 16 members that had other data than most voters. Only with spec.backup.history, which gives up the writes that it has from them.',
      object('A member.', {
        name: text('Name of the member.', { maxLength: 63 }),
        id: text('Member ID in hexadecimal.', { maxLength: 32 }),
        equalRevision: revision('The last revision at which the member is known to have had the right data, or 0.'),
        time: time('When the operator found the difference.'),
      }),
      16,
    ),
  ),
};

export type HistorySettings = Static<typeof history>;
export type BackupStatus = Static<typeof backupStatus>;
export type TrialStatus = Static<typeof trial>;
