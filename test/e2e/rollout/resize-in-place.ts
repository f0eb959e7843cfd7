// Changed `resources` reach three members under a writer, and no container restarts. What an autoscaler sets stays. A
// change that Kubernetes cannot make in place restarts the members, and the status says why.
import { checkSameMembers } from '../../support/e2e/check.ts';
import {
  applyCluster,
  conditionOf,
  waitUntilSettled,
  untilCluster,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { expectPodsRecreated, memberPods, watchMaxUnavailable, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

const requests = { cpu: '50m', memory: '128Mi' };
const more = { ...requests, cpu: '80m' };

export const resize: Scenario = {
  name: 'resize',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', {
      size: 3,
      resources: { requests, limits: { memory: '512Mi' } },
    });
    const mostAway = watchMaxUnavailable(run, 'etcd', 3);
    const { minor } = JSON.parse(await run.api.raw('GET', '/version'));
    const version = Number.parseInt(minor, 10);
    if (version >= 33) await inPlace(run, version >= 34);

    const before = await memberPods(run, 'etcd');
    await applyCluster(run, 'etcd', { size: 3, resources: { requests: more } });
    await says(run, version >= 33 ? 'cannot remove `resources.limits' : 'only from 1.33 on');
    await waitUntilSettled(run, 'etcd');
    await expectPodsRecreated(run, 'etcd', before);
    assertInvariant((await mostAway()) === 1, 'several members were away at once');
    await checkSameMembers(run, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

async function inPlace(run: ScenarioRun, lowersLimits: boolean): Promise<void> {
  const containers = async () => (await memberPods(run, 'etcd')).map((pod) => statusOf(pod)?.containerID).join();
  const before = await containers();

  await changed(run, { resources: { requests, limits: { cpu: '2', memory: '1Gi' } } });
  await allHave(run, '50m 128Mi 1Gi');
  await says(run, 'GOMEMLIMIT');

  await autoscale(run, { requests: { memory: '200Mi' } });
  await allHave(run, '50m 200Mi 1Gi');
  const resources = { requests: more, limits: { cpu: '2', memory: '1Gi' } };
  await changed(run, { resources });
  await allHave(run, '80m 200Mi 1Gi');

  // No node has so many cores. The window keeps the members from restarting for that.
  const maintenance = { windows: [{ schedule: '0 0 29 2 *', duration: '1h' }] };
  const tooLarge = { requests: { ...more, cpu: '1000' }, limits: { cpu: '1000', memory: '1Gi' } };
  await applyCluster(run, 'etcd', { size: 3, maintenance, resources: tooLarge });
  await says(run, 'needs new Pods');
  await changed(run, { maintenance, resources });
  await allHave(run, '80m 200Mi 1Gi');

  if (lowersLimits) {
    await changed(run, { resources: { requests: more, limits: { cpu: '2', memory: '600Mi' } } });
    await allHave(run, '80m 200Mi 600Mi');
  }
  assertInvariant((await containers()) === before, 'a container has restarted');
}

const statusOf = ({ status }: MemberPod) => status?.containerStatuses?.find(({ name }) => name === 'etcd');

async function changed(run: ScenarioRun, spec: ClusterSpecInput): Promise<void> {
  await applyCluster(run, 'etcd', { size: 3, ...spec });
  await waitUntilSettled(run, 'etcd');
}

async function says(run: ScenarioRun, text: string): Promise<void> {
  const message = await untilCluster(run, 'etcd', `to say "${text}"`, (cluster) => {
    const seen = conditionOf(cluster, 'UpToDate')?.message ?? '';
    return seen.includes(text) ? { is: seen } : { seen };
  });
  run.logProgress(message);
}

/** As the updater of a VerticalPodAutoscaler does it. */
async function autoscale(run: ScenarioRun, resources: object): Promise<void> {
  const patch = JSON.stringify({ spec: { containers: [{ name: 'etcd', resources }] } });
  for (const { metadata } of await memberPods(run, 'etcd'))
    await run.kubectl(['patch', 'pod', metadata.name, '-n', run.namespace, '--subresource=resize', '-p', patch]);
}

/** By the account of the kubelets: the requests for CPU and memory, and the memory limit. */
async function allHave(run: ScenarioRun, wanted: string): Promise<void> {
  await until(`all containers to have ${wanted}`, async () => {
    const found = (await memberPods(run, 'etcd')).map((pod) => {
      const { requests: has = {}, limits = {} } = statusOf(pod)?.resources ?? {};
      return [has['cpu'], has['memory'], limits['memory']].join(' ');
    });
    return found.every((each) => each === wanted) ? { is: true } : { seen: found.join() };
  });
}
