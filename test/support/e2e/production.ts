// The production sample, and a person who types the commands of the guides.
import { etcdSnapshotSchedules } from '../../../src/crd/kinds.ts';
import type { Destination } from '../../../src/crd/schema/destination.ts';
import { blocksOf, commandsOf } from '../documents/commands.ts';
import { openShell, type Shell } from '../documents/shell.ts';
import { readSample } from './cloud.ts';
import { sharedResources } from './etcdcluster.ts';
import { assertInvariant } from './failures.ts';
import { etcdClusters } from './kinds.ts';
import { createS3Credentials } from './s3.ts';
import type { ScenarioRun } from './scenario.ts';

/**
 * Applies the sample under this name, with this store, for three small nodes. `changes` replace fields of its spec.
 * Resolves to the manifest of the cluster.
 */
export async function applyProduction(
  run: ScenarioRun,
  name: string,
  { s3 }: Destination,
  changes: object = {},
): Promise<object> {
  const { api } = run;
  const edits = { 'ame: production': `ame: ${name}`, 'size: 5': 'size: 3', 'minDomains: 5': 'minDomains: 3' };
  const [cluster, schedule] = await readSample(run, 'production.yaml', edits);
  Object.assign(cluster.spec, { resources: sharedResources }, changes);
  cluster.spec.backup.destination.s3 = s3;
  await createS3Credentials(run);
  await api.apply(etcdClusters, cluster);
  await api.apply(etcdSnapshotSchedules, schedule);
  run.atEnd(() => endDeletionProtection(run));
  return cluster;
}

/** Of each cluster in the namespace. */
export async function endDeletionProtection({ api, namespace }: ScenarioRun): Promise<void> {
  for (const { metadata } of await api.list(etcdClusters, { namespace }))
    await api.patch(etcdClusters, { namespace, name: metadata.name }, { spec: { deletionProtection: false } });
}

/** A shell with kubectl and the plugin, in the namespace of the run. */
export async function shellOf(run: ScenarioRun): Promise<Shell> {
  const kubeconfig = await run.kubectl(['config', 'view', '--raw', '--flatten', '--minify']);
  return openShell({ kubectl: run.local?.kubectlPath ?? 'kubectl', kubeconfig, namespace: run.namespace });
}

/** Runs a script, and asserts that its output has each of these words. Resolves to the output. */
export async function type(run: ScenarioRun, shell: Shell, text: string, ...words: readonly string[]): Promise<string> {
  const startedAt = performance.now();
  const output = await shell.run([{ text, output: '' }]);
  run.logProgress(`${text.split('\n')[0] ?? ''} took ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
  const missing = words.filter((each) => !output.includes(each));
  assertInvariant(missing.length === 0, `${text}\ndoes not print "${missing.join('" and "')}", but:\n${output}`);
  return output;
}

/** The commands of a page. `edits` replace its example values with those of the run. */
export function guideOf(page: string, edits: Readonly<Record<string, string>> = {}) {
  const blocks = blocksOf(page).map((block) => commandsOf(block).map(({ text }) => text));
  const untaken = new Set(blocks.flat());
  const take = (texts: readonly string[]): string => {
    assertInvariant(texts.length > 0, `${page} does not have such a command`);
    for (const text of texts) untaken.delete(text);
    return Object.entries(edits).reduce((text, [from, to]) => text.replaceAll(from, to), texts.join('\n'));
  };
  return {
    /** The first command that matches. */
    command: (pattern: RegExp): string =>
      take(
        blocks
          .flat()
          .filter((text) => pattern.test(text))
          .slice(0, 1),
      ),
    /** All commands of the first block with such a command. */
    block: (pattern: RegExp): string => take(blocks.find((texts) => texts.some((text) => pattern.test(text))) ?? []),
    untaken,
  };
}
