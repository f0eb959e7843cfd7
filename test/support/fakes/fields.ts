// Field merging for the fake apiserver: merge patch, and server-side apply with ownership by path. Pure; knows no
// kinds.

export type Json = null | boolean | number | string | Json[] | JsonObject;

export interface JsonObject {
  [field: string]: Json | undefined;
}

/** Globals are slow to look up inside Jest, and these are asked for on every field. */
const { isArray } = Array;
const { freeze, isFrozen, keys: keysOf } = Object;

/** A copy as it would come over the wire: no undefined, nothing shared. Takes JSON only. */
export function jsonClone(value: unknown): ReturnType<typeof JSON.parse>;

export function jsonClone(value: unknown): unknown {
  return copyOf(value);
}

/** Deep-copies a JSON value. Drops undefined fields, and turns undefined array elements into null. */
function copyOf(value: unknown): unknown {
  if (isArray(value)) return value.map((each) => copyOf(each) ?? null);
  if (!isObject(value)) return value;
  const copy: Record<string, unknown> = {};
  for (const field of keysOf(value)) if (value[field] !== undefined) copy[field] = copyOf(value[field]);
  return copy;
}

/** Freezes a value deeply, so that all readers can share it. Takes JSON only. */
export function deepFreeze(value: unknown): ReturnType<typeof JSON.parse>;

export function deepFreeze(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || isFrozen(value)) return value;
  if (isArray(value)) for (const each of value) deepFreeze(each);
  else if (isObject(value)) for (const field of keysOf(value)) deepFreeze(value[field]);
  return freeze(value);
}

/** Deep equality that ignores the order of fields. An undefined field counts as absent. */
export function jsonEquals(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (isArray(a)) return isArray(b) && a.length === b.length && a.every((each, i) => jsonEquals(each, b[i]));
  if (!isObject(a) || !isObject(b)) return false;
  const left = a;
  const right = b;
  const fields = keysOf(left).filter((field) => left[field] !== undefined);
  const others = keysOf(right).filter((field) => right[field] !== undefined);
  return fields.length === others.length && fields.every((field) => jsonEquals(left[field], right[field]));
}

/** Applies a JSON merge patch (RFC 7386), and returns the result. */
export function mergePatch(target: Json | undefined, patch: Json): Json {
  if (!isObject(patch)) return patch;
  const result: JsonObject = isObject(target) ? { ...target } : {};
  for (const [field, value] of Object.entries(patch)) {
    if (value === null) delete result[field];
    else if (value !== undefined) result[field] = mergePatch(result[field], value);
  }
  return result;
}

/** For each field manager, the paths of the fields that it has set by server-side apply. */
export type FieldOwners = Map<string, Set<string>>;

/** The field manager of a server-side apply, and the object as it was first created. */
interface ApplyOptions {
  readonly manager: string;
  /** As it was made by a POST, which goes on owning what it set. */
  readonly made?: Json | undefined;
}

/**
 * Does a forced server-side apply. Removes each field that the manager set before, omits now, and shares with no other
 * manager.
 */
export function applyFields(
  live: JsonObject,
  applied: JsonObject,
  owners: FieldOwners,
  { manager, made }: ApplyOptions,
): JsonObject {
  const before = owners.get(manager) ?? new Set<string>();
  const now = new Set<string>();
  collectPaths(applied, [], now);
  owners.set(manager, now);
  const kept = new Set([...owners.values()].flatMap((paths) => [...paths]));
  let result: Json = mergeApplied(live, applied, '');
  for (const path of before) {
    if (kept.has(path) || isOwnedByCreate(live, made, JSON.parse(path))) continue;
    result = removePath(result, JSON.parse(path), '') ?? {};
  }
  return isObject(result) ? result : {};
}

/**
 * Merges an applied value into the live one: objects by field, keyed lists by element. All other values are replaced.
 */
function mergeApplied(live: Json | undefined, applied: Json, field: string): Json {
  if (isObject(applied)) {
    const result: JsonObject = isObject(live) ? { ...live } : {};
    for (const [name, value] of entriesOf(applied)) result[name] = mergeApplied(result[name], value, name);
    return result;
  }
  return isArray(applied) && isArray(live) ? mergeLists(live, applied, field) : applied;
}

/**
 * Merges an applied list into the live one by its merge key, or replaces it if it has none. Applied elements come last,
 * in their applied order, but containers keep their places.
 */
function mergeLists(live: readonly Json[], applied: Json[], field: string): Json[] {
  if (mergeKeyOf(field, applied) === undefined) return applied;
  const isSame = (a: Json, b: Json) => elementName(field, a) === elementName(field, b);
  const others = live.filter((element) => !applied.some((own) => isSame(own, element)));
  const own = applied.map((element) =>
    mergeApplied(
      live.find((other) => isSame(other, element)),
      element,
      '',
    ),
  );
  const all = [...others, ...own];
  const placeOf = (element: Json) => [...live, element].findIndex((other) => isSame(other, element));
  return field === 'containers' ? all.toSorted((a, b) => placeOf(a) - placeOf(b)) : all;
}

/** Adds the path of each leaf field and keyed list element of an applied value to a set, to track field ownership. */
function collectPaths(value: Json, path: readonly string[], into: Set<string>): void {
  const field = path.at(-1) ?? '';
  if (isObject(value) && keysOf(value).length > 0) {
    for (const [name, inner] of entriesOf(value)) collectPaths(inner, [...path, name], into);
  } else if (isArray(value) && mergeKeyOf(field, value) !== undefined) {
    for (const element of value) {
      const inner = [...path, elementName(field, element)];
      into.add(JSON.stringify(inner));
      if (isObject(element)) collectPaths(element, inner, into);
    }
  } else {
    into.add(JSON.stringify(path));
  }
}

/** The fields of a JSON object that are neither null nor undefined, because a server-side apply ignores those. */
function entriesOf(object: JsonObject): [string, Json][] {
  return Object.entries(object).flatMap(([name, value]) =>
    value === undefined || value === null ? [] : [[name, value]],
  );
}

/** Whether the field still has the value from the POST. Applying another value takes the field over. */
function isOwnedByCreate(live: Json, made: Json | undefined, path: readonly string[]): boolean {
  const value = valueAt(made, path, '');
  return value !== undefined && jsonEquals(value, valueAt(live, path, ''));
}

/** The JSON value at a field path, in which list elements are addressed by their merge key. */
function valueAt(value: Json | undefined, [head, ...rest]: readonly string[], field: string): Json | undefined {
  if (head === undefined || value === undefined) return value;
  if (isArray(value))
    return valueAt(
      value.find((each) => elementName(field, each) === head),
      rest,
      '',
    );
  return isObject(value) ? valueAt(value[head], rest, head) : undefined;
}

/** Removes the field at this path. Undefined when nothing is left. */
function removePath(value: Json | undefined, path: readonly string[], field: string): Json | undefined {
  const [head, ...rest] = path;
  if (head === undefined || value === undefined) return undefined;
  if (isArray(value)) {
    const left = value.flatMap((element): Json[] => {
      if (elementName(field, element) !== head) return [element];
      const inner = removePath(element, rest, '');
      return inner === undefined ? [] : [inner];
    });
    return left.length > 0 ? left : undefined;
  }
  if (!isObject(value)) return value;
  const { [head]: inner, ...others } = value;
  const left = removePath(inner, rest, head);
  const result = left === undefined ? others : { ...others, [head]: left };
  return keysOf(result).length > 0 ? result : undefined;
}

/** The merge keys of lists in a server-side apply, by field name. All other lists are set and owned as a whole. */
const listKeys: Readonly<Record<string, readonly string[]>> = {
  conditions: ['type'],
  containers: ['name'],
  initContainers: ['name'],
  volumes: ['name'],
  env: ['name'],
  members: ['name'],
  imagePullSecrets: ['name'],
  volumeMounts: ['mountPath'],
  ports: ['containerPort', 'port', 'protocol'],
  ownerReferences: ['uid'],
  finalizers: [],
};

/** The merge key of a list in a server-side apply. Undefined if the list is atomic. */
function mergeKeyOf(field: string, list: readonly Json[]): readonly string[] | undefined {
  const key = listKeys[field];
  if (key === undefined) return undefined;
  const named = (element: Json) => (key.length === 0 ? !isObject(element) : isObject(element));
  return list.every(named) ? key : undefined;
}

/** The text that identifies a list element in a field path: the values of its merge key, or the scalar itself. */
function elementName(field: string, element: Json): string {
  if (!isObject(element)) return JSON.stringify(element);
  return JSON.stringify((listKeys[field] ?? []).map((key) => element[key] ?? null));
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !isArray(value);
}
