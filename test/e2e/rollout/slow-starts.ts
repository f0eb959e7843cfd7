// A slow start is no failure, and a wrong spec still is one, as soon as the kubelet shows it. Pods start slowly only
// with the profile `cloud`.
import { checkSameMembers } from '../../support/e2e/check.ts';
import { setStartDelay } from '../../support/e2e/cloud.ts';
import {
  applyCluster,
  untilCluster,
  waitForPlan,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { podKind } from '../../support/e2e/kinds.ts';
import { expectPodsRecreated, memberPods, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { untilWatched } from '../../support/e2e/wait.ts';
import { expectRolloutStopped } from './spec-change.ts';

const slowStartSeconds = 240;

export const slowRollout: Scenario = {
  name: 'slow-rollout',
  level: 'full',
  group: 'namespace',
  async run(run) {
    await setStartDelay(run, 0);
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, { rate: 5 });
    const before = await memberPods(run, 'etcd');
    await setStartDelay(run, slowStartSeconds);
    await applyCluster(run, 'etcd', { size: 3, etcd: { snapshotCount: 20_000 } });
    await waitUntilSettled(run, 'etcd');
    await expectPodsRecreated(run, 'etcd', before);
    const starts = (await memberPods(run, 'etcd')).map(secondsToStart);
    run.logProgress(`the Pods have started after ${starts.join(', ')} s`);
    const wereSlow = starts.every((seconds) => seconds >= slowStartSeconds);
    assertInvariant(wereSlow, 'a Pod has started too early');
    await checkSameMembers(run, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

const secondsToStart = ({ metadata, status }: MemberPod): number =>
  (Date.parse(String(status?.containerStatuses?.[0]?.state?.running?.startedAt)) -
    Date.parse(metadata.creationTimestamp ?? '')) /
  1000;

export const wrongSpecStops: Scenario = {
  name: 'wrong-spec-stops-early',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['RolloutStalled'], unstartablePods: true },
  async run(run) {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, { rate: 5 });
    await expectEarlyStop(
      run,
      { etcd: { extraArgs: { 'no-such-flag': 'x' } } },
      { words: 'flag provided but not defined', left: 2 },
    );
    await expectEarlyStop(
      run,
      { image: { repository: 'example.invalid/etcd' } },
      { words: 'cannot be pulled', left: 3 },
    );
    await requestTooMuchCPU(run);
    await checkSameMembers(run, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

/** The operator takes about 20 s. The rest is for a busy machine. */
const maxReportSeconds = 30;

/** The rollout is Stalled soon after the first failure of a container, and not before. `left` members keep their Pods. */
async function expectEarlyStop(
  run: ScenarioRun,
  spec: ClusterSpecInput,
  expected: { words: string; left: number },
): Promise<void> {
  const { api, namespace } = run;
  const before = await memberPods(run, 'etcd');
  const isNew = ({ metadata }: MemberPod) => before.every((old) => old.metadata.uid !== metadata.uid);
  await applyCluster(run, 'etcd', { size: 3, ...spec });
  const [failedAt, stalledAt] = await Promise.all([
    untilWatched(
      'a container to fail',
      (signal) => api.watch(podKind, { namespace }, signal),
      ({ object }) => (isNew(object) && hasFailedContainer(object) ? { is: Date.now() } : { seen: 'none' }),
    ),
    untilCluster(run, 'etcd', 'to be stalled', ({ status }) =>
      status?.plan?.reason === 'RolloutStalled' ? { is: Date.now() } : { seen: status?.plan?.message ?? '' },
    ),
  ]);
  const seconds = (stalledAt - failedAt) / 1000;
  const told = `RolloutStalled ${seconds.toFixed(1)} s after the first failure of a container`;
  run.logProgress(told);
  assertInvariant(seconds > -1 && seconds < maxReportSeconds, told);
  await expectRolloutStopped(run, before, expected);
}

/** A Pod without a node has not failed, so the rollout waits. */
async function requestTooMuchCPU(run: ScenarioRun): Promise<void> {
  const before = await memberPods(run, 'etcd');
  await applyCluster(run, 'etcd', { size: 3, resources: { requests: { cpu: '1000' } } });
  await waitForPlan(run, 'etcd', 'RollingOut');
  await expectRolloutStopped(run, before, { words: 'Insufficient cpu', left: 2 });
}

const hasFailedContainer = ({ status }: MemberPod): boolean =>
  [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].some(
    ({ state, lastState }) =>
      ((state?.terminated ?? lastState?.terminated)?.exitCode ?? 0) !== 0 ||
      ['ErrImagePull', 'ImagePullBackOff'].includes(state?.waiting?.reason ?? ''),
  );
