// A larger volume for the only voter. If its quota changes too, a member with a volume of the new size replaces the
// voter.
import { expect, test } from '@jest/globals';
import type { Observed } from '../../../../../../src/controllers/cluster/observed/observed.ts';
import { planCluster } from '../../../../../../src/controllers/cluster/plan.ts';
import { storageClassKind } from '../../../../../../src/kube/objects.ts';
import { connectedTo, leavingMemberKinds, formatLeaveCauses } from '../../../../../support/builders/leaving-members.ts';
import { editSpec, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { untilSettled, reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';
import {
  budgetOf,
  member,
  members,
  observed,
  voter,
  withSpec,
  type Modifier,
} from '../../../../../support/builders/observed.ts';
import {
  expandingTo,
  classesAre,
  podMadeForFixedQuota,
  onVolume,
  withFixedQuota,
  sized,
  wantsSize,
} from '../../../../../support/builders/on-volumes.ts';
import { windowOpensAt2am } from '../../../../../support/builders/rollouts.ts';

const may = classesAre({ standard: true });
const alone = (...modifiers: Parameters<typeof onVolume>[1][]): Modifier =>
  members(member('a', voter(), connectedTo(), sized('8Gi'), ...modifiers));
const only = (...modifiers: readonly Modifier[]): Observed =>
  observed(withSpec({ size: 1 }), budgetOf(1), may, alone(), ...modifiers);

test('the only voter is replaced', () => {
  const o = only(wantsSize('16Gi'));
  expect(leavingMemberKinds(o)).toEqual(['shop-aaaaa Outdated']);
  expect(formatLeaveCauses(o)).toMatchSnapshot();
  expect(planCluster(o)).toMatchObject({ reason: 'CreatingMembers' });
});

test.each<[string, Observed, string]>([
  [
    'if the spec gives the quota',
    only(withFixedQuota, wantsSize('16Gi'), alone(podMadeForFixedQuota)),
    'GrowingVolume',
  ],
  ['if the volume grows already', only(wantsSize('16Gi'), alone(expandingTo('16Gi'))), 'WaitingForVolume'],
  ['outside maintenance windows', only(wantsSize('16Gi'), windowOpensAt2am), 'GrowingVolume'],
  ['if the operator cannot read the StorageClass', only(wantsSize('16Gi'), classesAre({})), 'GrowingVolume'],
  [
    'if the StorageClass does not allow growth, and updatePolicy is InPlace',
    only(wantsSize('16Gi'), classesAre({ standard: false })),
    'VolumesCannotChange',
  ],
  [
    'if the spec asks for another StorageClass, and updatePolicy is InPlace',
    only(wantsSize('16Gi', { storageClassName: 'fast' })),
    'VolumesCannotChange',
  ],
  [
    'if there are other voters',
    observed(wantsSize('16Gi'), may, members(onVolume('a'), onVolume('b'), onVolume('c'))),
    'GrowingVolume',
  ],
])('no replacement %s', (_, o, reason) => {
  expect(leavingMemberKinds(o)).toEqual([]);
  expect(planCluster(o)).toMatchObject({ reason });
});

test('a size that the storage driver refuses can be set back', async () => {
  const env = new TestEnv();
  const grows = { metadata: { name: 'grows' }, provisioner: 'test', allowVolumeExpansion: true };
  await env.others.create(storageClassKind, grows);
  await createSettled(env, {
    size: 1,
    storage: { storageClassName: 'grows', size: '8Gi' },
    rollout: { onlyMember: 'Restart' },
  });
  env.driver.manner = { error: 'the size exceeds the limit', infeasible: true };
  await editSpec(env, { storage: { size: '160Ti' } });
  const operator = new TestOperator(env);
  await reconcileUntil(env, operator, async () => (await env.cluster()).status?.plan?.reason === 'VolumesCannotChange');
  // The CRD accepts each size from this one on.
  expect((await env.cluster()).status?.volumeSize).toBe('8Gi');
  await editSpec(env, { storage: { size: '8Gi' } });
  await untilSettled(env, operator);
});
