// Reads and replaces a field of a JSON object by its path. Pure.
import { isRecord } from './deep-equal.ts';

/** The names of the fields from an object down to one of its values. */
export type FieldPath = readonly string[];

export const fieldAt = (object: unknown, path: FieldPath): unknown =>
  path.reduce((parent, name) => (isRecord(parent) && Object.hasOwn(parent, name) ? parent[name] : undefined), object);

/** A copy of the object with this value at the path. Undefined removes the field. */
export function withField(object: object, [name = '', ...below]: FieldPath, value: unknown): object {
  const child = fieldAt(object, [name]);
  if (value === undefined && child === undefined) return object;
  const changed = below.length === 0 ? value : withField(isRecord(child) ? child : {}, below, value);
  return Object.fromEntries(Object.entries({ ...object, [name]: changed }).filter(([, each]) => each !== undefined));
}
