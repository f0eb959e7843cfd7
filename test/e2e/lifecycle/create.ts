// Creation: clusters of one and of three members, for each minor, side by side.
import { minorNames } from '../../../src/etcd/versions.ts';
import { versions } from '../../../tools/build/catalog.mjs';
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, conditionOf, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';

export const create: readonly Scenario[] = minorNames.map((minor) => ({
  name: `create-${minor.replace('.', '-')}`,
  level: 'full',
  builds: [`etcd-${minor}`],
  group: 'namespace',
  run: async (run) => {
    const version = versions.etcd[minor];
    await applyCluster(run, 'one', { size: 1, version });
    await applyCluster(run, 'three', { size: 3, version });
    await checkCreated(run, 'one', 1, version);
    await checkCreated(run, 'three', 3, version);
  },
}));

async function checkCreated(run: ScenarioRun, name: string, size: number, version: string): Promise<void> {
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
}
