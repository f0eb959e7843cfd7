// The contract of a Service's address.
import { describe, expect, test } from '@jest/globals';
import { serviceKind } from '../../../../src/kube/objects.ts';
import { identity, uidOf, type Tools } from './environment.ts';

const ports = [{ name: 'peer', port: 2380, protocol: 'TCP' }];

export function serviceCases(tools: Tools): void {
  describe('the address of a Service', () => {
    const create = (clusterIP?: string) =>
      tools.kube.create(serviceKind, {
        metadata: tools.fresh('service'),
        spec: { ports, ...(clusterIP === undefined ? {} : { clusterIP }) },
      });

    test('is its own, and free again when the Service is deleted', async () => {
      const first = await create();
      const address = first.spec?.clusterIP ?? '';
      expect(address).toMatch(/^\d+\.\d+\.\d+\.\d+$/);
      await expect(create(address)).rejects.toMatchObject({ code: 'Invalid' });
      await tools.kube.delete(serviceKind, identity(first), uidOf(first));
      expect((await create(address)).spec?.clusterIP).toBe(address);
    });
  });
}
