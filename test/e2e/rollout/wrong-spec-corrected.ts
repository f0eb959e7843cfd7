// A wrong spec whose effect the operator does not know. An admission policy gives it that effect, by the value of a
// variable in `pod.env`.
import { imageReference } from '../../../tools/build/images.ts';
import { checkMembers } from '../../support/e2e/check.ts';
import { applyCluster, waitForPlan, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberClaims, memberPods, uidsOf } from '../../support/e2e/members.ts';
import { celContainer, jsonPatchAdd, sleepUntilSigtermScript } from '../../support/e2e/mesh.ts';
import { applyPolicy, mutatingPolicyKinds } from '../../support/e2e/policies.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter, expectServedThroughout } from '../../support/e2e/under-writer.ts';
import { until } from '../../support/e2e/wait.ts';

type Fault = 'unready' | 'cannotDial' | 'isolated';

const size = 3;
const wrong = (fault: Fault) => ({ size, pod: { env: [{ name: 'FAULT', value: fault }] } });
const maintenance = { windows: [{ schedule: '0 0 29 2 *', duration: '1m' }] };

/** A revert arrives outside of a maintenance window: at a failing canary, and at first members without a quorum. */
export const correction: Scenario = {
  name: 'correction',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['RolloutStalled', 'Unreachable', 'SidecarFailing'] },
  run: async (run) => {
    await applyFaultPolicy(run);
    await Promise.all([revertCanaries(run), correctFirstMembers(run)]);
  },
};

async function revertCanaries(run: ScenarioRun): Promise<void> {
  const { writer } = await createClusterWithWriter(run, 'etcd', { size }, { rate: 5 });
  await revertAsAdvised(run);
  await revertWhilePaused(run);
  await expectServedThroughout(writer, size);
}

/** The canary can dial no peer. The rollout stalls in time, and recovers if the user does what the action says. */
async function revertAsAdvised(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'etcd', wrong('cannotDial'));
  const { action = '' } = { ...(await waitForPlan(run, 'etcd', 'RolloutStalled')).status?.plan };
  const { canary, others } = await podsByFault(run);
  const seconds =
    (Date.now() - Date.parse(canary.status?.containerStatuses?.[0]?.state?.running?.startedAt ?? '')) / 1000;
  assertInvariant(seconds <= 120, `the rollout has stalled ${String(seconds)} s after the start of etcd`);
  assertInvariant(action.includes('revert `spec.pod`'), `the action is: ${action}`);

  await applyCluster(run, 'etcd', { size, maintenance });
  await expectSettledWith(run, others);
}

async function revertWhilePaused(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'etcd', wrong('unready'));
  await until('a canary with the injected container', async () => {
    const statuses = (await memberPods(run, 'etcd')).flatMap(({ status }) => status?.containerStatuses ?? []);
    return statuses.some(({ name, started }) => name === 'mesh' && started) ? { is: true } : { seen: 'none' };
  });
  const { others } = await podsByFault(run);

  await applyCluster(run, 'etcd', { size, maintenance, rollout: { paused: true } });
  const { action = '' } = { ...(await waitForPlan(run, 'etcd', 'RolloutStalled')).status?.plan };
  assertInvariant(action.includes('spec.rollout.paused'), `the action is: ${action}`);
  await applyCluster(run, 'etcd', { size, maintenance });
  await expectSettledWith(run, others);
}

async function correctFirstMembers(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'new', wrong('isolated'));
  await waitForPlan(run, 'new', 'Unreachable');
  const claims = uidsOf(await memberClaims(run, 'new')).join();
  await applyCluster(run, 'new', { size, maintenance });
  // Two corrected members have a quorum. The third dials them and serves, so it waits for the window.
  await waitForPlan(run, 'new', 'WaitingForWindow');
  await applyCluster(run, 'new', { size });
  await waitUntilSettled(run, 'new');
  await checkMembers(run, 'new', { size });
  assertInvariant(uidsOf(await memberClaims(run, 'new')).join() === claims, 'the first members have other PVCs');
}

/** The one Pod with the wrong spec, and the UIDs of the others. */
async function podsByFault(run: ScenarioRun) {
  const pods = await memberPods(run, 'etcd');
  const [canary, ...more] = pods.filter(({ spec }) => spec?.containers[0]?.env?.some(({ name }) => name === 'FAULT'));
  assertInvariant(canary !== undefined && more.length === 0, 'not exactly one member has the wrong spec');
  return { canary, others: uidsOf(pods.filter((pod) => pod !== canary)) };
}

async function expectSettledWith(run: ScenarioRun, kept: readonly string[]): Promise<void> {
  await waitUntilSettled(run, 'etcd');
  const now = uidsOf(await memberPods(run, 'etcd'));
  assertInvariant(
    kept.every((uid) => now.includes(uid)),
    'a member that served has restarted',
  );
}

async function applyFaultPolicy(run: ScenarioRun): Promise<void> {
  const probe = 'Object.spec.containers.readinessProbe';
  const failingProbe = `, readinessProbe: ${probe}{exec: ${probe}.exec{command: ["/bin/busybox", "false"]}}`;
  const mesh = celContainer(
    'containers',
    'mesh',
    await imageReference('busybox'),
    sleepUntilSigtermScript(0),
    failingProbe,
  );
  const etcd = 'object.spec.containers[0]';
  const onLoopback = `${etcd}.args.map(a, a.startsWith("--listen-peer-urls=") ? "--listen-peer-urls=https://127.0.0.1:2380" : a)`;
  const patches: Record<Fault, readonly string[]> = {
    unready: [jsonPatchAdd('containers/-', mesh)],
    // No DNS server listens in the Pod.
    cannotDial: [
      jsonPatchAdd('dnsPolicy', '"None"'),
      jsonPatchAdd('dnsConfig', 'Object.spec.dnsConfig{nameservers: ["127.0.0.1"]}'),
    ],
    isolated: [jsonPatchAdd('containers/0/args', onLoopback)],
  };
  const has = (fault: string) => `has(${etcd}.env) && ${etcd}.env.exists(e, has(e.value) && e.value == "${fault}")`;
  const shows = 'fault-policy-is-active';
  const expressions = [
    ...Object.entries(patches).map(([fault, patch]) => `${has(fault)} ? [${patch.join()}] : []`),
    `object.metadata.?name.orValue("") == "ordinary" ? [${jsonPatchAdd('hostname', `"${shows}"`)}] : []`,
  ];
  const mutations = expressions.map((expression) => ({ patchType: 'JSONPatch', jsonPatch: { expression } }));
  const policy = { mutations, reinvocationPolicy: 'Never' };
  await applyPolicy(run, { kinds: await mutatingPolicyKinds(run), policy, binding: {}, shows });
}
