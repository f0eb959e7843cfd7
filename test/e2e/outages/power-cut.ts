// All members lose their power at once under a writer, and with it each page that they have not synced. They come back
// by themselves, with every acknowledged write.
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { checkSameMembers } from '../../support/e2e/check.ts';
import { cutPower, sizedClass } from '../../support/e2e/disks.ts';
import { waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { isReady, memberPods, namesOf, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { volumeFolderOf } from '../../support/e2e/volumes.ts';
import { until } from '../../support/e2e/wait.ts';

/** The second cut hits members that have recovered from the first. */
const cuts = 2;

export const powerCut: Scenario = {
  name: 'power-cut',
  level: 'full',
  group: 'nodes',
  needs: ['loop'],
  causes: { stalls: ['QuorumLost'], unstartablePods: true },
  run: async (run) => {
    const spec = { size: 3, storage: { storageClassName: sizedClass } };
    const { names, writer } = await createClusterWithWriter(run, 'etcd', spec, { rate: 200 });
    for (let cut = 1; cut <= cuts; cut++) {
      await writer.waitForWrites(500);
      const pods = await memberPods(run, 'etcd');
      await cutPowerAndExpectLostPages(run, pods);
      await untilRestarted(run, pods);
      await waitUntilSettled(run, 'etcd');
    }
    await writer.waitForWrites(100);
    await writer.verify(3);
    await checkSameMembers(run, 'etcd', names);
  },
};

/** Shows that the cut is more than a kill. A sync of etcd can save the name of another file, but not its content. */
async function cutPowerAndExpectLostPages(run: ScenarioRun, pods: readonly MemberPod[]): Promise<void> {
  const files = await Promise.all(
    pods.map(async (pod) => join(await volumeFolderOf(run, pod), `unsynced-${Date.now()}`)),
  );
  for (const file of files) await writeFile(file, 'only in the page cache');
  await cutPower(run, pods);
  for (const file of files) {
    const exists = (await readdir(dirname(file))).includes(basename(file));
    assertInvariant(!exists || (await readFile(file, 'utf8')) === '', `the unsynced ${file} has survived`);
  }
}

const restartsOf = ({ status }: MemberPod): number => status?.containerStatuses?.[0]?.restartCount ?? 0;

const hasRestarted = (pod: MemberPod, before: MemberPod): boolean =>
  pod.metadata.uid !== before.metadata.uid || restartsOf(pod) > restartsOf(before);

/**
 * Until then, the status can still be that from before the cut. If etcd has reported an I/O error before it was killed,
 * the operator gives the member a new Pod on the same volume.
 */
async function untilRestarted(run: ScenarioRun, before: readonly MemberPod[]): Promise<void> {
  await until('each member to be Ready again after a restart', async () => {
    const now = await memberPods(run, 'etcd');
    const isBack = (old: MemberPod) =>
      now.some((pod) => pod.metadata.name === old.metadata.name && hasRestarted(pod, old) && isReady(pod));
    const missing = before.filter((pod) => !isBack(pod));
    return missing.length === 0 ? { is: true } : { seen: `not ${namesOf(missing).join(', ')}` };
  });
}
