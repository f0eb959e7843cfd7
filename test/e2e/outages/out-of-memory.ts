// Large writes fill the raft log until the kernel kills the members, and each start ends in another kill. The status
// names the memory limit, and a higher one brings the cluster back with all acknowledged writes.
import { checkSameMembers } from '../../support/e2e/check.ts';
import { put } from '../../support/e2e/etcd.ts';
import { applyCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { isReady, memberPods, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

const withLimit = (memory: string) => ({
  size: 3,
  resources: { requests: { cpu: '50m', memory: '64Mi' }, limits: { memory } },
});

export const outOfMemory: Scenario = {
  name: 'out-of-memory',
  level: 'full',
  group: 'namespace',
  weight: 2,
  causes: { stalls: ['QuorumLost'] },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', withLimit('128Mi'));
    await until('a crash loop without a quorum, and its cause in the plan', async () => {
      const pods = await memberPods(run, 'etcd');
      const { reason, message = '', action = '' } = { ...(await getCluster(run, 'etcd')).status?.plan };
      if (pods.filter(isLooping).length >= 2 && reason === 'QuorumLost' && message.includes('OOMKilled')) {
        assertInvariant(action.includes('spec.resources.limits.memory'), `the action is: ${action}`);
        run.logProgress(`${message} ${action}`);
        return { is: true };
      }
      await writeLargeValues(run, pods.find(isReady));
      return { seen: message };
    });

    await applyCluster(run, 'etcd', withLimit('1Gi'));
    const { status } = await waitUntilSettled(run, 'etcd');
    assertInvariant(status?.plan?.also === undefined, `the status still says: ${status?.plan?.also?.[0]?.message}`);
    await writer.waitForWrites(20);
    await checkSameMembers(run, 'etcd', names);
    await writer.verify(3);
  },
};

const isLooping = ({ status }: MemberPod): boolean =>
  (status?.containerStatuses ?? []).some(
    ({ ready, restartCount, lastState }) =>
      !ready && restartCount >= 2 && lastState?.terminated?.reason === 'OOMKilled',
  );

/** etcd keeps thousands of raft entries in memory, and reads them again at each start. */
async function writeLargeValues(run: ScenarioRun, pod: MemberPod | undefined): Promise<void> {
  if (pod === undefined) return;
  for (let count = 0; count < 10; count += 1) await put(run, pod.metadata.name, 'large', 'x'.repeat(1_000_000));
}
