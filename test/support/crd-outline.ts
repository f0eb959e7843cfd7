// Extracts the parts of a CRD that manifests and scripts rely on, without descriptions, and finds breaking changes in a
// later CRD.
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { unlessStored, type CELRule } from '../../src/crd/schema/schema.ts';

/** The settings of one CRD element by name, such as the OpenAPI keywords `type`, `enum` and `maximum` of a field. */
export type Keywords = Readonly<Record<string, unknown>>;

/** One part of a CRD, with its location and keywords: a field, a printer column, a version or the names of the kind. */
export type CrdElement = readonly [place: string, keywords: Keywords];

/** One node of a CRD's OpenAPI schema, with its child schemas and CEL rules. */
interface Schema extends Keywords {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly additionalProperties?: Schema;
  readonly 'x-kubernetes-validations'?: readonly CELRule[];
}

/** One entry of a CRD's `spec.versions`, with its schema and printer columns. */
interface Version {
  readonly name: string;
  readonly schema: { readonly openAPIV3Schema: Schema };
  readonly additionalPrinterColumns: readonly { readonly name: string }[];
}

/**
 * Flattens the YAML text of a CRD into its names, versions, columns and fields, without descriptions, for compatibility
 * checks.
 */
export function crdOutlineOf(text: string): CrdElement[] {
  const { versions, names, ...others }: { versions: Version[]; names: Keywords } = parse(text).spec;
  const parts = versions.flatMap(({ name, schema, additionalPrinterColumns: columns, ...rest }): CrdElement[] => [
    [`version ${name}`, rest],
    ...columns.map(({ name: title, ...column }): CrdElement => [
      `${name} column ${title}`,
      { ...column, description: undefined },
    ]),
    ...fieldsOf(name, schema.openAPIV3Schema),
  ]);
  return [['names', { ...others, ...names }], ...parts];
}

/** Flattens an OpenAPI schema into one entry for each field path, with its keywords and CEL rules. */
function fieldsOf(path: string, schema: Schema): CrdElement[] {
  const { properties = {}, items, additionalProperties: values, description: _, ...own } = schema;
  const { 'x-kubernetes-validations': rules, ...keywords } = own;
  return [
    [path, { ...keywords, rules: rules?.map(({ rule }) => rule) }],
    ...Object.entries(properties).flatMap(([name, field]) => fieldsOf(`${path}.${name}`, field)),
    ...(items === undefined ? [] : fieldsOf(`${path}[]`, items)),
    ...(values === undefined ? [] : fieldsOf(`${path}.*`, values)),
  ];
}

/**
 * Compares a released CRD with the current one: one line for each part that is gone, and for each keyword that is
 * stricter or has another meaning.
 */
export function breakingChanges(released: readonly CrdElement[], today: readonly CrdElement[]): string[] {
  const parts = new Map(today);
  return released.flatMap(([place, before]) => {
    const now = parts.get(place);
    if (now === undefined) return [`${place}: gone`];
    const rules = listOf(now['rules']).filter((rule) => !isAboutNewField(released, place, rule));
    const judged: Keywords = { ...now, rules };
    return Object.keys({ ...before, ...judged })
      .filter((keyword) => !(compatibleChanges[keyword] ?? isDeepStrictEqual)(before[keyword], judged[keyword]))
      .map((keyword) => `${place}: ${keyword}`);
  });
}

/**
 * Whether a CEL rule applies only if a field is set that the released CRD lacks. Such a rule accepts all existing
 * objects.
 */
function isAboutNewField(released: readonly CrdElement[], place: string, rule: string): boolean {
  const guards = [...rule.matchAll(/!has\((?:self|oldSelf)([.\w]+)\) \|\| /gy)];
  return guards.some(([, field]) => !released.some(([known]) => known === `${place}${field}`));
}

/** A function that tells whether the change of a CRD keyword's value is backward compatible. */
type CompatibilityCheck = (before: unknown, now: unknown) => boolean;

/** The items of an array as strings. Empty for any other value. */
const listOf = (value: unknown): string[] => (Array.isArray(value) ? value.map(String) : []);
const isObject = (value: unknown): value is Keywords =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** Whether the new list in a CRD still has every item of the old one. */
const keepsAllItems: CompatibilityCheck = (before, now) => listOf(before).every((item) => listOf(now).includes(item));
/** Whether the new value in a CRD still has every field of the old one with the same value, recursively. */
const keepsAllFields: CompatibilityCheck = (before, now) =>
  isObject(before) && isObject(now)
    ? Object.keys(before).every((name) => keepsAllFields(before[name], now[name]))
    : isDeepStrictEqual(before, now);
/** Whether an upper limit in a CRD, such as `maxLength`, was not lowered. An absent one is unlimited. */
const isNotLower: CompatibilityCheck = (before = Infinity, now = Infinity) => Number(now) >= Number(before);
/** Whether a lower limit in a CRD, such as `minimum`, was not raised. An absent one is unlimited. */
const isNotHigher: CompatibilityCheck = (before = -Infinity, now = -Infinity) => Number(now) <= Number(before);
/** Whether a constraint in a CRD is unchanged or was removed. */
const isSameOrRemoved: CompatibilityCheck = (before, now) => now === undefined || now === before;

/** Strips the leading `(…){0}` group from a CRD pattern. It holds a hint for people, and matches nothing. */
const withoutHint = (pattern: unknown): unknown =>
  typeof pattern === 'string' ? pattern.replace(/^\([^()]*\)\{0\}/, '') : pattern;

const [storedPasses = ''] = unlessStored({ rule: 'RULE', message: '' }).rule.split('RULE');

/** The start of a rule about one field below its place, which accepts the stored value of that field. */
const storedFieldPasses = /^\[self\.(\S+)\]\.all\(n, \(oldSelf\.hasValue\(\) && oldSelf\.value\(\)\.\1 == n\) \|\| /;

const acceptsStoredValue = (rule: string): boolean => rule.startsWith(storedPasses) || storedFieldPasses.test(rule);

/** Whether a rule is the old one, possibly with more alternatives at its end, or at the end of its only `all`. */
function addsAlternatives(old: string, rule: string): boolean {
  const isOneLoop = old.startsWith('self.all(') && old.endsWith(')') && !/ (&&|\|\|) /.test(old);
  return `${rule} || `.startsWith(`${old} || `) || (isOneLoop && rule.startsWith(`${old.slice(0, -1)} || `));
}

/**
 * For each CRD keyword that can change, the check that a change is backward compatible. Any other keyword must stay as
 * it is.
 */
const compatibleChanges: Readonly<Record<string, CompatibilityCheck>> = {
  shortNames: keepsAllItems,
  categories: keepsAllItems,
  subresources: keepsAllFields,
  // test/contract/crd/crd-revert.test.ts checks that an empty default changes no Pod hash.
  default: (before, now) => keepsAllFields(before, now) || (before === undefined && isDeepStrictEqual(now, {})),
  nullable: (before, now) => before === undefined || before === now,
  // It changes who owns a field in server-side apply, and not what is valid or stored.
  'x-kubernetes-map-type': () => true,
  enum: (before, now) => now === undefined || (before !== undefined && keepsAllItems(before, now)),
  required: (before, now) => keepsAllItems(now, before),
  pattern: (before, now) => isSameOrRemoved(withoutHint(before), withoutHint(now)),
  format: isSameOrRemoved,
  maximum: isNotLower,
  maxLength: isNotLower,
  maxItems: isNotLower,
  maxProperties: isNotLower,
  minimum: isNotHigher,
  minLength: isNotHigher,
  // A changed rule counts as stricter, unless it only has more alternatives at its end.
  rules: (before, now) =>
    listOf(now).every((rule) => acceptsStoredValue(rule) || listOf(before).some((old) => addsAlternatives(old, rule))),
};
