// Installs, kills, freezes and queries the operator. Its Deployment brings killed replicas back.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Lease } from '../../../src/kube/objects.ts';
import { ownerOf } from '../../../src/kube/sharding/share-table.ts';
import { imageReference } from '../../../tools/build/images.ts';
import { installOperator, type Installation } from '../../../tools/install.ts';
import { promise } from './failures.ts';
import type { Trial } from './scenario.ts';
import { leases, pods } from './kinds.ts';
import { until } from './wait.ts';

export const operatorNamespace = 'etcd-operator-system';
const debugPort = 8082;
const askWithinMs = 60_000;
const operator = { namespace: operatorNamespace, name: 'etcd-operator' };
const operatorPods = { namespace: operatorNamespace, labels: 'app.kubernetes.io/name=etcd-operator' };

/** Installs another operator on the local cluster. Without one: that of this checkout, which the other scenarios test. */
export async function install(
  trial: Trial,
  another?: Partial<Pick<Installation, 'image' | 'manifests' | 'agentImage'>>,
): Promise<void> {
  const { local } = trial;
  promise(local !== undefined, 'the nodes are not ours');
  await installOperator({
    image: await imageReference('operator'),
    ...another,
    kubectl: (args, options) => local.kubectl(args, options),
    report: (line) => trial.tell(line),
  });
}

/**
 * Kills every replica at once: by SIGKILL where the nodes are ours, so that nothing is handed over, else by deleting its Pod without grace.
 * New Pods are made by the Deployment. Answers who worked on the trial.
 */
export async function killOperator(trial: Trial): Promise<string> {
  const holder = await worker(trial);
  const names = await replicas(trial);
  await Promise.all(names.map((name) => kill(trial, name)));
  trial.tell(`killed the operator (${names.length} replicas)`);
  return holder;
}

/** The names of its Pods. */
export async function replicas({ api }: Trial): Promise<readonly string[]> {
  return (await api.list(pods, operatorPods)).map(({ metadata }) => metadata.name);
}

async function kill({ api, local }: Trial, name: string): Promise<void> {
  const pod = { namespace: operatorNamespace, name };
  // One whose container does not run yet is dead enough.
  await local?.signalPod(pod, 'SIGKILL').catch(() => undefined);
  // A container that was killed often is started late; a new Pod starts at once.
  await api.delete(pods, pod, { gracePeriodSeconds: 0 });
}

/** Waits until another process than this one leads the work on the trial: at once after a handover, else within 15 s. */
export async function otherLeads(trial: Trial, before: string): Promise<void> {
  await until(`another operator than ${before} to work here`, async () => {
    const now = await worker(trial);
    return now === before || now === '' ? { seen: `"${now}" works` } : { is: true };
  });
}

export const operatorLease = ({ api }: Pick<Trial, 'api'>): Promise<Lease> => api.get(leases, operator);

/** An identity is the name of a Pod, and eight characters of the process. */
export const podOf = (identity: string): string => identity.replace(/-[0-9a-f]{8}$/, '');

/** The identity of the process that works in the namespace of the trial. */
export const worker = async (trial: Trial): Promise<string> => ownerOf(await operatorLease(trial), trial.namespace);

export const workingPod = async (trial: Trial): Promise<string> => podOf(await worker(trial));

/** The Pod of the replica that holds the Lease. */
export const leadingPod = async (trial: Trial): Promise<string> =>
  podOf((await operatorLease(trial)).spec?.holderIdentity ?? '');

export async function workingNode(trial: Trial): Promise<string> {
  const { spec } = await trial.api.get(pods, { namespace: operatorNamespace, name: await workingPod(trial) });
  return spec?.nodeName ?? '';
}

/**
 * Returns `freeze` and `thaw` for the replica that owns the namespace, to mimic swapping or a paused VM. The process is found in advance, so that it
 * stops without delay.
 */
export async function aimAtWorker(trial: Trial): Promise<{ name: string; freeze(): void; thaw(): void }> {
  const { local } = trial;
  promise(local !== undefined, 'the nodes are not ours');
  const name = await worker(trial);
  const send = await local.aimAtPod({ namespace: operatorNamespace, name: podOf(name) });
  return {
    name,
    freeze: () => {
      send('SIGSTOP');
      trial.atEnd(() => Promise.resolve(send('SIGCONT')));
      trial.tell(`froze ${name}`);
    },
    thaw: () => {
      send('SIGCONT');
      trial.tell(`${name} goes on`);
    },
  };
}

/** A dump of what the operator last saw of a cluster, for `npm run explain`. Throws where the replica that works there has none. */
export async function lastDump(trial: Trial, cluster: string): Promise<string> {
  return askReplica(trial, await workingPod(trial), `/observed?cluster=${trial.namespace}/${cluster}`);
}

/** Its debug pages are served to its own Pod only, hence the way through the kubelet. Throws the text of a page that is not OK. */
export async function askReplica(
  { kubeconfig, local }: Trial,
  pod: string,
  path: string,
  podPort = debugPort,
): Promise<string> {
  const place = ['--kubeconfig', kubeconfig, '--namespace', operatorNamespace];
  const forward = ['port-forward', `pod/${pod}`, `:${podPort}`, ...place];
  const child = spawn(local?.kubectlPath ?? 'kubectl', forward, { stdio: ['ignore', 'pipe', 'ignore'] });
  try {
    const [line] = await once(child.stdout.setEncoding('utf8'), 'data', { signal: AbortSignal.timeout(askWithinMs) });
    const port = /127\.0\.0\.1:(\d+)/.exec(String(line))?.[1];
    const answer = await fetch(`http://127.0.0.1:${port}${path}`, { signal: AbortSignal.timeout(askWithinMs) });
    const text = await answer.text();
    if (!answer.ok) throw new Error(text.trim());
    return text;
  } finally {
    child.kill('SIGTERM');
  }
}
