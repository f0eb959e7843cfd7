// The demo's steps that add, restart and replace members.
import { corruptValue, expectNeverReady, originalValue, testKey } from '../../../test/support/e2e/damage.ts';
import { getCluster, waitUntilSettled, waitUntilUnlisted } from '../../../test/support/e2e/etcdcluster.ts';
import { etcdctl } from '../../../test/support/e2e/etcdctl.ts';
import { assertInvariant } from '../../../test/support/e2e/failures.ts';
import { podKind } from '../../../test/support/e2e/kinds.ts';
import { isReady, memberPods } from '../../../test/support/e2e/members.ts';
import { until } from '../../../test/support/e2e/wait.ts';
import {
  askEachMember,
  clientService,
  clusterName,
  clusterResource,
  deletePod,
  runKubectl,
  type DemoRun,
  type DemoStep,
} from '../step.ts';

export const growStep: DemoStep = {
  title: 'Growth to five members',
  highlights: ['AddingLearner', 'PromotingLearner'],
  async perform(run) {
    await runKubectl(run, ['scale', clusterResource, '--replicas=5']);
    await waitUntilSettled(run, clusterName);
    return 'Five voters serve, and two of them can fail.';
  },
};

export const failoverStep: DemoStep = {
  title: 'The Pod of the leader is deleted',
  highlights: ['NewLeader', 'CreatingPods'],
  async perform(run) {
    const name = await leaderName(run);
    const at = { namespace: run.namespace, name };
    const { uid } = (await run.api.get(podKind, at)).metadata;
    await deletePod(run, name);
    await until(`${name} to be back`, async () => {
      const pod = await run.api.get(podKind, at);
      return pod.metadata.uid !== uid && isReady(pod) ? { is: true } : { seen: `not yet, ${pod.status?.phase}` };
    });
    await waitUntilSettled(run, clusterName);
    return `${name} is back: the same member on the same volume, in a new Pod.`;
  },
};

export const corruptionStep: DemoStep = {
  title: 'A member boots with corrupt data',
  highlights: ['ComparingData', 'RemovingVoter', 'PromotingLearner'],
  needsOfNodes: 'changes a file on the disk of a node',
  async perform(run, writer) {
    await etcdctl(run, clientService, 'put', testKey, originalValue);
    // Later writes leave the value in a page that etcd does not write again.
    await writer.waitForWrites(400);
    const leader = await leaderName(run);
    const victim = (await memberPods(run, clusterName)).find(({ metadata }) => metadata.name !== leader);
    assertInvariant(victim !== undefined, 'there is no follower');
    const { name } = victim.metadata;
    await corruptValue(run, victim);
    run.screen.line(`The demo has changed one value in the database file of ${name}.`);
    await deletePod(run, name);
    await expectNeverReady(run, victim, waitUntilUnlisted(run, clusterName, name));
    await waitUntilSettled(run, clusterName);
    const values = await askEachMember(run, 'get', testKey, '--consistency=s', '--print-value-only');
    assertInvariant([...new Set(values)].join() === originalValue, `the members have ${values.join(', ')}`);
    return `${name} got no clients after its boot, and is replaced. All members have the right value.`;
  },
};

const leaderName = async (run: DemoRun): Promise<string> => (await getCluster(run, clusterName)).status?.leader ?? '';
