// The operator's entry point: reads its flags, serves health and metrics, waits for compatible CRDs, and reconciles its shards of the namespaces.
// After SIGTERM it finishes the running reconciles, and hands its shards over.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentSource } from './controllers/agent-pod/program.ts';
import { budgetsWithin, type Budgets } from './controllers/runtime/budgets.ts';
import { startCertificates } from './controllers/certificates/controller.ts';
import { identitiesFrom } from './controllers/certificates/identities.ts';
import { startClusters, type ClusterController } from './controllers/cluster/controller.ts';
import { startHistories } from './controllers/history/controller.ts';
import type { Controller, ControllerOptions } from './controllers/runtime/loop.ts';
import { startOperations } from './controllers/operation/controller.ts';
import { startSnapshots } from './controllers/snapshot/controller.ts';
import { startSchedules } from './controllers/schedule/controller.ts';
import { trim } from './controllers/runtime/trim.ts';
import { startUsers } from './controllers/user/controller.ts';
import { KubeError } from './errors.ts';
import { createEtcd } from './etcd/client.ts';
import type { Etcd } from './etcd/etcd.ts';
import { debugPages } from './debug-pages.ts';
import { createKube, type KubeClient } from './kube/client.ts';
import { monotonicClock } from './kube/clock.ts';
import { createEventRecorder } from './kube/events.ts';
import { takePart } from './kube/sharding/lease.ts';
import { limitsWithin } from './kube/limits.ts';
import { NamespaceLeases } from './kube/sharding/namespace-leases.ts';
import { OwnShares } from './kube/sharding/own-shares.ts';
import { shareCount } from './kube/sharding/share-table.ts';
import { ability } from './process/ability.ts';
import { answerTo, ConfigError, readConfig, type Config } from './process/config.ts';
import { fitHeap, flagsOfAgents, memoryLimit } from './process/heap.ts';
import { giveCRDsTo } from './process/helm-release.ts';
import { checkPage, serve, type Pages } from './process/http.ts';
import { InstalledCRDs } from './process/installed-crds.ts';
import { createLog, onceUntilItChanges, whyFields, type Logger } from './process/log.ts';
import { createMetrics, type Metrics } from './process/metrics.ts';

interface Process {
  readonly config: Config;
  readonly log: Logger;
  readonly metrics: Metrics;
  readonly kube: KubeClient;
  readonly budgets: Budgets;
}

interface Running {
  readonly stuck: () => string | undefined;
  readonly trouble: () => string | undefined;
  readonly clusters: ClusterController;
  readonly stop: () => Promise<void>;
}

/** The deadline of a write. A write begins only if it ends before another replica can own the namespace. */
const writeDeadlineMs = 4_000;

async function main(): Promise<void> {
  fitHeap();
  const config = readConfig(process.argv.slice(2), process.env);
  const log = createLog(config.logLevel);
  const metrics = createMetrics();
  const budgets = budgetsWithin(limitsWithin(memoryLimit()));
  const { limits, sizes } = budgets;
  const kube = await createKube({
    userAgent: 'etcd-operator',
    observeCall: metrics.kubeRequest,
    trim,
    memory: limits,
    sizes,
    ...(config.kubeconfig === undefined ? {} : { kubeConfig: config.kubeconfig }),
  }).catch(refuseKubeconfig);
  if (config.giveCRDsTo !== undefined) return giveCRDsTo(kube, config.giveCRDsTo).finally(() => kube.close());
  const crds = new InstalledCRDs({
    kube,
    clock: monotonicClock,
    folder: crdFolder(),
    say: crdsTo(log),
    onObservation: metrics.outdatedCRDs,
  });
  let running: Running | undefined;
  const current = (): Running | undefined => running;
  const clusters = (): ClusterController | undefined => running?.clusters;
  await serve(config.healthAddress, healthPages(current, crds));
  await serve(config.debugAddress, debugPages(clusters, `${config.leaseNamespace}/${config.leaseName}`));
  await serve(config.metricsAddress, metricsPages(metrics));
  log.info(
    { identity: config.identity, namespaces: config.watchNamespaces, settings: config.settings, limits },
    'started',
  );
  const stopping = new AbortController();
  const stopped = ended().then((signal) => {
    log.info({ signal }, 'stopping');
    return stopping.abort();
  });
  if (await crds.allowWork(stopping.signal)) running = work({ config, log, metrics, kube, budgets });
  await stopped;
  await running?.stop();
  log.info('stopped');
  process.exit(0);
}

function refuseKubeconfig(error: unknown): never {
  // The other lines of a YAML error quote the file, which has credentials.
  const [why = ''] = (error instanceof Error ? error.message : String(error)).split('\n');
  throw new ConfigError(`${why}. Set KUBECONFIG or --kubeconfig to the kubeconfig of your cluster.`, { cause: error });
}

/** The folder with the CRD manifests. The checkout and the npm package have it, and the image does not. */
function crdFolder(): string | undefined {
  const folder = join(import.meta.dirname, '../manifests/crd');
  return existsSync(folder) ? folder : undefined;
}

const crdsTo =
  (log: Logger) =>
  (level: 'info' | 'warn', why: string): void =>
    log[level]({ why }, 'installed CRDs');

/** Starts the controllers and joins the replica group. The controllers reconcile the namespace shards that this replica gets. */
function work(replica: Process): Running {
  const { config, log, metrics, kube } = replica;
  const shares = ownShares(replica);
  const etcd = etcdClient(metrics, kube);
  const { namespaces, clusters, all } = start(replica, etcd, shares);
  const firstOf = (ask: (controller: Controller) => string | undefined) => all.map(ask).find(Boolean);
  const stuck = () => firstOf((controller) => controller.stuck());
  const [trouble, isAble, stopping] = [leaseTrouble(log), ability(), new AbortController()];
  const keeping = namespaces.keep(stopping.signal);
  const membership = takePart({
    kube: kube.within({ deadlineMs: writeDeadlineMs }),
    clock: monotonicClock,
    namespace: config.leaseNamespace,
    name: config.leaseName,
    identity: config.identity,
    shares,
    isAble: () =>
      isAble({
        now: monotonicClock.now(),
        isWatching: all.every((controller) => controller.isWatching()),
        isStuck: stuck() !== undefined,
        isInTouch: shares.isInTime(),
      }),
    clustersIn: clusters.clustersIn,
    note: clusters.note,
    onLeading(leads) {
      log.info(leads ? 'leading' : 'no longer leading');
      metrics.leading(leads);
    },
    onError: (error) => trouble.note(error),
  });
  return {
    clusters,
    stuck,
    trouble: () => trouble.words() ?? namespaces.trouble() ?? firstOf((controller) => controller.denied()),
    async stop() {
      await membership.stop();
      stopping.abort();
      await Promise.all([keeping, ...all.map((controller) => controller.stop())]);
      etcd.close();
      kube.close();
    },
  };
}

function ownShares({ log, metrics, kube }: Process): OwnShares {
  const shares = new OwnShares(monotonicClock);
  let told = 0;
  const tell = (): void => {
    if (told !== shares.size()) log.info({ shares: shares.size(), of: shareCount }, 'shares of the namespaces');
    told = shares.size();
    metrics.shares(told);
  };
  shares.listen({ opened: () => kube.catchUp() });
  shares.listen({ opened: tell, left: tell });
  return shares;
}

interface Working {
  readonly namespaces: NamespaceLeases;
  readonly clusters: ClusterController;
  readonly all: readonly Controller[];
}

function start({ config, log, metrics, kube, budgets }: Process, etcd: Etcd, shares: OwnShares): Working {
  const unfenced = kube.within({ deadlineMs: writeDeadlineMs });
  const namespaces = new NamespaceLeases({
    kube: unfenced,
    clock: monotonicClock,
    namespaces: config.watchNamespaces,
    shares,
    installation: `${config.leaseNamespace}/${config.leaseName}`,
    onOther: (why) => log.warn({ why }, 'another operator'),
  });
  const mayWriteUntil = (namespace: string): number =>
    Math.min(shares.mayWriteUntil(namespace), namespaces.mayWriteUntil(namespace));
  const shared: ControllerOptions = {
    kube,
    writer: kube.within({ deadlineMs: writeDeadlineMs, mayWriteUntil }),
    namespaces: config.watchNamespaces,
    shares,
    budgets,
    worksIn: (namespace) => namespaces.holds(namespace),
    mayWrite: (namespace) => refuseWithoutLease(mayWriteUntil(namespace)),
    // An Event reports what has happened, so it is written even if another replica owns the namespace by now.
    events: createEventRecorder({ kube: unfenced, clock: monotonicClock, instance: config.identity }),
    log,
    metrics,
  };
  const agents = agentsOf(config);
  const clusters = startClusters({ ...shared, etcd, settings: config.settings, agents });
  const others = [
    startOperations({ ...shared, agents }),
    startSnapshots({ ...shared, agents }),
    startSchedules(shared),
    startHistories({ ...shared, agents }),
    startUsers(shared),
    startCertificates({ ...shared, domain: config.settings.clusterDomain }),
  ];
  return { namespaces, clusters, all: [clusters, ...others] };
}

/** The image and command for agent Pods. Agents run in the operator's image, so Node and the agent have the same paths as in this process. */
const agentsOf = ({ ownPod, agentImage, settings }: Config): AgentSource => ({
  command: [process.execPath, ...flagsOfAgents(process.execArgv), join(import.meta.dirname, 'agent.js')],
  pullSecrets: settings.etcdImagePullSecrets,
  ...(ownPod === undefined ? {} : { ownPod }),
  ...(agentImage === undefined ? {} : { image: agentImage }),
});

const etcdClient = (metrics: Metrics, kube: KubeClient) =>
  createEtcd({
    findIdentity: identitiesFrom(kube, () => monotonicClock.now()),
    observeCall: (call, seconds, code) => metrics.etcdCall(call, seconds, code),
    deadlines: { change: writeDeadlineMs },
  });

/** Throws unless a write can finish before another replica can own the namespace. Calls to etcd end within their own deadline. */
function refuseWithoutLease(mayWriteUntil: number): void {
  if (mayWriteUntil - monotonicClock.now() < writeDeadlineMs) {
    throw new KubeError(
      'Unavailable',
      'write refused: a Lease was not renewed in time, and another replica or operator can work there soon',
    );
  }
}

/**
 * Logs Lease errors, and keeps the last one for /readyz. The operator tries the Lease every second, and a try takes at most 4 s. So after a longer time without
 * a new error, the Lease works again.
 */
function leaseTrouble(log: Logger) {
  const lastsMs = 5_000;
  const isNews = onceUntilItChanges(monotonicClock);
  let last: { readonly words: string; readonly at: number } | undefined;
  return {
    note(error: unknown): void {
      const words = `the operator cannot read or write its Lease: ${String(error)}`;
      last = { words, at: monotonicClock.now() };
      if (isNews('lease', words)) log.warn(whyFields(error), 'lease');
    },
    words: (): string | undefined =>
      last === undefined || monotonicClock.now() - last.at > lastsMs ? undefined : last.words,
  };
}

/** The kubelet's probes. A replica without shards is ready, too. A replica that waits for CRDs, or lacks a necessary permission, is not. */
const healthPages = (running: () => Running | undefined, crds: InstalledCRDs): Pages => ({
  '/healthz': () => checkPage(() => running()?.stuck()),
  '/readyz': () => checkPage(() => crds.trouble() ?? running()?.trouble()),
});

const metricsPages = ({ registry }: Metrics): Pages => ({
  '/metrics': async () => ({ status: 200, type: registry.contentType, body: await registry.metrics() }),
});

const ended = (): Promise<string> =>
  new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => resolve(signal));
  });

try {
  const answer = answerTo(process.argv.slice(2));
  if (answer === undefined) await main();
  else process.stdout.write(answer);
} catch (error) {
  if (!(error instanceof ConfigError)) throw error;
  process.stderr.write(`etcd-operator: ${error.message}\n`);
  process.exit(2);
}
