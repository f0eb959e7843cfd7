// What a failed run leaves for a person to read: everything of its namespace, its logs, and the operator's.
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { readDump } from '../../../src/explain/dump.ts';
import { explain } from '../../../src/explain/explain.ts';
import { etcdClusters, podKind } from './kinds.ts';
import { lastDump, operatorNamespace } from './operator.ts';
import type { ScenarioRun } from './scenario.ts';

/** Where failed end-to-end scenarios leave their objects and logs, each in a subfolder. */
const diagnosticsFolder = fileURLToPath(new URL('../../e2e/diagnostics', import.meta.url));
/** The resource types that `kubectl get` saves for the diagnostics of a failed scenario. */
const dumpedResources =
  'etcdclusters,etcdoperations,etcdsnapshots,etcdsnapshotschedules,etcdusers,pods,persistentvolumeclaims,configmaps,services,endpointslices,poddisruptionbudgets,events.events.k8s.io';

/** Saves objects, logs and dumps, and returns the folder. If one cannot be read, its file has the error instead. */
export async function saveDiagnostics(run: ScenarioRun, scenario: string, error: unknown): Promise<string> {
  const folder = join(diagnosticsFolder, scenario);
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const save = async (file: string, args: readonly string[]) => {
    const content = await run.kubectl(args).catch((problem: unknown) => `could not be had: ${String(problem)}`);
    await writeFile(join(folder, file), content);
  };
  const here = ['--namespace', run.namespace];
  await writeFile(join(folder, 'error.txt'), error instanceof Error ? `${error.stack}\n` : String(error));
  await save('objects.yaml', ['get', dumpedResources, ...here, '--output=yaml']);
  await save('objects.txt', ['get', dumpedResources, ...here, '--output=wide']);
  await save('describe.txt', ['describe', 'etcdclusters,etcdoperations,pods,persistentvolumeclaims', ...here]);
  await save('nodes-and-volumes.txt', ['get', 'nodes,persistentvolumes', '--output=wide']);
  for (const namespace of [run.namespace, operatorNamespace]) await saveLogs(run, namespace, save);
  for (const cluster of await run.api.list(etcdClusters, { namespace: run.namespace }).catch(() => [])) {
    const { name } = cluster.metadata;
    await saveDump(run, name, folder);
  }
  return folder;
}

/**
 * Writes two diagnostics files for a cluster: the operator's last observation of it, and what the operator would do
 * about that.
 */
async function saveDump(run: ScenarioRun, cluster: string, folder: string): Promise<void> {
  const dump = await lastDump(run, cluster).catch((problem: unknown) => `could not be had: ${String(problem)}`);
  await writeFile(join(folder, `dump-${cluster}.json`), dump);
  await writeFile(join(folder, `explain-${cluster}.txt`), explainDump(dump));
}

/** What the operator would do about a dumped observation, as text, or why the dump cannot be read. */
function explainDump(dump: string): string {
  try {
    return explain(readDump(dump));
  } catch (error) {
    return `the dump ${error instanceof Error ? error.message : String(error)}`;
  }
}

/** Runs kubectl with these arguments, and writes its output to a diagnostics file. */
type SaveKubectlOutput = (file: string, args: readonly string[]) => Promise<void>;

/** Saves the last 3,000 log lines of each Pod in a namespace, and those of the previous container after a restart. */
async function saveLogs({ api }: ScenarioRun, namespace: string, save: SaveKubectlOutput): Promise<void> {
  const found = await api.list(podKind, { namespace }).catch(() => []);
  for (const { metadata, status } of found) {
    const logs = ['logs', '--namespace', namespace, metadata.name, '--tail=3000'];
    await save(`${metadata.name}.log`, logs);
    const restarts = (status?.containerStatuses ?? []).reduce((sum, one) => sum + one.restartCount, 0);
    if (restarts > 0) await save(`${metadata.name}.previous.log`, [...logs, '--previous']);
  }
}
