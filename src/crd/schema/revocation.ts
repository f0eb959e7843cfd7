// The schema of `status.revocation`: the restarts that end the open watches of revoked users.
import { Type } from '@sinclair/typebox';
import { choice, list, object, text, time } from './schema.ts';

const podUIDs = (description: string) =>
  Type.Optional(list(description, text('The UID of a Pod.', { maxLength: 64 }), 32));

export const revocationStatusSchema = object(
  'Members restart after a user has lost read access, because etcd checks a watch only when it opens. Absent if no such restart is pending, and none has begun in the last day.',
  {
    waitingPods: podUIDs(
      'The UIDs of the Pods that can have a watch of a revoked user, and wait for the next rollout.',
    ),
    sinceTime: Type.Optional(time('The time of the first revocation that waits.')),
    cause: Type.Optional(
      choice(
        'Who has caused a revocation that waits. Owner: the spec of the cluster, or an EtcdUser in its namespace. Tenant: only EtcdUsers of other namespaces. Retry: etcd has refused the change before.',
        ['Owner', 'Tenant', 'Retry'],
      ),
    ),
    restartingPods: podUIDs('The UIDs of the Pods that the current rollout has still to restart.'),
    restartTime: Type.Optional(
      time(
        'When the last rollout for a revocation began. Unless the cause is Owner, the next one is at least a day later.',
      ),
    ),
  },
);
