// Standbys and restored clusters create their members in other ways than a new cluster, and spread them as well.
import { checkMembers } from '../../support/e2e/check.ts';
import {
  applyCluster,
  deleteCluster,
  getCluster,
  waitForPlan,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { fillNode, setZones } from '../../support/e2e/nodes.ts';
import {
  documentedConstraints,
  expectPlacement,
  expectPodsPerNode,
  onSafeNode,
  useUnevenNodesWithoutZones,
} from '../../support/e2e/placement.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createBackupClaim, restoreFirstSnapshot, snapshotUnderLoad } from '../../support/e2e/snapshots.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';

export const placementStandby: Scenario = {
  name: 'placement-standby',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    await Promise.all(['node1', 'node2'].map((node) => fillNode(run, node, 0.4)));
    await applyCluster(run, 'source', { size: 1 });
    await waitUntilSettled(run, 'source');
    await expectStandbySpreads(run, 'required', { pod: { topologySpreadConstraints: await documentedConstraints() } });
    await setZones(run, {});
    await expectStandbySpreads(run, 'default', {});
  },
};

export const placementRestore: Scenario = {
  name: 'placement-restore',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    await useUnevenNodesWithoutZones(run);
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, onSafeNode);
    await createBackupClaim(run);
    await snapshotUnderLoad(writer, run);
    await writer.verify(3);

    const restore = { source: 'Snapshot', snapshotName: 'first' } as const;
    await applyCluster(run, 'restored', { size: 3, bootstrap: { restore } });
    await waitUntilSettled(run, 'restored');
    await checkMembers(run, 'restored', { size: 3 });
    await expectPlacement(run, '1/1/1', 'restored');
    await deleteCluster(run, 'restored');

    const result = await restoreFirstSnapshot(run, 'in-place', (await getCluster(run, 'etcd')).status?.clusterID ?? '');
    assertInvariant(result === 'Succeeded', `the restore in place ends with ${result}`);
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 3, kept: names });
    await expectPlacement(run, '1/1/1');
  },
};

async function expectStandbySpreads(run: ScenarioRun, name: string, spec: ClusterSpecInput): Promise<void> {
  const standby = {
    endpoints: { urls: [`https://source-client.${run.namespace}.svc:2379`], tlsSecret: 'source-client-tls' },
  };
  await applyCluster(run, name, { size: 3, standby, ...spec });
  await waitForPlan(run, name, 'Following');
  await expectPodsPerNode(run, '1/1/1', name);
}
