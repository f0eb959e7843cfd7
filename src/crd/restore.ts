// The schema of a restore: the snapshot that a cluster starts with. A union with the discriminator `source`.
import { Type, type Static } from '@sinclair/typebox';
import { destination } from './destination.ts';
import { messages } from './messages.ts';
import { longestName, longestSchedule } from './patterns.ts';
import { choice, integer, object, text } from './schema.ts';

const savedCluster = object('The cluster that was saved. The operator restores its newest good snapshot.', {
  namespace: text('The namespace that the cluster had.', { minLength: 1, maxLength: 63 }),
  name: text('The name that the cluster had.', { minLength: 1, maxLength: longestName }),
});

const location = object(
  'Where the snapshot is.',
  {
    destination,
    manifest: Type.Optional(
      text(
        'Name of the manifest in the store: the file beside the data that ends with .json. status.location.manifest of the EtcdSnapshot has this name.',
        { minLength: 1, maxLength: 1024 },
      ),
    ),
    cluster: Type.Optional(savedCluster),
  },
  { rules: [{ rule: 'has(self.manifest) != has(self.cluster)', message: messages.restoreLocation }] },
);

const restoreFrom = (description: string) =>
  object(
    description,
    {
      source: choice(
        'Snapshot: an EtcdSnapshot in the same namespace. Schedule: the newest good snapshot of an EtcdSnapshotSchedule in the same namespace. Location: a snapshot in a store, also from another Kubernetes cluster. The fields with these names have the details.',
        ['Snapshot', 'Schedule', 'Location'],
      ),
      snapshotName: Type.Optional(text('Name of the EtcdSnapshot.', { minLength: 1, maxLength: 63 })),
      scheduleName: Type.Optional(
        text('Name of the EtcdSnapshotSchedule. The schedule itself can be deleted.', {
          minLength: 1,
          maxLength: longestSchedule,
        }),
      ),
      location: Type.Optional(location),
      decryptionSecret: Type.Optional(
        text(
          'Name of a Secret in the same namespace, with private keys of age. The names of its keys do not matter. Default: the snapshot is not encrypted.',
        ),
      ),
      revisionJump: Type.Optional(
        integer(
          'Number of revisions that the restored cluster skips. Clients that watch the old cluster then notice the restore, and read everything again. 0: none. Default: 1000000000, and twice as many after each earlier restore or recovery of the same cluster. Etcd before 3.4.27 skips none.',
          { minimum: 0 },
        ),
      ),
      auth: Type.Optional(
        choice(
          'For a snapshot with authentication. TurnOff: the cluster starts without authentication, and keeps users and roles. Keep: users and passwords are those of the snapshot. This needs tls.client. Default: Keep.',
          ['Keep', 'TurnOff'],
        ),
      ),
    },
    {
      rules: [
        {
          rule: "has(self.snapshotName) == (self.source == 'Snapshot') && has(self.scheduleName) == (self.source == 'Schedule') && has(self.location) == (self.source == 'Location')",
          message: messages.restoreDetails,
        },
      ],
    },
  );

export const restore = restoreFrom(
  'Start with the data of a snapshot. You can change this until the first member starts.',
);

export const restoreInPlace = restoreFrom('For the type Restore: the snapshot that replaces the data.');

export type Restore = Static<typeof restore>;
