// Changed `resources` reach three members under a writer, and no container restarts. What an autoscaler sets stays. A change that
// Kubernetes cannot make in place restarts the members, and the status says why.
import { checkSameMembers } from '../support/e2e/check.ts';
import {
  applyCluster,
  conditionOf,
  waitUntilSettled,
  untilCluster,
  type ClusterSpecInput,
} from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { expectPodsRecreated, memberPods, watchMaxUnavailable, type MemberPod } from '../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../support/e2e/under-writer.ts';
import { until } from '../support/e2e/wait.ts';

const requests = { cpu: '50m', memory: '128Mi' };
const more = { ...requests, cpu: '80m' };

export const resize: Scenario = {
  name: 'resize',
  level: 'full',
  lane: 'calm',
  run: async (trial) => {
    const { names, writer } = await createClusterWithWriter(trial, 'etcd', {
      size: 3,
      resources: { requests, limits: { memory: '512Mi' } },
    });
    const mostAway = watchMaxUnavailable(trial, 'etcd', 3);
    const { minor } = JSON.parse(await trial.api.raw('GET', '/version'));
    const version = Number.parseInt(minor, 10);
    if (version >= 33) await inPlace(trial, version >= 34);

    const before = await memberPods(trial, 'etcd');
    await applyCluster(trial, 'etcd', { size: 3, resources: { requests: more } });
    await says(trial, version >= 33 ? 'cannot remove `resources.limits' : 'only from 1.33 on');
    await waitUntilSettled(trial, 'etcd');
    await expectPodsRecreated(trial, 'etcd', before);
    assertInvariant((await mostAway()) === 1, 'several members were away at once');
    await checkSameMembers(trial, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

async function inPlace(trial: ScenarioRun, lowersLimits: boolean): Promise<void> {
  const containers = async () => (await memberPods(trial, 'etcd')).map((pod) => statusOf(pod)?.containerID).join();
  const before = await containers();

  await changed(trial, { resources: { requests, limits: { cpu: '2', memory: '1Gi' } } });
  await allHave(trial, '50m 128Mi 1Gi');
  await says(trial, 'GOMEMLIMIT');

  await autoscale(trial, { requests: { memory: '200Mi' } });
  await allHave(trial, '50m 200Mi 1Gi');
  const resources = { requests: more, limits: { cpu: '2', memory: '1Gi' } };
  await changed(trial, { resources });
  await allHave(trial, '80m 200Mi 1Gi');

  // No node has so many cores. The window keeps the members from restarting for that.
  const maintenance = { windows: [{ schedule: '0 0 29 2 *', duration: '1h' }] };
  const tooLarge = { requests: { ...more, cpu: '1000' }, limits: { cpu: '1000', memory: '1Gi' } };
  await applyCluster(trial, 'etcd', { size: 3, maintenance, resources: tooLarge });
  await says(trial, 'needs new Pods');
  await changed(trial, { maintenance, resources });
  await allHave(trial, '80m 200Mi 1Gi');

  if (lowersLimits) {
    await changed(trial, { resources: { requests: more, limits: { cpu: '2', memory: '600Mi' } } });
    await allHave(trial, '80m 200Mi 600Mi');
  }
  assertInvariant((await containers()) === before, 'a container has restarted');
}

const statusOf = ({ status }: MemberPod) => status?.containerStatuses?.find(({ name }) => name === 'etcd');

async function changed(trial: ScenarioRun, wish: ClusterSpecInput): Promise<void> {
  await applyCluster(trial, 'etcd', { size: 3, ...wish });
  await waitUntilSettled(trial, 'etcd');
}

async function says(trial: ScenarioRun, words: string): Promise<void> {
  const message = await untilCluster(trial, 'etcd', `to say "${words}"`, (cluster) => {
    const seen = conditionOf(cluster, 'UpToDate')?.message ?? '';
    return seen.includes(words) ? { is: seen } : { seen };
  });
  trial.logProgress(message);
}

/** As the updater of a VerticalPodAutoscaler does it. */
async function autoscale(trial: ScenarioRun, resources: object): Promise<void> {
  const patch = JSON.stringify({ spec: { containers: [{ name: 'etcd', resources }] } });
  for (const { metadata } of await memberPods(trial, 'etcd'))
    await trial.kubectl(['patch', 'pod', metadata.name, '-n', trial.namespace, '--subresource=resize', '-p', patch]);
}

/** By the account of the kubelets: the requests for CPU and memory, and the memory limit. */
async function allHave(trial: ScenarioRun, wanted: string): Promise<void> {
  await until(`all containers to have ${wanted}`, async () => {
    const found = (await memberPods(trial, 'etcd')).map((pod) => {
      const { requests: has = {}, limits = {} } = statusOf(pod)?.resources ?? {};
      return [has['cpu'], has['memory'], limits['memory']].join(' ');
    });
    return found.every((each) => each === wanted) ? { is: true } : { seen: found.join() };
  });
}
