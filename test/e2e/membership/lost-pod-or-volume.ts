// What can be lost of one member, under a writer: its Pod, its claim, and, of the leader, the volume itself. The Pod
// comes back as the same member; of lost data a new member is made, and the old one's identity is never used again.
import { checkMembers } from '../../support/e2e/check.ts';
import { followerOf, leaderOf } from '../../support/e2e/etcd.ts';
import { waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deletePods, waitUntilPodsGone, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { loseClaim, loseVolume } from '../../support/e2e/volumes.ts';

export const repair: Scenario = {
  name: 'repair',
  level: 'core',
  group: 'namespace',
  causes: { replacements: 2 },
  run: async (run) => {
    const { names: before, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });

    const pod = await followerOf(run, 'etcd');
    await deletePods(run, [pod]);
    await waitUntilPodsGone(run, 'etcd', [pod]);
    await waitUntilSettled(run, 'etcd');
    const same = await checkMembers(run, 'etcd', { size: 3 });
    assertInvariant(same.join() === before.join(), `after the loss of a Pod the members are ${same.join()}`);

    await replaced(run, await followerOf(run, 'etcd'), loseClaim);
    await replaced(run, await leaderOf(run, 'etcd'), loseVolume);
    await expectServedThroughout(writer, 3);
  },
};

async function replaced(run: ScenarioRun, pod: MemberPod, lose: (run: ScenarioRun, pod: MemberPod) => Promise<void>) {
  const { name } = pod.metadata;
  const startedAt = performance.now();
  await lose(run, pod);
  await untilCluster(run, 'etcd', `to tell that ${name} is not well`, ({ status }) => {
    const told = status?.members?.find((member) => member.name === name);
    return told?.healthy === true ? { seen: JSON.stringify(status?.plan) } : { is: true };
  });
  await waitUntilSettled(run, 'etcd');
  run.logProgress(`three healthy voters after ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  const now = await checkMembers(run, 'etcd', { size: 3 });
  assertInvariant(!now.includes(name), `${name} lost its data and is still a member`);
}
