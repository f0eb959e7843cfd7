// The Pods of all new members start beside the restore Pod. Without room or quota for them, the restore still succeeds.
import { annotations, labels } from '../../../src/crd/labels.ts';
import { imageReference } from '../../../tools/build/images.ts';
import { checkMembers } from '../../support/e2e/check.ts';
import { revisionsOf } from '../../support/e2e/etcd.ts';
import {
  applyCluster,
  deleteCluster,
  getCluster,
  untilCluster,
  waitForPlan,
  waitUntilSettled,
} from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdClusters, etcdOperations, podKind, quotaKind } from '../../support/e2e/kinds.ts';
import { memberPods, namesOf } from '../../support/e2e/members.ts';
import { seccompProfilePolicy, uncreatableSidecarPolicy } from '../../support/e2e/mesh.ts';
import { killOperator } from '../../support/e2e/operator.ts';
import { expectPlacement } from '../../support/e2e/placement.ts';
import { applyPolicy, mutatingPolicyKinds, type AnyKind } from '../../support/e2e/policies.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import {
  createBackupClaim,
  expectMemberHasWrites,
  requestSnapshotRestore,
  restoreFirstSnapshot,
  snapshotUnderLoad,
  volumeDestination,
} from '../../support/e2e/snapshots.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until, untilWatched } from '../../support/e2e/wait.ts';
import { startWriter, type Write } from '../../support/e2e/writer.ts';

const bootstrap = { restore: { source: 'Snapshot', snapshotName: 'first' } } as const;

/** The cluster `etcd`, and its snapshot `first`. */
async function withSnapshot(run: ScenarioRun, spec: object = {}) {
  const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3, ...spec }, { rate: 20 });
  await createBackupClaim(run);
  const written = await snapshotUnderLoad(writer, run);
  await writer.verify(3);
  return { kept: names, written, clusterID: (await getCluster(run, 'etcd')).status?.clusterID ?? '' };
}

async function expectRestored(run: ScenarioRun, cluster: string, written: readonly Write[], kept: readonly string[]) {
  await waitUntilSettled(run, cluster);
  for (const member of await checkMembers(run, cluster, { size: 3, kept }))
    expectMemberHasWrites(member, await revisionsOf(run, member), written);
}

async function restoreInPlace(
  run: ScenarioRun,
  { clusterID, written, kept }: Awaited<ReturnType<typeof withSnapshot>>,
) {
  const result = await restoreFirstSnapshot(run, 'back', clusterID);
  assertInvariant(result === 'Succeeded', `the restore in place ends with ${result}`);
  await expectRestored(run, 'etcd', written, kept);
}

/** Keeps the members of a cluster apart. `role` leaves out its other Pods. */
function requiredAntiAffinity(cluster: string, matchExpressions: readonly object[] = []) {
  const labelSelector = { matchLabels: { [labels.cluster]: cluster }, matchExpressions };
  const terms = [{ labelSelector, topologyKey: 'kubernetes.io/hostname' }];
  return { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } } };
}

const withAntiAffinity: Scenario = {
  name: 'restore-anti-affinity',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  run: async (run) => {
    const source = await withSnapshot(run, {
      pod: requiredAntiAffinity('etcd', [{ key: labels.role, operator: 'Exists' }]),
    });
    await applyCluster(run, 'again', { size: 3, bootstrap, pod: requiredAntiAffinity('again') });
    await expectRestored(run, 'again', source.written, []);
    await expectPlacement(run, '1/1/1', 'again');
    await deleteCluster(run, 'again');
    await restoreInPlace(run, source);
    await expectPlacement(run, '1/1/1');
  },
};

/** Room for the restore Pod, and for no other. */
const withFullQuota: Scenario = {
  name: 'restore-full-quota',
  level: 'full',
  group: 'namespace',
  run: async (run) => {
    const { api, namespace } = run;
    const source = await withSnapshot(run);
    const running = (await api.list(podKind, { namespace })).filter(({ status }) => status?.phase === 'Running');
    const hard = { pods: String(running.length + 1) };
    await api.create(quotaKind, { metadata: { name: 'quota', namespace }, spec: { hard } });
    const neverStalled = untilWatched(
      'the new cluster to settle',
      (signal) => api.watch(etcdClusters, { namespace }, signal),
      ({ object: { status: { phase, plan, clusterID } = {} } }) => {
        assertInvariant(phase !== 'ActionNeeded', `the cluster has stalled: ${JSON.stringify(plan)}`);
        return plan?.kind === 'Settled' && clusterID !== source.clusterID ? { is: true } : { seen: String(phase) };
      },
    );
    await Promise.all([neverStalled, restoreInPlace(run, source)]);
  },
};

const untilPrepared = ({ api, namespace }: ScenarioRun, count: number) =>
  until(`${String(count)} prepared Pods`, async () => {
    const { length } = await api.list(podKind, { namespace, labels: labels.preparedFor });
    return length === count ? { is: true } : { seen: `${String(length)} Pods` };
  });

/** Agents do not start with it, which leaves time to act while the members are prepared. */
const missingVariable = { name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'missing', key: 'token' } } };

const interrupted: Scenario = {
  name: 'restore-interrupted',
  level: 'full',
  group: 'operator',
  causes: { stalls: ['RestoreFailed'], unstartablePods: true },
  run: async (run) => {
    const { api, namespace } = run;
    const { clusterID, written, kept } = await withSnapshot(run);
    await applyCluster(run, 'etcd', {
      size: 3,
      backup: { destination: volumeDestination, agent: { env: [missingVariable] } },
    });
    await requestSnapshotRestore(run, 'cancelled', clusterID, 'first');
    await untilPrepared(run, 3);
    await api.delete(etcdOperations, { namespace, name: 'cancelled' });
    await untilPrepared(run, 0);
    await waitUntilSettled(run, 'etcd');
    const members = await checkMembers(run, 'etcd', { size: 3 });
    assertInvariant(members.join() === kept.join(), `after the cancellation, the members are ${members.join()}`);

    await applyCluster(run, 'etcd', { size: 3 });
    await requestSnapshotRestore(run, 'back', clusterID, 'first');
    await untilPrepared(run, 3);
    await killOperator(run);
    await untilWatched(
      'the old members to stop',
      (signal) => api.watch(etcdClusters, { namespace }, signal),
      ({ object: { status } }) => (status?.clusterID === clusterID ? { seen: 'the old ID' } : { is: true }),
    );
    await killOperator(run);
    await expectRestored(run, 'etcd', written, kept);
    const pinned = (await memberPods(run, 'etcd')).filter((pod) => pod.metadata.annotations?.[annotations.pinnedTo]);
    assertInvariant(pinned.length === 1, `these Pods were created beside the restore Pod: ${namesOf(pinned).join()}`);
  },
};

const closedWindow = { maintenance: { windows: [{ schedule: '0 0 29 2 *', duration: '1h' }] } };
/** etcd exits with it, because the folder does not exist. */
const fatalEdit = { etcd: { extraArgs: { 'log-outputs': '/logs/etcd.log' } } };

/** Removes the policy, and does what the action says until the old members stop: an API server drops a policy late. */
async function followAction(run: ScenarioRun, bindings: AnyKind, clusterID: string, mutation: string): Promise<void> {
  const { api, namespace } = run;
  await api.delete(bindings, { name: namespace });
  await until('the old members to stop', async () => {
    const { status } = await getCluster(run, 'etcd');
    if (status?.clusterID !== clusterID) return { is: true };
    const [, name] = /delete pod ([\w-]+)/.exec(status.plan?.action ?? '') ?? [];
    const pods = await api.list(podKind, { namespace, labels: labels.preparedFor });
    if (
      name !== undefined &&
      pods.some(({ metadata, spec }) => metadata.name === name && JSON.stringify(spec).includes(mutation))
    )
      await api.delete(podKind, { namespace, name });
    return { seen: status.plan?.message ?? '' };
  });
}

/** A policy keeps the new members from starting, and an edit that waits for its window would crash them. */
const unproven: Scenario = {
  name: 'restore-unproven',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['NewMemberStuck'], unstartablePods: true },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, { rate: 20 });
    await createBackupClaim(run);
    const written = await snapshotUnderLoad(writer, run);
    await applyCluster(run, 'etcd', { size: 3, ...closedWindow, ...fatalEdit });
    const clusterID = (await waitForPlan(run, 'etcd', 'WaitingForWindow')).status?.clusterID ?? '';
    const kinds = await mutatingPolicyKinds(run);
    const policy = uncreatableSidecarPolicy('audit', await imageReference('busybox'));
    await applyPolicy(run, { kinds, policy, binding: {}, shows: 'audit' });

    await requestSnapshotRestore(run, 'back', clusterID, 'first');
    const { status: stalled } = await waitForPlan(run, 'etcd', 'NewMemberStuck');
    const isNamed = stalled?.plan?.message.includes('container audit') === true;
    assertInvariant(stalled?.clusterID === clusterID && isNamed, `the stall is ${JSON.stringify(stalled?.plan)}`);
    await expectServedThroughout(writer, 3);

    const later = await startWriter(run, 'etcd', { name: 'later-writer', rate: 20 });
    await followAction(run, kinds[1], clusterID, '"audit"');
    await untilCluster(run, 'etcd', 'to wait for the window with the restored data', ({ status }) => {
      const { kind, reason, message = '' } = status?.plan ?? {};
      assertInvariant(kind !== 'Stalled', `the restore has stalled: ${message}`);
      return reason === 'WaitingForWindow' && status?.readyMembers === 3 ? { is: true } : { seen: message };
    });
    await later.waitForWrites(20);
    await later.stopUnverified();
    const restarted = (await memberPods(run, 'etcd')).filter(({ status }) =>
      status?.containerStatuses?.some(({ restartCount }) => restartCount > 0),
    );
    assertInvariant(restarted.length === 0, `these new members have crashed: ${namesOf(restarted).join()}`);
    await applyCluster(run, 'etcd', { size: 3, ...closedWindow });
    await expectRestored(run, 'etcd', written, names);
  },
};

/** Only the container runtime refuses the new etcd containers, and the policy selects only members. */
const refusedByRuntime: Scenario = {
  name: 'restore-refused-by-runtime',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['NewMemberStuck'], unstartablePods: true },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 }, { rate: 20 });
    await createBackupClaim(run);
    const written = await snapshotUnderLoad(writer, run);
    const clusterID = (await getCluster(run, 'etcd')).status?.clusterID ?? '';
    const kinds = await mutatingPolicyKinds(run);
    const profile = 'missing.json';
    await applyPolicy(run, { kinds, policy: seccompProfilePolicy(profile), binding: {}, shows: profile });

    await requestSnapshotRestore(run, 'back', clusterID, 'first');
    const { status: stalled } = await waitForPlan(run, 'etcd', 'NewMemberStuck');
    const isNamed = stalled?.plan?.message.includes(profile) === true;
    assertInvariant(stalled?.clusterID === clusterID && isNamed, `the stall is ${JSON.stringify(stalled?.plan)}`);
    await expectServedThroughout(writer, 3);

    await followAction(run, kinds[1], clusterID, profile);
    await expectRestored(run, 'etcd', written, names);
    await until('the preflight Pods to be deleted', async () => {
      const left = await run.api.list(podKind, { namespace: run.namespace, labels: labels.imagesFor });
      return left.length === 0 ? { is: true } : { seen: namesOf(left).join() };
    });
  },
};

export const preparedRestores: readonly Scenario[] = [
  withAntiAffinity,
  withFullQuota,
  interrupted,
  unproven,
  refusedByRuntime,
];
