// Settings of the operator, changed and taken back under a writer, as by `helm upgrade`.
import { checkMembers, checkSameMembers } from '../../support/e2e/check.ts';
import { applyCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deletePods, memberPods, uidsOf, waitUntilPodsGone, watchMaxUnavailable } from '../../support/e2e/members.ts';
import { operatorNamespace } from '../../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

const deployment = ['deployment/etcd-operator', '--namespace', operatorNamespace];

/** Nobody has it, and nobody needs it: the images are there. */
const pullSecret = '--etcd-image-pull-secrets=no-such-secret';

/** A setting that alters the Pods of members reaches them one at a time. */
export const operatorSettings: Scenario = {
  name: 'operator-settings',
  level: 'full',
  group: 'operator',
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    for (const change of changes(run, pullSecret)) {
      const before = await memberPods(run, 'etcd');
      const mostAway = watchMaxUnavailable(run, 'etcd', 3);
      await change();
      await waitUntilPodsGone(run, 'etcd', before);
      await waitUntilSettled(run, 'etcd');
      const away = await mostAway();
      assertInvariant(away === 1, `${away} members were away at once`);
      await checkSameMembers(run, 'etcd', names);
    }
    await expectServedThroughout(writer, 3);
  },
};

/** The operator gets a domain that DNS does not serve. A cluster with TLS keeps its own, for new Pods and members too. */
export const operatorDomain: Scenario = {
  name: 'operator-domain',
  level: 'full',
  group: 'operator',
  run: async (run) => {
    const tls = { client: { mode: 'Require' }, peer: { mode: 'Require' } } as const;
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3, tls });
    const { endpoint } = { ...(await getCluster(run, 'etcd')).status };
    const before = await memberPods(run, 'etcd');
    const [change, takeBack] = changes(run, '--cluster-domain=example.org');
    await change();
    await waitForDomainWarning(run, true);
    assertInvariant(uidsOf(await memberPods(run, 'etcd')).join() === uidsOf(before).join(), 'a member has restarted');

    // Only new connections show a certificate with wrong names. The quorum would end with the second Pod.
    for (const pod of before.slice(0, 2)) {
      await deletePods(run, [pod]);
      await waitUntilPodsGone(run, 'etcd', [pod]);
      await waitUntilSettled(run, 'etcd');
      await checkSameMembers(run, 'etcd', names);
    }
    await applyCluster(run, 'etcd', { size: 5, tls });
    const { status } = await waitUntilSettled(run, 'etcd');
    await checkMembers(run, 'etcd', { size: 5 });
    assertInvariant(status?.endpoint === endpoint, `status.endpoint has become ${status?.endpoint ?? ''}`);

    await takeBack();
    await waitForDomainWarning(run, false);
    await expectServedThroughout(writer, 5);
  },
};

const waitForDomainWarning = (run: ScenarioRun, isExpected: boolean) =>
  until(`the warning about the domain to ${isExpected ? 'appear' : 'end'}`, async () => {
    const reasons = ((await getCluster(run, 'etcd')).status?.plan?.also ?? []).map(({ reason }) => reason);
    return reasons.includes('ClusterDomainDiffers') === isExpected ? { is: true } : { seen: reasons.join() };
  });

/** There and back; in any case back at the end. */
function changes(run: ScenarioRun, setting: string): readonly [() => Promise<void>, () => Promise<void>] {
  let isChanged = false;
  const change = async () => {
    await changed(run, setting);
    isChanged = true;
  };
  const takeBack = async () => {
    if (isChanged) await run.kubectl(['rollout', 'undo', ...deployment]);
    isChanged = false;
  };
  run.atEnd(takeBack);
  return [change, takeBack];
}

async function changed(run: ScenarioRun, setting: string): Promise<void> {
  const found = await run.kubectl(['get', ...deployment, '--output=jsonpath={.spec.template.spec.containers[0].args}']);
  const args: readonly string[] = found.trim() === '' ? [] : JSON.parse(found);
  const patch = [{ op: 'add', path: '/spec/template/spec/containers/0/args', value: [...args, setting] }];
  await run.kubectl(['patch', ...deployment, '--type=json', `--patch=${JSON.stringify(patch)}`]);
  run.logProgress(`the operator runs with ${setting}`);
}
