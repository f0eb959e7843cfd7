// The schemas of what follows after so many members are lost that the others are no quorum.
import { Type } from '@sinclair/typebox';
import { durationSchema } from './duration.ts';
import { messages } from './messages.ts';
import { choice, flag, list, object, operationUIDField, text, time } from './schema.ts';

export const quorumLossSpecSchema = object(
  'What the operator does after the data of so many members is lost or damaged that the others are no quorum. The operator never gives up members that can come back, and damaged members only if an intact voter runs.',
  {
    policy: choice(
      'Manual: the operator waits for an EtcdOperation of type RecoverQuorum. Survivor: the cluster continues with the data of the member that has most. Writes that only lost members had are then lost. Snapshot: the same, and if no member has data, the operator restores the newest verified snapshot, or else the newest one. With backup.history, it replays the continuous backup up to the last recorded write. Default: Manual.',
      ['Manual', 'Survivor', 'Snapshot'],
      { default: 'Manual' },
    ),
    after: durationSchema(
      'How long the operator waits before it follows the policy Survivor or Snapshot, such as 30m or 1d. Default: 30m.',
      messages.quorumLossAfter,
      { default: '30m' },
    ),
  },
);

const memberNamesField = (description: string) => list(description, text('Name of a member.', { maxLength: 63 }), 9);

/** The schema of an optional raft index or revision, which does not fit into 32 bits. */
const int64Field = (description: string) =>
  Type.Optional(Type.Unsafe<number>({ type: 'integer', format: 'int64', description }));

export const highestRaftIndexSchema = int64Field(
  'The highest raft index that the operator has seen, rounded down to millions. Restored data starts above it, also if a clock is wrong.',
);

export const highestRevisionSchema = int64Field(
  'The highest revision that the operator has seen, rounded down to millions. Restored data starts above it, unless the restore sets revisionJump.',
);

export const quorumLossStatusSchema = object(
  'Whose data is left after a loss of quorum. Absent while the cluster has a quorum, while members start, and if the data was in memory.',
  {
    survivors: list(
      'Members that still have their data, on nodes that work.',
      object('A member.', {
        name: text('Name of the member.', { maxLength: 63 }),
        lastIndex: int64Field(
          'The last log entry that the member knows to be committed. Absent if the member did not answer since the loss.',
        ),
        unwritable: Type.Optional(
          flag('True if etcd cannot run on this data, because the volume is full or read-only.'),
        ),
      }),
      9,
    ),
    away: memberNamesField(
      'Members that can come back with their data: their volumes exist, but have I/O errors, or are not on a node that answers.',
    ),
    lost: memberNamesField('Members whose data is lost for good.'),
    damaged: Type.Optional(
      list(
        'Members that cannot start, because etcd has found a damaged file at repeated starts.',
        object('A member.', {
          name: text('Name of the member.', { maxLength: 63 }),
          file: text('WAL: a recovery can still use the database file. Database: a recovery can use nothing.', {
            maxLength: 32,
          }),
        }),
        9,
      ),
    ),
    leaderless: Type.Optional(
      flag(
        'True if the survivors run, but have elected no leader for a minute. They cannot connect to each other, or etcd waits for voters that the operator does not know.',
      ),
    ),
    oldPVC: Type.Optional(
      text('If no member has data: the PVC with the data that the last recovery continued with.', { maxLength: 63 }),
    ),
    sinceTime: time('Since when these lists are so.'),
  },
);

export const recoveryRecordSchema = object('An earlier etcd cluster, whose data was replaced.', {
  clusterID: text('Cluster ID of the earlier etcd cluster, in hexadecimal.', { maxLength: 32 }),
  newClusterID: Type.Optional(
    text('Cluster ID of the etcd cluster that followed. Absent until its first member runs.', { maxLength: 32 }),
  ),
  operation: Type.Optional(
    text('Name of the EtcdOperation that asked for this. Absent if spec.recovery.quorumLoss did.', { maxLength: 63 }),
  ),
  operationUID: operationUIDField,
  time: time('When the operator began to stop the old members.'),
  survivor: Type.Optional(
    text('After a loss of quorum: the old member whose data the new cluster has.', { maxLength: 63 }),
  ),
  lastIndex: int64Field('The last log entry of the survivor. The new cluster has all data up to this entry.'),
  possiblyIncomplete: Type.Optional(
    flag(
      'The data of the survivor can lack writes: only its database file was usable, or most volumes were lost or damaged during a restore of the newest data.',
    ),
  ),
  givenUp: Type.Optional(
    memberNamesField('Members that a person gave up, so the operator did not wait for the end of their Pods.'),
  ),
});
