// The operator does not watch volumes, StorageClasses and admission policies. It notices their changes nevertheless, also while nothing else changes.
import { expect, test } from '@jest/globals';
import { protectionPolicy } from '../../../../../src/crd/labels.ts';
import {
  admissionPolicies,
  admissionPolicyBindings,
  claims,
  pods,
  storageClasses,
  volumes,
} from '../../../../../src/kube/objects.ts';
import { edit, settled } from '../../../../support/loop/lifecycle.ts';
import { untilTrue } from '../../../../support/loop/loop-end.ts';
import { at, Ground, Operator } from '../../../../support/loop/loop.ts';

const reasonOf = async (ground: Ground) => (await ground.cluster()).status?.plan?.reason;
const hearing = (ground: Ground) => new Operator(ground, (_, go) => go(), { hears: true });

/** Looks for some minutes, in which nothing changes that the operator watches. */
async function calm(ground: Ground, operator: Operator): Promise<void> {
  await ground.hasChanged();
  for (let pass = 0; pass < 40; pass += 1) {
    await operator.pass();
    ground.now += 5_000;
    await ground.hasChanged();
  }
}

async function installPolicy({ others }: Ground): Promise<void> {
  const metadata = { name: 'policy', labels: protectionPolicy };
  await others.create(admissionPolicies, { metadata, spec: {} });
  const spec = { policyName: 'policy', validationActions: ['Deny'] };
  await others.create(admissionPolicyBindings, { metadata, spec });
}

test('a StorageClass that somebody corrects', async () => {
  const ground = new Ground();
  const fixed = { metadata: { name: 'fixed' }, provisioner: 'test', allowVolumeExpansion: false };
  await ground.others.create(storageClasses, fixed);
  await settled(ground, { size: 3, storage: { storageClassName: 'fixed', size: '8Gi' } });
  await edit(ground, { storage: { size: '16Gi' } });
  const operator = hearing(ground);
  await untilTrue(ground, operator, async () => (await reasonOf(ground)) === 'VolumesCannotChange');
  await calm(ground, operator);
  const corrected = { metadata: {}, allowVolumeExpansion: true };
  await ground.others.patch(storageClasses, { name: 'fixed' }, corrected);
  await calm(ground, operator);
  expect(await reasonOf(ground)).not.toBe('VolumesCannotChange');
});

test('a policy that somebody installs, and that somebody removes', async () => {
  const ground = new Ground();
  await settled(ground, { size: 1 });
  await edit(ground, { deletionProtection: true });
  const operator = hearing(ground);
  await calm(ground, operator);
  expect(await reasonOf(ground)).toBe('ProtectionMissing');
  await installPolicy(ground);
  await calm(ground, operator);
  expect(await reasonOf(ground)).toBe('Settled');
  ground.others.remove(admissionPolicies, { name: 'policy' });
  await calm(ground, operator);
  expect(await reasonOf(ground)).toBe('ProtectionMissing');
});

test('volumes of lost members that somebody deletes', async () => {
  const ground = new Ground();
  ground.driver.reclaims = 'Retain';
  await settled(ground, { size: 3 });
  const { status } = await ground.cluster();
  const lost = (status?.members ?? []).slice(0, 2);
  const operator = hearing(ground);
  for (const { name } of lost) {
    ground.others.remove(claims, { ...at, name });
    ground.others.remove(pods, { ...at, name });
  }
  const lossOf = async () => (await ground.cluster()).status?.quorumLoss;
  await untilTrue(ground, operator, async () => (await lossOf())?.away.length === 2);
  await calm(ground, operator);
  for (const { volume = '' } of lost) ground.others.remove(volumes, { name: volume });
  await calm(ground, operator);
  expect(await lossOf()).toMatchObject({ lost: lost.map(({ name }) => name), away: [] });
});
