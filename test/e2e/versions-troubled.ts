// A walk to another version meets trouble: a member that is down before it begins, and a volume that is lost in the middle of a downgrade,
// when nobody can join. It waits, says why, and ends where it was to end.
import { followerOf } from '../support/e2e/etcd.ts';
import { applyCluster, untilCluster } from '../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../support/e2e/failures.ts';
import { memberPods, freezeMember, uidsOf } from '../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../support/e2e/scenario.ts';
import { waitForAct } from '../support/e2e/steps.ts';
import { expectServedThroughout, createClusterWithWriter } from '../support/e2e/under-writer.ts';
import { loseVolume } from '../support/e2e/volumes.ts';
import { expectStays } from '../support/e2e/wait.ts';
import { waitForVersion, waitForPartialRollout, v36, v37 } from '../support/e2e/version-changes.ts';

const imagesOf = async (trial: ScenarioRun, cluster: string): Promise<string> =>
  (await memberPods(trial, cluster)).map(({ spec }) => spec?.containers[0]?.image).join();

const oneDown: Scenario = {
  name: 'upgrade-one-down',
  level: 'full',
  builds: ['etcd-3.7'],
  lane: 'calm',
  onlyLocal: true,
  run: async (trial) => {
    const { writer } = await createClusterWithWriter(trial, 'halted', { size: 3, version: v36 });
    const before = uidsOf(await memberPods(trial, 'halted'));
    const images = await imagesOf(trial, 'halted');
    const down = await followerOf(trial, 'halted');
    const goOn = await freezeMember(trial, down);
    await unwell(trial, down.metadata.name);
    await applyCluster(trial, 'halted', { size: 3, version: v37 });
    await waitsFor(trial, down.metadata.name);
    await expectStays('the version of all', 5, async () => {
      const seen = await imagesOf(trial, 'halted');
      return seen === images ? { is: true } : { seen };
    });
    goOn();
    await waitForVersion(trial, 'halted', { size: 3, version: v37 });
    assertInvariant(uidsOf(await memberPods(trial, 'halted')).join() === before.join(), 'a Pod was made anew');
    await expectServedThroughout(writer, 3);
  },
};

async function unwell(trial: ScenarioRun, name: string): Promise<void> {
  await untilCluster(trial, 'halted', `to tell that ${name} is not well`, ({ status }) => {
    const told = status?.members?.find((member) => member.name === name);
    return told?.healthy === false ? { is: true } : { seen: JSON.stringify(status?.plan) };
  });
}

/** The plan says first that the member is down, and then what waits for that. */
async function waitsFor(trial: ScenarioRun, name: string): Promise<void> {
  const message = await untilCluster(trial, 'halted', `to wait for ${name}`, ({ status, metadata }) => {
    const also = status?.plan?.also ?? [];
    const said = also.map((one) => one.message);
    const found = also.find(
      (one) => ['RollingOut', 'WaitingForVoters'].includes(one.reason) && one.message.includes(name),
    )?.message;
    const isCurrent = status?.observedGeneration === metadata.generation;
    return isCurrent && found !== undefined ? { is: found } : { seen: `${status?.plan?.message} ${said.join(' ')}` };
  });
  trial.logProgress(message);
}

const volumeLost: Scenario = {
  name: 'downgrade-volume-lost',
  level: 'full',
  builds: ['etcd-3.7'],
  lane: 'calm',
  run: async (trial) => {
    const { writer } = await createClusterWithWriter(trial, 'mended', { size: 3, version: v37 });
    await applyCluster(trial, 'mended', { size: 3, version: v36 });
    await waitForPartialRollout(trial, 'mended');
    const cancelled = waitForAct(trial, ['CancellingDowngrade']);
    cancelled.catch(() => undefined);
    const victim = (await memberPods(trial, 'mended')).findLast(({ spec }) =>
      spec?.containers[0]?.image?.endsWith(v37),
    );
    assertInvariant(victim !== undefined, 'all have gone down already');
    await loseVolume(trial, victim);
    await cancelled;
    const names = await waitForVersion(trial, 'mended', { size: 3, version: v36 });
    assertInvariant(
      !names.includes(victim.metadata.name),
      `${victim.metadata.name} lost its data and is still a member`,
    );
    await expectServedThroughout(writer, 3);
  },
};

export const troubledVersions: readonly Scenario[] = [oneDown, volumeLost];
