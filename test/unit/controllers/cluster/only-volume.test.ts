// A larger volume for the only voter. If its quota changes too, a member with a volume of the new size replaces the voter.
import { expect, test } from '@jest/globals';
import type { Observed } from '../../../../src/controllers/cluster/observed/observed.ts';
import { planCluster } from '../../../../src/controllers/cluster/plan.ts';
import { storageClasses } from '../../../../src/kube/objects.ts';
import { connectedTo, fates, whyTheyLeave } from '../../../support/builders/fates.ts';
import { edit, settled } from '../../../support/loop/lifecycle.ts';
import { untilSettled, untilTrue } from '../../../support/loop/loop-end.ts';
import { Ground, Operator } from '../../../support/loop/loop.ts';
import {
  budgetOf,
  member,
  members,
  observed,
  voter,
  withSpec,
  type Modifier,
} from '../../../support/builders/observed.ts';
import {
  asked,
  classesAre,
  madeForGiven,
  onVolume,
  quotaGiven,
  sized,
  wants,
} from '../../../support/builders/on-volumes.ts';
import { closedUntil2 } from '../../../support/builders/rollouts.ts';

const may = classesAre({ standard: true });
const alone = (...modifiers: Parameters<typeof onVolume>[1][]): Modifier =>
  members(member('a', voter(), connectedTo(), sized('8Gi'), ...modifiers));
const only = (...modifiers: readonly Modifier[]): Observed =>
  observed(withSpec({ size: 1 }), budgetOf(1), may, alone(), ...modifiers);

test('the only voter is replaced', () => {
  const o = only(wants('16Gi'));
  expect(fates(o)).toEqual(['shop-aaaaa Outdated']);
  expect(whyTheyLeave(o)).toMatchSnapshot();
  expect(planCluster(o)).toMatchObject({ reason: 'CreatingMembers' });
});

test.each<[string, Observed, string]>([
  ['if the spec gives the quota', only(quotaGiven, wants('16Gi'), alone(madeForGiven)), 'GrowingVolume'],
  ['if the volume grows already', only(wants('16Gi'), alone(asked('16Gi'))), 'WaitingForVolume'],
  ['outside maintenance windows', only(wants('16Gi'), closedUntil2), 'GrowingVolume'],
  ['if the operator cannot read the StorageClass', only(wants('16Gi'), classesAre({})), 'GrowingVolume'],
  [
    'if the StorageClass does not allow growth, and updatePolicy is InPlace',
    only(wants('16Gi'), classesAre({ standard: false })),
    'VolumesCannotChange',
  ],
  [
    'if the spec asks for another StorageClass, and updatePolicy is InPlace',
    only(wants('16Gi', { storageClassName: 'fast' })),
    'VolumesCannotChange',
  ],
  [
    'if there are other voters',
    observed(wants('16Gi'), may, members(onVolume('a'), onVolume('b'), onVolume('c'))),
    'GrowingVolume',
  ],
])('no replacement %s', (_, o, reason) => {
  expect(fates(o)).toEqual([]);
  expect(planCluster(o)).toMatchObject({ reason });
});

test('a size that the storage driver refuses can be set back', async () => {
  const ground = new Ground();
  const grows = { metadata: { name: 'grows' }, provisioner: 'test', allowVolumeExpansion: true };
  await ground.others.create(storageClasses, grows);
  await settled(ground, {
    size: 1,
    storage: { storageClassName: 'grows', size: '8Gi' },
    rollout: { onlyMember: 'Restart' },
  });
  ground.driver.manner = { error: 'the size exceeds the limit', infeasible: true };
  await edit(ground, { storage: { size: '160Ti' } });
  const operator = new Operator(ground);
  await untilTrue(
    ground,
    operator,
    async () => (await ground.cluster()).status?.plan?.reason === 'VolumesCannotChange',
  );
  // The CRD accepts each size from this one on.
  expect((await ground.cluster()).status?.volumeSize).toBe('8Gi');
  await edit(ground, { storage: { size: '8Gi' } });
  await untilSettled(ground, operator);
});
