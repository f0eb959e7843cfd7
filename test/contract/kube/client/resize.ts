// The contract of the subresource `resize`. No kubelet runs here, so only the spec of a Pod changes.
import { describe, expect, test } from '@jest/globals';
import { podKind, type Pod } from '../../../../src/kube/objects.ts';
import { absentUid, identity, type Tools } from './environment.ts';

const small = { requests: { cpu: '100m', memory: '256Mi' }, limits: { memory: '1Gi' } };
const large = { requests: { cpu: '200m', memory: '512Mi' }, limits: { memory: '2Gi' } };

export function resizeCases(tools: Tools, canResize: boolean): void {
  const made = (): Promise<Pod> => {
    const spec = { containers: [{ name: 'etcd', image: 'etcd:1', resources: small }] };
    return tools.kube.create(podKind, { metadata: tools.fresh('pod'), spec });
  };
  const asking = (pod: Pod, resources: object, metadata: object = {}): Pod => ({
    metadata: { ...identity(pod), ...metadata },
    spec: { containers: [{ name: 'etcd', resources }] },
  });
  const resize = (pod: Pod) => tools.kube.apply(podKind, pod, 'resize');

  describe('resize', () => {
    test('an ordinary write changes no resources', async () => {
      await expect(tools.kube.apply(podKind, asking(await made(), large))).rejects.toMatchObject({ code: 'Invalid' });
    });

    if (!canResize) {
      test('is refused before Kubernetes 1.33', async () => {
        const refusal = { code: expect.stringMatching(/^(NotFound|Invalid)$/) };
        await expect(resize(asking(await made(), large))).rejects.toMatchObject(refusal);
      });
      return;
    }

    test('changes the resources, and no metadata', async () => {
      const after = await resize(asking(await made(), large, { annotations: { a: 'b' } }));
      expect(after.spec?.containers).toMatchObject([{ image: 'etcd:1', resources: large }]);
      expect(after.metadata?.annotations).toBeUndefined();
    });

    test('takes over what another tool has set, and a later change of the image keeps it', async () => {
      const pod = await made();
      await tools.other.apply(podKind, asking(pod, { requests: { cpu: '300m' } }), 'resize');
      await resize(asking(pod, large));
      const spec = { containers: [{ name: 'etcd', image: 'etcd:2' }] };
      const after = await tools.kube.apply(podKind, { metadata: identity(pod), spec });
      expect(after.spec?.containers).toMatchObject([{ image: 'etcd:2', resources: large }]);
    });

    test('reaches no Pod with another UID', async () => {
      const pod = await made();
      await expect(resize(asking(pod, large, { uid: absentUid }))).rejects.toMatchObject({ code: 'Conflict' });
      expect((await tools.kube.get(podKind, identity(pod))).spec?.containers[0]?.resources).toEqual(small);
    });

    test('keeps the QoS class', async () => {
      const all = { cpu: '1', memory: '1Gi' };
      const guaranteed = asking(await made(), { requests: all, limits: all });
      await expect(resize(guaranteed)).rejects.toMatchObject({
        code: 'Invalid',
        message: expect.stringContaining('QOS'),
      });
    });
  });
}
