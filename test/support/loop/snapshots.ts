// EtcdSnapshots in tests: a cluster with three members, agents that answer as a test says, and operators that can be
// stopped at any write.
import { taskVariable, type AgentAnswer, type SnapshotManifest } from '../../../src/agent/protocol/task.ts';
import { runReconcile, type ReconcilePorts } from '../../../src/controllers/runtime/generic-controller.ts';
import type { SnapshotSources } from '../../../src/controllers/snapshot/observe.ts';
import type { EtcdClusterSpec } from '../../../src/crd/schema/etcdcluster.ts';
import type { EtcdSnapshot, EtcdSnapshotSpec } from '../../../src/crd/schema/etcdsnapshot.ts';
import { etcdClusters, etcdSnapshots } from '../../../src/crd/kinds.ts';
import { labels } from '../../../src/crd/labels.ts';
import { snapshotController } from '../../../src/controllers/snapshot/controller.ts';
import type { EventContent } from '../../../src/kube/events.ts';
import { claimKind, crdKind, namespaceKind, podKind, type Pod } from '../../../src/kube/objects.ts';
import { loopSpec } from '../../unit/controllers/cluster/desired/example.ts';
import { agentSource } from '../builders/agents.ts';
import { FakeKube, type OtherClient } from '../fakes/kube.ts';
import { interceptedKube, type WriteInterceptor } from './loop.ts';

/** Namespace and name of the EtcdSnapshot under test. */
export const at = { namespace: 'prod', name: 'first' };

/** Builds an EtcdSnapshot spec for the test cluster, with these changes. */
export const snapshotSpec = (changes: Partial<EtcdSnapshotSpec> = {}): EtcdSnapshotSpec => ({
  clusterName: 'shop',
  compression: 'Zstd',
  verify: 'Checksum',
  timeout: '1h',
  ignoreAlarms: false,
  deletionPolicy: 'Retain',
  ...changes,
});

/** The backup destination in the snapshot tests: the PVC `backups`. */
export const destination = { type: 'VolumeClaim' as const, volumeClaim: { claimName: 'backups' } };

/** An example manifest of a stored snapshot, as the agent reports it. */
export const manifest: SnapshotManifest = {
  format: 1,
  snapshot: { name: at.name, uid: 'u' },
  cluster: { namespace: at.namespace, name: 'shop', id: 'cafe' },
  member: 'shop-b',
  startTime: '2026-01-01T00:00:00Z',
  completionTime: '2026-01-01T00:00:10Z',
  etcdVersion: '3.6.16',
  revision: '4711',
  compactRevision: '4000',
  hashKV: { hash: 12, revision: '4711', compactRevision: '4000' },
  contains: ['Auth'],
  database: { size: 2_097_152, sha256: 'aa' },
  object: { name: 'prod/shop/x.db.zst', size: 1_048_576, sha256: 'bb', compression: 'Zstd', recipients: [] },
  verified: 'Checksum',
};

/** The result that a snapshot agent reports after it has stored the snapshot. */
export const storedAnswer: AgentAnswer = { ok: true, manifest, manifestName: 'prod/shop/x.json' };

/** Builds the result that a snapshot agent reports when it fails for this reason. */
export const failedAnswer = (
  reason: Extract<AgentAnswer, { ok: false }>['reason'],
  message = 'Access Denied.',
): AgentAnswer => ({
  ok: false,
  reason,
  message,
});

/**
 * A fake API server and clock for tests of EtcdSnapshots, with methods that create a cluster and set the results of
 * agent Pods.
 */
export class SnapshotTestEnv {
  now = Date.parse('2026-01-01T00:00:00Z');
  readonly kube = new FakeKube({ now: () => new Date(this.now) });
  readonly others: OtherClient = this.kube.asOther();

  async create(changes: Partial<EtcdSnapshotSpec> = {}, name = at.name): Promise<void> {
    await this.others.create(etcdSnapshots, { metadata: { ...at, name }, spec: snapshotSpec(changes) });
  }

  /** With a destination, unless the test has others. */
  async createCluster(backup: EtcdClusterSpec['backup'] = { destination }): Promise<void> {
    const spec = { ...loopSpec({ size: 3 }), backup };
    const cluster = await this.others.create(etcdClusters, { metadata: { ...at, name: 'shop' }, spec });
    const members = ['shop-a', 'shop-b', 'shop-c'];
    for (const [index, name] of members.entries()) {
      const own = { [labels.cluster]: 'shop', [labels.clusterUID]: cluster.metadata?.uid ?? '' };
      const meta = { ...at, name, labels: own };
      const containers = [{ name: 'etcd', image: 'example.com/etcd:v3.6.16' }];
      await this.others.create(podKind, {
        metadata: meta,
        spec: { hostname: name, subdomain: 'shop-peers', containers },
      });
      const running = { metadata: {}, status: { podIP: `10.0.0.${String(index + 1)}` } };
      await this.others.patch(podKind, { ...at, name }, running, 'status');
    }
    const status = {
      observedGeneration: 1,
      clusterID: 'cafe',
      members: members.map((name, index) => ({
        name,
        id: `${String(index + 1)}a`,
        role: 'voter' as const,
        leader: index === 0,
        healthy: true,
        version: '3.6.16',
      })),
    };
    const reported = { metadata: {}, status };
    await this.others.patch(etcdClusters, { ...at, name: 'shop' }, reported, 'status');
  }

  /** What the operator reads besides: its own Pod, the namespace, and the CRD. */
  async createSurroundings(): Promise<void> {
    const containers = [{ name: 'sidecar' }, { name: 'operator', image: 'example.com/etcd-operator:1' }];
    await this.others.create(podKind, { metadata: { namespace: 'operators', name: 'op' }, spec: { containers } });
    // With a finalizer, as all of them have it in a real cluster.
    const finalizers = ['kubernetes'];
    await this.others.create(namespaceKind, { metadata: { name: at.namespace, finalizers } });
    await this.others.create(crdKind, { metadata: { name: 'etcdsnapshots.etcdoperator.dev', finalizers } });
  }

  /** Undefined if it does not exist. */
  async snapshot(name = at.name): Promise<EtcdSnapshot | undefined> {
    const { items } = await this.others.list(etcdSnapshots, { namespace: at.namespace });
    return items.find(({ metadata }) => metadata?.name === name);
  }

  async agents(): Promise<readonly Pod[]> {
    const { items } = await this.others.list(podKind, { namespace: at.namespace });
    return items.filter(({ metadata }) => metadata?.labels?.[labels.snapshotUID] !== undefined);
  }

  /** The kubelet: Pods that are being deleted end, and the others get this status. */
  async setAgentStatus(status: Pod['status']): Promise<void> {
    const patch = { metadata: {}, status };
    for (const { metadata } of await this.agents()) {
      const pod = { ...at, name: metadata?.name ?? '' };
      if (metadata?.deletionTimestamp !== undefined) this.others.remove(podKind, pod);
      else await this.others.patch(podKind, pod, patch, 'status');
    }
  }

  /** Every agent answers this. */
  agentsAnswer(answer: AgentAnswer): Promise<void> {
    const terminated = { exitCode: answer.ok ? 0 : 1, message: JSON.stringify(answer) };
    return this.setAgentStatus({
      phase: answer.ok ? 'Succeeded' : 'Failed',
      containerStatuses: [terminatedContainer(terminated)],
    });
  }
}

/** The fields that all test statuses of an agent's container share. */
const container = { name: 'agent', image: 'x', imageID: 'x', ready: false, restartCount: 0 };
/** Builds the status of an agent's container that has terminated. */
export const terminatedContainer = (terminated: { exitCode: number; message?: string; reason?: string }) => ({
  ...container,
  state: { terminated },
});
/** The status of an agent Pod whose container runs. */
export const runningPodStatus: Pod['status'] = {
  phase: 'Running',
  containerStatuses: [{ ...container, state: { running: {} } }],
};

/** Parses the task in the environment of an agent Pod. Null if it has none. */
export const taskOf = (pod: Pod | undefined): unknown =>
  JSON.parse(pod?.spec?.containers[0]?.env?.find(({ name }) => name === taskVariable)?.value ?? 'null');

/** Runs the EtcdSnapshot controller on demand. `pass` reconciles each snapshot once. */
export class SnapshotControllerHarness {
  readonly events: EventContent[] = [];
  readonly errors: unknown[] = [];
  /** After how many milliseconds the last reconcile wants the next one. Undefined: only after a change. */
  nextMs: number | undefined;
  readonly #env: SnapshotTestEnv;
  readonly #ports: ReconcilePorts<SnapshotSources>;

  constructor(env: SnapshotTestEnv, around: WriteInterceptor = (_, go) => go()) {
    this.#env = env;
    this.#ports = {
      sources: {
        kube: env.kube,
        now: () => env.now,
        agents: agentSource,
      },
      kube: interceptedKube(() => env.kube, around),
      mayWrite: () => undefined,
      later: (_, ms) => (this.nextMs = ms),
      recordEvent: (_, event) => this.events.push(event),
    };
  }

  async pass(): Promise<void> {
    const { items } = await this.#env.others.list(etcdSnapshots, { namespace: at.namespace });
    for (const { metadata } of items) {
      this.nextMs = undefined;
      await runReconcile(snapshotController, this.#ports, `${at.namespace}/${metadata?.name ?? ''}`).catch(
        (error: unknown) => this.errors.push(error),
      );
    }
  }
}

/** Creates the PVC of `destination`. A snapshot whose PVC does not exist counts for nothing. */
export const createDestinationClaim = ({ others }: { readonly others: OtherClient }) =>
  others.create(claimKind, { metadata: { namespace: at.namespace, name: destination.volumeClaim.claimName } });
