// The schema of `spec.storage`: where members keep their data.
import { Type } from '@sinclair/typebox';
import { messages } from './messages.ts';
import { annotationsSchema, labelsSchema } from './metadata.ts';
import { instanceLabels, patterns, reservedClaimAnnotationPrefixes } from './patterns.ts';
import { choice, flag, object, quantity, size, text, unlessStored, type CELRule } from './schema.ts';

const claimRetentionPolicies = ['Retain', 'Delete'] as const;

const atLeastOneMiCEL = "isQuantity(string(self)) && quantity(string(self)).compareTo(quantity('1Mi')) >= 0";

const sizeRules: readonly CELRule[] = [
  unlessStored({
    rule: atLeastOneMiCEL,
    message: messages.storageSize,
  }),
];

const newStorageCEL = 'self.spec.storage';
const oldStorageCEL = 'oldSelf.spec.storage';

/** CEL: the first member has not started. Until then everything can be corrected: nothing is on the volumes yet. */
const notStartedCEL =
  '!has(oldSelf.status) || (!has(oldSelf.status.clusterID) && (!has(oldSelf.status.bootstrap) || !has(oldSelf.status.bootstrap.startTime)))';

const isSameClassCEL = `has(${newStorageCEL}.storageClassName) == has(${oldStorageCEL}.storageClassName) && (!has(${newStorageCEL}.storageClassName) || ${newStorageCEL}.storageClassName == ${oldStorageCEL}.storageClassName)`;

const sizeNow = `string(${newStorageCEL}.size)`;
const sizeBefore = `string(${oldStorageCEL}.size)`;
const sizeAtLeastCEL = (size: string): string => `quantity(${sizeNow}).compareTo(quantity(${size})) >= 0`;

/**
 * CEL: the new `storage.size` is at least `status.volumeSize`, the actual size. So an increase that the volumes never
 * got can be reverted.
 */
const fitsVolumesCEL = `(has(oldSelf.status.volumeSize) && isQuantity(oldSelf.status.volumeSize) && ${sizeAtLeastCEL('oldSelf.status.volumeSize')})`;

/**
 * CEL: new members on smaller volumes can replace the old ones. An operator that has not recorded the earlier size would
 * only lower the quota.
 */
const canShrinkCEL = `(${newStorageCEL}.updatePolicy == 'Replace' && ${newStorageCEL}.medium == 'Disk' && has(oldSelf.status.volumeSize) && has(oldSelf.status.recordedStorage))`;

/** Rules for changes of size, class and medium. They are on the whole object, because they need the status. */
export const storageTransitionRules: readonly CELRule[] = [
  {
    rule: `${notStartedCEL} || !isQuantity(${sizeNow}) || !isQuantity(${sizeBefore}) || ${sizeAtLeastCEL(sizeBefore)} || ${fitsVolumesCEL} || ${canShrinkCEL}`,
    message: messages.storageShrunk,
    fieldPath: '.spec.storage.size',
  },
  {
    rule: `${notStartedCEL} || ${newStorageCEL}.updatePolicy == 'Replace' || (${isSameClassCEL})`,
    message: messages.storageClass,
    fieldPath: '.spec.storage',
  },
  {
    rule: `${notStartedCEL} || ${newStorageCEL}.updatePolicy == 'Replace' || ${newStorageCEL}.medium == ${oldStorageCEL}.medium`,
    message: messages.storageMedium,
    fieldPath: '.spec.storage.medium',
  },
];

/** The CEL rules that forbid PVC settings for storage in memory. */
const storageRules: readonly CELRule[] = [
  { rule: "self.medium != 'Memory' || !has(self.storageClassName)", message: messages.memoryClass },
  { rule: "!has(self.volumeAttributesClassName) || self.medium != 'Memory'", message: messages.memoryAttributesClass },
  { rule: "!has(self.maxSize) || self.medium != 'Memory'", message: messages.memoryMaxSize },
  {
    rule: "self.medium != 'Memory' || (!has(self.claimLabels) && !has(self.claimAnnotations))",
    message: messages.memoryClaims,
  },
];

const claimRetentionSchema = object(
  'Whether the operator deletes the PVC of a member, and its data, when the member leaves.',
  {
    whenDeleted: choice(
      'When the EtcdCluster is deleted. Retain: a new cluster with the same name can use the PVCs. Default: Retain.',
      claimRetentionPolicies,
      {
        default: 'Retain',
      },
    ),
    whenScaled: choice('When a lower size removes the member. Default: Delete.', claimRetentionPolicies, {
      default: 'Delete',
    }),
    whenReplaced: choice(
      'When a new member replaces the member. The operator deletes the PVC only when the cluster has enough healthy voters again. Default: Delete.',
      claimRetentionPolicies,
      { default: 'Delete' },
    ),
  },
  { default: { whenDeleted: 'Retain', whenScaled: 'Delete', whenReplaced: 'Delete' } },
);

export const storageSchema = object(
  'Where members keep their data. Each member has its own volume.',
  {
    size: quantity(
      'Size of the volume of each member. You can raise the size later. Volumes grow one at a time while the members run, if their StorageClass allows it. A size below status.volumeSize needs updatePolicy Replace and medium Disk: members on smaller volumes then replace the old ones, if the data fits. With medium Memory, the size counts against the memory limit of the member. Default: 8Gi.',
      { default: '8Gi', maxLength: 32, rules: sizeRules },
    ),
    maxSize: Type.Optional(
      quantity(
        'Volumes and quota grow by themselves up to this size: they double when the data fills half of the quota, when the WAL is about to fill a volume, and when a volume is full. A new quota restarts the members. If you lower or remove only this, nothing shrinks. Default: no automatic growth.',
        { maxLength: 32, rules: [{ rule: atLeastOneMiCEL, message: messages.maxSize }] },
      ),
    ),
    storageClassName: Type.Optional(
      text(
        'The StorageClass of the PVCs. An empty string means volumes without a class. A change needs updatePolicy Replace. If you remove this field, members keep their volumes. Default: the default class of the Kubernetes cluster.',
      ),
    ),
    volumeAttributesClassName: Type.Optional(
      text(
        'The VolumeAttributesClass of the PVCs, for example for more IOPS. A change reaches existing volumes one at a time, and restarts no member. If you remove or empty this field, volumes keep their class. Needs a CSI driver that modifies volumes, and Kubernetes 1.34 or the feature gate. Default: none.',
        {
          rules: [{ rule: `self == '' || self.matches('${patterns.secretName}')`, message: messages.attributesClass }],
        },
      ),
    ),
    medium: choice(
      'Disk: the data is on a PVC. Memory: the data is in the memory of the Pod, and is lost with the Pod. Use Memory only for tests, and for data that you can lose. A change needs updatePolicy Replace. Default: Disk.',
      ['Disk', 'Memory'],
      { default: 'Disk' },
    ),
    updatePolicy: choice(
      'What happens if a volume cannot become what the spec asks for. InPlace: volumes grow if their class allows it. Otherwise they stay, and the status reports it. Replace: new members on new volumes replace the members, one after another. Replace also allows a lower size, another storageClassName or medium, and moves members off nodes that pod.nodeSelector or the required nodeAffinity excludes. Default: InPlace.',
      ['InPlace', 'Replace'],
      { default: 'InPlace' },
    ),
    retention: claimRetentionSchema,
    claimLabels: Type.Optional(
      labelsSchema(
        'More labels of the PVCs, also of existing ones. A change restarts no member.',
        { reserved: messages.claimLabels, form: messages.claimLabelForm },
        instanceLabels,
      ),
    ),
    claimAnnotations: Type.Optional(
      annotationsSchema(
        'More annotations of the PVCs, also of existing ones. A change restarts no member.',
        { reserved: messages.claimAnnotations, form: messages.claimAnnotationForm },
        reservedClaimAnnotationPrefixes,
      ),
    ),
  },
  {
    default: {
      size: '8Gi',
      medium: 'Disk',
      updatePolicy: 'InPlace',
      retention: { whenDeleted: 'Retain', whenScaled: 'Delete', whenReplaced: 'Delete' },
    },
    rules: storageRules,
  },
);

const recordedStorageSchema = object(
  'The size and the quota that the operator has last seen in the spec. While volumes shrink, those that the old members keep.',
  {
    specSize: text('The value of spec.storage.size.', { maxLength: 32 }),
    size: text('The value of spec.storage.size, or the larger size to which the volumes have grown.', {
      maxLength: 32,
    }),
    backendQuota: Type.Optional(text('The value of spec.etcd.backendQuota.', { maxLength: 32 })),
    lowered: Type.Optional(flag('True if spec.storage.size was lowered, and the volumes have not followed yet.')),
  },
);

export const storageStatusFields = {
  neededStorageSize: Type.Optional(
    size('The storage.size with which the data has room again. Absent while it has room.'),
  ),
  grownSize: Type.Optional(
    size(
      'The size to which storage.maxSize has let the volumes grow. It counts instead of a smaller spec.storage.size.',
    ),
  ),
  volumeSize: Type.Optional(
    size('Size that the smallest volume of a voter was requested with. A lower spec.storage.size shrinks the volumes.'),
  ),
  recordedStorage: Type.Optional(recordedStorageSchema),
};
