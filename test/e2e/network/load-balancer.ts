// A client Service of the type LoadBalancer, with real EndpointSlices and a model of the load balancer: through an
// upgrade of the operator, a rollout, and a rollback of the operator.
import { labels } from '../../../src/crd/labels.ts';
import { buildEarlierRelease } from '../../support/e2e/earlier-release.ts';
import { clientEndpoints } from '../../support/e2e/endpoints.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { serviceKind } from '../../support/e2e/kinds.ts';
import { expectPodsRecreated, memberPods } from '../../support/e2e/members.ts';
import { installEarlierRelease, replaceOperator, waitUntilObserved } from '../../support/e2e/operator-upgrades.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { expectThroughout, until } from '../../support/e2e/wait.ts';
import { LaggingLoadBalancer } from '../../support/load-balancer.ts';

const service = { type: 'LoadBalancer' } as const;

/** The UIDs of the Pods in the EndpointSlices of the client Service, ready or not. */
const endpointsOf = async (run: ScenarioRun): Promise<readonly string[]> =>
  (await clientEndpoints(run, 'etcd')).map(({ targetRef }) => targetRef.uid);

/** Changes the operator, and waits until it has observed the cluster. All three members stay endpoints. */
function changeOperator(run: ScenarioRun, change: Promise<unknown>): Promise<unknown> {
  const hasSelector = async () => {
    const { spec } = await run.api.get(serviceKind, { namespace: run.namespace, name: 'etcd-client' });
    return spec?.selector?.[labels.serving] === 'true' ? { is: true } : { seen: JSON.stringify(spec?.selector) };
  };
  const done = change.then(() => waitUntilObserved(run, ['etcd'])).then(() => until('the selector', hasSelector));
  return expectThroughout('three endpoints', done, async () => {
    const { length } = await endpointsOf(run);
    return length === 3 ? { is: true } : { seen: `${length} endpoints` };
  });
}

export const loadBalancer: Scenario = {
  name: 'load-balancer',
  level: 'full',
  group: 'operator',
  onlyLocal: true,
  prepare: buildEarlierRelease,
  run: async (run) => {
    await installEarlierRelease(run);
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3, service });
    await changeOperator(run, replaceOperator(run));

    const before = await memberPods(run, 'etcd');
    const balancer = new LaggingLoadBalancer(6_000);
    const change = { service: { ...service, propagationDelay: '10s' }, etcd: { snapshotCount: 20_000 } };
    const rollout = applyCluster(run, 'etcd', { size: 3, ...change }).then(() => waitUntilSettled(run, 'etcd'));
    await expectThroughout('clients of the load balancer to be served', rollout, async () => {
      const [pods, endpoints] = await Promise.all([memberPods(run, 'etcd'), endpointsOf(run)]);
      balancer.observe(Date.now(), pods, ({ metadata }) => endpoints.includes(metadata?.uid ?? ''));
      return balancer.faults.size === 0 ? { is: true } : { seen: [...balancer.faults].join() };
    });
    await expectPodsRecreated(run, 'etcd', before);

    await changeOperator(run, installEarlierRelease(run));
    assertInvariant((await endpointsOf(run)).length === 3, 'the rollback has taken members out of the Service');
    await expectServedThroughout(writer, 3);
  },
};
