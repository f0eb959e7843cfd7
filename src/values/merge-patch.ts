// A JSON merge patch that makes one object the same as another. Pure.
import { isRecord } from './deep-equal.ts';

/** The JSON merge patch that turns `before` into `after`. A null removes a field. */
export const mergePatch = (before: object, after: object): object =>
  Object.fromEntries([
    ...Object.keys(before).map((key) => [key, null]),
    ...Object.entries(after).map(([key, value]) => {
      const old: unknown = Reflect.get(before, key);
      return [key, isRecord(old) && isRecord(value) ? mergePatch(old, value) : value];
    }),
  ]);
