// The chapters of the demo: create a cluster, write to it, scale it, break it, and verify the data. Each command is one that the user could have typed.
import { join } from 'node:path';
import { getCluster, waitUntilSettled } from '../../test/support/e2e/etcdcluster.ts';
import { podKind } from '../../test/support/e2e/kinds.ts';
import { isReady, memberPods } from '../../test/support/e2e/members.ts';
import type { ScenarioRun } from '../../test/support/e2e/scenario.ts';
import { until } from '../../test/support/e2e/wait.ts';
import { startWriter, type WriterProgress, type Writer } from '../../test/support/e2e/writer.ts';
import { checkout } from '../build/catalog.mjs';
import type { Screen } from './screen.ts';
import { repeatInBackground } from './story.ts';

/** The name of the demo's EtcdCluster. */
const clusterName = 'etcd';
/** The path of the sample EtcdCluster manifest that the demo applies. */
const sample = 'manifests/samples/cluster.yaml';

/** Runs the demo: creates an etcd cluster, starts a writer, scales up, deletes the leader's Pod, and verifies all writes. */
export async function runDemoSteps(run: ScenarioRun, screen: Screen): Promise<void> {
  await createThreeMemberCluster(run, screen);
  const writer = await startWriting(run, screen);
  try {
    await using _ = repeatInBackground(async () =>
      screen.live(`writer   ${formatWriterProgress(await writer.progress())}`),
    );
    await growToFive(run, writer, screen);
    await killLeader(run, writer, screen);
  } finally {
    screen.live('');
  }
  await verifyWrites(run, writer, screen);
}

/** Demo step: applies the sample EtcdCluster, and waits until its three members serve. */
async function createThreeMemberCluster(run: ScenarioRun, screen: Screen): Promise<void> {
  screen.chapter('A cluster of three members, each with a volume of its own');
  await runKubectl(run, screen, ['apply', '-f', sample], ['apply', '--filename', join(checkout, sample)]);
  const { status } = await waitUntilSettled(run, clusterName);
  screen.done(
    `Three voters of etcd ${status?.version} serve after ${screen.seconds().toFixed(1)} s; one of them may fail.`,
  );
}

/** Demo step: starts the client that writes 200 keys a second and records each answer. */
async function startWriting(run: ScenarioRun, screen: Screen): Promise<Writer> {
  screen.chapter('Four clients write 200 times a second through the Service, and note every answer');
  const writer = await startWriter(run, clusterName, { rate: 200 });
  screen.done(`It writes: ${formatWriterProgress(await writer.progress())}.`);
  return writer;
}

/** Demo step: scales the etcd cluster to five members under writes, and waits until it has settled. */
async function growToFive(run: ScenarioRun, writer: Writer, screen: Screen): Promise<void> {
  screen.chapter('Growing to five, while it writes');
  await runKubectl(run, screen, ['scale', 'etcdclusters.etcdoperator.dev', clusterName, '--replicas=5']);
  await waitUntilSettled(run, clusterName);
  screen.done(`Five voters after ${screen.seconds().toFixed(1)} s; two of them may fail.`);
  await writer.waitForWrites(100);
  screen.done(`So far ${formatWriterProgress(await writer.progress())}.`);
}

/** Demo step: deletes the Pod of the etcd leader under writes, and waits until the cluster has recovered. */
async function killLeader(run: ScenarioRun, writer: Writer, screen: Screen): Promise<void> {
  screen.chapter('The Pod of the leader is deleted, while it writes');
  const leader = (await getCluster(run, clusterName)).status?.leader ?? '';
  const at = { namespace: run.namespace, name: leader };
  const { uid } = (await run.api.get(podKind, at)).metadata;
  await runKubectl(run, screen, ['delete', 'pod', leader], ['delete', 'pod', leader, '--wait=false']);
  await until(`${leader} to be back`, async () => {
    const pod = await run.api.get(podKind, at);
    return pod.metadata.uid !== uid && isReady(pod) ? { is: true } : { seen: `not yet, ${pod.status?.phase}` };
  });
  await waitUntilSettled(run, clusterName);
  screen.done(`Healed after ${screen.seconds().toFixed(1)} s: the same member on the same volume, in a new Pod.`);
  await writer.waitForWrites(100);
  screen.done(`So far ${formatWriterProgress(await writer.progress())}.`);
}

/** Demo step: stops the writer, checks that every acknowledged write is on every member, and prints the result. */
async function verifyWrites(run: ScenarioRun, writer: Writer, screen: Screen): Promise<void> {
  screen.chapter('The writing ends. Is every acknowledged write on every member?');
  const verdict = await writer.verify(5);
  const found = await memberPods(run, clusterName);
  for (const { endpoint, keys = 0, revision = 0 } of verdict.members) {
    const pod = found.find(({ metadata }) => endpoint.includes(`//${metadata.name}.`));
    const what = `${keys.toLocaleString('en')} keys at revision ${revision.toLocaleString('en')}`;
    screen.done(`${pod?.metadata.name ?? endpoint} has all of them: ${what}`);
  }
  const { acknowledged, maybe, longestGap, members } = verdict;
  screen.done(
    `No acknowledged write is lost: ${acknowledged.toLocaleString('en')} were acknowledged and are on each of ${members.length} members.`,
  );
  screen.line(
    `${maybe} ${maybe === 1 ? 'write' : 'writes'} got no answer and may have happened (on all members, or on none).`,
  );
  screen.line(`The longest time without an acknowledged write was ${longestGap.ms} ms.`);
  await run.api.delete(podKind, { namespace: run.namespace, name: `${clusterName}-writer` });
}

/** One line with the numbers of acknowledged and unanswered writes, and the longest gap. */
function formatWriterProgress({ acknowledged, maybe, longestGap }: WriterProgress): string {
  return `${acknowledged.toLocaleString('en')} writes acknowledged, ${maybe} maybe, longest gap ${longestGap.ms} ms`;
}

/** Shows a kubectl command and runs it. `really` is what is run where the user would type less. */
async function runKubectl(run: ScenarioRun, screen: Screen, shown: readonly string[], really = shown): Promise<void> {
  screen.command(`kubectl -n ${run.namespace} ${shown.join(' ')}`);
  await run.kubectl(['--namespace', run.namespace, ...really]);
}
