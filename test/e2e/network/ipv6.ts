// On an IPv6-only Kubernetes, a cluster with TLS and users grows, is upgraded, backed up and restored. Then a cluster
// without TLS is migrated. The S3 store and the source of the migration are named by their addresses.
import { isIPv6 } from 'node:net';
import type { Destination } from '../../../src/crd/schema/destination.ts';
import { serviceKind } from '../../../src/kube/objects.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import {
  expectBeforeMistake,
  pointInTime,
  restoreInPlace,
  secureSpec,
  timeBeforeMistake,
  waitForBackedUp,
} from '../../support/e2e/histories.ts';
import { createS3Credentials, createSecret, startS3 } from '../../support/e2e/s3.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createSnapshot, waitForSnapshot } from '../../support/e2e/snapshots.ts';
import { plainHTTP } from '../../support/e2e/tls-modes.ts';
import { v36, v37 } from '../../support/e2e/version-changes.ts';
import { startWriter, type Writer } from '../../support/e2e/writer.ts';
import { requestSwitch, standbyName, waitForSwitch, waitUntilReadyToSwitch } from '../../support/move-in/steps.ts';

export const ipv6: Scenario = {
  name: 'ipv6',
  level: 'full',
  builds: ['etcd-3.7', 'versitygw'],
  needs: ['ipv6'],
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['Replaced'] },
  async run(run) {
    await Promise.all([createS3Credentials(run), createSecret(run, 'login', { password: 'the-password' })]);
    const destination = await startS3(run);
    const spec = { ...secureSpec, version: v36, backup: { destination, history: {} } };
    await applyCluster(run, 'etcd', spec);
    await waitUntilSettled(run, 'etcd');
    await expectOnlyIPv6(run);
    const writer = await startWriter(run, 'etcd');
    for (const version of [v36, v37]) {
      await applyCluster(run, 'etcd', { ...spec, size: 3, version });
      const { status } = await waitUntilSettled(run, 'etcd');
      assertInvariant(status?.version === version, `the version is ${status?.version}`);
    }
    await backUpAndRestore(run, writer, destination);
    await migrate(run);
  },
};

/** Checks all Pods and Services, including those of the operator and the API server. */
async function expectOnlyIPv6(run: ScenarioRun): Promise<void> {
  const output = '--output=jsonpath={.items[*].status.podIPs[*].ip} {.items[*].spec.clusterIPs[*]}';
  const found = await run.kubectl(['get', 'pods,services', '--all-namespaces', output]);
  const addresses = found.trim().split(/\s+/);
  assertInvariant(
    addresses.every((each) => each === 'None' || isIPv6(each)),
    `not only IPv6: ${found}`,
  );
  run.logProgress(`addresses: ${found}`);
}

async function backUpAndRestore(run: ScenarioRun, writer: Writer, destination: Destination): Promise<void> {
  await createSnapshot(run, 'first', { destination, deletionPolicy: 'Retain' });
  await waitForSnapshot(run, 'first');
  await waitForBackedUp(run, 'True HistoryOnTime');
  const { time, written } = await timeBeforeMistake(run, writer);
  await writer.verify(3);
  await restoreInPlace(run, pointInTime(run, time, destination));
  await waitUntilSettled(run, 'etcd');
  await expectBeforeMistake(run, 'etcd', written);
}

async function migrate(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'old', { size: 1, tls: plainHTTP });
  await waitUntilSettled(run, 'old');
  const { spec } = await run.api.get(serviceKind, { namespace: run.namespace, name: 'old-client' });
  const standby = { endpoints: { urls: [`http://[${spec?.clusterIP}]:2379`] }, services: ['old-client'] };
  await applyCluster(run, standbyName, { size: 3, tls: plainHTTP, standby });
  await waitUntilReadyToSwitch(run);
  await etcdctl(run, 'svc/old-client', 'put', 'key', 'replicated');
  await waitForSwitch(run, await requestSwitch(run));
  const value = await etcdctl(run, `svc/${standbyName}-client`, 'get', 'key', '--print-value-only');
  assertInvariant(value.trim() === 'replicated', `the new cluster has "${value}"`);
}
