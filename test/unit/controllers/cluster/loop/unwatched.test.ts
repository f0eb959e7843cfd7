// The operator does not watch volumes, StorageClasses and admission policies. It notices their changes nevertheless, also while nothing else changes.
import { expect, test } from '@jest/globals';
import { protectionPolicy } from '../../../../../src/crd/labels.ts';
import {
  admissionPolicyKind,
  admissionPolicyBindingKind,
  claimKind,
  podKind,
  storageClassKind,
  volumeKind,
} from '../../../../../src/kube/objects.ts';
import { editSpec, createSettled } from '../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../support/loop/loop.ts';

const reasonOf = async (ground: TestEnv) => (await ground.cluster()).status?.plan?.reason;
const hearing = (ground: TestEnv) => new TestOperator(ground, (_, go) => go(), { hears: true });

/** Looks for some minutes, in which nothing changes that the operator watches. */
async function calm(ground: TestEnv, operator: TestOperator): Promise<void> {
  await ground.hasChanged();
  for (let pass = 0; pass < 40; pass += 1) {
    await operator.pass();
    ground.now += 5_000;
    await ground.hasChanged();
  }
}

async function installPolicy({ others }: TestEnv): Promise<void> {
  const metadata = { name: 'policy', labels: protectionPolicy };
  await others.create(admissionPolicyKind, { metadata, spec: {} });
  const spec = { policyName: 'policy', validationActions: ['Deny'] };
  await others.create(admissionPolicyBindingKind, { metadata, spec });
}

test('a StorageClass that somebody corrects', async () => {
  const ground = new TestEnv();
  const fixed = { metadata: { name: 'fixed' }, provisioner: 'test', allowVolumeExpansion: false };
  await ground.others.create(storageClassKind, fixed);
  await createSettled(ground, { size: 3, storage: { storageClassName: 'fixed', size: '8Gi' } });
  await editSpec(ground, { storage: { size: '16Gi' } });
  const operator = hearing(ground);
  await reconcileUntil(ground, operator, async () => (await reasonOf(ground)) === 'VolumesCannotChange');
  await calm(ground, operator);
  const corrected = { metadata: {}, allowVolumeExpansion: true };
  await ground.others.patch(storageClassKind, { name: 'fixed' }, corrected);
  await calm(ground, operator);
  expect(await reasonOf(ground)).not.toBe('VolumesCannotChange');
});

test('a policy that somebody installs, and that somebody removes', async () => {
  const ground = new TestEnv();
  await createSettled(ground, { size: 1 });
  await editSpec(ground, { deletionProtection: true });
  const operator = hearing(ground);
  await calm(ground, operator);
  expect(await reasonOf(ground)).toBe('ProtectionMissing');
  await installPolicy(ground);
  await calm(ground, operator);
  expect(await reasonOf(ground)).toBe('Settled');
  ground.others.remove(admissionPolicyKind, { name: 'policy' });
  await calm(ground, operator);
  expect(await reasonOf(ground)).toBe('ProtectionMissing');
});

test('volumes of lost members that somebody deletes', async () => {
  const ground = new TestEnv();
  ground.driver.reclaims = 'Retain';
  await createSettled(ground, { size: 3 });
  const { status } = await ground.cluster();
  const lost = (status?.members ?? []).slice(0, 2);
  const operator = hearing(ground);
  for (const { name } of lost) {
    ground.others.remove(claimKind, { ...at, name });
    ground.others.remove(podKind, { ...at, name });
  }
  const lossOf = async () => (await ground.cluster()).status?.quorumLoss;
  await reconcileUntil(ground, operator, async () => (await lossOf())?.away.length === 2);
  await calm(ground, operator);
  for (const { volume = '' } of lost) ground.others.remove(volumeKind, { name: volume });
  await calm(ground, operator);
  expect(await lossOf()).toMatchObject({ lost: lost.map(({ name }) => name), away: [] });
});
