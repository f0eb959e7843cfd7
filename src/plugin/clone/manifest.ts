// The manifest of a clone: a second cluster that starts from a backup, with the spec of the original. Pure.
import { withDefaults } from '../../crd/defaults.ts';
import { withGrownSize } from '../../crd/helpers/grown-size.ts';
import { clientTLSModeOf } from '../../crd/helpers/tls-modes.ts';
import { apiVersion, etcdClusters } from '../../crd/kinds.ts';
import type { EtcdCluster, EtcdClusterSpec } from '../../crd/schema/etcdcluster.ts';
import type { Restore } from '../../crd/schema/restore.ts';
import { deepEqual, isRecord } from '../../values/deep-equal.ts';
import { fieldAt, withField } from '../../values/field-path.ts';
import { sizeBeforeHibernation } from '../commands/hibernate.ts';
import type { Manifest } from '../output.ts';

export interface CloneRequest {
  readonly namespace: string;
  readonly name: string;
  readonly restore: Restore;
  /** Default: that of the original. */
  readonly size?: number | undefined;
}

/** Fields of the original's spec that a clone does not get, as paths with dots. */
export interface Omission {
  readonly fields: readonly string[];
  readonly why: string;
}

export interface Clone {
  readonly manifest: Manifest;
  /** Only the fields that the original has set. */
  readonly omissions: readonly Omission[];
}

/** The client mode and the version are written out: omitted, they would be the defaults of a new cluster. */
export function cloneOf(original: EtcdCluster, { namespace, name, restore, size }: CloneRequest): Clone {
  const { metadata, status } = original;
  const spec = withGrownSize(original.spec, status?.grownSize);
  const all = [...omissionsOfEachClone(spec), ...(namespace === metadata?.namespace ? [] : omissionsElsewhere(spec))];
  // A new cluster without client certificates must say `auth.enabled`. The original can be older than this rule.
  const enabled = spec.auth?.enabled ?? (spec.tls?.client.requireCertificate === false ? false : undefined);
  const whole = {
    ...spec,
    size: size ?? (spec.size === 0 ? sizeBeforeHibernation(original) : spec.size),
    version: spec.version ?? status?.targetVersion,
    tls: { ...spec.tls, client: { ...spec.tls?.client, mode: clientTLSModeOf(original) } },
    auth: enabled === undefined ? undefined : { ...spec.auth, enabled },
  };
  const kept = all
    .flatMap(({ fields }) => fields)
    .reduce<object>((rest, field) => withField(rest, field.split('.'), undefined), whole);
  return {
    manifest: {
      apiVersion,
      kind: etcdClusters.kind,
      metadata: { namespace, name },
      spec: { ...kept, bootstrap: { restore } },
    },
    omissions: all
      .map(({ fields, why }) => ({ fields: fields.filter((field) => isSet(spec, field)), why }))
      .filter(({ fields }) => fields.length > 0),
  };
}

/** Whether the spec has the field, with another value than its default. */
function isSet(spec: EtcdClusterSpec, field: string): boolean {
  const path = field.split('.');
  const value = fieldAt(spec, path);
  return !isBlank(value) && !deepEqual(value, fieldAt(withDefaults(withField(spec, path, undefined)), path));
}

/** The API server fills in empty objects. */
const isBlank = (value: unknown): boolean =>
  isRecord(value) ? Object.values(value).every(isBlank) : value === undefined;

const omissionsOfEachClone = ({ storage }: EtcdClusterSpec): readonly Omission[] => [
  { fields: ['service'], why: 'Ports, load balancers and advertised URLs belong to the original.' },
  { fields: ['auth.delegations'], why: 'The clone is not open to the EtcdUsers of other namespaces.' },
  { fields: ['deletionProtection', 'paused'], why: 'The clone starts at once, and you can delete it.' },
  { fields: ['bootstrap', 'standby'], why: 'The clone gets its data from this restore.' },
  { fields: storage.medium === 'Memory' ? ['storage.medium'] : [], why: 'A restore needs a disk.' },
];

/** What a clone in another namespace also does without. `backup.agent` stays: the restore reads the store with it. */
const omissionsElsewhere = ({ tls, rollout }: EtcdClusterSpec): readonly Omission[] => [
  {
    fields: [
      ...['destination', 'history', 'encryption', 'restrictDestination'].map((field) => `backup.${field}`),
      ...(rollout.snapshotBefore === 'Always' ? ['rollout.snapshotBefore'] : []),
    ],
    why: 'The clone makes no backups, so it only reads the store.',
  },
  {
    fields: (['client', 'peer'] as const)
      .filter((side) => tls?.[side].issuer?.type === 'Secret')
      .flatMap((side) => [`tls.${side}.issuer`, `tls.${side}.revocationListSecret`]),
    why: "Your certificate has the names of the original. The operator issues the clone's.",
  },
  {
    fields: ['tls.client.extraNames', 'tls.client.secretTemplate'],
    why: 'Clients of the original must not take the clone for it.',
  },
];
