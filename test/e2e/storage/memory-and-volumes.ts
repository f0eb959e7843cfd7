// Under a writer: three members leave their volumes for memory, one after another, and come back onto volumes. Nothing
// is restarted for it, the claims of those that were replaced go, and without Replace the API server refuses it.
import { messages } from '../../../src/crd/schema/messages.ts';
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';

type Medium = 'Disk' | 'Memory';

export const medium: Scenario = {
  name: 'medium',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    await refusedWithoutReplace(run);
    await move(run, 'Memory');
    await move(run, 'Disk');
    await expectServedThroughout(writer, 3);
  },
};

async function refusedWithoutReplace(run: ScenarioRun): Promise<void> {
  const words = await applyCluster(run, 'etcd', { size: 3, storage: { medium: 'Memory' } }).then(
    () => 'it was taken',
    (error: unknown) => String(error),
  );
  assertInvariant(words.includes(messages.storageMedium), `another medium without Replace: ${words}`);
}

async function move(run: ScenarioRun, to: Medium): Promise<void> {
  const before = (await memberPods(run, 'etcd')).map(({ metadata }) => metadata.name);
  const startedAt = performance.now();
  await applyCluster(run, 'etcd', { size: 3, storage: { medium: to, updatePolicy: 'Replace' } });
  await waitUntilSettled(run, 'etcd');
  run.logProgress(`the move took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  const now = await checkMembers(run, 'etcd', { size: 3, inMemory: to === 'Memory' });
  assertInvariant(!now.some((name) => before.includes(name)), `of ${before.join()} some are still among ${now.join()}`);
  const media = (await memberPods(run, 'etcd')).map(({ spec }) =>
    spec?.volumes?.some(({ emptyDir }) => emptyDir?.medium === 'Memory') === true ? 'Memory' : 'Disk',
  );
  assertInvariant(
    media.every((each) => each === to),
    `the members are on ${media.join()}`,
  );
  const { status } = await getCluster(run, 'etcd');
  run.logProgress(status?.history?.find(({ reason }) => reason === 'RemovingVoter')?.message ?? '');
}
