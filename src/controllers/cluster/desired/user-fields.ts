// Labels, annotations and fields that the spec sets on an object. An annotation of the object has their names: so the operator can remove
// what the spec no longer sets. Server-side apply does not do that for fields of the first POST.
import { annotations } from '../../../crd/labels.ts';
import { isReservedAnnotation, isReservedLabel } from '../../../crd/patterns.ts';
import type { Patch } from '../../../kube/kube.ts';
import type { KubeObject, ObjectMeta } from '../../../kube/objects.ts';
import { matchesDesired } from './matches-desired.ts';
import type { ClusterName } from './names.ts';

type Names = Readonly<Record<string, string>>;

export interface UserFields {
  readonly labels: Names;
  readonly annotations: Names;
  /** Optional fields in the spec of the object. */
  readonly fields: Readonly<Record<string, unknown>>;
}

/** Names that the spec set earlier, and no longer sets. */
export type RemovedFields = Readonly<Record<keyof UserFields, readonly string[]>>;

/** Without reserved names: the operator finds its objects by those labels, and admission does not stop every mistake. */
export const userFields = (labels: Names = {}, notes: Names = {}, fields: UserFields['fields'] = {}): UserFields => ({
  labels: pick(labels, (name) => !isReservedLabel(name)),
  annotations: pick(notes, (name) => !isReservedAnnotation(name)),
  fields,
});

/** Adds what the spec sets on all objects. A label or annotation of the object itself wins. */
export function withInherited({ inheritedMetadata = {} }: ClusterName, own: UserFields = userFields()): UserFields {
  const { labels, annotations: notes } = userFields(inheritedMetadata.labels, inheritedMetadata.annotations);
  return { ...own, labels: { ...labels, ...own.labels }, annotations: { ...notes, ...own.annotations } };
}

/** The annotation with the names. Empty if the spec sets nothing. */
export function fieldNamesNote(given: UserFields): Record<string, string> {
  const names = kinds.flatMap((kind) =>
    Object.keys(given[kind])
      .sort()
      .map((name) => `${kind}:${name}`),
  );
  return names.length === 0 ? {} : { [annotations.given]: names.join(',') };
}

/** The annotation of a live object: which fields the operator set from the spec at the last update. */
export const fieldNamesOn = ({ metadata }: KubeObject): string | undefined =>
  metadata?.annotations?.[annotations.given];

/** The live object has all desired fields, and none that the spec no longer sets. */
export const isAsDesired = (live: KubeObject, desired: KubeObject): boolean =>
  fieldNamesOn(live) === fieldNamesOn(desired) && matchesDesired(live, desired);

/** `note`: the annotation of the live object. */
export function removedFields(note: string | undefined, given: UserFields): RemovedFields {
  const before = (note ?? '').split(',');
  const removed = (kind: keyof UserFields) =>
    before
      .filter((entry) => entry.startsWith(`${kind}:`))
      .map((entry) => entry.slice(kind.length + 1))
      .filter((name) => !Object.hasOwn(given[kind], name));
  return {
    labels: removed('labels').filter((name) => !isReservedLabel(name)),
    annotations: removed('annotations').filter((name) => !isReservedAnnotation(name)),
    fields: removed('fields').filter((name) => optionalFields.includes(name)),
  };
}

/** A patch that sets these parts of a live object, and removes what the spec no longer sets. */
export const patchOf = (
  { metadata = {}, spec }: Parts,
  { labels, annotations: notes, fields }: RemovedFields = nothing,
): Patch => ({
  metadata: {
    ...metadata,
    labels: { ...metadata.labels, ...nulls(labels) },
    // Null removes the note where the spec sets nothing any more.
    annotations: { [annotations.given]: null, ...metadata.annotations, ...nulls(notes) },
  },
  ...(spec === undefined ? {} : { spec: { ...spec, ...nulls(fields) } }),
});

interface Parts {
  readonly metadata?: ObjectMeta | undefined;
  readonly spec?: object | undefined;
}

const nothing: RemovedFields = { labels: [], annotations: [], fields: [] };

const nulls = (names: readonly string[]): Record<string, null> => Object.fromEntries(names.map((name) => [name, null]));

/** Of a Service. People can edit the annotation, and it must not remove any other field. */
const optionalFields = [
  'loadBalancerClass',
  'loadBalancerSourceRanges',
  'externalTrafficPolicy',
  'trafficDistribution',
  'ipFamilyPolicy',
];

const kinds = ['labels', 'annotations', 'fields'] as const satisfies readonly (keyof UserFields)[];

const pick = (all: Names, isFree: (name: string) => boolean): Names =>
  Object.fromEntries(Object.entries(all).filter(([name]) => isFree(name)));
