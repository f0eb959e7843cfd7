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
/** The port of the operator's debug pages. */
const debugPort = 8082;
const requestTimeoutMs = 60_000;
/** The namespace and name of the operator's Lease. */
const operatorLeaseRef = { namespace: operatorNamespace, name: 'etcd-operator' };
/** The namespace and label selector of the operator's Pods. */
export const operatorPods = { namespace: operatorNamespace, labels: 'app.kubernetes.io/name=etcd-operator' };

/**
 * Installs another operator on the local cluster. Without one: that of this checkout, which the other scenarios test.
 */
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
 * Kills every operator replica at once: by SIGKILL on a local cluster, so that nothing is handed over, else by deleting
 * its Pod without grace. The Deployment creates new Pods. Resolves to the identity of the replica that owned the
 * scenario's namespace.
 */
export async function killOperator(run: ScenarioRun): Promise<string> {
  const holder = await namespaceOwner(run);
  const names = await operatorPodNames(run);
  await Promise.all(names.map((name) => killReplica(run, name)));
  run.logProgress(`killed the operator (${names.length} replicas)`);
  return holder;
}

/** Lists the names of the operator's Pods. */
export async function operatorPodNames({ api }: ScenarioRun): Promise<readonly string[]> {
  return (await api.list(podKind, operatorPods)).map(({ metadata }) => metadata.name);
}

/** Kills one operator replica: SIGKILL on a local cluster, and then deletion of its Pod without a grace period. */
async function killReplica({ api, local }: ScenarioRun, name: string): Promise<void> {
  const pod = { namespace: operatorNamespace, name };
  // One whose container does not run yet is dead enough.
  await local?.signalPod(pod, 'SIGKILL').catch(() => undefined);
  // A container that was killed often is started late; a new Pod starts at once.
  await api.delete(podKind, pod, { gracePeriodSeconds: 0 });
}

/**
 * Waits until another operator process than this one owns the scenario's namespace: at once after a handover, else
 * within 15 s.
 */
export async function waitForOtherOwner(run: ScenarioRun, before: string): Promise<void> {
  await until(`another operator than ${before} to work here`, async () => {
    const now = await namespaceOwner(run);
    return now === before || now === '' ? { seen: `"${now}" works` } : { is: true };
  });
}

/** Reads the operator's leader election Lease. */
export const operatorLease = ({ api }: Pick<ScenarioRun, 'api'>): Promise<Lease> =>
  api.get(leaseKind, operatorLeaseRef);

/** The Pod name in an operator replica's identity, which is that name plus eight hex digits for the process. */
export const podOf = (identity: string): string => identity.replace(/-[0-9a-f]{8}$/, '');

/** The identity of the operator process that reconciles the scenario's namespace. */
export const namespaceOwner = async (run: ScenarioRun): Promise<string> =>
  replicaOwning(await operatorLease(run), run.namespace);

/** The name of the operator Pod that reconciles the scenario's namespace. */
export const ownerPod = async (run: ScenarioRun): Promise<string> => podOf(await namespaceOwner(run));

/** The Pod of the replica that holds the Lease. */
export const leadingPod = async (run: ScenarioRun): Promise<string> =>
  podOf((await operatorLease(run)).spec?.holderIdentity ?? '');

/** The node of the operator Pod that reconciles the scenario's namespace. */
export async function ownerNode(run: ScenarioRun): Promise<string> {
  const { spec } = await run.api.get(podKind, { namespace: operatorNamespace, name: await ownerPod(run) });
  return spec?.nodeName ?? '';
}

/**
 * Returns `freeze` and `thaw` for the replica that owns the namespace, to mimic swapping or a paused VM. The process is
 * found in advance, so that it stops without delay.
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

/**
 * A dump of what the operator last saw of a cluster, for `npm run explain`. Throws where the replica that works there
 * has none.
 */
export async function lastDump(run: ScenarioRun, cluster: string): Promise<string> {
  return fetchDebugPage(run, await ownerPod(run), `/observed?cluster=${run.namespace}/${cluster}`);
}

/**
 * Fetches a debug page of an operator Pod by `kubectl port-forward`, because it is served only inside the Pod. Throws
 * the text of a page that is not OK.
 */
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
