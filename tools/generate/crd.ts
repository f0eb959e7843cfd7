// Creates a CustomResourceDefinition from a TypeBox schema. Fields with a default are not required.
import type { TSchema } from '@sinclair/typebox';
import { withRevertibleObjects } from './revertible.ts';

/** What a CustomResourceDefinition is generated from: names, schema, scale subresource and printer columns. */
export interface CrdOptions {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly plural: string;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly schema: TSchema;
  readonly scale?: Readonly<Record<string, string>>;
  readonly columns: readonly PrinterColumn[];
}

/** An entry of a CRD's `additionalPrinterColumns`. */
export interface PrinterColumn {
  readonly name: string;
  readonly type: 'string' | 'integer' | 'date';
  readonly jsonPath: string;
  readonly description: string;
  /** 1: only with `-o wide`. */
  readonly priority?: number;
}

/** Builds a namespaced CustomResourceDefinition from a TypeBox schema. */
export function buildCrd(options: CrdOptions): Record<string, unknown> {
  const { group, version, kind, plural, shortNames, categories, schema, scale, columns } = options;
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: {
      name: `${plural}.${group}`,
      // The deletion of a CRD deletes all its objects, whatever protects them.
      annotations: { 'argocd.argoproj.io/sync-options': 'Prune=false,Delete=false' },
      labels: {
        'app.kubernetes.io/name': 'etcd-operator',
        'app.kubernetes.io/instance': 'etcd-operator',
        ...options.labels,
      },
    },
    spec: {
      group,
      scope: 'Namespaced',
      names: { kind, listKind: `${kind}List`, plural, singular: kind.toLowerCase(), shortNames, categories },
      versions: [
        {
          name: version,
          served: true,
          storage: true,
          subresources: { status: {}, ...(scale === undefined ? {} : { scale }) },
          additionalPrinterColumns: columns,
          schema: { openAPIV3Schema: rootSchema(schema) },
        },
      ],
    },
  };
}

/** TypeBox schemas by property name. */
type Schemas = Readonly<Record<string, TSchema>>;

/** The OpenAPI schema of a whole custom resource: our fields, plus apiVersion, kind and metadata. */
function rootSchema(schema: TSchema): Record<string, unknown> {
  const every = { apiVersion: { type: 'string' }, kind: { type: 'string' }, metadata: { type: 'object' } };
  const own = structuralSchema(schema);
  const fields = structuralSchemas(schema['properties']);
  return { ...own, properties: { ...every, ...fields, spec: withRevertibleObjects(Object(fields['spec'])) } };
}

/** Converts a TypeBox schema into a CRD's structural schema, in which fields with a default are not required. */
function structuralSchema(schema: TSchema): Record<string, unknown> {
  const { properties, required, items, ...rest } = schema;
  return {
    ...rest,
    ...(properties === undefined ? {} : { properties: structuralSchemas(properties) }),
    ...(properties === undefined ? {} : requiredOf(required, properties)),
    ...(items === undefined ? {} : { items: structuralSchema(items) }),
  };
}

/** Converts the TypeBox schema of each property into a CRD's structural schema. */
function structuralSchemas(schemas: Schemas): Record<string, unknown> {
  return Object.fromEntries(Object.entries(schemas).map(([name, schema]) => [name, structuralSchema(schema)]));
}

/** The `required` keyword of an object schema, without the fields that have a default. Empty if none is left. */
function requiredOf(required: readonly string[] = [], properties: Schemas): Record<string, unknown> {
  const names = required.filter((name) => properties[name]?.default === undefined);
  return names.length === 0 ? {} : { required: names };
}
