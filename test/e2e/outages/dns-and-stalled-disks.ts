// Outages whose cause the status has to name: DNS, and stalled disks.
import { stallDisk } from '../../support/degraded/faults.ts';
import { checkSameMembers } from '../../support/e2e/check.ts';
import { getCluster, untilCluster, waitUntilSettled, type ClusterSpecInput } from '../../support/e2e/etcdcluster.ts';
import { memberPods, uidsOf, type MemberPod } from '../../support/e2e/members.ts';
import { localClusterOf } from '../../support/e2e/nodes.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { expectStays, expectThroughout, until } from '../../support/e2e/wait.ts';

const recovery = { replaceAfter: '10s' };
const clusters: Readonly<Record<string, ClusterSpecInput>> = {
  current: { recovery },
  oldest: { recovery, version: '3.4.31' },
};
const forEachCluster = <T>(work: (name: string) => Promise<T>) => Promise.all(Object.keys(clusters).map(work));

async function scaleDNS(run: ScenarioRun, replicas: number): Promise<void> {
  const inSystem = (...args: readonly string[]) => run.kubectl(['-n', 'kube-system', ...args]);
  await inSystem('scale', 'deployment/coredns', `--replicas=${replicas}`);
  await until(`${replicas} Pods of CoreDNS`, async () => {
    const lines = (await inSystem('get', 'pods', '-l', 'k8s-app=kube-dns', '--no-headers')).split('\n').filter(Boolean);
    return lines.length === replicas && lines.every((line) => line.includes('1/1'))
      ? { is: true }
      : { seen: lines.join() };
  });
}

const kill = (run: ScenarioRun, pods: readonly MemberPod[]) =>
  Promise.all(
    pods.map(({ metadata: { name } }) => localClusterOf(run).signalPod({ namespace: run.namespace, name }, 'SIGKILL')),
  );

async function untilPlanSays(run: ScenarioRun, cluster: string, reason: string, words: string): Promise<void> {
  const startedAt = performance.now();
  const text = await untilCluster(run, cluster, `to say ${reason} with "${words}"`, ({ status }) => {
    const { reason: now, message, next, action } = { ...status?.plan };
    const seen = [now, message, next, action].join(' ');
    return now === reason && seen.includes(words) ? { is: seen } : { seen };
  });
  run.logProgress(`${cluster}, after ${((performance.now() - startedAt) / 1000).toFixed(0)} s: ${text}`);
}

/** A follower restarts without DNS. A partitioned member would get a new Pod after 80 s. */
async function keepsRestartedFollower(run: ScenarioRun, cluster: string): Promise<void> {
  const pods = await memberPods(run, cluster);
  const { leader } = { ...(await getCluster(run, cluster)).status };
  await kill(run, pods.filter(({ metadata }) => metadata.name !== leader).slice(0, 1));
  const stays = expectStays(`the Pods of ${cluster}`, 120, async () => {
    const seen = uidsOf(await memberPods(run, cluster)).join();
    return seen === uidsOf(pods).join() ? { is: true } : { seen };
  });
  await Promise.all([stays, untilPlanSays(run, cluster, 'MemberDown', 'DNS does not resolve')]);
}

export const dnsOutage: Scenario = {
  name: 'dns-outage',
  level: 'full',
  group: 'nodes',
  builds: ['etcd-3.4'],
  causes: { stalls: ['QuorumLost', 'Unreachable'] },
  run: async (run) => {
    const created = await forEachCluster(async (name) => ({
      name,
      ...(await createClusterWithWriter(run, name, { size: 3, ...clusters[name] })),
    }));
    run.atEnd(() => scaleDNS(run, 1));
    await scaleDNS(run, 0);
    await forEachCluster(async (name) => {
      await keepsRestartedFollower(run, name);
      await kill(run, await memberPods(run, name));
      await untilPlanSays(run, name, 'QuorumLost', 'DNS does not resolve');
    });
    await scaleDNS(run, 1);
    for (const { name, names, writer } of created) {
      await waitUntilSettled(run, name);
      await checkSameMembers(run, name, names);
      await writer.waitForWrites(20);
      await writer.verify(3);
    }
  },
};

export const stalledDisks: Scenario = {
  name: 'stalled-disks',
  level: 'full',
  group: 'namespace',
  onlyLocal: true,
  causes: { stalls: ['QuorumLost', 'Unreachable'] },
  run: async (run) => {
    const { names, writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
    await writer.waitForWrites(50);
    const faults = await Promise.all((await memberPods(run, 'etcd')).map((pod) => stallDisk(run, pod)));
    await expectThroughout(
      'no report of a start',
      untilPlanSays(run, 'etcd', 'QuorumLost', 'stalled disks'),
      async () => {
        const { reason, message = '' } = { ...(await getCluster(run, 'etcd')).status?.plan };
        return reason === 'WaitingForQuorum' ? { seen: message } : { is: true };
      },
    );
    await Promise.all(faults.map((fault) => fault.end()));
    await waitUntilSettled(run, 'etcd');
    await checkSameMembers(run, 'etcd', names);
    await writer.waitForWrites(20);
    await writer.verify(3);
  },
};
