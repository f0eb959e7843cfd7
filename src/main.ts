// The operator's entry point: reads its flags, serves health and metrics, waits for compatible CRDs, and reconciles its
// shards of the namespaces. After SIGTERM it finishes the running reconciles, and hands its shards over.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { AgentImageSource } from './controllers/agent-pod/program.ts';
import { createNamespaceBudgets, type NamespaceBudgets } from './controllers/runtime/budgets.ts';
import { startCertificateController } from './controllers/certificates/controller.ts';
import { createIdentityCache } from './controllers/certificates/identities.ts';
import { startClusterController, type ClusterController } from './controllers/cluster/controller.ts';
import { startHistoryController } from './controllers/history/controller.ts';
import type { Controller } from './controllers/runtime/loop.ts';
import { startOperationController } from './controllers/operation/controller.ts';
import type { ControllerOptions } from './controllers/runtime/options.ts';
import { startSnapshotController } from './controllers/snapshot/controller.ts';
import { startScheduleController } from './controllers/schedule/controller.ts';
import { trimObject } from './controllers/runtime/trim.ts';
import { startUserController } from './controllers/user/controller.ts';
import { KubeError, errorMessage } from './errors.ts';
import { createEtcd } from './etcd/client.ts';
import type { FindIdentity } from './etcd/credentials.ts';
import type { Etcd } from './etcd/etcd.ts';
import { debugPages } from './debug-pages.ts';
import { createKube, type KubeClient } from './kube/client.ts';
import { monotonicClock } from './kube/clock.ts';
import { createEventRecorder } from './kube/events.ts';
import { leaseDeadlineMs } from './kube/sharding/held-lease.ts';
import { joinSharding } from './kube/sharding/lease.ts';
import { namespaceLimitsFor } from './kube/limits.ts';
import { NamespaceLeases } from './kube/sharding/namespace-leases.ts';
import { OwnedShards } from './kube/sharding/owned-shards.ts';
import { shardCount } from './kube/sharding/shard-table.ts';
import { createCanWorkCheck } from './process/replica-health.ts';
import { helpOrVersionText, ConfigError, readConfig, type Config } from './process/config.ts';
import { tuneHeap, agentNodeFlags, processMemoryLimitBytes } from './process/heap.ts';
import { giveCRDsTo } from './process/helm-release.ts';
import { healthCheckPage, serve, type HTTPRoutes } from './process/http.ts';
import { InstalledCRDs } from './process/installed-crds.ts';
import { createLog, createLogDeduplicator, errorLogFields, type Logger } from './process/log.ts';
import { createMetrics, type OperatorMetrics } from './process/metrics.ts';
import { joinKey } from './values/object-key.ts';

interface ProcessContext {
  readonly config: Config;
  readonly log: Logger;
  readonly metrics: OperatorMetrics;
  readonly kube: KubeClient;
  readonly budgets: NamespaceBudgets;
}

interface RunningOperator {
  readonly stuckReason: () => string | undefined;
  readonly notReadyReason: () => string | undefined;
  readonly clusters: ClusterController;
  readonly stop: () => Promise<void>;
}

/**
 * The timeout of a write to Kubernetes or etcd. A write begins only if it ends before another replica can own the
 * namespace.
 */
const writeDeadlineMs = 4_000;

async function main(): Promise<void> {
  tuneHeap();
  const config = readConfig(process.argv.slice(2), process.env);
  const log = createLog(config.logLevel);
  const metrics = createMetrics();
  const budgets = createNamespaceBudgets(namespaceLimitsFor(processMemoryLimitBytes()));
  const { limits, sizes } = budgets;
  const kube = await createKube({
    userAgent: 'etcd-operator',
    observeCall: metrics.kubeRequest,
    trim: trimObject,
    memory: limits,
    sizes,
    ...(config.kubeconfig === undefined ? {} : { kubeConfig: config.kubeconfig }),
  }).catch(throwKubeconfigError);
  if (config.giveCRDsTo !== undefined) return giveCRDsTo(kube, config.giveCRDsTo).finally(() => kube.close());
  metrics.clock(kube.clock);
  const crds = new InstalledCRDs({
    kube,
    clock: monotonicClock,
    folder: crdFolder(),
    say: crdLogger(log),
    onObservation: metrics.outdatedCRDs,
  });
  let running: RunningOperator | undefined;
  const current = (): RunningOperator | undefined => running;
  const clusters = (): ClusterController | undefined => running?.clusters;
  await serve(config.healthAddress, healthPages(current, crds));
  await serve(config.debugAddress, debugPages(clusters, joinKey(config.leaseNamespace, config.leaseName)));
  await serve(config.metricsAddress, metricsPages(metrics));
  log.info(
    { identity: config.identity, namespaces: config.watchNamespaces, settings: config.settings, limits },
    'started',
  );
  const stopping = new AbortController();
  const stopped = terminationSignal().then((signal) => {
    log.info({ signal }, 'stopping');
    return stopping.abort();
  });
  if (await crds.waitUntilCompatible(stopping.signal)) running = runOperator({ config, log, metrics, kube, budgets });
  await stopped;
  await running?.stop();
  log.info('stopped');
  process.exit(0);
}

/** Rethrows a failure to load the kubeconfig as a ConfigError with advice, without quoting the file. */
function throwKubeconfigError(error: unknown): never {
  // The other lines of a YAML error quote the file, which has credentials.
  const [why = ''] = errorMessage(error).split('\n');
  throw new ConfigError(`${why}. Set KUBECONFIG or --kubeconfig to the kubeconfig of your cluster.`, { cause: error });
}

/** The folder with the CRD manifests. The checkout and the npm package have it, and the image does not. */
function crdFolder(): string | undefined {
  const folder = join(import.meta.dirname, '../manifests/crd');
  return existsSync(folder) ? folder : undefined;
}

const crdLogger =
  (log: Logger) =>
  (level: 'info' | 'warn', why: string): void =>
    log[level]({ why }, 'installed CRDs');

/**
 * Starts the controllers and joins the replica group. The controllers reconcile the namespace shards that this replica
 * gets.
 */
function runOperator(replica: ProcessContext): RunningOperator {
  const { config, log, metrics, kube } = replica;
  const shards = createOwnedShards(replica);
  const identities = createIdentityCache(kube, () => monotonicClock.now());
  const etcd = createEtcdClient(metrics, identities);
  const { namespaces, clusters, all } = startControllers(replica, { etcd, forgetIdentity: identities.forget }, shards);
  const firstOf = (ask: (controller: Controller) => string | undefined) => all.map(ask).find(Boolean);
  const stuck = () => firstOf((controller) => controller.stuck());
  const problem = leaseErrorTracker(log);
  const isAble = createCanWorkCheck();
  const stopping = new AbortController();
  const keeping = namespaces.keepRenewing(stopping.signal);
  const membership = joinSharding({
    kube: kube.within({ deadlineMs: leaseDeadlineMs }),
    clock: monotonicClock,
    namespace: config.leaseNamespace,
    name: config.leaseName,
    identity: config.identity,
    shards,
    isAble: () =>
      isAble({
        now: monotonicClock.now(),
        isWatching: all.every((controller) => controller.isWatching()),
        isStuck: stuck() !== undefined,
        isInTouch: shards.isLeaseValid(),
      }),
    isCatchingUp: clusters.isCatchingUp,
    clustersIn: clusters.clustersIn,
    handoverState: clusters.handoverState,
    onLeading(leads) {
      log.info(leads ? 'leading' : 'no longer leading');
      metrics.leading(leads);
    },
    onError: (error) => problem.record(error),
  });
  return {
    clusters,
    stuckReason: stuck,
    notReadyReason: () =>
      problem.lastMessage() ?? namespaces.unreadyReason() ?? firstOf((controller) => controller.denied()),
    async stop() {
      await membership.stop();
      stopping.abort();
      await Promise.all([keeping, ...all.map((controller) => controller.stop())]);
      etcd.close();
      kube.close();
    },
  };
}

/** Creates the set of namespace shards that this replica owns, and reports its changes to the log and the metrics. */
function createOwnedShards({ log, metrics, kube }: ProcessContext): OwnedShards {
  const shards = new OwnedShards(monotonicClock);
  let reported = 0;
  const report = (): void => {
    if (reported !== shards.size()) log.info({ shares: shards.size(), of: shardCount }, 'shares of the namespaces');
    reported = shards.size();
    metrics.shards(reported);
  };
  shards.listen({ opened: () => kube.catchUp() });
  shards.listen({ opened: report, left: report });
  return shards;
}

interface StartedControllers {
  readonly namespaces: NamespaceLeases;
  readonly clusters: ClusterController;
  readonly all: readonly Controller[];
}

function startControllers(
  { config, log, metrics, kube, budgets }: ProcessContext,
  { etcd, forgetIdentity }: { readonly etcd: Etcd; readonly forgetIdentity: (secret: string) => void },
  shards: OwnedShards,
): StartedControllers {
  const unfenced = kube.within({ deadlineMs: writeDeadlineMs });
  const namespaces = new NamespaceLeases({
    kube: kube.within({ deadlineMs: leaseDeadlineMs }),
    clock: monotonicClock,
    namespaces: config.watchNamespaces,
    shards,
    installation: joinKey(config.leaseNamespace, config.leaseName),
    onOther: (why) => log.warn({ why }, 'another operator'),
    observationAges: (namespace) => clusters.observationAges(namespace),
  });
  const mayWriteUntil = (namespace: string): number =>
    Math.min(shards.mayWriteUntil(namespace), namespaces.mayWriteUntil(namespace));
  const shared: ControllerOptions = {
    kube,
    writer: kube.within({ deadlineMs: writeDeadlineMs, mayWriteUntil }),
    namespaces: config.watchNamespaces,
    shards,
    budgets,
    worksIn: (namespace) => namespaces.holds(namespace),
    mayWrite: (namespace) => assertLeaseCoversWrite(mayWriteUntil(namespace)),
    // An Event reports what has happened, so it is written even if another replica owns the namespace by now.
    events: createEventRecorder({
      kube: unfenced,
      clock: monotonicClock,
      instance: config.identity,
      now: () => new Date(kube.clock.now()),
    }),
    log,
    metrics,
  };
  const agents = agentSourceOf(config);
  const clusters: ClusterController = startClusterController({ ...shared, etcd, settings: config.settings, agents });
  const others = [
    startOperationController({ ...shared, agents }),
    startSnapshotController({ ...shared, agents }),
    startScheduleController(shared),
    startHistoryController({ ...shared, agents }),
    startUserController(shared),
    startCertificateController({ ...shared, domain: config.settings.clusterDomain, forgetIdentity }),
  ];
  return { namespaces, clusters, all: [clusters, ...others] };
}

/**
 * The image and command for agent Pods. Agents run in the operator's image, so Node.js and the agent have the same
 * paths as in this process.
 */
const agentSourceOf = ({ ownPod, agentImage, settings }: Config): AgentImageSource => ({
  command: [process.execPath, ...agentNodeFlags(process.execArgv), join(import.meta.dirname, 'agent.js')],
  pullSecrets: settings.etcdImagePullSecrets,
  ...(ownPod === undefined ? {} : { ownPod }),
  ...(agentImage === undefined ? {} : { image: agentImage }),
});

const createEtcdClient = (metrics: OperatorMetrics, findIdentity: FindIdentity) =>
  createEtcd({
    findIdentity,
    observeCall: (call, seconds, code) => metrics.etcdCall(call, seconds, code),
    deadlines: { change: writeDeadlineMs },
  });

/**
 * Throws unless a write can finish before another replica can own the namespace. Calls to etcd end within their own
 * deadline.
 */
function assertLeaseCoversWrite(mayWriteUntil: number): void {
  if (mayWriteUntil - monotonicClock.now() < writeDeadlineMs) {
    throw new KubeError(
      'Unavailable',
      'write refused: a Lease was not renewed in time, and another replica or operator can work there soon',
    );
  }
}

/**
 * Logs Lease errors, and keeps the last one for /readyz. The operator tries the Lease every second, so without a new
 * error for some seconds, the Lease works again. A timeout repeats only after the deadline of the next try.
 */
function leaseErrorTracker(log: Logger) {
  const isNews = createLogDeduplicator(monotonicClock);
  let last: { readonly message: string; readonly until: number } | undefined;
  return {
    record(error: unknown): void {
      const message = `the operator cannot read or write its Lease: ${String(error)}`;
      const isTimeout = error instanceof KubeError && error.code === 'Timeout';
      last = { message, until: monotonicClock.now() + (isTimeout ? leaseDeadlineMs + 1_000 : 5_000) };
      if (isNews('lease', message)) log.warn(errorLogFields(error), 'lease');
    },
    lastMessage: (): string | undefined =>
      last === undefined || monotonicClock.now() > last.until ? undefined : last.message,
  };
}

/**
 * The HTTP routes /healthz and /readyz. A replica without shards is ready, too. One that waits for CRDs, or lacks a
 * necessary permission, is not.
 */
const healthPages = (running: () => RunningOperator | undefined, crds: InstalledCRDs): HTTPRoutes => ({
  '/healthz': () => healthCheckPage(() => running()?.stuckReason()),
  '/readyz': () => healthCheckPage(() => crds.notReadyReason() ?? running()?.notReadyReason()),
});

const metricsPages = ({ registry }: OperatorMetrics): HTTPRoutes => ({
  '/metrics': async () => ({ status: 200, type: registry.contentType, body: await registry.metrics() }),
});

/** Resolves at the first SIGTERM or SIGINT, with its name. */
const terminationSignal = (): Promise<string> =>
  new Promise((resolve) => {
    for (const signal of ['SIGTERM', 'SIGINT']) process.once(signal, () => resolve(signal));
  });

try {
  const answer = helpOrVersionText(process.argv.slice(2));
  if (answer === undefined) await main();
  else process.stdout.write(answer);
} catch (error) {
  if (!(error instanceof ConfigError)) throw error;
  process.stderr.write(`etcd-operator: ${error.message}\n`);
  process.exit(2);
}
