// A policy refuses updates of EndpointSlices during a rollout. The rollout stops while the client Service still has a
// member, the status names the cause, and its advice ends the wait.
import { clientEndpoints } from '../../support/e2e/endpoints.ts';
import { applyCluster, conditionOf, untilCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, uidsOf } from '../../support/e2e/members.ts';
import { applyPolicy, validatingPolicyKinds } from '../../support/e2e/policies.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

export const outdatedEndpoints: Scenario = {
  name: 'outdated-endpoints',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['MemberNotReady', 'RolloutStalled'] },
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, { rate: 5 });
    const before = uidsOf(await memberPods(run, 'etcd'));
    const oldPods = async () => uidsOf(await memberPods(run, 'etcd')).filter((uid) => before.includes(uid));
    await refuseSliceUpdates(run);
    await applyCluster(run, 'etcd', { size: 3, etcd: { snapshotCount: 20_000 } });

    await untilCluster(run, 'etcd', 'to report the EndpointSlices', (cluster) => {
      const { members = [], plan } = { ...cluster.status };
      const checks = [
        members.some(({ heldBackBy }) => heldBackBy === 'EndpointSlices'),
        plan?.action?.includes('annotate service etcd-client') === true,
        conditionOf(cluster, 'Degraded')?.status === 'True',
        conditionOf(cluster, 'Available')?.status === 'True',
      ];
      return checks.every(Boolean) ? { is: true } : { seen: `checks ${checks.join()}; ${plan?.message}` };
    });
    const kept = await oldPods();
    const endpoints = await clientEndpoints(run, 'etcd');
    assertInvariant(
      endpoints.some(({ conditions, targetRef }) => conditions.ready && kept.includes(targetRef.uid)),
      'the client Service keeps a member',
    );
    await writer.waitForWrites(20);

    await run.api.delete(validatingPolicyKinds[1], { name: run.namespace });
    await retryUntilUpdated(run, before);
    await waitUntilSettled(run, 'etcd');
    assertInvariant((await oldPods()).length === 0, 'the rollout is complete');
    await writer.waitForWrites(20);
    // A connection to the outdated address can hang, so a pause in the writes is no fault here.
    await writer.verify(3);
  },
};

/** The API server goes on refusing for a moment after the binding is gone, so one annotation can be too early. */
async function retryUntilUpdated(run: ScenarioRun, oldPods: readonly string[]): Promise<void> {
  await until('a new Pod in the EndpointSlices', async () => {
    const retry = `retry=${String(Date.now())}`;
    await run.kubectl(['annotate', '-n', run.namespace, 'service', '--all', '--overwrite', retry]);
    const uids = (await clientEndpoints(run, 'etcd')).map(({ targetRef }) => targetRef.uid);
    return uids.some((uid) => !oldPods.includes(uid)) ? { is: true } : { seen: uids.join() };
  });
}

function refuseSliceUpdates(run: ScenarioRun): Promise<void> {
  const resourceRules = [
    { apiGroups: ['discovery.k8s.io'], apiVersions: ['v1'], operations: ['UPDATE'], resources: ['endpointslices'] },
    { apiGroups: [''], apiVersions: ['v1'], operations: ['CREATE'], resources: ['pods'] },
  ];
  const validations = [
    { expression: "request.resource.resource != 'endpointslices'", message: 'no update of EndpointSlices' },
    { expression: "object.metadata.name != 'ordinary'", message: 'the policy is active' },
  ];
  return applyPolicy(run, {
    kinds: validatingPolicyKinds,
    policy: { matchConstraints: { resourceRules }, validations },
    binding: { validationActions: ['Deny'] },
    shows: 'is active',
  });
}
