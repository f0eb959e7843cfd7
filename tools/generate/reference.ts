// The API reference (docs/api.md): one row for each field of a kind, with its description, and the formats of values.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TSchema } from '@sinclair/typebox';

/** A custom resource kind as the API reference describes it: its names, schema and naming rules. */
export interface DocumentedKind {
  readonly kind: string;
  readonly shortName: string;
  readonly schema: TSchema;
  /** The rules for names of this kind, in a sentence. */
  readonly name: string;
  /** The fields of the status in which the operator only notes its own progress. */
  readonly internalStatus?: readonly string[];
}

/** Generates docs/api.md from the schemas of the custom resources. */
export const apiReferencePage = (kinds: readonly DocumentedKind[]): string => `# API reference

<!-- Generated from src/crd and tools/generate/value-formats.md by \`npm run generate\`. Change it there. -->

\`kubectl apply\` refuses fields that are not listed here. \`pod\` has some types of Kubernetes, such as \`affinity\`: the operator copies their fields unchanged. [Value formats](#value-formats) has the forms of durations, sizes and schedules.

${kinds.map(section).join('\n')}
${readFileSync(join(import.meta.dirname, 'value-formats.md'), 'utf8')}`;

const internalFieldsRemark =
  'In the fields marked *Internal*, and those below them, the operator notes what it must still know after its own restart. You do not need them to run a cluster.\n\n';

/** The Markdown section of one kind in the API reference, with tables of its spec and status. */
function section({ kind, shortName, schema, name, internalStatus = [] }: DocumentedKind): string {
  const { spec, status } = propertiesOf(schema);
  if (spec === undefined || status === undefined) throw new Error(`the schema of ${kind} has no spec or no status`);
  return `## ${kind}

\`apiVersion: etcdoperator.dev/v1alpha1\`, \`kind: ${kind}\`, short name \`${shortName}\`. ${schema.description ?? ''}
${name}

### spec of ${kind}

${table(spec)}
### status of ${kind}

${internalStatus.length === 0 ? '' : internalFieldsRemark}${table(status, internalStatus)}`;
}

/** A Markdown table of all fields of a schema, for the API reference. */
function table(schema: TSchema, internal: readonly string[] = []): string {
  const rows = flattenFields(schema, '').map(
    ({ path, type, text }) => `| \`${path}\` | ${type} | ${internal.includes(path) ? '*Internal.* ' : ''}${text} |\n`,
  );
  return `| field | type | meaning |\n|---|---|---|\n${rows.join('')}`;
}

/** One row of the API reference: a field's path, type and description. */
interface Field {
  readonly path: string;
  readonly type: string;
  readonly text: string;
}

/** Lists all fields of a schema recursively, as rows of the API reference. */
function flattenFields(schema: TSchema, prefix: string): Field[] {
  return Object.entries(propertiesOf(schema)).flatMap(([name, field]) => {
    const items: TSchema | undefined = field['items'];
    const path = `${prefix}${name}${items === undefined ? '' : '[]'}`;
    return [
      { path, type: typeOf(field), text: escapePipes(field.description ?? '') },
      ...flattenFields(items ?? field, `${path}.`),
    ];
  });
}

/** The properties of an object schema. Empty for any other schema. */
function propertiesOf(schema: TSchema): Record<string, TSchema> {
  const properties: Record<string, TSchema> | undefined = schema['properties'];
  return properties ?? {};
}

/** A field's type as the API reference shows it, such as `list`, `time` or the values of an enum. */
function typeOf(schema: TSchema): string {
  if (Array.isArray(schema['enum']))
    return schema['enum'].map((value) => `\`${value === '' ? '""' : String(value)}\``).join(', ');
  if (schema['format'] === 'date-time') return 'time';
  if (schema['type'] === 'array') return 'list';
  if (schema['additionalProperties'] !== undefined) return 'map';
  return schema['x-kubernetes-int-or-string'] === true ? 'quantity' : String(schema['type']);
}

/** Escapes `|` for a cell of a Markdown table. */
function escapePipes(text: string): string {
  return text.replaceAll('|', '\\|');
}
