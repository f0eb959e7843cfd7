// Every node is drained in turn with `kubectl drain`, at full speed and under writes.
import { memberPods } from '../../test/support/e2e/members.ts';
import { podKind } from '../../test/support/e2e/kinds.ts';
import { drain, nodeNames, setCordoned } from '../../test/support/e2e/nodes.ts';
import { clusterName, memberPod } from './manifests.ts';
import { measureCreation, type RecordMeasured } from './steps.ts';
import { waitUntilIdle, clientImpactSince, withWriter, type ComparedTrial } from './trial.ts';

/** One run of the benchmark `drain`: drains each node in turn under writes, and records the times and the longest write gap. */
export async function drainNodes(run: ComparedTrial, note: RecordMeasured): Promise<void> {
  await measureCreation(run);
  await waitUntilIdle(run);
  const busy = await withWriter(run);
  const from = Date.now();
  for (const [index, node] of (await nodeNames(run)).entries()) {
    const startedAt = Date.now();
    await (run.by === 'operator' ? drain(run, node) : drainByHand(run, node));
    note({ title: `node ${index + 1} drained`, ms: Date.now() - startedAt });
    await setCordoned(run, false, node);
  }
  const ms = Date.now() - from;
  await waitUntilIdle(run);
  note({ title: 'all three nodes drained, under writes', ms, ...(await clientImpactSince(busy.writer, from)) });
}

/** Drains a node and recreates its member Pods, as a person must without the operator. Such a Pod waits until its node is uncordoned. */
async function drainByHand(run: ComparedTrial, node: string): Promise<void> {
  const { api, namespace } = run;
  const found = await memberPods(run, clusterName);
  const members = found.map(({ metadata }) => metadata.name);
  await drain(run, node, ['--pod-selector=app.kubernetes.io/name=etcd', '--force']);
  for (const { metadata, spec } of found) {
    if (spec?.nodeName !== node) continue;
    await api.create(podKind, memberPod({ namespace, name: metadata.name }, { state: 'existing', members }));
  }
}
