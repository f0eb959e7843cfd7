// The step `migrate`: a standby copies the source and takes over, while a client writes to the Service of the source.
import { errorMessage } from '../../../src/errors.ts';
import { applyCluster, conditionOf, getCluster } from '../../../test/support/e2e/etcdcluster.ts';
import { claimKind, etcdClusters, podKind } from '../../../test/support/e2e/kinds.ts';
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

/**
 * The benchmark step `migrate`: measures how a standby copies the source cluster and takes over, while a client writes
 * to the source's Service.
 */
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
  // Without the log, the figures of the steps are still worth having.
  const phases = readPhases(run).catch((error: unknown) => [`no phases: ${errorMessage(error)}`]);
  await monitor.measure('cutover', () => runOperation(run, 'Switch', { clusterID }), describePause(writer));
  await writer.verify(1);
  await changeSpec(run, { standby: null });
  for (const line of await phases) run.report(line);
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

/** The lines with the times of the phases in the feeder's log. Resolves when the feeder has ended. */
async function readPhases({ api, namespace }: LifecycleRun): Promise<readonly string[]> {
  const feeder = (await api.list(podKind, { namespace })).find(({ metadata }) => metadata.name.includes('-feeder-'));
  const path = `/api/v1/namespaces/${namespace}/pods/${feeder?.metadata.name}/log?follow=true`;
  const log = await api.raw('GET', path, { deadlineMs: 600_000 });
  return log.split('\n').filter((line) => line.startsWith('{"timings"'));
}
