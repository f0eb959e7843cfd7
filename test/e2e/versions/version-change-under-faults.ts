// A walk to another version meets trouble: a member that is down before it begins, and a volume that is lost in the
// middle of a downgrade, when nobody can join. It waits, says why, and ends where it was to end.
import { followerOf } from '../../support/e2e/etcd.ts';
import { applyCluster, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, freezeMember, uidsOf } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitForAct } from '../../support/e2e/steps.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { loseVolume } from '../../support/e2e/volumes.ts';
import { expectStays } from '../../support/e2e/wait.ts';
import { waitForVersion, waitForPartialRollout, v36, v37 } from '../../support/e2e/version-changes.ts';

const imagesOf = async (run: ScenarioRun, cluster: string): Promise<string> =>
  (await memberPods(run, cluster)).map(({ spec }) => spec?.containers[0]?.image).join();

const oneDown: Scenario = {
  name: 'upgrade-one-down',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'halted', { size: 3, version: v36 });
    const before = uidsOf(await memberPods(run, 'halted'));
    const images = await imagesOf(run, 'halted');
    const down = await followerOf(run, 'halted');
    const goOn = await freezeMember(run, down);
    await unwell(run, down.metadata.name);
    await applyCluster(run, 'halted', { size: 3, version: v37 });
    await waitsFor(run, down.metadata.name);
    await expectStays('the version of all', 5, async () => {
      const seen = await imagesOf(run, 'halted');
      return seen === images ? { is: true } : { seen };
    });
    goOn();
    await waitForVersion(run, 'halted', { size: 3, version: v37 });
    assertInvariant(uidsOf(await memberPods(run, 'halted')).join() === before.join(), 'a Pod was made anew');
    await expectServedThroughout(writer, 3);
  },
};

async function unwell(run: ScenarioRun, name: string): Promise<void> {
  await untilCluster(run, 'halted', `to tell that ${name} is not well`, ({ status }) => {
    const told = status?.members?.find((member) => member.name === name);
    return told?.healthy === false ? { is: true } : { seen: JSON.stringify(status?.plan) };
  });
}

/** The plan says first that the member is down, and then what waits for that. */
async function waitsFor(run: ScenarioRun, name: string): Promise<void> {
  const message = await untilCluster(run, 'halted', `to wait for ${name}`, ({ status, metadata }) => {
    const also = status?.plan?.also ?? [];
    const said = also.map((one) => one.message);
    const found = also.find(
      (one) => ['RollingOut', 'WaitingForVoters'].includes(one.reason) && one.message.includes(name),
    )?.message;
    const isCurrent = status?.observedGeneration === metadata.generation;
    return isCurrent && found !== undefined ? { is: found } : { seen: `${status?.plan?.message} ${said.join(' ')}` };
  });
  run.logProgress(message);
}

const volumeLost: Scenario = {
  name: 'downgrade-volume-lost',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'mended', { size: 3, version: v37 });
    await applyCluster(run, 'mended', { size: 3, version: v36 });
    await waitForPartialRollout(run, 'mended');
    const cancelled = waitForAct(run, ['CancellingDowngrade']);
    cancelled.catch(() => undefined);
    const victim = (await memberPods(run, 'mended')).findLast(({ spec }) => spec?.containers[0]?.image?.endsWith(v37));
    assertInvariant(victim !== undefined, 'all have gone down already');
    await loseVolume(run, victim);
    await cancelled;
    const names = await waitForVersion(run, 'mended', { size: 3, version: v36 });
    assertInvariant(
      !names.includes(victim.metadata.name),
      `${victim.metadata.name} lost its data and is still a member`,
    );
    await expectServedThroughout(writer, 3);
  },
};

export const troubledVersions: readonly Scenario[] = [oneDown, volumeLost];
