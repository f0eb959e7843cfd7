// `storage.volumeAttributesClassName` reaches new and existing PVCs. A class that cannot be had holds up nothing else.
import { expect, test } from '@jest/globals';
import { claimKind, podKind } from '../../../../../../src/kube/objects.ts';
import { admitsAll, mutating, refusing } from '../../../../../support/fakes/admission.ts';
import { createCluster, editSpec, identityOf, listAll } from '../../../../../support/loop/lifecycle.ts';
import { expectCompleteCluster } from '../../../../../support/loop/loop-end.ts';
import { at } from '../../../../../support/loop/loop.ts';
import { UnderPolicy } from '../../../../../support/loop/under-policy.ts';
import { lintMessages } from '../../../../../support/wording.ts';

const withClass = (volumeAttributesClassName: string) => ({ storage: { volumeAttributesClassName } });

async function clusterOnSilver(): Promise<UnderPolicy> {
  const run = await UnderPolicy.create(admitsAll, withClass('silver'));
  run.env.driver.attributesClasses = ['silver', 'gold'];
  return run;
}

const requestedClasses = async ({ env }: UnderPolicy) =>
  (await listAll(env, claimKind)).map(({ spec }) => spec?.volumeAttributesClassName ?? 'none').toSorted();

async function reportOf(run: UnderPolicy) {
  const { phase, plan, conditions = [] } = (await run.status()) ?? {};
  expect(lintMessages(plan)).toEqual([]);
  return [phase, plan?.kind, plan?.reason, conditions.find(({ type }) => type === 'UpToDate')?.status];
}

/** Deletes the PVC and the Pod of a member whose volume is not changing, and expects a new member in its place. */
async function expectRepair(run: UnderPolicy): Promise<void> {
  const claims = await listAll(run.env, claimKind);
  const name = claims.findLast(({ status }) => status?.modifyVolumeStatus === undefined)?.metadata?.name ?? '';
  run.env.others.deleteBy(claimKind, { ...at, name }, 'Background');
  run.env.others.deleteBy(podKind, { ...at, name }, 'Background');
  await run.passes(30);
  const serving = (await run.pods()).filter(({ isReady, role }) => isReady && role === 'voter');
  expect(serving.filter((pod) => pod.name !== name)).toHaveLength(3);
}

test('new PVCs have the class, and a change reaches them one at a time without a restart', async () => {
  const run = await clusterOnSilver();
  const before = await identityOf(run.env);
  await editSpec(run.env, withClass('gold'));
  await run.operator.pass();
  await run.operator.pass();
  expect(await requestedClasses(run)).toEqual(['gold', 'silver', 'silver']);
  expect(await reportOf(run)).toEqual(['Updating', 'Wait', 'WaitingForVolume', 'False']);
  await run.untilSettled();
  expect(await requestedClasses(run)).toEqual(['gold', 'gold', 'gold']);
  expect(await reportOf(run)).toEqual(['Healthy', 'Settled', 'Settled', 'True']);
  expect(await identityOf(run.env)).toEqual(before);
});

test('a class that does not exist reaches one PVC, and a lost member is replaced on the class that works', async () => {
  const run = await clusterOnSilver();
  await editSpec(run.env, withClass('typo'));
  await run.passes(3);
  await expectRepair(run);
  expect(await requestedClasses(run)).toEqual(['silver', 'silver', 'typo']);
  expect(await reportOf(run)).toEqual(['ActionNeeded', 'Stalled', 'VolumesCannotChange', 'False']);
  await editSpec(run.env, withClass('gold'));
  await run.untilSettled();
  expect(await requestedClasses(run)).toEqual(['gold', 'gold', 'gold']);
  await expectCompleteCluster(run.env, 3);
});

test('a change that no driver takes up stalls after ten minutes', async () => {
  const run = await clusterOnSilver();
  await editSpec(run.env, withClass('gold'));
  for (const ms of [0, 0, ...Array.from({ length: 125 }, () => 5_000)]) {
    run.env.now += ms;
    await run.operator.pass();
  }
  expect(await reportOf(run)).toEqual(['ActionNeeded', 'Stalled', 'VolumesCannotChange', 'False']);
});

test('a class that Kubernetes refuses holds up no repair', async () => {
  const run = await clusterOnSilver();
  run.env.policy = refusing(claimKind, ({ object }) => object.spec?.['volumeAttributesClassName'] === 'gold');
  await editSpec(run.env, withClass('gold'));
  await run.passes(3);
  await expectRepair(run);
  expect((await run.status())?.plan).toMatchObject({
    reason: 'ModifyingVolume',
    message: expect.stringContaining('not allowed here'),
  });
});

test('a field that Kubernetes drops is a warning with back-off, until the feature gate is on', async () => {
  const dropsClass = mutating(claimKind, ({ spec }) => delete spec?.volumeAttributesClassName);
  const run = await UnderPolicy.create(dropsClass);
  run.env.driver.attributesClasses = ['gold'];
  await editSpec(run.env, withClass('gold'));
  await run.passes(45);
  expect(run.operator.writes.filter((write) => write === 'patch PersistentVolumeClaim').length).toBeLessThan(10);
  expect(await reportOf(run)).toEqual(['Healthy', 'Settled', 'Settled', 'False']);
  const warning = { reason: 'FieldOverridden', action: expect.stringContaining('feature gate VolumeAttributesClass') };
  expect((await run.status())?.plan?.also).toContainEqual(expect.objectContaining(warning));
  run.env.policy = admitsAll;
  await run.passes(40);
  expect(await reportOf(run)).toEqual(['Healthy', 'Settled', 'Settled', 'True']);
});

test('a new cluster whose PVCs are not bound gets other PVCs after a correction', async () => {
  const run = new UnderPolicy();
  await createCluster(run.env, { size: 3, ...withClass('typo') });
  for (let pass = 0; pass < 5; pass += 1) await run.operator.pass();
  expect(await requestedClasses(run)).toEqual(['typo', 'typo', 'typo']);
  await editSpec(run.env, withClass('gold'));
  await run.untilSettled();
  expect(await requestedClasses(run)).toEqual(['gold', 'gold', 'gold']);
});
