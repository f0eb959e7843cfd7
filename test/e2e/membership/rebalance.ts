// A drain or a zone outage leaves two of three members on one node. The status warns, and its command or
// `placement.rebalance: Automatic` moves one of them.
import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { checkSameMembers } from '../../support/e2e/check.ts';
import { expectNoWriteFails } from '../../support/e2e/client-on-each-member.ts';
import { applyCluster, conditionOf, getCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { addNodeObject, localClusterOf, setZones, switchOffNode } from '../../support/e2e/nodes.ts';
import {
  drainMembers,
  expectPlacement,
  expectSurvivesNodeOff,
  memberOn,
  onSafeNode,
  rebalanceDelaySeconds,
  shortenRebalanceDelay,
  twoZones,
  waitForPodsPerNode,
  waitForRebalance,
  waitForWarning,
  warningOf,
  zonalVolumes,
} from '../../support/e2e/placement.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import { fromSources } from '../plugin/status-and-report.ts';

const automatic = { size: 3, placement: { rebalance: 'Automatic' } } as const;

export const rebalanceAfterDrain: Scenario = {
  name: 'rebalance-after-drain',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    await shortenRebalanceDelay(run);
    await setZones(run, twoZones);
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3, ...zonalVolumes }, onSafeNode);
    await drainMembers(run, 'node3');
    await expectPlacement(run, '2/1');
    await expectStays('the placement without rebalancing', 2 * rebalanceDelaySeconds, async () => {
      const { status } = await getCluster(run, 'etcd');
      return status?.rebalance?.attempt === undefined ? { is: true } : { seen: JSON.stringify(status.rebalance) };
    });
    await checkSameMembers(run, 'etcd', names);
    await expectNoWriteFails(run, 'etcd', { ...onSafeNode, name: 'replacement', size: 3 }, async () => {
      await runReplaceCommand(run, await actionOfHealthyCluster(run, 'QuorumDependsOnNode'));
      await waitForRebalance(run, '1/1/1');
    });

    await drainMembers(run, 'node3');
    await expectPlacement(run, '2/1');
    await expectNoWriteFails(run, 'etcd', { ...onSafeNode, name: 'rebalancing', size: 3 }, async () => {
      await applyCluster(run, 'etcd', { ...automatic, ...zonalVolumes });
      await waitForRebalance(run, '1/1/1');
    });
    await expectSurvivesNodeOff(run, writer);
  },
};

export const rebalanceAfterZoneOutage: Scenario = {
  name: 'rebalance-after-zone-outage',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    await shortenRebalanceDelay(run);
    const impatient = { ...automatic, recovery: { replaceAfter: '10s' } };
    const { writer } = await createClusterWithWriter(run, 'etcd', impatient, onSafeNode);
    const switchOn = await switchOffNode(run, 'node3');
    await waitForWarning(run, 'QuorumDependsOnNode');
    await waitForPodsPerNode(run, '2/1');
    await switchOn();
    await waitForRebalance(run, '1/1/1');
    // With the default `replaceAfter`, the member outlasts the next outage.
    await applyCluster(run, 'etcd', automatic);
    await expectSurvivesNodeOff(run, writer);
  },
};

/** Two members share a zone, but no node. That is worth a warning only once a third zone exists. */
export const zoneWarning: Scenario = {
  name: 'placement-zone-warning',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    await setZones(run, twoZones);
    await createClusterWithWriter(run, 'etcd', { size: 3 }, onSafeNode);
    await expectPlacement(run, '1/1/1');
    const lookForNoWarning = async () => {
      const warning = warningOf(await getCluster(run, 'etcd'), 'QuorumDependsOnZone');
      return warning === undefined ? { is: true } : { seen: warning.message };
    };
    await expectStays('the absence of a zone warning', 10, lookForNoWarning);
    const removeNode = await addNodeObject(run, 'node4', 'zone-c');
    const action = await actionOfHealthyCluster(run, 'QuorumDependsOnZone');
    const inSharedZone = await Promise.all(['node2', 'node3'].map((node) => memberOn(run, node)));
    assertInvariant(
      inSharedZone.some((member) => action.includes(`replace-member etcd ${member}`)),
      `the action replaces none of ${inSharedZone.join()}: ${action}`,
    );
    await removeNode();
    await until('the zone warning to end', lookForNoWarning);
  },
};

/** Waits for this warning, asserts that the cluster is Healthy and Ready with it, and returns its action. */
async function actionOfHealthyCluster(run: ScenarioRun, reason: string): Promise<string> {
  const cluster = await waitForWarning(run, reason);
  const state = `${cluster.status?.phase}, Ready ${conditionOf(cluster, 'Ready')?.status}`;
  assertInvariant(state === 'Healthy, Ready True', `with ${reason}, the cluster is ${state}`);
  return warningOf(cluster, reason)?.action ?? '';
}

/** Runs the `kubectl etcdc replace-member` command of an action as it is printed, with --yes in place of a terminal. */
async function runReplaceCommand(run: ScenarioRun, action: string): Promise<void> {
  const command = /kubectl (etcdc replace-member [-\w =]+)/.exec(action)?.[1];
  assertInvariant(command !== undefined, `the action has no command: ${action}`);
  const folder = await mkdtemp(join(tmpdir(), 'etcdc-'));
  run.atEnd(() => rm(folder, { recursive: true }));
  await fromSources(folder);
  const { kubectlPath } = localClusterOf(run);
  const env = { KUBECONFIG: run.kubeconfig, PATH: [folder, dirname(kubectlPath)].join(delimiter) };
  const { stdout } = await promisify(execFile)(kubectlPath, [...command.split(' '), '--yes'], { cwd: folder, env });
  run.logProgress(`kubectl ${command}: ${stdout.trim()}`);
}
