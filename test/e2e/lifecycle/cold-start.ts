// Every Pod deleted at once, while a writer writes: the same members come back on the same volumes, and nothing is
// lost.
import { hasInitialCorruptCheck } from '../../../src/etcd/arguments.ts';
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deletePods, memberClaims, memberPods, memberTickets, namesOf } from '../../support/e2e/members.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { startWriter } from '../../support/e2e/writer.ts';
import { until } from '../../support/e2e/wait.ts';

export const coldStart: Scenario = {
  name: 'cold-start',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['QuorumLost'] },
  run: async (run) => {
    await applyCluster(run, 'etcd', { size: 3 });
    const before = await waitUntilSettled(run, 'etcd');
    const volumes = (await memberClaims(run, 'etcd')).map(({ metadata }) => metadata.uid).sort();
    const writer = await startWriter(run, 'etcd');
    const pods = await memberPods(run, 'etcd');
    await deletePods(run, pods);
    const old = new Set(pods.map(({ metadata }) => metadata.uid));
    await until('the old Pods to be gone', async () => {
      const left = (await memberPods(run, 'etcd')).filter(({ metadata }) => old.has(metadata.uid));
      return left.length === 0 ? { is: true } : { seen: `${left.length} left` };
    });
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 3 });
    await writer.waitForWrites(100);
    await writer.verify(3);
    const unchecked = (await memberTickets(run, 'etcd')).filter(({ data = {} }) => !hasInitialCorruptCheck(data));
    assertInvariant(unchecked.length === 0, `no check at boot in ${namesOf(unchecked).join()}`);
    const after = await getCluster(run, 'etcd');
    assertInvariant(after.status?.clusterID === before.status?.clusterID, 'it came back as another etcd cluster');
    const kept = (await memberClaims(run, 'etcd')).map(({ metadata }) => metadata.uid).sort();
    assertInvariant(kept.join() === volumes.join(), 'it came back on other volumes');
  },
};
