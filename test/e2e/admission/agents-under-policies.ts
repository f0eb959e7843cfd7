// In a namespace with a mesh and a required label, everything beside the members gets through: a snapshot with its
// verification, a restore, an upgrade, and a deletion after the end of the cluster. No such Pod goes on running.
import { labels } from '../../../src/crd/labels.ts';
import { imageReference } from '../../../tools/build/images.ts';
import { applyCluster, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdClusters, etcdSnapshots, podKind } from '../../support/e2e/kinds.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import { meshPolicy } from '../../support/e2e/mesh.ts';
import { applyPolicy, mutatingPolicyKinds, validatingPolicyKinds } from '../../support/e2e/policies.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForSnapshot, createBackupClaim, createSnapshot, volumeDestination } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { waitForVersion, createSettledCluster, v36, v37 } from '../../support/e2e/version-changes.ts';

const inheritedMetadata = { labels: { team: 'db' } };
const spec: ClusterSpecInput = { size: 3, version: v36, inheritedMetadata, backup: { destination: volumeDestination } };

export const agentsUnderPolicies: Scenario = {
  name: 'policies-agents',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    await demand(run);
    await createBackupClaim(run);
    await createSettledCluster(run, 'etcd', spec);
    await applyCluster(run, 'etcd', {
      ...spec,
      backup: { destination: volumeDestination, agent: { nodeSelector: { no: 'node' } } },
    });
    await etcdctl(run, await firstMember(run, 'etcd'), 'put', 'saved', 'before-the-snapshot');

    await createSnapshot(run, 'first', { verify: 'Restore' });
    await until('the snapshot to say that its Pod has no node', async () => {
      const { status } = await run.api.get(etcdSnapshots, { namespace: run.namespace, name: 'first' });
      const isTold = status?.conditions?.[0]?.reason === 'AgentNotStarted';
      return isTold ? { is: true } : { seen: status?.message ?? 'no status yet' };
    });
    await applyCluster(run, 'etcd', spec);
    const { status } = await waitForSnapshot(run, 'first');
    assertInvariant(status?.verified === 'Restore', 'the snapshot was not restored');

    const restore = { source: 'Snapshot', snapshotName: 'first' } as const;
    await createSettledCluster(run, 'again', { size: 1, version: v36, inheritedMetadata, bootstrap: { restore } });
    const found = await etcdctl(run, await firstMember(run, 'again'), 'get', 'saved');
    assertInvariant(found.includes('before-the-snapshot'), `the restored cluster has ${found}`);

    // The snapshot before the upgrade is then the newest one, so the data of the first can be deleted.
    await waitUntilSettled(run, 'etcd');
    await applyCluster(run, 'etcd', { ...spec, version: v37 });
    await waitForVersion(run, 'etcd', { size: 3, version: v37 });
    await deleteAfterCluster(run);
  },
};

async function demand(run: ScenarioRun): Promise<void> {
  const policy = meshPolicy(await imageReference('busybox'));
  await applyPolicy(run, { kinds: await mutatingPolicyKinds(run), policy, binding: {}, shows: 'mesh-classic' });
  const expression = "has(object.metadata.labels) && 'team' in object.metadata.labels";
  await applyPolicy(run, {
    kinds: validatingPolicyKinds,
    policy: { validations: [{ expression, message: 'a team is missing' }] },
    binding: { validationActions: ['Deny'] },
    shows: 'a team is missing',
  });
}

const firstMember = async (run: ScenarioRun, cluster: string): Promise<string> =>
  namesOf(await memberPods(run, cluster))[0] ?? '';

/** The EtcdSnapshot has its finalizer until an agent has deleted the data. */
async function deleteAfterCluster({ api, namespace }: ScenarioRun): Promise<void> {
  await api.delete(etcdClusters, { namespace, name: 'etcd' });
  await until('the cluster to be deleted', async () => {
    const left = namesOf(await api.list(etcdClusters, { namespace }));
    return left.includes('etcd') ? { seen: left.join() } : { is: true };
  });
  await api.delete(etcdSnapshots, { namespace, name: 'first' });
  await until('the snapshot and all Pods beside the members to be deleted', async () => {
    const others = await api.list(podKind, { namespace, labels: `!${labels.member}` });
    const first = (await api.list(etcdSnapshots, { namespace })).find(({ metadata }) => metadata.name === 'first');
    if (first === undefined && others.length === 0) return { is: true };
    return { seen: `${first?.status?.message ?? 'no EtcdSnapshot'} Pods: ${namesOf(others).join()}` };
  });
}
