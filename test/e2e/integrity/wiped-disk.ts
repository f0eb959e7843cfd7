// A disk wiped under a running claim, then a cold start with that member first and alone. It must not come up: with an
// empty store under the old identity it would acknowledge writes that the others do not know, and lose those that they
// do. The other two carry on with all, and another member takes its place.
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { checkMembers } from '../../support/e2e/check.ts';
import { waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { deletePods, isReady, memberPods, waitUntilPodsGone, type MemberPod } from '../../support/e2e/members.ts';
import { setCordoned } from '../../support/e2e/nodes.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { volumeFolderOf } from '../../support/e2e/volumes.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import type { Writer } from '../../support/e2e/writer.ts';

export const wipedDisk: Scenario = {
  name: 'wiped-disk',
  level: 'full',
  group: 'nodes',
  causes: { stalls: ['QuorumLost'] },
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    const [victim, ...others] = await memberPods(run, 'etcd');
    assertInvariant(victim !== undefined && others.length === 2, 'there are not three Pods');
    await setCordoned(run, true);
    run.atEnd(() => setCordoned(run, false));
    await deletePods(run, [victim, ...others]);
    await waitUntilPodsGone(run, 'etcd', [victim, ...others]);
    await wipe(run, victim);
    await setCordoned(run, false, victim.spec?.nodeName);
    await failsClosed(run, victim, writer);
    await setCordoned(run, false);
    await untilServing(run, others);
    await waitUntilSettled(run, 'etcd');
    const now = await checkMembers(run, 'etcd', { size: 3 });
    assertInvariant(!now.includes(victim.metadata.name), `${victim.metadata.name} is a member again`);
    await writer.waitForWrites(100);
    await writer.verify(3);
  },
};

/** Empties the folder behind the claim, whose name is the member's. */
async function wipe(run: ScenarioRun, pod: MemberPod): Promise<void> {
  const folder = await volumeFolderOf(run, pod);
  const entries = await readdir(folder);
  assertInvariant(entries.length > 0, `${folder} is empty already`);
  await Promise.all(entries.map((entry) => rm(join(folder, entry), { recursive: true })));
  run.logProgress(`wiped the disk of ${pod.metadata.name}`);
}

/** It starts alone, ends by itself, and in all the time nothing is acknowledged. */
async function failsClosed(run: ScenarioRun, { metadata }: MemberPod, writer: Writer): Promise<void> {
  const { acknowledged } = await writer.progress();
  const ending = await until(`${metadata.name} to refuse to start`, async () => {
    const pod = (await memberPods(run, 'etcd')).find((one) => one.metadata.name === metadata.name);
    assertInvariant(pod === undefined || !isReady(pod), `${metadata.name} serves on an empty disk`);
    const ended = pod === undefined ? undefined : endingOf(pod);
    return ended === undefined ? { seen: JSON.stringify(pod?.status?.containerStatuses) } : { is: ended };
  });
  run.logProgress(`${metadata.name} refuses to start: ${ending}`);
  await expectStays('the refusal', 4, async () => {
    const ready = (await memberPods(run, 'etcd')).filter(isReady).map((pod) => pod.metadata.name);
    const now = (await writer.progress()).acknowledged;
    const refused = ready.length === 0 && now === acknowledged;
    return refused ? { is: true } : { seen: `Ready: ${ready.join()}; ${now - acknowledged} writes were acknowledged` };
  });
}

function endingOf({ status }: MemberPod): string | undefined {
  const state = status?.containerStatuses?.find(({ name }) => name === 'etcd');
  const ended = state?.lastState?.terminated ?? state?.state?.terminated;
  return ended && `exit code ${ended.exitCode}${reasonIn(ended.message)}`;
}

/** Of etcd's last lines, the error. */
function reasonIn(message = ''): string {
  return /,"error":"[^"]*"/.exec(message)?.[0] ?? '';
}

async function untilServing(run: ScenarioRun, wanted: readonly MemberPod[]): Promise<void> {
  const names = wanted.map(({ metadata }) => metadata.name);
  await until(`${names.join(' and ')} to be Ready`, async () => {
    const ready = (await memberPods(run, 'etcd')).filter(isReady).map(({ metadata }) => metadata.name);
    return names.every((name) => ready.includes(name)) ? { is: true } : { seen: `Ready: ${ready.join()}` };
  });
}
