// The schema of an entry of `status.members`.
import { Type } from '@sinclair/typebox';
import { flag, object, size, text, time, openEnum } from './schema.ts';

/**
 * A member's role in the status: voter, learner, joining (prepared, but etcd does not know it yet) or removed (it has
 * left etcd, and its Pod or PVC still exists).
 */
export type MemberRole = 'voter' | 'learner' | 'joining' | 'removed';

export const memberStatusSchema = object('A member of the cluster, or one that is being prepared.', {
  name: text('Name of the member, its Pod and its PVC.', { maxLength: 63 }),
  id: Type.Optional(text('Member ID in hexadecimal, as etcd prints it. Absent until etcd knows the member.')),
  role: openEnum<MemberRole>(
    'One of voter, learner, joining or removed. Joining: etcd does not know the member yet. Removed: the member has left etcd, but its Pod or PVC still exists.',
  ),
  leader: Type.Optional(flag('True for the leader.')),
  healthy: flag('The member answers, and is connected to a quorum.'),
  heldBackBy: Type.Optional(
    text(
      'What keeps clients from a healthy voter: container NAME, readiness gate NAME, deletion, kubelet or EndpointSlices. Absent while it gets clients.',
    ),
  ),
  degraded: Type.Optional(
    text('Why the member serves worse than its peers: SlowDisk, SlowAnswers, Stuck or Partitioned.', { maxLength: 32 }),
  ),
  version: Type.Optional(text('The etcd version that the member reports.')),
  dbSize: Type.Optional(size('Size of the database file of the member.')),
  dbSizeInUse: Type.Optional(size('The part of the file that holds data. Defragmentation frees the rest.')),
  defragmentedTime: Type.Optional(
    time('When the operator last defragmented the database while the member ran. A start can defragment it too.'),
  ),
  node: Type.Optional(text('The node of the Pod.')),
  zone: Type.Optional(text('The zone of that node. Absent if it has none, or the operator cannot read Nodes.')),
  volume: Type.Optional(
    text('The PersistentVolume with the data. While it exists, the data can come back, also without its PVC.'),
  ),
  sinceTime: Type.Optional(time('When role, leader, healthy, version or message changed last.')),
  message: Type.Optional(text('Why the member is degraded, not healthy or not ready.', { maxLength: 4096 })),
});
