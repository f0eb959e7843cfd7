// Every node is drained in turn with `kubectl drain`, at full speed and under writes.
import { memberPods } from '../../test/support/e2e/members.ts';
import { podKind } from '../../test/support/e2e/kinds.ts';
import { drain, nodeNames, setCordoned } from '../../test/support/e2e/nodes.ts';
import { clusterName, memberPod } from './manifests.ts';
import { measureCreation, type RecordMeasured } from './steps.ts';
import { atRest, gapSince, withWriter, type ComparedTrial } from './trial.ts';

export async function drainNodes(trial: ComparedTrial, note: RecordMeasured): Promise<void> {
  await measureCreation(trial);
  await atRest(trial);
  const busy = await withWriter(trial);
  const from = Date.now();
  for (const [index, node] of (await nodeNames(trial)).entries()) {
    const startedAt = Date.now();
    await (trial.by === 'operator' ? drain(trial, node) : drainByHand(trial, node));
    note({ title: `node ${index + 1} drained`, ms: Date.now() - startedAt });
    await setCordoned(trial, false, node);
  }
  const ms = Date.now() - from;
  await atRest(trial);
  note({ title: 'all three nodes drained, under writes', ms, gapMs: await gapSince(busy, from) });
}

/** Without the operator, a person has to create the Pod again. The Pod waits until its node is uncordoned. */
async function drainByHand(trial: ComparedTrial, node: string): Promise<void> {
  const { api, namespace } = trial;
  const found = await memberPods(trial, clusterName);
  const members = found.map(({ metadata }) => metadata.name);
  await drain(trial, node, ['--pod-selector=app.kubernetes.io/name=etcd', '--force']);
  for (const { metadata, spec } of found) {
    if (spec?.nodeName !== node) continue;
    await api.create(podKind, memberPod({ namespace, name: metadata.name }, { state: 'existing', members }));
  }
}
