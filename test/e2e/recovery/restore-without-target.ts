// A restore that names a cluster and no target leaves out no recorded write: a new cluster gets them all, and a restore
// in place is refused with the commands that choose.
import { applyCluster, getCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { requestRestore, waitForRestore, waitUntilRecorded } from '../../support/e2e/histories.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { etcdOperations } from '../../support/e2e/kinds.ts';
import { memberPods } from '../../support/e2e/members.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createBackupClaim, volumeDestination } from '../../support/e2e/snapshots.ts';
import { until } from '../../support/e2e/wait.ts';
import { commandsIn } from '../../support/wording.ts';

const restoreOf = ({ namespace }: ScenarioRun) =>
  ({
    source: 'Location',
    location: { destination: volumeDestination, cluster: { namespace, name: 'etcd' } },
  }) as const;

const laterValueIn = (run: ScenarioRun, cluster: string): Promise<string> =>
  etcdctl(run, `svc/${cluster}-client`, 'get', 'later', '--print-value-only');

export const restoreWithoutTarget: Scenario = {
  name: 'restore-without-target',
  level: 'full',
  group: 'namespace',
  causes: { stalls: ['LaterWrites'] },
  run: async (run) => {
    await createBackupClaim(run);
    const backup = { destination: volumeDestination, history: { interval: '1s' } };
    await applyCluster(run, 'etcd', { size: 1, backup });
    await waitUntilSettled(run, 'etcd');
    await waitUntilRecorded(run);
    await etcdctl(run, 'svc/etcd-client', 'put', 'later', 'recorded');
    await waitUntilRecorded(run);

    await applyCluster(run, 'copy', { size: 1, bootstrap: { restore: restoreOf(run) } });
    const { bootstrap } = (await waitUntilSettled(run, 'copy')).status ?? {};
    run.logProgress(`copy: laterWrites ${bootstrap?.laterWrites}, reached ${JSON.stringify(bootstrap?.reached)}`);
    assertInvariant((await laterValueIn(run, 'copy')) === 'recorded', 'the new cluster lacks a recorded write');

    const [, toSnapshot = ''] = await expectRefusalInPlace(run);
    const operation = {
      ...JSON.parse(/'(.*)'/.exec(toSnapshot)?.[1] ?? ''),
      metadata: { namespace: run.namespace, name: 'undo' },
    };
    await run.api.create(etcdOperations, operation);
    await waitForRestore(run, 'undo');
    assertInvariant((await laterValueIn(run, 'etcd')) === '', 'the target Snapshot has brought a later write');
  },
};

/** Resolves to the commands in the message of the operation. */
async function expectRefusalInPlace(run: ScenarioRun): Promise<readonly string[]> {
  const { api, namespace } = run;
  const identity = async () => {
    const pods = (await memberPods(run, 'etcd')).map(({ metadata }) => metadata.uid);
    return [(await getCluster(run, 'etcd')).status?.clusterID, ...pods].join();
  };
  const before = await identity();
  const name = await requestRestore(run, restoreOf(run));
  const {
    result,
    conditions = [],
    message = '',
  } = await until('the restore in place to end', async () => {
    const { status } = await api.get(etcdOperations, { namespace, name });
    return status?.result === undefined ? { seen: status?.message ?? 'no status yet' } : { is: status };
  });
  run.logProgress(message);
  const { reason } = conditions.find(({ type }) => type === 'Complete') ?? {};
  assertInvariant(result === 'Refused' && reason === 'LaterWrites', `the operation has ended as ${result}: ${reason}`);
  await waitUntilSettled(run, 'etcd');
  assertInvariant((await identity()) === before, 'the refused operation has replaced a member');
  return commandsIn({ message });
}
