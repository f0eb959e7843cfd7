// A database reaches its quota under a writer. Where old values fill it, the operator frees the space, and no member
// restarts. Where live keys fill it, the status names the size that is needed, and after that edit etcd accepts writes
// again. No driver of the local cluster makes volumes larger, so that is played here.
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import type { Stored } from '../../support/e2e/api.ts';
import { checkSameMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitForPlan, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { fillUntilNoSpace, put } from '../../support/e2e/etcd.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  deletePods,
  isReady,
  waitUntilPodsGone,
  remainingPods,
  memberClaims,
  memberPods,
} from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';
import { capacity, playDriver, requested } from './volumes-grow.ts';

export const databaseFull: Scenario = {
  name: 'database-full',
  level: 'extended',
  group: 'namespace',
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3, etcd: { backendQuota: '32Mi' } });
    const before = await memberPods(run, 'etcd');
    const count = await fillUntilNoSpace(run, names[0] ?? '', 'one key');
    const startedAt = performance.now();
    await writer.waitForWrites(20);
    run.logProgress(
      `full after ${count} MB; writes again after ${((performance.now() - startedAt) / 1000).toFixed(1)} s`,
    );
    const { status } = await waitUntilSettled(run, 'etcd');
    assertInvariant(status?.alarms === undefined, `etcd still has the alarm ${status?.alarms?.join()}`);
    assertInvariant((await remainingPods(run, 'etcd', before)).length === 3, 'a member has restarted');
    await checkSameMembers(run, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

/** A defragmentation can make room for some more keys. Resolves when there is no room left. */
async function overfilled(run: ScenarioRun, member: string): Promise<Stored<EtcdCluster>> {
  for (let written = 0; ;) {
    written += await fillUntilNoSpace(run, member, 'many keys', written);
    const found = await untilCluster(run, 'etcd', 'to have room or to need a larger volume', (seen) => {
      const { plan, alarms } = seen.status ?? {};
      const isOver = plan?.reason === 'NoSpace' || (plan?.reason === 'AlmostFull' && alarms === undefined);
      return isOver ? { is: seen } : { seen: plan?.message ?? 'no plan' };
    });
    if (found.status?.plan?.reason === 'NoSpace') return found;
  }
}

export const databaseTooSmall: Scenario = {
  name: 'database-too-small',
  level: 'full',
  group: 'namespace',
  // A driver of somebody else would do it itself.
  onlyLocal: true,
  causes: { stalls: ['NoSpace'] },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3, storage: { size: '100Mi' } });
    const { status } = await overfilled(run, names[0] ?? '');
    const size = status?.neededStorageSize ?? '';
    run.logProgress(`${status?.plan?.action} (${size})`);
    await applyCluster(run, 'etcd', { size: 3, storage: { size } });
    for (const nth of [1, 2, 3]) {
      const claim = await until(`volume ${nth} to be asked for`, async () => {
        const asked = (await memberClaims(run, 'etcd')).find((each) => requested(each) !== capacity(each));
        return asked === undefined ? { seen: 'no claim asks' } : { is: asked };
      });
      await playDriver(run, claim, size);
    }
    await writer.waitForWrites(20);
    await waitUntilSettled(run, 'etcd');
    await checkSameMembers(run, 'etcd', names);
    await writer.verify(3);
  },
};

const withQuota = (backendQuota: string) => ({ size: 3, etcd: { backendQuota } });

/** A quota below the data stalls, and reaches no member, not even one that loses its Pod meanwhile. */
export const quotaBelowData: Scenario = {
  name: 'quota-below-data',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['RolloutStalled'] },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', withQuota('64Mi'));
    for (let count = 0; count < 20; count += 1)
      await put(run, names[0] ?? '', `filling-${count}`, 'x'.repeat(1_000_000));
    const before = await memberPods(run, 'etcd');
    await applyCluster(run, 'etcd', withQuota('16Mi'));
    const { status } = await waitForPlan(run, 'etcd', 'RolloutStalled');
    const action = status?.plan?.action ?? '';
    assertInvariant(action.includes('spec.etcd.backendQuota'), `the action does not name the field: ${action}`);
    const lost = before.slice(0, 1);
    await deletePods(run, lost);
    await waitUntilPodsGone(run, 'etcd', lost);
    await until('the member to serve again', async () => {
      const ready = (await memberPods(run, 'etcd')).filter(isReady);
      return ready.length === 3 ? { is: true } : { seen: `${ready.length} Pods are Ready` };
    });
    await writer.waitForWrites(50);
    const pods = await memberPods(run, 'etcd');
    const lowered = pods.filter(({ spec }) => spec?.containers[0]?.args?.includes(`--quota-backend-bytes=${2 ** 24}`));
    assertInvariant(lowered.length === 0, 'a member has got the quota below its data');
    await applyCluster(run, 'etcd', withQuota('64Mi'));
    await waitUntilSettled(run, 'etcd');
    assertInvariant((await remainingPods(run, 'etcd', before)).length === 2, 'a member has restarted for the quota');
    await checkSameMembers(run, 'etcd', names);
    await expectServedThroughout(writer, 3);
  },
};

/** The quota that the status names ends the outage of a full database, although no maintenance window is open. */
export const quotaOutsideWindow: Scenario = {
  name: 'quota-outside-window',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['NoSpace'] },
  run: async (run) => {
    const hour = (new Date().getUTCHours() + 12) % 24;
    const maintenance = { windows: [{ schedule: `0 ${hour} * * *`, duration: '1h' }] };
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { ...withQuota('32Mi'), maintenance });
    const { status } = await overfilled(run, names[0] ?? '');
    const action = status?.plan?.action ?? '';
    const [, quota = ''] = /`spec\.etcd\.backendQuota` to (\w+)/.exec(action) ?? [];
    assertInvariant(quota !== '', `the action names no quota: ${action}`);
    await applyCluster(run, 'etcd', { ...withQuota(quota), maintenance });
    await waitUntilSettled(run, 'etcd');
    await writer.waitForWrites(20);
    await checkSameMembers(run, 'etcd', names);
    await writer.verify(3);
  },
};
