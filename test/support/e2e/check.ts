// Checks that a cluster is complete and nothing is left over. It asks Kubernetes and every member, not the operator.
import { listMembers, statusOf } from './etcd.ts';
import { assertInvariant } from './failures.ts';
import { isReady, memberClaims, memberPods, memberTickets, namesOf } from './members.ts';
import type { ScenarioRun } from './scenario.ts';
import { until } from './wait.ts';

/** The member count, etcd version and PVCs that an end-to-end test expects of a cluster. */
export interface ExpectedMembers {
  readonly size: number;
  readonly version?: string | undefined;
  /** Claims that stay although their members are gone. */
  readonly kept?: readonly string[] | undefined;
  /** Their data is in memory, so they have no claims. */
  readonly inMemory?: boolean;
}

/**
 * Asks Kubernetes and every member, not the operator: this many voters and no other member, one Pod, one claim and one
 * ticket for each and no more of them, all Pods Ready and of this version, and each member answers a linearizable read.
 * Resolves to their names.
 */
export async function checkMembers(
  run: ScenarioRun,
  cluster: string,
  expected: ExpectedMembers,
): Promise<readonly string[]> {
  const names = await until(`${expected.size} Ready Pods of ${cluster}, and nothing left over`, async () => {
    const all = await memberPods(run, cluster);
    const found = namesOf(all);
    const ready = all.filter(isReady).length;
    const claimed = [...(expected.inMemory === true ? [] : found), ...(expected.kept ?? [])];
    const over = await describeLeftovers(run, cluster, found, claimed);
    const good = all.length === expected.size && ready === expected.size && over === '';
    return good ? { is: found } : { seen: `${all.length} Pods, ${ready} of them Ready${over}` };
  });
  await Promise.all(names.map((name) => checkMember(run, name, names, expected.version)));
  run.logProgress(`${cluster}: each of ${names.join(', ')} is a voter and answers a linearizable read`);
  return names;
}

/** Asserts that a cluster is complete and healthy, as `checkMembers` does, and still has exactly these members. */
export async function checkSameMembers(run: ScenarioRun, cluster: string, names: readonly string[]): Promise<void> {
  const end = await checkMembers(run, cluster, { size: names.length });
  assertInvariant(end.join() === names.join(), `the members were ${names.join()}, and are ${end.join()}`);
}

/** Describes PVCs and tickets that differ from the expected ones. Empty if there are none. */
async function describeLeftovers(
  run: ScenarioRun,
  cluster: string,
  names: readonly string[],
  wanted: readonly string[],
) {
  const claimed = namesOf(await memberClaims(run, cluster));
  const tickets = namesOf(await memberTickets(run, cluster));
  const parts = [
    ...(claimed.join() === [...wanted].sort().join() ? [] : [`the claims ${claimed.join()}`]),
    ...(tickets.join() === names.map((name) => `${name}-ticket`).join() ? [] : [`the tickets ${tickets.join()}`]),
  ];
  return parts.map((one) => `, ${one}`).join('');
}

/**
 * Asserts that one member gives a linearizable answer, lists exactly these voters and no learner, and runs the expected
 * version.
 */
async function checkMember(run: ScenarioRun, name: string, all: readonly string[], version?: string): Promise<void> {
  const members = await until(`a linearizable answer of ${name}`, async () => ({ is: await listMembers(run, name) }));
  const voters = members.filter(({ isLearner }) => !isLearner).map((member) => member.name || 'not started');
  assertInvariant(members.length === voters.length, `${name} lists a learner`);
  assertInvariant(voters.sort().join() === all.join(), `${name} lists the voters ${voters.join()}, not ${all.join()}`);
  if (version === undefined) return;
  const answered = await statusOf(run, name);
  assertInvariant(answered.version === version, `${name} runs ${answered.version}, not ${version}`);
}
