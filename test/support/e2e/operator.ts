// Installs, kills, freezes and queries the operator. Its Deployment brings killed replicas back.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Lease } from '../../../src/kube/objects.ts';
import { replicaOwning } from '../../../src/kube/sharding/shard-table.ts';
import { imageReference } from '../../../tools/build/images.ts';
import { installOperator, type Installation } from '../../../tools/install.ts';
import { assertInvariant } from './failures.ts';
import type { ScenarioRun } from './scenario.ts';
import { leaseKind, podKind } from './kinds.ts';
import { until } from './wait.ts';

export const operatorNamespace = 'etcd-operator-system';
const debugPort = 8082;
const requestTimeoutMs = 60_000;
const operator = { namespace: operatorNamespace, name: 'etcd-operator' };
const operatorPods = { namespace: operatorNamespace, labels: 'app.kubernetes.io/name=etcd-operator' };

/** Installs another operator on the local cluster. Without one: that of this checkout, which the other scenarios test. */
export async function installOperatorVersion(
  run: ScenarioRun,
  another?: Partial<Pick<Installation, 'image' | 'manifests' | 'agentImage'>>,
): Promise<void> {
  const { local } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  await installOperator({
    image: await imageReference('operator'),
    ...another,
    kubectl: (args, options) => local.kubectl(args, options),
    report: (line) => run.logProgress(line),
  });
}

/**
 * Kills every replica at once: by SIGKILL where the nodes are ours, so that nothing is handed over, else by deleting its Pod without grace.
 * New Pods are made by the Deployment. Answers who worked on the run.
 */
export async function killOperator(run: ScenarioRun): Promise<string> {
  const holder = await namespaceOwner(run);
  const names = await operatorPodNames(run);
  await Promise.all(names.map((name) => killReplica(run, name)));
  run.logProgress(`killed the operator (${names.length} replicas)`);
  return holder;
}

/** The names of its Pods. */
export async function operatorPodNames({ api }: ScenarioRun): Promise<readonly string[]> {
  return (await api.list(podKind, operatorPods)).map(({ metadata }) => metadata.name);
}

async function killReplica({ api, local }: ScenarioRun, name: string): Promise<void> {
  const pod = { namespace: operatorNamespace, name };
  // One whose container does not run yet is dead enough.
  await local?.signalPod(pod, 'SIGKILL').catch(() => undefined);
  // A container that was killed often is started late; a new Pod starts at once.
  await api.delete(podKind, pod, { gracePeriodSeconds: 0 });
}

/** Waits until another process than this one leads the work on the run: at once after a handover, else within 15 s. */
export async function waitForOtherOwner(run: ScenarioRun, before: string): Promise<void> {
  await until(`another operator than ${before} to work here`, async () => {
    const now = await namespaceOwner(run);
    return now === before || now === '' ? { seen: `"${now}" works` } : { is: true };
  });
}

export const operatorLease = ({ api }: Pick<ScenarioRun, 'api'>): Promise<Lease> => api.get(leaseKind, operator);

/** An identity is the name of a Pod, and eight characters of the process. */
export const podOf = (identity: string): string => identity.replace(/-[0-9a-f]{8}$/, '');

/** The identity of the process that works in the namespace of the run. */
export const namespaceOwner = async (run: ScenarioRun): Promise<string> =>
  replicaOwning(await operatorLease(run), run.namespace);

export const ownerPod = async (run: ScenarioRun): Promise<string> => podOf(await namespaceOwner(run));

/** The Pod of the replica that holds the Lease. */
export const leadingPod = async (run: ScenarioRun): Promise<string> =>
  podOf((await operatorLease(run)).spec?.holderIdentity ?? '');

export async function ownerNode(run: ScenarioRun): Promise<string> {
  const { spec } = await run.api.get(podKind, { namespace: operatorNamespace, name: await ownerPod(run) });
  return spec?.nodeName ?? '';
}

/**
 * Returns `freeze` and `thaw` for the replica that owns the namespace, to mimic swapping or a paused VM. The process is found in advance, so that it
 * stops without delay.
 */
export async function prepareOwnerFreeze(run: ScenarioRun): Promise<{ name: string; freeze(): void; thaw(): void }> {
  const { local } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const name = await namespaceOwner(run);
  const send = await local.preparePodSignal({ namespace: operatorNamespace, name: podOf(name) });
  return {
    name,
    freeze: () => {
      send('SIGSTOP');
      run.atEnd(() => Promise.resolve(send('SIGCONT')));
      run.logProgress(`froze ${name}`);
    },
    thaw: () => {
      send('SIGCONT');
      run.logProgress(`${name} goes on`);
    },
  };
}

/** A dump of what the operator last saw of a cluster, for `npm run explain`. Throws where the replica that works there has none. */
export async function lastDump(run: ScenarioRun, cluster: string): Promise<string> {
  return fetchDebugPage(run, await ownerPod(run), `/observed?cluster=${run.namespace}/${cluster}`);
}

/** Its debug pages are served to its own Pod only, hence the way through the kubelet. Throws the text of a page that is not OK. */
export async function fetchDebugPage(
  { kubeconfig, local }: ScenarioRun,
  pod: string,
  path: string,
  podPort = debugPort,
): Promise<string> {
  const place = ['--kubeconfig', kubeconfig, '--namespace', operatorNamespace];
  const forward = ['port-forward', `pod/${pod}`, `:${podPort}`, ...place];
  const child = spawn(local?.kubectlPath ?? 'kubectl', forward, { stdio: ['ignore', 'pipe', 'ignore'] });
  try {
    const [line] = await once(child.stdout.setEncoding('utf8'), 'data', {
      signal: AbortSignal.timeout(requestTimeoutMs),
    });
    const port = /127\.0\.0\.1:(\d+)/.exec(String(line))?.[1];
    const answer = await fetch(`http://127.0.0.1:${port}${path}`, { signal: AbortSignal.timeout(requestTimeoutMs) });
    const text = await answer.text();
    if (!answer.ok) throw new Error(text.trim());
    return text;
  } finally {
    child.kill('SIGTERM');
  }
}
