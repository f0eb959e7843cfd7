// An operator that cannot read CRDs can run on those of bc0428a2, which refuse a status with any newer field.
import { expect, test } from '@jest/globals';
import { withoutNewerFields } from '../../../src/controllers/cluster/report/older-crd.ts';
import { clusterStatusSchema } from '../../../src/crd/schema/status.ts';
import { isRecord } from '../../../src/values/deep-equal.ts';
import { releasedLines } from '../../support/released.ts';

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

test('the fallback of the status has only fields that bc0428a2 declares', () => {
  const declared = new Set(releasedLines('crd/etcdclusters.jsonl', 'bc0428a2').map((line) => JSON.parse(line)[0]));
  const undeclared = (status: unknown) => pathsOf(status, 'v1alpha1.status').filter((path) => !declared.has(path));
  const full = Object(withAllFields(clusterStatusSchema));
  expect(undeclared(full)).toContain('v1alpha1.status.highestRevision');
  expect(undeclared(withoutNewerFields(full))).toEqual([]);
});
