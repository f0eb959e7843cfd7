// The only better node is full, and then cordoned. Rebalancing changes no member, leaves nothing behind, and backs off,
// also across a restart of the operator. It succeeds once there is room.
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import { checkSameMembers } from '../../support/e2e/check.ts';
import { listMembers } from '../../support/e2e/etcd.ts';
import { applyCluster, conditionOf, getCluster, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods, remainingPods, type MemberPod } from '../../support/e2e/members.ts';
import { fillNode, setCordoned, setZones } from '../../support/e2e/nodes.ts';
import { killOperator } from '../../support/e2e/operator.ts';
import {
  expectPlacement,
  onSafeNode,
  rebalanceDelaySeconds,
  shortenRebalanceDelay,
  waitForRebalance,
} from '../../support/e2e/placement.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { expectThroughout, type Observation } from '../../support/e2e/wait.ts';

export const rebalanceWithoutRoom: Scenario = {
  name: 'rebalance-without-room',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    await shortenRebalanceDelay(run);
    await setZones(run, {});
    const makeRoom = await fillNode(run, 'node3', 1);
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, onSafeNode);
    await expectPlacement(run, '2/1');
    const pods = await memberPods(run, 'etcd');
    const ids = await memberIDs(run, pods);
    await applyCluster(run, 'etcd', { size: 3, placement: { rebalance: 'Automatic' } });
    const attempts = failThreeTimes(run, names, makeRoom);
    await expectThroughout('the same members', attempts, () => lookForChange(run, pods, ids));
    await setCordoned(run, false, 'node3');
    await waitForRebalance(run, '1/1/1');
    await expectServedThroughout(writer, 3);
  },
};

/** Before the third attempt, the operator restarts, and node3 gets room but is cordoned. */
async function failThreeTimes(
  run: ScenarioRun,
  names: readonly string[],
  makeRoom: () => Promise<void>,
): Promise<void> {
  const first = await waitForFailedAttempt(run, 1, names);
  const second = await waitForFailedAttempt(run, 2, names);
  run.atEnd(() => setCordoned(run, false, 'node3'));
  await setCordoned(run, true, 'node3');
  await makeRoom();
  await killOperator(run);
  const third = await waitForFailedAttempt(run, 3, names);
  expectPause(first, second, 2);
  expectPause(second, third, 4);
}

/** When the status first showed an attempt, and its failure. In milliseconds since the epoch. */
interface FailedAttempt {
  readonly startedAt: number;
  readonly failedAt: number;
}

/** Waits until this many attempts have failed, and the Pod and the PVC of the last one are gone. */
async function waitForFailedAttempt(run: ScenarioRun, count: number, names: readonly string[]): Promise<FailedAttempt> {
  let startedAt: number | undefined;
  const rebalance = await untilCluster(run, 'etcd', `to fail ${count} attempts`, ({ status }: EtcdCluster) => {
    const { attempt, failedAttempts = 0 } = status?.rebalance ?? {};
    if (attempt !== undefined) startedAt ??= Date.now();
    return failedAttempts >= count ? { is: status?.rebalance } : { seen: JSON.stringify(status?.rebalance ?? {}) };
  });
  const failedAt = Date.now();
  run.logProgress(JSON.stringify(rebalance));
  assertInvariant(rebalance?.failedAttempts === count && startedAt !== undefined, `attempt ${count} was not seen`);
  await checkSameMembers(run, 'etcd', names);
  return { startedAt, failedAt };
}

function expectPause(earlier: FailedAttempt, later: FailedAttempt, delays: number): void {
  const seconds = (later.startedAt - earlier.failedAt) / 1000;
  // The times are those of watch events, which can be late.
  assertInvariant(seconds > (delays - 0.5) * rebalanceDelaySeconds, `the next attempt began after only ${seconds} s`);
}

async function memberIDs(run: ScenarioRun, [pod]: readonly MemberPod[]): Promise<string> {
  const members = await listMembers(run, pod?.metadata.name ?? '');
  return members
    .map(({ id }) => id)
    .sort()
    .join();
}

async function lookForChange(run: ScenarioRun, pods: readonly MemberPod[], ids: string): Promise<Observation<true>> {
  const stalled = conditionOf(await getCluster(run, 'etcd'), 'Stalled');
  if (stalled?.status === 'True') return { seen: `Stalled: ${stalled.message}` };
  if ((await remainingPods(run, 'etcd', pods)).length < pods.length) return { seen: 'a Pod is gone' };
  const now = await memberIDs(run, pods);
  return now === ids ? { is: true } : { seen: `the member IDs were ${ids}, and are ${now}` };
}
