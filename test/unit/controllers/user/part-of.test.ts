// The label that finds the Secret of an EtcdUser by its cluster.
import { expect, test } from '@jest/globals';
import { partOfValue } from '../../../../src/controllers/user/secret.ts';

const valueFor = (cluster: { name: string; namespace?: string }): string =>
  partOfValue({ metadata: { namespace: 'shop', name: 'api' }, spec: { cluster } });

test('a cluster in another namespace is not taken for one with its name in this namespace', () => {
  expect(valueFor({ name: 'etcd' })).toBe('etcd');
  expect(valueFor({ name: 'etcd', namespace: 'shop' })).toBe('etcd');
  expect(valueFor({ name: 'etcd', namespace: 'platform' })).toBe('etcd.platform');
});

test('the longest names give valid values that differ', () => {
  const values = ['a', 'b'].map((end) => valueFor({ name: 'c'.repeat(50), namespace: `${'n'.repeat(62)}${end}` }));
  expect(new Set(values).size).toBe(2);
  for (const value of values) expect(value).toMatch(/^c{50}\.[\da-f]{12}$/);
});
