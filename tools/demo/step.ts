// What the steps of the demo share: their type, and commands that are shown as the user could have typed them.
import { delimiter, dirname, join } from 'node:path';
import { shellQuote } from '../../src/values/shell-word.ts';
import { etcdctl } from '../../test/support/e2e/etcdctl.ts';
import { memberPods, namesOf } from '../../test/support/e2e/members.ts';
import type { ScenarioRun } from '../../test/support/e2e/scenario.ts';
import { waitTimeoutSeconds } from '../../test/support/e2e/wait.ts';
import type { Writer } from '../../test/support/e2e/writer.ts';
import { checkout } from '../build/catalog.mjs';
import { exec } from '../cluster/exec.ts';
import type { Highlight, Screen } from './screen.ts';

/** The name of the EtcdCluster in the sample manifest. */
export const clusterName = 'etcd';
/** The demo's EtcdCluster, as an argument of kubectl. */
export const clusterResource = `etcdclusters.etcdoperator.dev/${clusterName}`;
/** The client Service, as an argument of `kubectl exec`. */
export const clientService = `svc/${clusterName}-client`;

/** The namespace in which the demo works, and its output. */
export interface DemoRun extends ScenarioRun {
  readonly screen: Screen;
}

/** One chapter of the demo, during which clients write. */
export interface DemoStep {
  readonly title: string;
  readonly highlights: readonly Highlight[];
  /** What the step needs of the nodes, which only the local cluster gives it. */
  readonly needsOfNodes?: string;
  /** Does the work and checks it. Resolves to a sentence with the result. */
  perform(run: DemoRun, writer: Writer): Promise<string>;
}

/** Shows a kubectl command and runs it. `actual` is what is run where the user would type less. */
export function runKubectl(run: DemoRun, shown: readonly string[], actual = shown): Promise<string> {
  run.screen.command(`kubectl -n ${run.namespace} ${shown.map(shellQuote).join(' ')}`);
  return run.kubectl(['--namespace', run.namespace, ...actual]);
}

/** Applies a manifest of this repository. */
export const applyFile = (run: DemoRun, file: string): Promise<string> =>
  runKubectl(run, ['apply', '-f', file], ['apply', '-f', join(checkout, file)]);

/** Changes fields in the spec of the demo's EtcdCluster. */
export const patchSpec = (run: DemoRun, spec: object): Promise<string> =>
  runKubectl(run, ['patch', clusterResource, '--type=merge', '-p', JSON.stringify({ spec })]);

/** Deletes a Pod, and does not wait for its end. */
export const deletePod = (run: DemoRun, name: string): Promise<string> =>
  runKubectl(run, ['delete', 'pod', name], ['delete', 'pod', name, '--wait=false']);

/** Shows a command of the kubectl plugin, and runs it from source. */
export async function runEtcdc({ screen, namespace, kubeconfig, local }: DemoRun, ...args: string[]): Promise<void> {
  const all = [...args, '-n', namespace];
  screen.command(`kubectl etcdc ${all.join(' ')}`);
  const folders = [...(local === undefined ? [] : [dirname(local.kubectlPath)]), process.env['PATH'] ?? ''];
  // The rest of the environment stays, because a kubeconfig can need it for the login.
  const env = { ...process.env, PATH: folders.join(delimiter), KUBECONFIG: kubeconfig };
  const program = join(checkout, 'src/plugin/main.ts');
  const output = await exec(process.execPath, [program, ...all], { env, seconds: waitTimeoutSeconds });
  screen.detail(output.trimEnd());
}

/** Runs etcdctl in each member. */
export async function askEachMember(run: DemoRun, ...args: readonly string[]): Promise<readonly string[]> {
  const names = namesOf(await memberPods(run, clusterName));
  return Promise.all(names.map((name) => etcdctl(run, name, ...args)));
}
