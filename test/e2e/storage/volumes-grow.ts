// Under a writer: volumes grow one at a time while all serve, and the quota follows; members move to another class, and
// to larger volumes of a class that can't grow, without one of them being restarted with a quota ahead of its volume.
// No driver of the local cluster makes volumes larger, so that is played here.
import { wholeQuantity } from '../../../src/values/quantity.ts';
import { provisionerName } from '../../../tools/cluster/volumes.ts';
import type { Claim } from '../../../src/kube/objects.ts';
import type { Stored } from '../../support/e2e/api.ts';
import { checkMembers, checkSameMembers } from '../../support/e2e/check.ts';
import { applyCluster, conditionOf, getCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { storageClassKind } from '../../support/e2e/kinds.ts';
import { remainingPods, expectPodsRecreated, memberClaims, memberPods, namesOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

const fixedClass = 'volumes-move-fixed';

export const volumesGrow: Scenario = {
  name: 'volumes-grow',
  level: 'extended',
  group: 'namespace',
  // A driver of somebody else would do it itself.
  onlyLocal: true,
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    await grow(run, '2Gi');
    await checkSameMembers(run, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

export const volumesMove: Scenario = {
  name: 'volumes-move',
  level: 'full',
  group: 'namespace',
  // Elsewhere the provisioner has another name.
  onlyLocal: true,
  causes: { stalls: ['VolumesCannotChange'] },
  run: async (run) => {
    await makeFixedClass(run);
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    const fixed = { size: '2Gi', storageClassName: fixedClass } as const;
    await applyCluster(run, 'etcd', { size: 3, storage: { ...fixed, updatePolicy: 'Replace' } });
    await movedTo(run, { size: '2Gi', others: names });
    await applyCluster(run, 'etcd', { size: 3, storage: { ...fixed, size: '3Gi', updatePolicy: 'InPlace' } });
    const { status } = await waitForPlan(run, 'etcd', 'VolumesCannotChange');
    const upToDate = conditionOf({ status }, 'UpToDate')?.reason;
    assertInvariant(upToDate === 'EarlierVolume', `UpToDate says ${upToDate}`);
    await quotasFit(run);
    const before = await checkMembers(run, 'etcd', { size: 3 });
    await applyCluster(run, 'etcd', { size: 3, storage: { ...fixed, size: '3Gi', updatePolicy: 'Replace' } });
    await movedTo(run, { size: '3Gi', others: before });
    await expectServedThroughout(writer, 3);
  },
};

async function makeFixedClass(run: ScenarioRun): Promise<void> {
  const { api } = run;
  await api.create(storageClassKind, {
    metadata: { name: fixedClass },
    provisioner: provisionerName,
    volumeBindingMode: 'WaitForFirstConsumer',
    reclaimPolicy: 'Delete',
  });
  run.atEnd(() => api.delete(storageClassKind, { name: fixedClass }));
}

/** Nobody is restarted before all volumes are there, and one at a time is asked for. */
async function grow(run: ScenarioRun, size: string): Promise<void> {
  const before = await memberPods(run, 'etcd');
  await applyCluster(run, 'etcd', { size: 3, storage: { size } });
  for (const nth of [1, 2, 3]) {
    const claim = await until(`volume ${nth} to be asked for`, async () => {
      const asked = (await memberClaims(run, 'etcd')).filter((each) => requested(each) !== capacity(each));
      return asked[0] === undefined ? { seen: 'nobody asks' } : { is: asked };
    });
    assertInvariant(claim.length === 1, `${namesOf(claim).join()} are to grow at once`);
    await waitForPlan(run, 'etcd', 'WaitingForVolume');
    assertInvariant((await remainingPods(run, 'etcd', before)).length === 3, 'restarted before its volume has grown');
    await Promise.all(claim.map((each) => playDriver(run, each, size)));
  }
  await waitUntilSettled(run, 'etcd');
  await expectPodsRecreated(run, 'etcd', before);
  await quotasFit(run);
}

export async function playDriver(run: ScenarioRun, claim: Stored<Claim>, storage: string): Promise<void> {
  const { namespace } = run;
  const { name } = claim.metadata;
  const patched = (part: 'spec' | 'status') => `--patch=${JSON.stringify({ [part]: { capacity: { storage } } })}`;
  await run.kubectl(['patch', 'persistentvolume', claim.spec?.volumeName ?? '', patched('spec')]);
  await run.kubectl(['patch', 'pvc', name, `--namespace=${namespace}`, '--subresource=status', patched('status')]);
  run.logProgress(`the volume of ${name} has ${storage}`);
}

/** All members are others, on volumes of this size and of the class that can't grow. */
async function movedTo(run: ScenarioRun, { size, others }: { size: string; others: readonly string[] }): Promise<void> {
  const startedAt = performance.now();
  await waitUntilSettled(run, 'etcd');
  run.logProgress(`the move took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  const now = await checkMembers(run, 'etcd', { size: 3 });
  assertInvariant(!now.some((name) => others.includes(name)), `of ${others.join()} some are still among ${now.join()}`);
  const found = (await memberClaims(run, 'etcd')).map((each) => `${each.spec?.storageClassName} ${capacity(each)}`);
  assertInvariant(
    found.length === 3 && found.every((each) => each === `${fixedClass} ${size}`),
    `the claims: ${found.join()}`,
  );
  await quotasFit(run);
  const { status } = await getCluster(run, 'etcd');
  run.logProgress(status?.history?.find(({ reason }) => reason === 'RemovingVoter')?.message ?? '');
}

/** Each process was started with less than its volume has. */
async function quotasFit(run: ScenarioRun): Promise<void> {
  const volumes = await memberClaims(run, 'etcd');
  for (const { metadata, spec } of await memberPods(run, 'etcd')) {
    const claim = volumes.find((each) => each.metadata.name === metadata.name);
    const quota = Number(/--quota-backend-bytes=(\d+)/.exec(spec?.containers[0]?.args?.join(' ') ?? '')?.[1]);
    const has = wholeQuantity(claim === undefined ? '' : capacity(claim)) ?? 0;
    assertInvariant(
      quota < has / 2 && quota > has / 4,
      `${metadata.name} has a quota of ${quota} on a volume of ${has}`,
    );
  }
}

export const requested = ({ spec }: Claim): string => spec?.resources?.requests?.['storage'] ?? '';
export const capacity = ({ status }: Claim): string => status?.capacity?.['storage'] ?? '';
