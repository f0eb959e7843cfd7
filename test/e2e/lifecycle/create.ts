// Creation: clusters of one and of three members, for each minor, side by side. Deleting one leaves the other alone.
import { minorNames } from '../../../src/etcd/versions.ts';
import { versions } from '../../../tools/build/catalog.mjs';
import { checkMembers } from '../../support/e2e/check.ts';
import {
  applyCluster,
  conditionOf,
  deleteCluster,
  getCluster,
  waitUntilSettled,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const create: readonly Scenario[] = minorNames.map((minor) => ({
  name: `create-${minor.replace('.', '-')}`,
  level: 'full',
  builds: [`etcd-${minor}`],
  group: 'namespace',
  run: async (run) => {
    const version = versions.etcd[minor];
    // One name is the beginning of the other: selectors that match by prefix would mix them up.
    await applyCluster(run, 'etcd', { size: 1, version });
    await applyCluster(run, 'etcd-b', { size: 3, version });
    const ids = [await checkCreated(run, 'etcd', 1, version), await checkCreated(run, 'etcd-b', 3, version)];
    assertInvariant(ids[0] !== ids[1], 'both are the same etcd cluster');
    await deleteBeside(run, 'etcd', 'etcd-b');
  },
}));

/** Resolves to the cluster ID. */
async function checkCreated(run: ScenarioRun, name: string, size: number, version: string): Promise<string> {
  const { status } = await waitUntilSettled(run, name);
  await checkMembers(run, name, { size, version });
  assertInvariant(status?.version === version, `${name} says that it runs ${status?.version}`);
  assertInvariant(status.membersReady === `${size}/${size}`, `${name} says ${status.membersReady}`);
  assertInvariant(
    status.failuresTolerated === (size - 1) / 2,
    `${name} says that it tolerates ${status.failuresTolerated}`,
  );
  assertInvariant(
    status.endpoint !== undefined && status.clusterID !== undefined,
    `${name} does not say who and where it is`,
  );
  const said = ['Ready', 'Available', 'Stalled', 'Reconciling'].map((type) => conditionOf({ status }, type)?.status);
  assertInvariant(
    said.join() === 'True,True,False,False',
    `${name}: Ready, Available, Stalled, Reconciling are ${said.join()}`,
  );
  return status.clusterID;
}

async function deleteBeside(run: ScenarioRun, name: string, other: string): Promise<void> {
  const writer = await startWriter(run, other);
  const before = uidsOf(await memberPods(run, other));
  await deleteCluster(run, name);
  await until('the Pods of the deleted cluster to be gone', async () => {
    const left = await memberPods(run, name);
    return left.length === 0 ? { is: true } : { seen: `${left.length} left` };
  });
  await writer.waitForWrites(100);
  await writer.verify(3);

  const after = await memberPods(run, other);
  assertInvariant(uidsOf(after).join() === before.join(), 'the Pods of the other cluster were replaced');
  assertInvariant(
    after.flatMap(({ status }) => status?.containerStatuses ?? []).every(({ restartCount }) => restartCount === 0),
    'a member of the other cluster was restarted',
  );
  assertInvariant((await getCluster(run, other)).status?.plan?.kind === 'Settled', 'the other cluster is not settled');
}
