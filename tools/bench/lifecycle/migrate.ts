// The step `migrate`: a standby copies the source and takes over, while a client writes to the Service of the source.
import { applyCluster, conditionOf, getCluster } from '../../../test/support/e2e/etcdcluster.ts';
import { claimKind, etcdClusters } from '../../../test/support/e2e/kinds.ts';
import { memberClaims, secureMemberURLs } from '../../../test/support/e2e/members.ts';
import { startWriter } from '../../../test/support/e2e/writer.ts';
import {
  changeSpec,
  clusterName,
  describePause,
  measureBaseline,
  runOperation,
  specOf,
  verify,
  type LifecycleRun,
} from './cluster.ts';
import { tlsSecret } from './tls.ts';

/** The name of the EtcdCluster that the benchmark migrates from. */
export const sourceName = 'source';

/** The benchmark step `migrate`: measures how a standby copies the source cluster and takes over, while a client writes to the source's Service. */
export async function migrate(run: LifecycleRun): Promise<void> {
  const { api, namespace, monitor } = run;
  const source = { namespace, name: sourceName };
  await api.patch(etcdClusters, source, { spec: { paused: true } });
  const members = () => secureMemberURLs(run, clusterName);
  const writer = await startWriter(run, sourceName, { secret: tlsSecret, members });
  const baseline = await measureBaseline([writer]);
  const pause = describePause(writer);
  await monitor.measure(
    'standby',
    () => createStandby(run),
    async () => `${await pause()}, ${baseline}`,
  );
  const { clusterID } = (await getCluster(run, clusterName)).status ?? {};
  await monitor.measure('cutover', () => runOperation(run, 'Switch', { clusterID }), describePause(writer));
  await writer.verify(1);
  await changeSpec(run, { standby: null });
  // Frees the disk for the next steps.
  await api.delete(etcdClusters, source);
  for (const { metadata } of await memberClaims(run, sourceName))
    await api.delete(claimKind, { namespace, name: metadata.name });
  await verify(run);
}

/** Creates the benchmark's cluster as a standby of the source, and waits until it is ReadyToSwitch. */
async function createStandby(run: LifecycleRun): Promise<void> {
  const { endpoint = '' } = (await getCluster(run, sourceName)).status ?? {};
  const standby = { endpoints: { urls: [endpoint], tlsSecret }, services: [`${sourceName}-client`] };
  await applyCluster(run, clusterName, { ...specOf(run), standby });
  await run.monitor.until(
    'ReadyToSwitch',
    async () => conditionOf(await getCluster(run, clusterName), 'ReadyToSwitch')?.status === 'True',
  );
}
