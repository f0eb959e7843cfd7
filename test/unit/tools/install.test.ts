// What the tools change of manifests/ when they install the operator.
import { expect, test } from '@jest/globals';
import { withImages } from '../../../tools/install.ts';
import { buildKustomization } from '../../support/install-objects.ts';

test('the Deployment gets the images, and nothing else changes', async () => {
  const objects = await buildKustomization('manifests');
  const images = { image: 'localhost:5000/etcd-operator:1', etcdRepository: 'localhost:5000/etcd' };
  const changed = objects.map((object) => withImages(object, images).toJS());
  const container = { image: images.image, args: ['--etcd-image-repository=localhost:5000/etcd'] };
  const deployment = { spec: { template: { spec: { containers: [container] } } } };
  expect(changed).toMatchObject(objects.map((object) => (object.kind === 'Deployment' ? deployment : object)));
  expect(objects.filter(({ kind }) => kind === 'Deployment')).toHaveLength(1);
});
