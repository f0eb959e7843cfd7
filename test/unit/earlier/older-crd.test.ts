// An operator that cannot read CRDs can run on older ones, which refuse a status with any newer field.
import { expect, test } from '@jest/globals';
import { withoutNewerFields } from '../../../src/controllers/cluster/report/older-crd.ts';
import { clusterStatusSchema } from '../../../src/crd/schema/status.ts';
import { isRecord } from '../../../src/values/deep-equal.ts';

interface Schema {
  readonly properties?: Readonly<Record<string, object>>;
  readonly items?: object;
}

/** A value that has every field of the schema. */
function withAllFields({ properties, items }: Schema): unknown {
  if (items !== undefined) return [withAllFields(items)];
  return Object.fromEntries(Object.entries(properties ?? {}).map(([name, each]) => [name, withAllFields(each)]));
}

function pathsOf(value: unknown, path: string): readonly string[] {
  if (Array.isArray(value)) return pathsOf(value[0], `${path}[]`);
  const fields = Object.entries(isRecord(value) ? value : {});
  return [path, ...fields.flatMap(([name, each]) => pathsOf(each, `${path}.${name}`))];
}

test('the fallback of the status leaves out newer fields at each depth, and keeps the others', () => {
  const full = Object(withAllFields(clusterStatusSchema));
  const kept = pathsOf(withoutNewerFields(full), 'status');
  const newer = ['status.highestRevision', 'status.members[].heldBackBy', 'status.plan.also[].progress'];
  expect(pathsOf(full, 'status')).toEqual(expect.arrayContaining(newer));
  expect(newer.filter((path) => kept.includes(path))).toEqual([]);
  expect(kept).toEqual(expect.arrayContaining(['status.clusterID', 'status.members[].name', 'status.tls.clientMode']));
});
