// The schema of a destination: where snapshots are kept. A union with the discriminator `type`.
import { Type, type Static } from '@sinclair/typebox';
import { messages } from './messages.ts';
import { choice, flag, object, text, unlessStored } from './schema.ts';

const credentialsSecretField = (keys: string) =>
  Type.Optional(
    text(
      `Name of a Secret in the same namespace, with ${keys}. Default: the cloud identity of the ServiceAccount in backup.agent.`,
    ),
  );

const s3Fields = {
  bucket: text('Name of the bucket.', {
    minLength: 3,
    maxLength: 63,
    rules: [
      // The ARN of an access point has a slash.
      unlessStored({ rule: "self.startsWith('arn:') || !self.contains('/')", message: messages.bucketForm }),
    ],
  }),
  region: Type.Optional(
    text('Region of the bucket. Default: us-east-1, or the region that the store answers with.', { maxLength: 64 }),
  ),
  endpoint: Type.Optional(
    text('URL of the store, such as https://minio.example.com. Default: Amazon S3.', {
      maxLength: 512,
      rules: [{ rule: "self.matches('^https?://[^/?#@]+/?$')", message: messages.storeURL }],
    }),
  ),
  pathStyle: flag(
    'The bucket is part of the path, and not of the host name. Most self-hosted stores need that. Default: false.',
    {
      default: false,
    },
  ),
  checksums: Type.Optional(
    choice(
      'Always: the client adds a checksum to each part. WhenRequired: only if the bucket refuses a part without one, as with Object Lock. Default: WhenRequired with an endpoint, otherwise Always.',
      ['Always', 'WhenRequired'],
    ),
  ),
  caSecret: Type.Optional(text('Name of a Secret with the CA of the store, in ca.crt. Default: public CAs.')),
  credentialsSecret: credentialsSecretField(
    'accessKeyID, secretAccessKey and optionally sessionToken. Names such as AWS_ACCESS_KEY_ID work too',
  ),
  storageClass: Type.Optional(
    text(
      'Storage class of the data, such as STANDARD_IA. GLACIER and DEEP_ARCHIVE are refused. Default: that of the bucket.',
      {
        maxLength: 64,
        rules: [
          { rule: "self.matches('^[A-Za-z0-9_.-]+$')", message: messages.storageClassForm },
          { rule: "!(self.upperAscii() in ['GLACIER', 'DEEP_ARCHIVE'])", message: messages.storageClassArchive },
        ],
      },
    ),
  ),
  encryption: Type.Optional(
    choice(
      'Encryption by the store, for buckets whose policy demands that each write asks for it. Default: that of the bucket.',
      ['AES256', 'aws:kms', 'aws:kms:dsse'],
    ),
  ),
  kmsKeyID: Type.Optional(
    text('ID, ARN or alias of the key for the encryption aws:kms or aws:kms:dsse. Default: the store chooses.', {
      maxLength: 2048,
      rules: [{ rule: "self.matches('^[!-~]+$')", message: messages.kmsKeyForm }],
    }),
  ),
};

const s3Schema = object('A bucket of Amazon S3, or of another store with the same API.', s3Fields, {
  rules: [
    unlessStored({
      rule: "!has(self.kmsKeyID) || (has(self.encryption) && self.encryption != 'AES256')",
      message: messages.kmsKeyEncryption,
    }),
  ],
});

const gcsSchema = object('A bucket of Google Cloud Storage.', {
  bucket: text('Name of the bucket.', { minLength: 3, maxLength: 222 }),
  credentialsSecret: credentialsSecretField('serviceAccount.json'),
});

const azureSchema = object('A container of Azure Blob Storage.', {
  serviceURL: text('URL of the storage account, such as https://ACCOUNT.blob.core.windows.net.', {
    maxLength: 512,
    rules: [{ rule: "self.matches('^https?://[^?#@]+$')", message: messages.storeURL }],
  }),
  container: text('Name of the container.', { minLength: 3, maxLength: 63 }),
  credentialsSecret: credentialsSecretField('accountName and accountKey, or with sasToken'),
});

const volumeClaimSchema = object('A volume in the same namespace. The members must not use the volume.', {
  claimName: text('Name of the PersistentVolumeClaim.'),
});

export const destinationSchema = object(
  'Where backups are kept: object storage or a PVC.',
  {
    type: choice('The kind of store. The field with its name has the details.', ['S3', 'GCS', 'Azure', 'VolumeClaim']),
    prefix: Type.Optional(
      text('All names in the store start with this, such as production/etcd. Default: none.', {
        maxLength: 256,
        rules: [
          { rule: "self.matches('^[A-Za-z0-9_.=-]+(/[A-Za-z0-9_.=-]+)*$')", message: messages.storePrefix },
          // Stores shorten such a path. The snapshot then has another name, and nothing finds it again.
          unlessStored({ rule: "!self.matches('(^|/)[.][.]?(/|$)')", message: messages.storePrefixDots }),
        ],
      }),
    ),
    s3: Type.Optional(s3Schema),
    gcs: Type.Optional(gcsSchema),
    azure: Type.Optional(azureSchema),
    volumeClaim: Type.Optional(volumeClaimSchema),
  },
  {
    rules: [
      {
        rule: "has(self.s3) == (self.type == 'S3') && has(self.gcs) == (self.type == 'GCS') && has(self.azure) == (self.type == 'Azure') && has(self.volumeClaim) == (self.type == 'VolumeClaim')",
        message: messages.storeDetails,
      },
    ],
  },
);

export type Destination = Static<typeof destinationSchema>;
