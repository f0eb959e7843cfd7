// The only member is on a node with room for one Pod, and the spec changes. The replacement finds no place, and takes none: the member
// comes back when its Pod is deleted. With `rollout.onlyMember: Restart` the change reaches the member.
import { checkSameMembers } from '../support/e2e/check.ts';
import { applyCluster, waitForPlan, waitUntilSettled, type ClusterSpecInput } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { deletePods, isReady, memberPods, type MemberPod } from '../support/e2e/members.ts';
import { nodeNames } from '../support/e2e/nodes.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { until } from '../support/e2e/wait.ts';

const hostname = 'kubernetes.io/hostname';

/** No other Pod of the cluster is allowed on the same node. */
const alone = {
  podAntiAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: [
      { labelSelector: { matchLabels: { 'etcdoperator.dev/cluster': 'etcd' } }, topologyKey: hostname },
    ],
  },
};

export const onlyMember: Scenario = {
  name: 'only-member',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const [node = ''] = await nodeNames(trial);
    const wish: ClusterSpecInput = { size: 1, pod: { nodeSelector: { [hostname]: node }, affinity: alone } };
    await applyCluster(trial, 'etcd', wish);
    const names = (await waitUntilSettled(trial, 'etcd')).status?.members?.map(({ name }) => name) ?? [];
    const changed: ClusterSpecInput = { ...wish, etcd: { snapshotCount: 20_000 } };
    await applyCluster(trial, 'etcd', changed);
    await waitForPlan(trial, 'etcd', 'WaitingForReplacement');

    const before = (await memberPods(trial, 'etcd')).find(({ metadata }) => names.includes(metadata.name));
    assertInvariant(before !== undefined, 'the only member has no Pod');
    await deletePods(trial, [before]);
    await returned(trial, before);

    await applyCluster(trial, 'etcd', { ...changed, rollout: { onlyMember: 'Restart' } });
    await waitUntilSettled(trial, 'etcd');
    await checkSameMembers(trial, 'etcd', names);
  },
};

/** The same member, in another Pod. */
async function returned(trial: ScenarioRun, { metadata: { name, uid } }: MemberPod): Promise<void> {
  await until(`${name} to be back`, async () => {
    const pod = (await memberPods(trial, 'etcd')).find(({ metadata }) => metadata.name === name);
    const isBack = pod !== undefined && pod.metadata.uid !== uid && isReady(pod);
    return isBack ? { is: true } : { seen: pod?.status?.phase ?? 'no Pod' };
  });
}
