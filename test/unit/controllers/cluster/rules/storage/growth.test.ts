// When `storage.maxSize` lets volumes grow.
import { expect, test } from '@jest/globals';
import { grownSizeOf } from '../../../../../../src/controllers/cluster/observed/grown-size.ts';
import { growthRule } from '../../../../../../src/controllers/cluster/rules/storage/growth.rule.ts';
import { filled } from '../../../../../support/builders/full-databases.ts';
import { member, members, now, observed, pod, voter, withSpec } from '../../../../../support/builders/observed.ts';
import { exampleSpec } from '../../desired/example.ts';

const storage = { ...exampleSpec().storage, size: '8Gi', updatePolicy: 'Replace' } as const;

function decide(file: number, used: number, limit: { readonly maxSize?: string } = { maxSize: '12Gi' }) {
  const all = ['a', 'b', 'c'].map((short) =>
    member(short, voter(), filled(file, used), pod({ createdAt: now - 7_200_000 })),
  );
  return growthRule.decide(observed(withSpec({ storage: { ...storage, ...limit } }), members(...all)));
}

test('each PVC gets the next size', () => {
  expect(decide(0.5, 0.5)).toMatchObject({
    steps: Array.from({ length: 3 }, () => ({ kind: 'Latch', latch: { grownSize: '12Gi' } })),
  });
});

test('nothing grows without the field, for little data, or before a due defragmentation', () => {
  expect([decide(0.5, 0.5, {}), decide(0.5, 0.3), decide(0.9, 0.5)]).toEqual([undefined, undefined, undefined]);
});

const recovering = { recoveries: [{ time: '2026-01-01T00:00:00Z', clusterID: 'cafe' }] };
const unbound = { latch: { grownSize: '12Gi' }, claim: { uid: 'u', phase: 'Pending', deleting: false } };
const notGrown = { ...unbound, claim: { ...unbound.claim, phase: 'Bound', capacity: 8 * 2 ** 30 } };

test.each([
  ['stays beside an unbound PVC', { clusterID: 'cafe' }, [unbound], '12Gi'],
  ['stays during a recovery', recovering, [], '12Gi'],
  ['is taken back if no volume has got it', { clusterID: 'cafe' }, [notGrown, unbound], '8Gi'],
  ['is taken back if the cluster has never run', {}, [unbound], undefined],
])('without maxSize, the grown size %s', (_, identity, claims, size) => {
  const cluster = {
    ...observed(withSpec({ storage })).cluster,
    status: { observedGeneration: 1, grownSize: '12Gi', ...identity },
  };
  expect(grownSizeOf({ cluster, members: claims })).toBe(size);
});
