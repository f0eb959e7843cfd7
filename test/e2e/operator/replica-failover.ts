// Three replicas, and clusters in six namespaces that are edited all the time. One replica is killed, one is cut off,
// and one is drained. The logs of the replicas show that they worked on each cluster one after the other, and each
// cluster is looked at after each fault.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Lease } from '../../../src/kube/objects.ts';
import { replicaOwning, parseShardTable } from '../../../src/kube/sharding/shard-table.ts';
import { applyCluster, getCluster, waitUntilSettled, untilCluster } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { etcdClusters, leaseKind, podKind } from '../../support/e2e/kinds.ts';
import { createNamespace, removeNamespace } from '../../support/e2e/namespace.ts';
import { partitionNode, drain, infrastructureNode } from '../../support/e2e/nodes.ts';
import {
  operatorLease,
  operatorNamespace,
  podOf,
  operatorPodNames,
  namespaceOwner,
  ownerNode,
} from '../../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { waitTimeoutSeconds, until } from '../../support/e2e/wait.ts';
import { findInterleavedWrites } from '../../support/write-order.ts';

const ofOperator = ['--namespace', operatorNamespace];

export const operatorReplicas: Scenario = {
  name: 'operator-replicas',
  level: 'full',
  group: 'nodes',
  run: async (run) => {
    const teams = await createTeams(run, await threeReplicas(run));
    const over = new AbortController();
    run.atEnd(() => Promise.resolve(over.abort()));
    const tables = followLease(run, over.signal);
    const edited = Promise.all(teams.map((team) => editAlways(team, over.signal)));
    for (const each of [tables, edited]) each.catch(() => undefined);
    const logs: Logs = new Map();
    for (const fault of [kill, cutOff, drainOne]) await fault(teams, logs);
    over.abort();
    await edited;
    for (const team of teams) await waitUntilSettled(team, 'etcd');
    for (const pod of await operatorPodNames(run)) await saveLog(run, pod, logs);
    checkTurns(teams, logs, await tables);
  },
};

async function threeReplicas(run: ScenarioRun): Promise<Lease> {
  const scale = (n: number) => run.kubectl(['scale', 'deployment/etcd-operator', `--replicas=${n}`, ...ofOperator]);
  run.atEnd(async () => {
    await scale(2);
  });
  await scale(3);
  return shared(run);
}

const shared = (run: ScenarioRun): Promise<Lease> =>
  until('three replicas to have a third of the namespaces each', async () => {
    const lease = await operatorLease(run);
    const counts = [...Map.groupBy(parseShardTable(lease)?.owners ?? [], String).values()].map(({ length }) => length);
    return counts.length === 3 && Math.min(...counts) > 60 ? { is: lease } : { seen: counts.join(', ') };
  });

/** Two namespaces for each replica. Their members are on a node that nothing happens to. */
async function createTeams(run: ScenarioRun, lease: Lease): Promise<readonly ScenarioRun[]> {
  const names = Array.from({ length: 100 }, (_, n) => `${run.namespace}-${n}`);
  const chosen = [...Map.groupBy(names, (name) => replicaOwning(lease, name)).values()].flatMap((its) =>
    its.slice(0, 2),
  );
  run.atEnd(async () => {
    await Promise.all(chosen.map((name) => removeNamespace(run.api, name)));
  });
  return Promise.all(
    chosen.map(async (namespace) => {
      const team = { ...run, namespace };
      await createNamespace(run.api, namespace);
      await applyCluster(team, 'etcd', {
        size: 1,
        pod: { nodeSelector: { 'kubernetes.io/hostname': infrastructureNode } },
      });
      await waitUntilSettled(team, 'etcd');
      return team;
    }),
  );
}

async function followLease({ api }: ScenarioRun, signal: AbortSignal): Promise<readonly Lease[]> {
  const tables: Lease[] = [];
  while (!signal.aborted)
    for await (const { object } of api.watch(leaseKind, { namespace: operatorNamespace }, signal)) tables.push(object);
  return tables;
}

/** Each pause, and its end, is a decision in the log of whoever works on the cluster. */
async function editAlways(team: ScenarioRun, signal: AbortSignal): Promise<void> {
  const at = { namespace: team.namespace, name: 'etcd' };
  while (!signal.aborted) {
    for (const paused of [true, false]) {
      const edit = async () => ({ is: await team.api.patch(etcdClusters, at, { spec: { paused } }) });
      await lookedAt(team, (await until(`an edit in ${team.namespace}`, edit)).metadata.generation ?? 0);
      await sleep(1_000);
    }
  }
}

const lookedAt = (team: ScenarioRun, generation: number): Promise<boolean> =>
  untilCluster(team, 'etcd', `in ${team.namespace} to be looked at`, ({ status }) =>
    (status?.observedGeneration ?? 0) >= generation ? { is: true } : { seen: 'an old status' },
  );

/** By the identity of the process. */
type Logs = Map<string, string>;

function keep(log: string, logs: Logs): void {
  const [, identity] = /"identity":"([^"]+)"/.exec(log) ?? [];
  assertInvariant(identity !== undefined, `a log does not begin with the start of its replica: ${log.slice(0, 200)}`);
  logs.set(identity, log);
}

async function saveLog(run: ScenarioRun, pod: string, logs: Logs): Promise<void> {
  keep(await until(`the log of ${pod}`, async () => ({ is: await run.kubectl(['logs', pod, ...ofOperator]) })), logs);
}

/** Resolves when the process has ended. */
async function followLog({ local }: ScenarioRun, pod: string, logs: Logs): Promise<void> {
  const follow = ['logs', '--follow', pod, ...ofOperator];
  keep((await local?.kubectl(follow, { seconds: waitTimeoutSeconds })) ?? '', logs);
}

/** Each cluster gets a status for an edit that came after the fault. */
async function noneIsForgotten(teams: readonly ScenarioRun[], fault: string): Promise<void> {
  const startedAt = performance.now();
  await Promise.all(
    teams.map(async (team) => {
      const { generation = 0 } = (await getCluster(team, 'etcd')).metadata;
      await lookedAt(team, generation + 1);
    }),
  );
  teams[0]?.logProgress(
    `${((performance.now() - startedAt) / 1000).toFixed(1)} s after ${fault}, each cluster has a new status`,
  );
}

/** A member of its share is lost at the same moment, and has to be back in the end. */
async function kill(teams: readonly ScenarioRun[], logs: Logs): Promise<void> {
  const team = await teamWhere(teams, () => true);
  const { api, local, namespace } = team;
  const victim = { namespace: operatorNamespace, name: podOf(await namespaceOwner(team)) };
  const followed = followLog(team, victim.name, logs);
  followed.catch(() => undefined);
  await noneIsForgotten(teams, 'the first edit');
  await local?.signalPod(victim, 'SIGKILL');
  for (const { metadata } of await api.list(podKind, { namespace }))
    await api.delete(podKind, { namespace, name: metadata.name });
  await noneIsForgotten(teams, 'the kill');
  await followed;
  await shared(team);
}

async function cutOff(teams: readonly ScenarioRun[]): Promise<void> {
  const team = await teamWhere(teams, (node) => node !== infrastructureNode);
  const putBack = await partitionNode(team, await ownerNode(team));
  await noneIsForgotten(teams, 'the cut');
  await putBack();
  await shared(team);
  await noneIsForgotten(teams, 'the return of its shares');
}

/** Not the node of the members: an only member leaves a cordoned node, and these can run on no other. */
async function drainOne(teams: readonly ScenarioRun[], logs: Logs): Promise<void> {
  const team = await teamWhere(teams, (node) => node !== infrastructureNode);
  const node = await ownerNode(team);
  const there = (await team.api.list(podKind, { namespace: operatorNamespace })).filter(
    ({ spec }) => spec?.nodeName === node,
  );
  const followed = Promise.all(there.map(({ metadata }) => followLog(team, metadata.name, logs)));
  followed.catch(() => undefined);
  await noneIsForgotten(teams, 'another edit');
  await drain(team, node, ['--pod-selector=app.kubernetes.io/name=etcd-operator']);
  await noneIsForgotten(teams, 'the drain');
  await followed;
}

/** By the node of its replica. */
async function teamWhere(teams: readonly ScenarioRun[], fits: (node: string) => boolean): Promise<ScenarioRun> {
  const nodes = await Promise.all(teams.map((team) => ownerNode(team)));
  const team = teams[nodes.findIndex(fits)];
  assertInvariant(team !== undefined, `the replicas with clusters are on ${nodes.join(', ')}`);
  return team;
}

/** The nodes are processes of one machine, so all logs have the same clock. */
function checkTurns(teams: readonly ScenarioRun[], logs: Logs, tables: readonly Lease[]): void {
  const decisions = [...logs]
    .flatMap(([by, log]) => log.split('\n').flatMap((line) => (line.includes('"msg":"decided"') ? [{ by, line }] : [])))
    .map(({ by, line }): { by: string; time: string; cluster?: string } => ({ by, ...JSON.parse(line) }))
    .toSorted((a, b) => a.time.localeCompare(b.time));
  for (const team of teams) {
    const writers = decisions.filter(({ cluster }) => cluster === `${team.namespace}/etcd`).map(({ by }) => by);
    const owners = tables.map((lease) => replicaOwning(lease, team.namespace));
    const fault = findInterleavedWrites(writers, owners);
    assertInvariant(
      fault === undefined && writers.length > 5,
      `${team.namespace}: ${fault ?? 'the logs have few decisions'}`,
    );
    team.logProgress(`${team.namespace}: ${writers.length} decisions, by ${new Set(writers).size} replicas in turn`);
  }
}
