// KIND/NAME, as kubectl prints and takes it.
import { expect, test } from '@jest/globals';
import { etcdClusters } from '../../../src/crd/kinds.ts';
import { nameOf } from '../../../src/plugin/names.ts';

test.each([
  'shop',
  'etcdc/shop',
  'etcdcluster/shop',
  'EtcdClusters/shop',
  'etcdcluster.etcdoperator.dev/shop',
  'etcdclusters.v1alpha1.etcdoperator.dev/shop',
])('%s names the cluster shop', (word) => {
  expect(nameOf(word, etcdClusters)).toBe('shop');
});

test.each(['etcdsnap/shop', 'etcdcluster.operator.etcd.io/shop', 'etcdc/--all', 'etcdc/', 'etcdc/a/b', 'prod/shop'])(
  '%s is refused',
  (word) => {
    expect(() => nameOf(word, etcdClusters)).toThrow(/is no name|needs an EtcdCluster/);
  },
);
