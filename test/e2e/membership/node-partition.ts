// A node cut off and back: under a follower, under the leader, and under a cluster that is just being scaled. The
// others serve on, the status tells, and nobody is replaced before replaceAfter; where that is short, the member is
// replaced, and stays out when its node is back.
import { checkMembers } from '../../support/e2e/check.ts';
import { moveLeader } from '../../support/e2e/etcd.ts';
import { applyCluster, waitUntilSettled, untilCluster, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, uidsOf } from '../../support/e2e/members.ts';
import { partitionNode, expendableNode, infrastructureNode } from '../../support/e2e/nodes.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectNoOutage, startWriter, type Writer } from '../../support/e2e/writer.ts';

const names = ['follower', 'leader', 'scaled', 'replaced'] as const;
type Name = (typeof names)[number];
const impatient: ClusterSpecInput = { size: 3, recovery: { replaceAfter: '10s' } };

export const nodeCut: Scenario = {
  name: 'node-cut',
  level: 'full',
  group: 'nodes',
  causes: { stalls: ['NewMemberStuck'] },
  run: async (run) => {
    const node = await expendableNode(run);
    await Promise.all(names.map((name) => applyCluster(run, name, name === 'replaced' ? impatient : { size: 3 })));
    const started = await Promise.all(names.map((name) => start(run, name, node)));
    const victims = Object.fromEntries(started.map(({ name, victim }) => [name, victim]));
    const before = uidsOf((await Promise.all([memberPods(run, 'follower'), memberPods(run, 'leader')])).flat());

    const putBack = await partitionNode(run, node);
    await applyCluster(run, 'scaled', { size: 5 });
    await Promise.all(names.map((name) => told(run, name, victims[name] ?? '')));
    await Promise.all(started.map(({ writer }) => writer.waitForWrites(50)));
    await gone(run, 'replaced', victims['replaced'] ?? '');

    await putBack();
    for (const name of names) await atRest(run, name);
    const after = uidsOf((await Promise.all([memberPods(run, 'follower'), memberPods(run, 'leader')])).flat());
    assertInvariant(after.join() === before.join(), 'a Pod was made anew although its node came back');
    const now = (await memberPods(run, 'replaced')).map(({ metadata }) => metadata.name);
    assertInvariant(!now.includes(victims['replaced'] ?? ''), 'the member that was replaced is back');
    for (const { name, writer } of started) expectNoOutage(await writer.verify(sizeOf(name)));
  },
};

const sizeOf = (name: Name): number => (name === 'scaled' ? 5 : 3);

/** Writes to it, and has it led on the node, or not; resolves to the member there. */
async function start(
  run: ScenarioRun,
  name: Name,
  node: string,
): Promise<{ name: Name; victim: string; writer: Writer }> {
  await waitUntilSettled(run, name);
  const pods = await memberPods(run, name);
  const there = pods.find(({ spec }) => spec?.nodeName === node);
  const elsewhere = pods.find(({ spec }) => spec?.nodeName !== node);
  assertInvariant(
    there !== undefined && elsewhere !== undefined,
    `the members of ${name} are not spread over the nodes`,
  );
  await moveLeader(run, name, (name === 'leader' ? there : elsewhere).metadata.name);
  const writer = await startWriter(run, name, { node: infrastructureNode });
  return { name, victim: there.metadata.name, writer };
}

async function told(run: ScenarioRun, name: Name, victim: string): Promise<void> {
  await untilCluster(run, name, `to tell of ${victim}`, ({ status }) => {
    const member = status?.members?.find((one) => one.name === victim);
    return member?.healthy === false ? { is: true } : { seen: JSON.stringify(member) };
  });
}

async function gone(run: ScenarioRun, name: Name, victim: string): Promise<void> {
  await untilCluster(run, name, `to replace ${victim}`, ({ status }) => {
    const listed = status?.members?.find((one) => one.name === victim && one.role === 'voter');
    const enough = status?.readyMembers === 3;
    return enough && listed === undefined ? { is: true } : { seen: `${status?.plan?.message}` };
  });
  run.logProgress(`${victim} was replaced while its node was away`);
}

async function atRest(run: ScenarioRun, name: Name): Promise<void> {
  await waitUntilSettled(run, name);
  await checkMembers(run, name, { size: sizeOf(name) });
}
