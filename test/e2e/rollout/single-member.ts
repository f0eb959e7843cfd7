// The only member is on a node with room for one Pod, and the spec changes. The replacement finds no place, and takes
// none: the member comes back when its Pod is deleted. With `rollout.onlyMember: Restart` the change reaches the
// member.
import { checkSameMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitForPlan, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deletePods, isReady, memberPods, type MemberPod } from '../../support/e2e/members.ts';
import { nodeNames } from '../../support/e2e/nodes.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';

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
  group: 'namespace',
  causes: { stalls: ['NewMemberStuck', 'RolloutStalled'] },
  run: async (run) => {
    const [node = ''] = await nodeNames(run);
    const spec: ClusterSpecInput = { size: 1, pod: { nodeSelector: { [hostname]: node }, affinity: alone } };
    await applyCluster(run, 'etcd', spec);
    const names = (await waitUntilSettled(run, 'etcd')).status?.members?.map(({ name }) => name) ?? [];
    const changed: ClusterSpecInput = { ...spec, etcd: { snapshotCount: 20_000 } };
    await applyCluster(run, 'etcd', changed);
    await waitForPlan(run, 'etcd', 'WaitingForReplacement');

    const before = (await memberPods(run, 'etcd')).find(({ metadata }) => names.includes(metadata.name));
    assertInvariant(before !== undefined, 'the only member has no Pod');
    await deletePods(run, [before]);
    await returned(run, before);

    await applyCluster(run, 'etcd', { ...changed, rollout: { onlyMember: 'Restart' } });
    await waitUntilSettled(run, 'etcd');
    await checkSameMembers(run, 'etcd', names);
  },
};

/** The same member, in another Pod. */
async function returned(run: ScenarioRun, { metadata: { name, uid } }: MemberPod): Promise<void> {
  await until(`${name} to be back`, async () => {
    const pod = (await memberPods(run, 'etcd')).find(({ metadata }) => metadata.name === name);
    const isBack = pod !== undefined && pod.metadata.uid !== uid && isReady(pod);
    return isBack ? { is: true } : { seen: pod?.status?.phase ?? 'no Pod' };
  });
}
