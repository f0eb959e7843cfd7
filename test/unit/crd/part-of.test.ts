// The label that finds an object by its cluster, also in the namespace of a tenant.
import { expect, test } from '@jest/globals';
import { partOfValue } from '../../../src/crd/helpers/part-of.ts';

const valueFor = (cluster: { name: string; namespace: string }): string => partOfValue(cluster, 'shop');

test('a cluster in another namespace is not taken for one with its name in this namespace', () => {
  expect(valueFor({ name: 'etcd', namespace: 'shop' })).toBe('etcd');
  expect(valueFor({ name: 'etcd', namespace: 'platform' })).toBe('etcd.platform');
});

test('the longest names give valid values that differ', () => {
  const values = ['a', 'b'].map((end) => valueFor({ name: 'c'.repeat(50), namespace: `${'n'.repeat(62)}${end}` }));
  expect(new Set(values).size).toBe(2);
  for (const value of values) expect(value).toMatch(/^c{50}\.[\da-f]{12}$/);
});
