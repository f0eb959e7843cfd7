// A person gives members the image of the next minor with `kubectl set image`. In one Pod, that can be taken back. In
// all Pods it upgrades the data, so no Pod gets the old image again until the spec asks for a downgrade.
import { checkMembers, checkSameMembers } from '../../support/e2e/check.ts';
import { followerOf } from '../../support/e2e/etcd.ts';
import { applyCluster, untilCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deletePods, memberPods, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { changeVersion, v36, v37, waitForVersion } from '../../support/e2e/version-changes.ts';
import { until } from '../../support/e2e/wait.ts';

export const imageByHand: Scenario = {
  name: 'image-by-hand',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  causes: { stalls: ['InvalidSpec', 'RolloutStalled'] },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3, version: v36 });
    await takeBackOneImage(run);

    for (const pod of await memberPods(run, 'etcd')) await setImage(run, pod);
    await waitForAction(run, `Set \`spec.version\` to ${v37}`);
    const image = await imageAfterDeletion(run, await followerOf(run, 'etcd'));
    assertInvariant(image.endsWith(v37), `the new Pod has the image ${image}`);
    await checkMembers(run, 'etcd', { size: 3, version: v37 });

    await applyCluster(run, 'etcd', { size: 3, version: v37 });
    await waitForVersion(run, 'etcd', { size: 3, version: v37 });
    await changeVersion(run, 'etcd', { size: 3, version: v36 });
    await checkSameMembers(run, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

async function takeBackOneImage(run: ScenarioRun): Promise<void> {
  const pod = await followerOf(run, 'etcd');
  await setImage(run, pod);
  await waitForAction(run, `delete pod ${pod.metadata.name}`);
  await imageAfterDeletion(run, pod);
  await waitUntilSettled(run, 'etcd');
  await checkMembers(run, 'etcd', { size: 3, version: v36 });
}

const imageOf = ({ spec }: MemberPod): string => spec?.containers[0]?.image ?? '';

/** Waits until the member serves with the new image, so that the next one can restart without an outage. */
async function setImage(run: ScenarioRun, pod: MemberPod): Promise<void> {
  const { name } = pod.metadata;
  await run.kubectl(['-n', run.namespace, 'set', 'image', 'pod', name, `etcd=${imageOf(pod).replace(v36, v37)}`]);
  await untilCluster(run, 'etcd', `to run ${v37} on ${name}`, ({ status }) => {
    const member = status?.members?.find((each) => each.name === name);
    return member?.healthy === true && member.version === v37 ? { is: true } : { seen: JSON.stringify(member) };
  });
}

async function waitForAction(run: ScenarioRun, text: string): Promise<void> {
  const action = await untilCluster(run, 'etcd', `to stall with the action "${text}"`, ({ status }) => {
    const { kind, action = '' } = { ...status?.plan };
    return kind === 'Stalled' && action.includes(text) ? { is: action } : { seen: JSON.stringify(status?.plan) };
  });
  run.logProgress(action);
}

async function imageAfterDeletion(run: ScenarioRun, old: MemberPod): Promise<string> {
  const { name, uid } = old.metadata;
  await deletePods(run, [old]);
  return until(`a new Pod of ${name}`, async () => {
    const pod = (await memberPods(run, 'etcd')).find(({ metadata }) => metadata.name === name && metadata.uid !== uid);
    return pod === undefined ? { seen: 'none yet' } : { is: imageOf(pod) };
  });
}
