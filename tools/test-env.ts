// The test environment of tests, demo and benchmark, with the operator installed: a local cluster, or the one of the
// current KUBECONFIG.
import { homedir } from 'node:os';
import { join } from 'node:path';
import { openApi } from '../test/support/e2e/api.ts';
import { removeNamespace } from '../test/support/e2e/namespace.ts';
import { operatorNamespace } from '../test/support/e2e/operator.ts';
import type { TestEnv } from '../test/support/e2e/scenario.ts';
import { ensureImage, type ImageName } from './build/images.ts';
import { startCluster, type Cluster } from './cluster/cluster.ts';
import { exec } from './cluster/exec.ts';
import { isAlive, readRunRecord } from './cluster/runs.ts';
import type { StartOptions } from './cluster/start.ts';
import type { ExistingClusterImages } from './existing-images.ts';
import { checkExistingCluster, removeDefinitions } from './existing.ts';
import { installOperator, uninstallOperator } from './install.ts';

/** A test environment (Kubernetes with the operator installed) that its holder tears down by disposing of it. */
export interface OwnedEnv extends TestEnv, AsyncDisposable {
  readonly kubeconfig: string;
}

/** A callback that prints one line of progress. */
type Report = (line: string) => void;

/** The options for a test environment on a local cluster, including whether it outlives this process. */
export interface LocalOptions extends Omit<StartOptions, 'endWithCaller'> {
  /** It goes on after this process, and one of that name that runs already is used. */
  readonly keep?: boolean;
}

/**
 * Starts a local cluster and installs the operator of this checkout. Disposing of the result ends the cluster, unless
 * it is to be kept.
 */
export async function startLocalEnv({ keep = false, ...options }: LocalOptions): Promise<OwnedEnv> {
  const { name, report } = options;
  const wasRunning = isAlive((await readRunRecord(name))?.owner);
  const cluster = await startCluster({ ...options, endWithCaller: !keep });
  try {
    const image = await loadImage(cluster, 'operator', report);
    const writerImage = await loadImage(cluster, 'writer', report);
    // A running cluster has only the versions of etcd that it was started with.
    if (wasRunning) for (const build of options.etcd ?? []) await loadImage(cluster, build, report);
    await installOperator({ kubectl: (args, options) => cluster.kubectl(args, options), image, report });
    if (wasRunning) await restartOperator(cluster);
    return { ...(await localEnvOf(cluster, writerImage, keep)), profile: options.profile };
  } catch (error) {
    report(await operatorDiagnostics(cluster));
    if (!keep) await cluster.stop();
    throw error;
  }
}

/** The path of the user's kubeconfig: $KUBECONFIG, or ~/.kube/config. */
export function currentKubeconfig(): string {
  return process.env['KUBECONFIG'] ?? join(homedir(), '.kube/config');
}

/**
 * Installs the operator into the cluster of the current KUBECONFIG. Disposing of the result removes all that was
 * installed, unless it is to be kept.
 */
export async function openExistingEnv(images: ExistingClusterImages, report: Report, keep = false): Promise<OwnedEnv> {
  const kubeconfig = currentKubeconfig();
  const { operator: image, etcd: etcdRepository, writer: writerImage } = images;
  const kubectl: Cluster['kubectl'] = (args, options) =>
    exec('kubectl', ['--kubeconfig', kubeconfig, ...args], options);
  const api = await openApi('kubectl', kubeconfig);
  try {
    const belongings = await checkExistingCluster(api);
    const leave = async () => {
      await uninstallOperator(kubectl);
      if (belongings.namespace) await removeNamespace(api, operatorNamespace);
      if (belongings.definition) await removeDefinitions(api);
    };
    await installOperator({ kubectl, image, etcdRepository, report }).catch(async (error: unknown) => {
      await leave().catch((also: unknown) => report(`could not be taken away again: ${String(also)}`));
      throw error;
    });
    return {
      api,
      kubeconfig,
      writerImage,
      kubectl,
      async [Symbol.asyncDispose]() {
        await (keep ? undefined : leave());
        await api[Symbol.asyncDispose]();
      },
    };
  } catch (error) {
    await api[Symbol.asyncDispose]();
    throw error;
  }
}

/** Builds an image from this checkout, loads it on every node, and resolves to its reference. */
async function loadImage(cluster: Cluster, name: ImageName, report: Report): Promise<string> {
  const { archive, reference } = await ensureImage(name, report);
  report(`loading ${reference} on every node`);
  await cluster.loadImage(archive);
  return reference;
}

/** Restarts an operator that ran before: it has an image of the same name, but of older sources. */
async function restartOperator(cluster: Cluster): Promise<void> {
  const deployment = ['deployment/etcd-operator', '--namespace', operatorNamespace];
  await cluster.kubectl(['rollout', 'restart', ...deployment]);
  await cluster.kubectl(['rollout', 'status', ...deployment, '--timeout=90s'], { seconds: 100 });
}

/**
 * Wraps a running local cluster as a test environment with an API client. Disposing of it stops the cluster, unless
 * `keep` is set.
 */
async function localEnvOf(local: Cluster, writerImage: string, keep: boolean): Promise<OwnedEnv> {
  const { kubeconfig } = local;
  const api = await openApi(local.kubectlPath, kubeconfig);
  return {
    api,
    kubeconfig,
    writerImage,
    local,
    kubectl: (args) => local.kubectl(args),
    async [Symbol.asyncDispose]() {
      await api[Symbol.asyncDispose]();
      if (!keep) await local.stop();
    },
  };
}

/** The operator's Pods, Events and log, to show why it did not come up: the cluster is gone a moment later. */
async function operatorDiagnostics(cluster: Cluster): Promise<string> {
  const namespace = ['--namespace', operatorNamespace];
  const commands = [
    ['get', 'pods,events', ...namespace],
    ['logs', 'deployment/etcd-operator', '--tail=50', ...namespace],
  ];
  const seen = commands.map((args) => cluster.kubectl(args).catch(String));
  return (await Promise.all(seen)).join('\n');
}
