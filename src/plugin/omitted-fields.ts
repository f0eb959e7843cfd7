// What becomes of the fields that a cluster has, and that its edited file lacks. That depends on who has set them,
// which Kubernetes records in `managedFields`, and a client-side apply in an annotation. Pure.
import type { ForeignField } from '../explain/edit.ts';
import { deepEqual, isRecord } from '../values/deep-equal.ts';
import { fieldAt, type FieldPath } from '../values/field-path.ts';
import { tryParseJSON } from '../values/json.ts';

export interface OmittedFields {
  /** Earlier versions of the file have set these. Paths below `spec`. */
  readonly removed: readonly FieldPath[];
  readonly foreign: readonly ForeignField[];
}

interface ManagedFieldsEntry {
  readonly manager?: string;
  readonly operation?: string;
  readonly subresource?: string;
  readonly fieldsV1?: object;
}

/** An EtcdCluster, read with --show-managed-fields. */
export interface ManagedObject {
  readonly metadata?: {
    readonly annotations?: Readonly<Record<string, string>>;
    readonly managedFields?: readonly ManagedFieldsEntry[];
  };
  readonly spec: object;
}

export function omittedFields({ metadata, spec }: ManagedObject, fileSpec: object): OmittedFields {
  const entries = (metadata?.managedFields ?? []).filter((entry) => owns(entry, []));
  const author = authorAmong(entries, fileSpec);
  const lastApplied = tryParseJSON(metadata?.annotations?.['kubectl.kubernetes.io/last-applied-configuration'] ?? '');
  const isClientSide = lastApplied !== undefined && !author.some(({ operation }) => operation === 'Apply');
  const removed: FieldPath[] = [];
  const foreign: ForeignField[] = [];
  const ownersOf = (path: FieldPath) => entries.filter((entry) => owns(entry, path));
  /** Whether applying the file removes a field that it lacks. */
  function isRemoved(path: FieldPath): boolean {
    if (isClientSide) return fieldAt(lastApplied, ['spec', ...path]) !== undefined;
    const owners = ownersOf(path);
    if (owners.length > 0) return owners.every((entry) => author.includes(entry));
    // The keys of an atomic map, such as `nodeSelector`, have no owners. The file replaces the map as a whole.
    const parent = path.slice(0, -1);
    return parent.length > 0 && ownersOf(parent).some((entry) => deepEqual(ownedBelow(entry, parent), {}));
  }
  function visit(path: FieldPath): void {
    const value = fieldAt(spec, path);
    const inFile = fieldAt(fileSpec, path);
    const isOmitted = inFile === undefined;
    const hasParts = isOmitted ? ownersOf(path).some((entry) => author.includes(entry)) : isRecord(inFile);
    if (isOmitted && isRemoved(path)) removed.push(path);
    else if (hasParts && isRecord(value)) for (const name of Object.keys(value)) visit([...path, name]);
    else if (isOmitted) foreign.push({ path, managers: [...new Set(ownersOf(path).map(nameOf))] });
  }
  visit([]);
  return { removed, foreign };
}

/** What the manager owns below this field of the spec. Undefined if it owns neither the field nor a part of it. */
const ownedBelow = ({ fieldsV1 }: ManagedFieldsEntry, path: FieldPath): unknown =>
  fieldAt(
    fieldsV1,
    ['spec', ...path].map((name) => `f:${name}`),
  );

const owns = (entry: ManagedFieldsEntry, path: FieldPath): boolean => ownedBelow(entry, path) !== undefined;

const nameOf = ({ manager = '', subresource }: ManagedFieldsEntry): string =>
  subresource === undefined ? manager : `${manager} ${subresource}`;

/**
 * The entries of the manager that applies the file: the one that owns most of the file's fields. None if that is
 * unclear.
 */
function authorAmong(entries: readonly ManagedFieldsEntry[], fileSpec: object): readonly ManagedFieldsEntry[] {
  const candidates = entries.filter(
    ({ manager = '', subresource }) =>
      subresource === undefined && !['kubectl-edit', 'kubectl-patch'].includes(manager),
  );
  // `kubectl replace` takes over only the fields that it changes.
  const byTool = Map.groupBy(candidates, ({ manager }) => (manager === 'kubectl-replace' ? 'kubectl-create' : manager));
  const paths = pathsIn(fileSpec);
  const [first, second] = [...byTool.values()]
    .map((own) => ({ own, share: paths.filter((path) => own.some((entry) => owns(entry, path))).length }))
    .toSorted((a, b) => b.share - a.share);
  return first === undefined || first.share === second?.share ? [] : first.own;
}

const pathsIn = (value: unknown): readonly FieldPath[] =>
  Object.entries(isRecord(value) ? value : {}).flatMap(([name, each]) => [
    [name],
    ...pathsIn(each).map((path) => [name, ...path]),
  ]);
