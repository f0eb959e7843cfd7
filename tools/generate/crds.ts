// All generated files: the CRDs of manifests/ and of the chart, pages of docs/, alerts and dashboards.
// This file writes nothing: `npm run check` compares, and `npm run generate` writes.
import type { TSchema } from '@sinclair/typebox';
import { stringify } from 'yaml';
import type { SchemaDefaults } from '../../src/crd/defaults.ts';
import { etcdCluster } from '../../src/crd/schema/etcdcluster.ts';
import { etcdOperation } from '../../src/crd/schema/etcdoperation.ts';
import { etcdSnapshot } from '../../src/crd/schema/etcdsnapshot.ts';
import { etcdSnapshotSchedule } from '../../src/crd/schema/etcdsnapshotschedule.ts';
import { etcdUser } from '../../src/crd/schema/etcduser.ts';
import { retiredFields } from '../../src/crd/schema/retired.ts';
import type { EtcdClusterStatus } from '../../src/crd/schema/status.ts';
import { schemaFieldPaths, type OurPlural } from '../../src/crd/installed.ts';
import {
  etcdClusters,
  etcdOperations,
  etcdSnapshots,
  etcdSnapshotSchedules,
  etcdUsers,
  group,
  shortNames,
} from '../../src/crd/kinds.ts';
import type { OpenApiSchema } from '../../src/kube/objects.ts';
import { monitoringFiles } from '../monitoring/files.ts';
import { chartFiles } from './chart-crds.ts';
import { clusterColumns, operationColumns, scheduleColumns, snapshotColumns, userColumns } from './columns.ts';
import { buildCrd } from './crd.ts';
import { metricsPage } from './metrics.ts';
import { apiReferencePage, type DocumentedKind } from './reference.ts';
import { reasonsPage, rulesPage } from './rules.ts';
import { valuesPage } from './values.ts';

/** The first line of each file that is generated from src/crd, which says not to edit it. */
const generatedHeader = '# Generated from src/crd by `npm run generate`. Change it there.\n';

/** The content of every generated file, by its path from the top of the checkout. */
export function generatedFiles(): Map<string, string> {
  const definitions = {
    etcdclusters: etcdClusterCrd(),
    etcdoperations: etcdOperationCrd(),
    etcdsnapshots: etcdSnapshotCrd(),
    etcdsnapshotschedules: etcdSnapshotScheduleCrd(),
    etcdusers: etcdUserCrd(),
  };
  return new Map([
    ...Object.entries(definitions).flatMap(([plural, definition]): [string, string][] => [
      [`manifests/crd/${plural}.yaml`, generatedHeader + yaml(definition)],
      ...chartFiles(plural, yaml(definition), generatedHeader),
    ]),
    [
      'src/crd/gen/fields.ts',
      fieldList({
        etcdclusters: etcdCluster,
        etcdoperations: etcdOperation,
        etcdsnapshots: etcdSnapshot,
        etcdsnapshotschedules: etcdSnapshotSchedule,
        etcdusers: etcdUser,
      }),
    ],
    ['src/crd/gen/defaults.ts', defaultList(etcdCluster.properties.spec)],
    ['docs/api.md', apiReferencePage(kinds)],
    ['docs/rules.md', rulesPage()],
    ['docs/reasons.md', reasonsPage()],
    ['docs/metrics.md', metricsPage()],
    ...monitoringFiles(),
    ['docs/values.md', valuesPage()],
  ]);
}

/** Generates the list of fields that the operator looks for in the installed CRDs at its start. */
function fieldList(schemas: Readonly<Record<OurPlural, TSchema>>): string {
  const lists = Object.entries(schemas).map(([plural, schema]) => {
    const plain: OpenApiSchema = JSON.parse(JSON.stringify(schema));
    const needed = schemaFieldPaths(plain).filter((field) => !retiredFields.includes(field));
    const lines = needed.map((field) => `    '${field}',\n`);
    return `  ${plural}: [\n${lines.join('')}  ],\n`;
  });
  return `${generatedHeader.replace('#', '//')}export const fields = {\n${lists.join('')}} as const;\n`;
}

/** Generates the spec's defaults as data, because the operator does not load the schemas. */
function defaultList(spec: TSchema): string {
  const found = JSON.stringify(defaultsOf(JSON.parse(JSON.stringify(spec))), undefined, 2);
  return `${generatedHeader.replace('#', '//')}export const specDefaults = ${found};\n`;
}

/** The tree of a schema's defaults. Undefined if it has none at any depth. */
function defaultsOf({ default: value, properties = {}, items }: SchemaDefaults): object | undefined {
  const inner = Object.entries(properties).map(([name, schema]) => [name, defaultsOf(schema)]);
  return omitIfEmpty({
    default: value,
    properties: omitIfEmpty(Object.fromEntries(inner)),
    items: items && defaultsOf(items),
  });
}

/** Returns the object, or undefined if it has no defined value. */
const omitIfEmpty = (fields: object): object | undefined =>
  Object.values(fields).some((field) => field !== undefined) ? fields : undefined;

/** The custom resource kinds that the API reference documents. */
const kinds: readonly DocumentedKind[] = [
  {
    kind: etcdClusters.kind,
    shortName: shortNames.EtcdCluster,
    schema: etcdCluster,
    name: 'The name has at most 50 lower case letters, digits and dashes, and starts with a letter.',
    internalStatus: [
      'trial',
      'lastSettings',
      'downgrade',
      'restore',
      'check',
      'highestRaftIndex',
      'highestRevision',
      'originalUID',
      'revisionFromClock',
      'networkPolicy',
      'step',
    ] satisfies (keyof EtcdClusterStatus)[],
  },
  {
    kind: etcdOperations.kind,
    shortName: shortNames.EtcdOperation,
    schema: etcdOperation,
    name: 'The name has at most 63 characters.',
  },
  {
    kind: etcdSnapshots.kind,
    shortName: shortNames.EtcdSnapshot,
    schema: etcdSnapshot,
    name: 'The name has at most 63 characters.',
  },
  {
    kind: etcdSnapshotSchedules.kind,
    shortName: shortNames.EtcdSnapshotSchedule,
    schema: etcdSnapshotSchedule,
    name: 'The name has at most 42 characters.',
  },
  {
    kind: etcdUsers.kind,
    shortName: shortNames.EtcdUser,
    schema: etcdUser,
    name: 'The name has at most 63 characters.',
  },
];

export function etcdClusterCrd(): Record<string, unknown> {
  return buildCrd({
    group,
    version: 'v1alpha1',
    kind: etcdClusters.kind,
    plural: etcdClusters.plural,
    shortNames: [shortNames.EtcdCluster],
    categories: ['etcdoperator'],
    schema: etcdCluster,
    scale: {
      specReplicasPath: '.spec.size',
      statusReplicasPath: '.status.size',
      labelSelectorPath: '.status.selector',
    },
    columns: clusterColumns,
  });
}

export function etcdOperationCrd(): Record<string, unknown> {
  return buildCrd({
    group,
    version: 'v1alpha1',
    kind: etcdOperations.kind,
    plural: etcdOperations.plural,
    shortNames: [shortNames.EtcdOperation],
    categories: ['etcdoperator'],
    schema: etcdOperation,
    columns: operationColumns,
  });
}

export function etcdSnapshotCrd(): Record<string, unknown> {
  return buildCrd({
    group,
    version: 'v1alpha1',
    kind: etcdSnapshots.kind,
    plural: etcdSnapshots.plural,
    shortNames: [shortNames.EtcdSnapshot],
    categories: ['etcdoperator'],
    schema: etcdSnapshot,
    columns: snapshotColumns,
  });
}

export function etcdSnapshotScheduleCrd(): Record<string, unknown> {
  return buildCrd({
    group,
    version: 'v1alpha1',
    kind: etcdSnapshotSchedules.kind,
    plural: etcdSnapshotSchedules.plural,
    shortNames: [shortNames.EtcdSnapshotSchedule],
    categories: ['etcdoperator'],
    schema: etcdSnapshotSchedule,
    columns: scheduleColumns,
  });
}

export function etcdUserCrd(): Record<string, unknown> {
  return buildCrd({
    group,
    version: 'v1alpha1',
    kind: etcdUsers.kind,
    plural: etcdUsers.plural,
    shortNames: [shortNames.EtcdUser],
    categories: ['etcdoperator'],
    labels: { 'servicebinding.io/provisioned-service': 'true' },
    schema: etcdUser,
    columns: userColumns,
  });
}

/** Serializes a value as YAML, without line folding or anchors. */
function yaml(value: unknown): string {
  return stringify(value, { lineWidth: 0, aliasDuplicateObjects: false });
}
