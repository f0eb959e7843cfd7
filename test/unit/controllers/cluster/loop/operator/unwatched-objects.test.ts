// The operator does not watch volumes, StorageClasses and admission policies. It notices their changes nevertheless,
// also while nothing else changes.
import { expect, test } from '@jest/globals';
import { protectionPolicy } from '../../../../../../src/crd/labels.ts';
import {
  admissionPolicyKind,
  admissionPolicyBindingKind,
  claimKind,
  podKind,
  storageClassKind,
  volumeKind,
} from '../../../../../../src/kube/objects.ts';
import { editSpec, createSettled } from '../../../../../support/loop/lifecycle.ts';
import { reconcileUntil } from '../../../../../support/loop/loop-end.ts';
import { at, TestEnv, TestOperator } from '../../../../../support/loop/loop.ts';

const reasonOf = async (env: TestEnv) => (await env.cluster()).status?.plan?.reason;
const hearing = (env: TestEnv) => new TestOperator(env, (_, go) => go(), { hears: true });

/** Looks for some minutes, in which nothing changes that the operator watches. */
async function calm(env: TestEnv, operator: TestOperator): Promise<void> {
  await env.hasChanged();
  for (let pass = 0; pass < 40; pass += 1) {
    await operator.pass();
    env.now += 5_000;
    await env.hasChanged();
  }
}

async function installPolicy({ others }: TestEnv): Promise<void> {
  const metadata = { name: 'policy', labels: protectionPolicy };
  const resourceRules = [{ resources: ['etcdclusters', 'namespaces'] }];
  await others.create(admissionPolicyKind, { metadata, spec: { matchConstraints: { resourceRules } } });
  const spec = { policyName: 'policy', validationActions: ['Deny'] };
  await others.create(admissionPolicyBindingKind, { metadata, spec });
}

test('a StorageClass that somebody corrects', async () => {
  const env = new TestEnv();
  const fixed = { metadata: { name: 'fixed' }, provisioner: 'test', allowVolumeExpansion: false };
  await env.others.create(storageClassKind, fixed);
  await createSettled(env, { size: 3, storage: { storageClassName: 'fixed', size: '8Gi' } });
  await editSpec(env, { storage: { size: '16Gi' } });
  const operator = hearing(env);
  await reconcileUntil(env, operator, async () => (await reasonOf(env)) === 'VolumesCannotChange');
  await calm(env, operator);
  const corrected = { metadata: {}, allowVolumeExpansion: true };
  await env.others.patch(storageClassKind, { name: 'fixed' }, corrected);
  await calm(env, operator);
  expect(await reasonOf(env)).not.toBe('VolumesCannotChange');
});

test('a policy that somebody installs, and that somebody removes', async () => {
  const env = new TestEnv();
  await createSettled(env, { size: 1 });
  await editSpec(env, { deletionProtection: true });
  const operator = hearing(env);
  await calm(env, operator);
  expect(await reasonOf(env)).toBe('ProtectionMissing');
  await installPolicy(env);
  await calm(env, operator);
  expect(await reasonOf(env)).toBe('Settled');
  env.others.remove(admissionPolicyKind, { name: 'policy' });
  await calm(env, operator);
  expect(await reasonOf(env)).toBe('ProtectionMissing');
});

test('volumes of lost members that somebody deletes', async () => {
  const env = new TestEnv();
  env.driver.reclaims = 'Retain';
  await createSettled(env, { size: 3 });
  const { status } = await env.cluster();
  const lost = (status?.members ?? []).slice(0, 2);
  const operator = hearing(env);
  for (const { name } of lost) {
    env.others.remove(claimKind, { ...at, name });
    env.others.remove(podKind, { ...at, name });
  }
  const lossOf = async () => (await env.cluster()).status?.quorumLoss;
  await reconcileUntil(env, operator, async () => (await lossOf())?.away.length === 2);
  await calm(env, operator);
  for (const { volume = '' } of lost) env.others.remove(volumeKind, { name: volume });
  await calm(env, operator);
  expect(await lossOf()).toMatchObject({ lost: lost.map(({ name }) => name), away: [] });
});
