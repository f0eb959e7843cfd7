// The process of a member that leads is stopped: its Pod runs, its ports are open, and it says nothing. The status
// tells it, the others go on, and when it goes on as well, it is the same member in the same Pod.
import { checkMembers } from '../../support/e2e/check.ts';
import { leaderOf } from '../../support/e2e/etcd.ts';
import { conditionOf, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, freezeMember, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { expectNoOutage } from '../../support/e2e/writer.ts';

export const memberStopped: Scenario = {
  name: 'member-stopped',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    const leader = await leaderOf(run, 'etcd');
    const { name } = leader.metadata;
    const before = uidsOf(await memberPods(run, 'etcd'));
    const goOn = await freezeMember(run, leader);
    await told(run, name);
    await writer.waitForWrites(100);
    goOn();
    await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 3 });
    assertInvariant(uidsOf(await memberPods(run, 'etcd')).join() === before.join(), 'a Pod was made anew');
    expectNoOutage(await writer.verify(3));
  },
};

async function told(run: ScenarioRun, name: string): Promise<void> {
  const startedAt = performance.now();
  const message = await untilCluster(run, 'etcd', `to tell of ${name}`, ({ status }) => {
    const member = status?.members?.find((one) => one.name === name);
    const degraded = conditionOf({ status }, 'Degraded')?.status;
    const isTold = member?.healthy === false && degraded === 'True' && status?.failuresTolerated === 0;
    return isTold ? { is: member.message ?? '' } : { seen: `${JSON.stringify(member)}, Degraded=${degraded}` };
  });
  run.logProgress(`told after ${((performance.now() - startedAt) / 1000).toFixed(1)} s: ${message}`);
}
