// An Application of Argo CD in a scenario: the folder shop of the example, synced by Argo CD's engine.
import { execFile } from 'node:child_process';
import { globSync, readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { parseAllDocuments } from 'yaml';
import type { KubeObject } from '../../../src/kube/objects.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { DeadlineMissed } from '../e2e/failures.ts';
import type { ScenarioRun } from '../e2e/scenario.ts';
import { healthScripts } from './health.ts';

/** The objects in Git, by `Kind/name`. */
export type Commit = Readonly<Record<string, KubeObject>>;

export const exampleCommit: Commit = Object.fromEntries(
  globSync('manifests/argo-cd/example/shop/*.yaml')
    .flatMap((file) => parseAllDocuments(readFileSync(file, 'utf8')).map((document): KubeObject => document.toJS()))
    .map((object) => [`${object.kind ?? ''}/${object.metadata?.name ?? ''}`, object]),
);

/** The commit with a change merged into one object, or with a new object. */
export const withChange = (commit: Commit, key: string, change: object): Commit => ({
  ...commit,
  [key]: merged(commit[key], change),
});

function merged(before: unknown, change: object): object {
  const fields = Object.entries(change).map(([name, value]) => [
    name,
    typeof value === 'object' && !Array.isArray(value) ? merged(Object(before)[name], value) : value,
  ]);
  return { ...Object(before), ...Object.fromEntries(fields) };
}

/** Shorter than the progress deadline, so that this deadline hides no state that should end a sync at once. */
const syncTimeoutMs = 300_000;

/** Syncs the commit, with pruning. Resolves to the result: `Succeeded: MESSAGE` or `Failed: MESSAGE`. */
export async function sync(run: ScenarioRun, commit: Commit): Promise<string> {
  const { kubeconfig, namespace } = run;
  const programs = await ensureBinaries(['argo-cd'], (line) => run.logProgress(line));
  const running = promisify(execFile)(programs('argo-cd', 'argo-sync'), { timeout: syncTimeoutMs });
  const request = { kubeconfig, namespace, application: namespace, scripts: healthScripts };
  running.child.stdin?.end(JSON.stringify({ ...request, objects: Object.values(commit) }));
  const { stdout } = await running.catch((error: unknown) => {
    const { killed, stdout: states } = Object(error);
    throw killed === true ? new DeadlineMissed(`the sync does not end:\n${String(states)}`) : error;
  });
  const result = stdout.trim().split('\n').at(-1) ?? '';
  run.logProgress(result);
  return result;
}

/** Deletes what Argo CD's controller deletes with an Application. The engine has no code for that. */
export async function deleteApplication(run: ScenarioRun, commit: Commit): Promise<void> {
  const names = Object.entries(commit)
    .filter(([, { metadata }]) => !metadata?.annotations?.['argocd.argoproj.io/sync-options']?.includes('Delete=false'))
    .map(([name]) => name);
  await run.kubectl(['-n', run.namespace, 'delete', '--cascade=foreground', ...names]);
}
