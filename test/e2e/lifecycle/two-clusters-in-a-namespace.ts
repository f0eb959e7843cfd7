// Two clusters in one namespace know nothing of each other: deleting one leaves the other's Pods and writes alone.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, deleteCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods } from '../../support/e2e/members.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { until } from '../../support/e2e/wait.ts';

export const sideBySide: Scenario = {
  name: 'side-by-side',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    // One name is the beginning of the other: selectors that match by prefix would mix them up.
    await Promise.all(['etcd', 'etcd-b'].map((name) => applyCluster(run, name, { size: 3 })));
    const [a, b] = await Promise.all([waitUntilSettled(run, 'etcd'), waitUntilSettled(run, 'etcd-b')]);
    assertInvariant(a.status?.clusterID !== b.status?.clusterID, 'both are the same etcd cluster');
    await checkMembers(run, 'etcd', { size: 3 });
    await checkMembers(run, 'etcd-b', { size: 3 });
    const writer = await startWriter(run, 'etcd-b');
    const before = (await memberPods(run, 'etcd-b')).map(({ metadata }) => metadata.uid).sort();
    await deleteCluster(run, 'etcd');
    await until('the Pods of the deleted cluster to be gone', async () => {
      const left = await memberPods(run, 'etcd');
      return left.length === 0 ? { is: true } : { seen: `${left.length} left` };
    });
    await writer.waitForWrites(100);
    await writer.verify(3);
    const after = (await memberPods(run, 'etcd-b')).map(({ metadata }) => metadata.uid).sort();
    assertInvariant(after.join() === before.join(), 'the Pods of the other cluster were replaced');
    const restarts = (await memberPods(run, 'etcd-b')).flatMap(({ status }) => status?.containerStatuses ?? []);
    assertInvariant(
      restarts.every(({ restartCount }) => restartCount === 0),
      'a member of the other cluster was restarted',
    );
    assertInvariant(
      (await getCluster(run, 'etcd-b')).status?.plan?.kind === 'Settled',
      'the other cluster is not settled',
    );
  },
};
