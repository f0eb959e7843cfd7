// Members are walked from version to version in place, under the recording writer: up over three minors in one edit,
// down by etcd's own downgrade and up again, back in the middle, with one member, on a cluster that nobody writes to,
// and while the operator is killed.
import { setTimeout as sleep } from 'node:timers/promises';
import { applyCluster, getCluster, waitForPlan } from '../../support/e2e/etcdcluster.ts';
import { killOperator, waitForOtherOwner } from '../../support/e2e/operator.ts';
import type { Scenario } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { waitForVersion, changeVersion, v34, v35, v36, v37 } from '../../support/e2e/version-changes.ts';
import { expectNoOutage } from '../../support/e2e/writer.ts';

/** Nobody writes: of itself no member would have the raft snapshot that 3.7 needs. */
const quiet: Scenario = {
  name: 'upgrade-quiet',
  level: 'full',
  builds: ['etcd-3.4', 'etcd-3.5', 'etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'quiet', { size: 3, version: v34 });
    await writer.waitForWrites(50);
    await writer.verify(3);
    await changeVersion(run, 'quiet', { size: 3, version: v37 });
    expectNoOutage(await writer.verify(3));
  },
};

const upAndDown: Scenario = {
  name: 'upgrade-and-downgrade',
  level: 'smoke',
  builds: ['etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3, version: v36 });
    for (const version of [v37, v36]) await changeVersion(run, 'etcd', { size: 3, version });
    await expectServedThroughout(writer, 3);
  },
};

const busy: Scenario = {
  name: 'upgrade-over-all-minors',
  level: 'full',
  builds: ['etcd-3.4', 'etcd-3.5', 'etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'busy', { size: 3, version: v34 });
    for (const version of [v37, v36, v35, v37]) await changeVersion(run, 'busy', { size: 3, version });
    await expectServedThroughout(writer, 3);
  },
};

const single: Scenario = {
  name: 'upgrade-of-one',
  level: 'full',
  builds: ['etcd-3.5', 'etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'one', { size: 1, version: v35 });
    await changeVersion(run, 'one', { size: 1, version: v37 });
    await changeVersion(run, 'one', { size: 1, version: v36 });
    await expectServedThroughout(writer, 1);
  },
};

/** The spec changes its mind: before etcd was asked, after that, and when one has gone down. */
const turned: Scenario = {
  name: 'downgrade-taken-back',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'namespace',
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'turned', { size: 3, version: v37 });
    await applyCluster(run, 'turned', { size: 3, version: v36 });
    await changeVersion(run, 'turned', { size: 3, version: v37 });
    for (const reason of ['WaitingForVersion', 'RollingOut']) {
      await applyCluster(run, 'turned', { size: 3, version: v36 });
      await waitForPlan(run, 'turned', reason);
      await changeVersion(run, 'turned', { size: 3, version: v37 });
    }
    await expectServedThroughout(writer, 3);
  },
};

const killed: Scenario = {
  name: 'upgrade-operator-killed',
  level: 'full',
  builds: ['etcd-3.4', 'etcd-3.5', 'etcd-3.7'],
  group: 'operator',
  run: async (run) => {
    const { writer } = await createClusterWithWriter(run, 'killed', { size: 3, version: v34 });
    for (const version of [v37, v36]) {
      await applyCluster(run, 'killed', { size: 3, version });
      for (const atMost of [3000, 3000, 3000]) {
        await sleep(Math.random() * atMost);
        await waitForOtherOwner(run, await killOperator(run));
        run.logProgress(`killed at: ${(await getCluster(run, 'killed')).status?.plan?.message}`);
      }
      await waitForVersion(run, 'killed', { size: 3, version });
    }
    await expectServedThroughout(writer, 3);
  },
};

export const versions: readonly Scenario[] = [busy, upAndDown, quiet, turned, single, killed];
