// A walk to another version meets trouble: a member that is down before it begins, and a volume that is lost in the middle of a downgrade,
// when nobody can join. It waits, says why, and ends where it was to end.
import { followerOf } from '../support/e2e/etcd.ts';
import { applyCluster, untilCluster } from '../support/e2e/etcdcluster.ts';
import { promise } from '../support/e2e/failures.ts';
import { memberPods, stopMember, uidsOf } from '../support/e2e/members.ts';
import type { Scenario, Trial } from '../support/e2e/scenario.ts';
import { announced } from '../support/e2e/steps.ts';
import { servedThroughout, underWriter } from '../support/e2e/under-writer.ts';
import { loseVolume } from '../support/e2e/volumes.ts';
import { stays } from '../support/e2e/wait.ts';
import { arrived, midway, v36, v37 } from '../support/e2e/walks.ts';

const imagesOf = async (trial: Trial, cluster: string): Promise<string> =>
  (await memberPods(trial, cluster)).map(({ spec }) => spec?.containers[0]?.image).join();

const oneDown: Scenario = {
  name: 'upgrade-one-down',
  level: 'full',
  builds: ['etcd-3.7'],
  lane: 'calm',
  onlyLocal: true,
  run: async (trial) => {
    const { writer } = await underWriter(trial, 'halted', { size: 3, version: v36 });
    const before = uidsOf(await memberPods(trial, 'halted'));
    const images = await imagesOf(trial, 'halted');
    const down = await followerOf(trial, 'halted');
    const goOn = await stopMember(trial, down);
    await unwell(trial, down.metadata.name);
    await applyCluster(trial, 'halted', { size: 3, version: v37 });
    await waitsFor(trial, down.metadata.name);
    await stays('the version of all', 5, async () => {
      const seen = await imagesOf(trial, 'halted');
      return seen === images ? { is: true } : { seen };
    });
    goOn();
    await arrived(trial, 'halted', { size: 3, version: v37 });
    promise(uidsOf(await memberPods(trial, 'halted')).join() === before.join(), 'a Pod was made anew');
    await servedThroughout(writer, 3);
  },
};

async function unwell(trial: Trial, name: string): Promise<void> {
  await untilCluster(trial, 'halted', `to tell that ${name} is not well`, ({ status }) => {
    const told = status?.members?.find((member) => member.name === name);
    return told?.healthy === false ? { is: true } : { seen: JSON.stringify(status?.plan) };
  });
}

/** The plan says first that the member is down, and then what waits for that. */
async function waitsFor(trial: Trial, name: string): Promise<void> {
  const message = await untilCluster(trial, 'halted', `to wait for ${name}`, ({ status, metadata }) => {
    const also = status?.plan?.also ?? [];
    const said = also.map((one) => one.message);
    const found = also.find(
      (one) => ['RollingOut', 'WaitingForVoters'].includes(one.reason) && one.message.includes(name),
    )?.message;
    const isCurrent = status?.observedGeneration === metadata.generation;
    return isCurrent && found !== undefined ? { is: found } : { seen: `${status?.plan?.message} ${said.join(' ')}` };
  });
  trial.tell(message);
}

const volumeLost: Scenario = {
  name: 'downgrade-volume-lost',
  level: 'full',
  builds: ['etcd-3.7'],
  lane: 'calm',
  run: async (trial) => {
    const { writer } = await underWriter(trial, 'mended', { size: 3, version: v37 });
    await applyCluster(trial, 'mended', { size: 3, version: v36 });
    await midway(trial, 'mended');
    const cancelled = announced(trial, ['CancellingDowngrade']);
    cancelled.catch(() => undefined);
    const victim = (await memberPods(trial, 'mended')).findLast(({ spec }) =>
      spec?.containers[0]?.image?.endsWith(v37),
    );
    promise(victim !== undefined, 'all have gone down already');
    await loseVolume(trial, victim);
    await cancelled;
    const names = await arrived(trial, 'mended', { size: 3, version: v36 });
    promise(!names.includes(victim.metadata.name), `${victim.metadata.name} lost its data and is still a member`);
    await servedThroughout(writer, 3);
  },
};

export const troubledVersions: readonly Scenario[] = [oneDown, volumeLost];
