// Two volumes lost at once. Of five that is a minority: both members are replaced, on etcd 3.4 as well, which lets
// nobody in while dead ones are listed. Of three it is quorum: the status names who is missing and why, and what is
// left of the data is not touched.
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, conditionOf, getCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberClaims, memberPods, namesOf, uidsOf, type MemberPod } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { loseClaim } from '../../support/e2e/volumes.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import { startWriter } from '../../support/e2e/writer.ts';

export const volumesLost: Scenario = {
  name: 'volumes-lost',
  level: 'full',
  builds: ['etcd-3.4'],
  group: 'namespace',
  causes: { stalls: ['QuorumLost'] },
  run: async (run) => {
    await applyCluster(run, 'five', { size: 5, version: '3.4.31' });
    await applyCluster(run, 'three', { size: 3 });
    await Promise.all([ofFive(run), ofThree(run)]);
  },
};

async function ofFive(run: ScenarioRun): Promise<void> {
  await waitUntilSettled(run, 'five');
  const writer = await startWriter(run, 'five');
  const victims = (await memberPods(run, 'five')).slice(0, 2);
  await Promise.all(victims.map((pod) => loseClaim(run, pod)));
  await claimsGone(run, 'five', victims);
  await waitUntilSettled(run, 'five');
  const now = await checkMembers(run, 'five', { size: 5 });
  const back = namesOf(victims).filter((name) => now.includes(name));
  assertInvariant(back.length === 0, `${back.join()} lost their data and are still members`);
  await expectServedThroughout(writer, 5);
}

async function ofThree(run: ScenarioRun): Promise<void> {
  await waitUntilSettled(run, 'three');
  const pods = await memberPods(run, 'three');
  const victims = pods.slice(0, 2);
  const survivors = pods.slice(2);
  // Between two losses the operator would prepare a successor for the first.
  await applyCluster(run, 'three', { size: 3, paused: true });
  await waitForPlan(run, 'three', 'Paused');
  await Promise.all(victims.map((pod) => loseClaim(run, pod)));
  await claimsGone(run, 'three', victims);
  await applyCluster(run, 'three', { size: 3, paused: false });
  const { status } = await waitForPlan(run, 'three', 'QuorumLost');
  const unnamed = namesOf(victims).filter((name) => !status?.plan?.message.includes(name));
  assertInvariant(unnamed.length === 0, `"${status?.plan?.message}" does not name ${unnamed.join()}`);
  const available = conditionOf({ status }, 'Available')?.status;
  assertInvariant(available === 'False', `without quorum it says Available=${available}`);
  const kept = uidsOf(await memberClaims(run, 'three'));
  await expectStays('the survivor', 5, () => untouched(run, survivors, kept));
}

async function claimsGone(run: ScenarioRun, cluster: string, victims: readonly MemberPod[]): Promise<void> {
  const names = namesOf(victims);
  await until(`the claims of ${names.join()} to be gone`, async () => {
    const left = namesOf(await memberClaims(run, cluster)).filter((name) => names.includes(name));
    return left.length === 0 ? { is: true } : { seen: left.join() };
  });
}

/** Its Pod and its claim are the ones they were, there is nothing new beside them, and the status stays. */
async function untouched(run: ScenarioRun, survivors: readonly MemberPod[], kept: readonly string[]) {
  const claims = uidsOf(await memberClaims(run, 'three'));
  const pods = uidsOf(await memberPods(run, 'three'));
  const { status } = await getCluster(run, 'three');
  const good =
    kept.length === 1 &&
    claims.join() === kept.join() &&
    uidsOf(survivors).every((uid) => pods.includes(uid)) &&
    status?.plan?.reason === 'QuorumLost';
  return good ? { is: true } : { seen: `claims ${claims.join()}, Pods ${pods.join()}, ${status?.plan?.reason}` };
}
