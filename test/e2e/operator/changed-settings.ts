// A setting of the operator that alters the Pods of members, changed and taken back, as by `helm upgrade`: it reaches
// them one at a time, under a writer.
import { checkSameMembers } from '../../support/e2e/check.ts';
import { waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, waitUntilPodsGone, watchMaxUnavailable } from '../../support/e2e/members.ts';
import { operatorNamespace } from '../../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';

const deployment = ['deployment/etcd-operator', '--namespace', operatorNamespace];

/** Nobody has it, and nobody needs it: the images are there. */
const setting = '--etcd-image-pull-secrets=no-such-secret';

export const operatorSettings: Scenario = {
  name: 'operator-settings',
  level: 'full',
  defaultTLS: plainHTTP,
  group: 'operator',
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    for (const change of changes(run)) {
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

/** There and back; in any case back at the end. */
function changes(run: ScenarioRun): readonly (() => Promise<void>)[] {
  let isChanged = false;
  const change = async () => {
    await changed(run);
    isChanged = true;
  };
  const takeBack = async () => {
    if (isChanged) await run.kubectl(['rollout', 'undo', ...deployment]);
    isChanged = false;
  };
  run.atEnd(takeBack);
  return [change, takeBack];
}

async function changed(run: ScenarioRun): Promise<void> {
  const found = await run.kubectl(['get', ...deployment, '--output=jsonpath={.spec.template.spec.containers[0].args}']);
  const args: readonly string[] = found.trim() === '' ? [] : JSON.parse(found);
  const patch = [{ op: 'add', path: '/spec/template/spec/containers/0/args', value: [...args, setting] }];
  await run.kubectl(['patch', ...deployment, '--type=json', `--patch=${JSON.stringify(patch)}`]);
  run.logProgress(`the operator runs with ${setting}`);
}
