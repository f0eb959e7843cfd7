// An upgrade of the operator and its rollback, each in the middle of a change of the etcd version. Each operator
// continues the rollout of the other, and keeps what only the status remembers.
import { join } from 'node:path';
import { annotations } from '../../../src/crd/labels.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { buildEarlierRelease } from '../../support/e2e/earlier-release.ts';
import { applyCluster, getCluster, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  expectNoRestarts,
  installEarlierRelease,
  replaceOperator,
  restartFingerprints,
} from '../../support/e2e/operator-upgrades.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { v36, v37, waitForVersion } from '../../support/e2e/version-changes.ts';

/** No operator can observe these values again, so one write without them loses them for good. */
const remembered = {
  highestRevision: 5_000_000,
  highestRaftIndex: 7_000_000,
  originalUID: '11111111-2222-3333-4444-555555555555',
};
const grownSize = '1Gi';
const size = 3;

export const upgradeDuringRollout: Scenario = {
  name: 'operator-upgrade-during-rollout',
  level: 'full',
  builds: ['etcd-3.7'],
  group: 'operator',
  onlyLocal: true,
  prepare: buildEarlierRelease,
  run: async (run) => {
    const oldImage = await installEarlierRelease(run);
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size, version: v36 });
    await addMemory(run, names);
    await rollOutTo(run, 1);

    const crds = join(checkout, 'manifests/crd');
    await change(run, 'the new CRDs', () => run.kubectl(['apply', '--server-side', '--force-conflicts', '-k', crds]));
    await change(run, 'the upgrade', () => replaceOperator(run));
    await rollOutTo(run, 2);

    await change(run, 'the rollback', () => replaceOperator(run, { image: oldImage }));
    await applyCluster(run, 'etcd', { size, version: v37 });
    await waitForVersion(run, 'etcd', { size, version: v37 });
    await expectMemory(run, 'the rollout');
    await expectServedThroughout(writer, size);
  },
};

/** Gives the cluster the traces of a long life. In the end only the operator owns these fields of the status. */
async function addMemory(run: ScenarioRun, members: readonly string[]): Promise<void> {
  const { local } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const namespace = `--namespace=${run.namespace}`;
  const applyStatus = (status: object) => {
    const cluster = {
      apiVersion: 'etcdoperator.dev/v1alpha1',
      kind: 'EtcdCluster',
      metadata: { name: 'etcd' },
      status,
    };
    const flags = ['--server-side', '--subresource=status', '--field-manager=scenario', namespace];
    return local.kubectl(['apply', ...flags, '--filename=-'], { input: JSON.stringify(cluster) });
  };
  await run.kubectl(['annotate', namespace, 'pvc', ...members, `${annotations.grownSize}=${grownSize}`]);
  await applyStatus(remembered);
  await forceStatusWrite(run);
  await applyStatus({});
  await expectMemory(run, 'the preparation');
}

/** Edits a field that restarts nothing, and waits for the status of that generation. */
async function forceStatusWrite(run: ScenarioRun): Promise<void> {
  const { generation = 0 } = (await getCluster(run, 'etcd')).metadata;
  const patch = `--patch=${JSON.stringify({ spec: { recovery: { replaceAfter: `${10 + generation}m` } } })}`;
  await run.kubectl([
    'patch',
    `--namespace=${run.namespace}`,
    'etcdclusters.etcdoperator.dev/etcd',
    '--type=merge',
    patch,
  ]);
  await untilCluster(run, 'etcd', 'to have a new status', ({ status }) =>
    (status?.observedGeneration ?? 0) > generation ? { is: true } : { seen: `${status?.plan?.message}` },
  );
}

/** Lets this many members change their version, and pauses the rollout there. */
async function rollOutTo(run: ScenarioRun, updated: number): Promise<void> {
  await applyCluster(run, 'etcd', { size, version: v37 });
  await untilCluster(run, 'etcd', `to have ${updated} members changed`, ({ status }) =>
    status?.rollout?.updated === updated ? { is: true } : { seen: `${status?.plan?.message}` },
  );
  await applyCluster(run, 'etcd', { size, version: v37, rollout: { paused: true } });
  await untilCluster(run, 'etcd', 'to have them back', ({ status }) =>
    status?.members?.filter(({ version }) => version === v37).length === updated && status.rollout?.member === undefined
      ? { is: true }
      : { seen: `${status?.plan?.message}` },
  );
}

/** Expects that a status after the change still has the rollout and the memory, and that no member has restarted. */
async function change(run: ScenarioRun, what: string, perform: () => Promise<unknown>): Promise<void> {
  const starts = await restartFingerprints(run, ['etcd']);
  await perform();
  await forceStatusWrite(run);
  const { rollout } = (await getCluster(run, 'etcd')).status ?? {};
  run.logProgress(`after ${what}, the rollout is ${JSON.stringify(rollout)}`);
  assertInvariant(rollout?.next === v37, `after ${what}, the status has no rollout of the version`);
  await expectMemory(run, what);
  await expectNoRestarts(starts, await restartFingerprints(run, ['etcd']));
}

async function expectMemory(run: ScenarioRun, after: string): Promise<void> {
  const status: Record<string, unknown> = { ...(await getCluster(run, 'etcd')).status };
  const lost = Object.entries({ ...remembered, grownSize }).filter(([field, value]) => status[field] !== value);
  assertInvariant(lost.length === 0, `after ${after}, the status lacks ${JSON.stringify(Object.fromEntries(lost))}`);
}
