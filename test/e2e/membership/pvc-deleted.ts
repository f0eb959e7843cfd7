// A claim deleted under a running Pod: nothing takes that back, but the member serves on until its successor votes.
// There are never fewer than three voters, and its Pod is not stopped before.
import { checkMembers } from '../../support/e2e/check.ts';
import { leaderOf, listMembers } from '../../support/e2e/etcd.ts';
import { waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { claimKind } from '../../support/e2e/kinds.ts';
import { memberPods, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { expectThroughout, until } from '../../support/e2e/wait.ts';

export const claimDeleted: Scenario = {
  name: 'claim-deleted',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    const leader = await leaderOf(run, 'etcd');
    await run.api.delete(claimKind, { namespace: run.namespace, name: leader.metadata.name });
    run.logProgress(`deleted the claim of ${leader.metadata.name}, which leads`);
    await expectThroughout('three voters, of which none is stopped', gone(run, leader), () => nothingStopped(run));
    await waitUntilSettled(run, 'etcd');
    const now = await checkMembers(run, 'etcd', { size: 3 });
    assertInvariant(!now.includes(leader.metadata.name), 'the member whose claim was deleted is still there');
    await expectServedThroughout(writer, 3);
  },
};

async function gone(run: ScenarioRun, { metadata: { name, uid } }: MemberPod): Promise<void> {
  await until(`${name} to be replaced`, async () => {
    const left = (await memberPods(run, 'etcd')).find((pod) => pod.metadata.uid === uid);
    return left === undefined ? { is: true } : { seen: 'its Pod is still there' };
  });
}

async function nothingStopped(run: ScenarioRun) {
  const pods = await memberPods(run, 'etcd');
  const [asked] = pods.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
  const listed = await listMembers(run, asked?.metadata.name ?? '');
  const voters = listed.filter(({ isLearner }) => !isLearner);
  const stopped = pods
    .filter(({ metadata }) => metadata.deletionTimestamp !== undefined)
    .map(({ metadata }) => metadata.name)
    .filter((name) => voters.some((voter) => voter.name === name));
  const holds = voters.length >= 3 && stopped.length === 0;
  return holds ? { is: true } : { seen: `${voters.length} voters, stopped: ${stopped.join()}` };
}
