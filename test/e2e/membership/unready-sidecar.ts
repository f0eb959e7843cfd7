// A sidecar that a policy has injected fails its readiness probe, first in one member and then in all. The status
// agrees with the EndpointSlices of the client Service, and open connections go on writing.
import { imageReference } from '../../../tools/build/images.ts';
import { readyEndpoints } from '../../support/e2e/endpoints.ts';
import { conditionOf, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, uidsOf } from '../../support/e2e/members.ts';
import { memberProxyPolicy } from '../../support/e2e/mesh.ts';
import { applyPolicy, mutatingPolicyKinds } from '../../support/e2e/policies.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

const flag = '/dev/shm/unready';

export const unreadySidecar: Scenario = {
  name: 'unready-sidecar',
  level: 'extended',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['SidecarFailing'] },
  run: async (run) => {
    const policy = memberProxyPolicy(await imageReference('busybox'), `test ! -e ${flag}`);
    await applyPolicy(run, { kinds: await mutatingPolicyKinds(run), policy, binding: {}, shows: 'mesh-proxy' });
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, { rate: 5 });
    const before = uidsOf(await memberPods(run, 'etcd')).join();
    await writer.waitForWrites(10);

    for (const unready of [names.slice(0, 1), names]) {
      await onFlag(run, 'touch', unready);
      await untilReported(run, names, unready);
      await writer.waitForWrites(10);
    }

    await onFlag(run, 'rm', names);
    await untilReported(run, names, []);
    await waitUntilSettled(run, 'etcd');
    assertInvariant(uidsOf(await memberPods(run, 'etcd')).join() === before, 'all members keep their Pods');
    await expectServedThroughout(writer, 3);
  },
};

async function onFlag(run: ScenarioRun, command: 'touch' | 'rm', members: readonly string[]): Promise<void> {
  for (const member of members)
    await run.kubectl(['exec', '-n', run.namespace, member, '-c', 'mesh-proxy', '--', '/bin/busybox', command, flag]);
}

/** Waits until the EndpointSlices lack exactly the `unready` members, and the status says the same. */
async function untilReported(run: ScenarioRun, all: readonly string[], unready: readonly string[]): Promise<void> {
  await until(`the status to agree with ${String(all.length - unready.length)} ready endpoints`, async () => {
    const endpoints = await readyEndpoints(run, 'etcd');
    const cluster = await getCluster(run, 'etcd');
    const { members = [], readyMembers, phase, plan } = { ...cluster.status };
    const { message = '', action } = { ...plan };
    const isTrue = (type: string) => conditionOf(cluster, type)?.status === 'True';
    const isWell = unready.length === 0;
    const checks = [
      all.every((name) => endpoints.includes(name) !== unready.includes(name)),
      isTrue('Available') === endpoints.length > 0 && !isTrue('WritesStopped'),
      readyMembers === endpoints.length,
      members.every(({ name, heldBackBy }) => (heldBackBy === 'container mesh-proxy') === unready.includes(name)),
      isTrue('Ready') === isWell && (phase === 'Healthy') === isWell,
      isWell || (message.includes('mesh-proxy') && action !== undefined),
    ];
    return checks.every(Boolean)
      ? { is: true }
      : { seen: `endpoints ${endpoints.join()}; checks ${checks.join()}; ${message}` };
  });
}
