// The contract of Kube for patches that depend on single fields.
import { describe, expect, test } from '@jest/globals';
import { leaseKind } from '../../../../src/kube/objects.ts';
import { absentUid, identity, meta, uidOf, type Tools } from './environment.ts';

/** Has the characters that encoders of JSON write in different ways. */
const text = `${String.fromCodePoint(...Array.from({ length: 224 }, (_, n) => 32 + n))}\n\t\u2028\u2029\ufeff\u{1f600}`;

export function expectedFieldCases(tools: Tools): void {
  const createLease = () =>
    tools.kube.create(leaseKind, {
      metadata: { ...tools.fresh('lease'), annotations: { 'a.dev/x': text, 'a.dev/y': '1' } },
      spec: { holderIdentity: 'a', leaseTransitions: 0 },
    });

  describe('a patch with expected fields', () => {
    test('sets and removes fields, although others have changed', async () => {
      const lease = await createLease();
      await tools.other.patch(leaseKind, identity(lease), { metadata: { annotations: { other: '1' } } });
      const annotations = { ...meta(lease).annotations, absent: null };
      const patched = await tools.kube.patch(leaseKind, identity(lease), {
        expected: { metadata: { uid: uidOf(lease), annotations }, spec: lease.spec },
        metadata: { annotations: { 'a.dev/x': '2', 'a.dev/y': null, absent: null, added: '3' } },
      });
      expect(meta(patched).annotations).toEqual({ 'a.dev/x': '2', added: '3', other: '1' });
    });

    test.each([
      ['has another value', { annotations: { 'a.dev/y': '2' } }],
      ['is absent', { annotations: { absent: '1' } }],
      ['is not absent', { annotations: { 'a.dev/y': null } }],
      ['is the UID of another object', { uid: absentUid }],
    ])('is a Conflict if one %s', async (_, metadata) => {
      const lease = await createLease();
      const patch = { expected: { metadata }, spec: { holderIdentity: 'b' } };
      await expect(tools.kube.patch(leaseKind, identity(lease), patch)).rejects.toMatchObject({ code: 'Conflict' });
      expect(await tools.kube.get(leaseKind, identity(lease))).toEqual(lease);
    });

    test('succeeds for only one of several concurrent writers', async () => {
      const lease = await createLease();
      const take = (holderIdentity: string) =>
        tools.kube.patch(leaseKind, identity(lease), { expected: { spec: lease.spec }, spec: { holderIdentity } });
      const results = await Promise.allSettled(['b', 'c', 'd', 'e', 'f'].map(take));
      expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
    });
  });
}
