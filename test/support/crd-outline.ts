// Extracts the parts of a CRD that manifests and scripts rely on, without descriptions, and finds breaking changes in a later CRD.
import { isDeepStrictEqual } from 'node:util';
import { parse } from 'yaml';
import { unlessStored, type CELRule } from '../../src/crd/schema/schema.ts';

export type Keywords = Readonly<Record<string, unknown>>;

/** A field, a column, a version or the names of a kind. */
export type CrdElement = readonly [place: string, keywords: Keywords];

interface Schema extends Keywords {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly additionalProperties?: Schema;
  readonly 'x-kubernetes-validations'?: readonly CELRule[];
}

interface Version {
  readonly name: string;
  readonly schema: { readonly openAPIV3Schema: Schema };
  readonly additionalPrinterColumns: readonly { readonly name: string }[];
}

/** `text`: a file of manifests/crd. */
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

/** One line for each part that is gone, and for each keyword that is stricter or has another meaning. */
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

/** Such a rule accepts each object without that field. */
function isAboutNewField(released: readonly CrdElement[], place: string, rule: string): boolean {
  const guards = [...rule.matchAll(/!has\((?:self|oldSelf)([.\w]+)\) \|\| /gy)];
  return guards.some(([, field]) => !released.some(([known]) => known === `${place}${field}`));
}

type CompatibilityCheck = (before: unknown, now: unknown) => boolean;

const listOf = (value: unknown): string[] => (Array.isArray(value) ? value.map(String) : []);
const isObject = (value: unknown): value is Keywords =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

const keepsAllItems: CompatibilityCheck = (before, now) => listOf(before).every((item) => listOf(now).includes(item));
const keepsAllFields: CompatibilityCheck = (before, now) =>
  isObject(before) && isObject(now)
    ? Object.keys(before).every((name) => keepsAllFields(before[name], now[name]))
    : isDeepStrictEqual(before, now);
const isNotLower: CompatibilityCheck = (before = Infinity, now = Infinity) => Number(now) >= Number(before);
const isNotHigher: CompatibilityCheck = (before = -Infinity, now = -Infinity) => Number(now) <= Number(before);
const isSameOrRemoved: CompatibilityCheck = (before, now) => now === undefined || now === before;

/** A group that is repeated zero times has words for people, and matches nothing. */
const withoutHint = (pattern: unknown): unknown =>
  typeof pattern === 'string' ? pattern.replace(/^\([^()]*\)\{0\}/, '') : pattern;

const [storedPasses = ''] = unlessStored({ rule: 'RULE', message: '' }).rule.split('RULE');

/** The compatible changes, by keyword. Any other keyword must stay as it is. */
const compatibleChanges: Readonly<Record<string, CompatibilityCheck>> = {
  shortNames: keepsAllItems,
  categories: keepsAllItems,
  subresources: keepsAllFields,
  default: keepsAllFields,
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
    listOf(now).every(
      (rule) => rule.startsWith(storedPasses) || listOf(before).some((old) => `${rule} || `.startsWith(`${old} || `)),
    ),
};
