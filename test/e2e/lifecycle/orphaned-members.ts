// `kubectl delete --cascade=orphan`, and the same object applied again, as between two GitOps tools: the members are
// recognised and go on without a restart, while a writer writes.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, deleteCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { expectStays } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const orphaned: Scenario = {
  name: 'orphaned',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    // Delete: orphans keep their data all the same.
    const spec = { size: 3, storage: { retention: { whenDeleted: 'Delete' } } } as const;
    await applyCluster(run, 'etcd', spec);
    const before = await waitUntilSettled(run, 'etcd');
    const writer = await startWriter(run, 'etcd');
    const pods = uidsOf(await memberPods(run, 'etcd'));
    const asBefore = async () => {
      const found = await memberPods(run, 'etcd');
      const restarts = found.flatMap(({ status }) => (status?.containerStatuses ?? []).map((one) => one.restartCount));
      const same = uidsOf(found).join() === pods.join() && restarts.every((count) => count === 0);
      return same ? { is: true } : { seen: `Pods ${uidsOf(found).join()}, restarts ${restarts.join()}` };
    };
    await deleteCluster(run, 'etcd', 'Orphan');
    await expectStays('the Pods', 3, asBefore);
    await applyCluster(run, 'etcd', spec);
    const after = await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 3 });
    await expectStays('the Pods', 1, asBefore);
    assertInvariant(after.status?.clusterID === before.status?.clusterID, 'it is taken for another etcd cluster');
    assertInvariant(after.metadata.uid !== before.metadata.uid, 'the object was not deleted at all');
    await expectServedThroughout(writer, 3);
  },
};
