// A node lost for good: the machine does not answer, its kubelet is dead, its object is deleted. After replaceAfter its
// members are replaced on another node, and nothing waits for what is left of them, also not an upgrade that was under
// way.
import { applyCluster, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods } from '../../support/e2e/members.ts';
import { expendableNode, loseNode, infrastructureNode } from '../../support/e2e/nodes.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { waitForVersion, waitForPartialRollout, v36, v37 } from '../../support/e2e/version-changes.ts';
import type { Writer } from '../../support/e2e/writer.ts';

const impatient = { size: 3, recovery: { replaceAfter: '10s' } };

export const nodeLost: Scenario = {
  name: 'node-lost',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'nodes',
  causes: { stalls: ['RolloutStalled'] },
  run: async (run) => {
    const node = await expendableNode(run);
    const cluster = await bornOn(run, 'etcd', node);
    await applyCluster(run, 'etcd', { ...impatient, version: v37 });
    await waitForPartialRollout(run, 'etcd');
    await loseNode(run, node);
    await without(run, cluster);
    await whole(cluster, await waitForVersion(run, 'etcd', { size: 3, version: v37 }));
  },
};

interface Bereft {
  readonly name: string;
  /** Its member on the node that will be lost. */
  readonly victim: string;
  readonly writer: Writer;
}

async function bornOn(run: ScenarioRun, name: string, node: string): Promise<Bereft> {
  const wanted = { ...impatient, version: v36 };
  const { writer } = await createClusterWithWriter(run, name, wanted, { node: infrastructureNode });
  const victim = (await memberPods(run, name)).find(({ spec }) => spec?.nodeName === node)?.metadata.name;
  assertInvariant(victim !== undefined, `no member of ${name} is on ${node}`);
  return { name, victim, writer };
}

/** Waits until its member on the lost node is no member any more. */
async function without(run: ScenarioRun, { name, victim }: Bereft): Promise<void> {
  const startedAt = performance.now();
  await untilCluster(run, name, `to replace ${victim}`, ({ status }) => {
    const told = status?.members?.find((member) => member.name === victim);
    return told === undefined ? { is: true } : { seen: `${told.message ?? ''} ${status?.plan?.message ?? ''}` };
  });
  run.logProgress(`replaced ${victim} after ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
}

async function whole({ victim, writer }: Bereft, now: readonly string[]): Promise<void> {
  assertInvariant(!now.includes(victim), `${victim} is still a member`);
  await expectServedThroughout(writer, 3);
}
