// A Kubernetes for the plugin, in which each free text is hostile. Only what the API server validates is ordinary: names of objects, times, enums.
import { apiVersion } from '../../../src/crd/kinds.ts';
import { Complaint, Kubectl } from '../../../src/plugin/kubectl.ts';
import { defaulted } from './cluster-specs.ts';
import { installation } from '../move-in/installations.ts';
import { changes, outcome } from './outcomes.ts';

/** Also between backticks, where a line is not wrapped. */
export const hostile = '--a=;\'"\u001B[31m\u009B\u202E\nFORGED\u0085FORGED\u2028FORGED\rFORGED `a\nFORGED`';

const time = '2026-01-01T00:00:00Z';
const words = { reason: hostile, message: hostile };
const condition = (type: string) => ({ type, status: 'False', ...words, lastTransitionTime: time });
const permissions = [{ access: 'Read', prefix: hostile }];

const spec = {
  ...defaulted({}),
  pod: { labels: { [hostile]: hostile } },
  auth: {
    enabled: true,
    users: [{ name: hostile, roles: [hostile], passwordSecret: { name: 'a', key: 'a' } }],
    roles: [{ name: hostile, permissions }],
    delegations: [{ prefix: hostile, namespaces: [hostile] }],
  },
  backup: { destination: {}, history: { interval: '2s', keep: hostile } },
  standby: {},
};

const status = {
  observedGeneration: 1,
  size: 3,
  version: hostile,
  endpoint: hostile,
  plan: {
    kind: 'Wait',
    ...words,
    next: hostile,
    action: hostile,
    also: [{ ...words, action: hostile }],
    sinceTime: time,
  },
  conditions: ['Available', 'BackedUp', 'ReadyToSwitch'].map(condition),
  members: [
    { name: 'shop-a', role: 'voter', healthy: true, node: hostile, version: hostile },
    { name: hostile, role: 'voter', healthy: false, message: hostile },
  ],
  standby: { phase: 'Following', sourceVersion: hostile },
  switch: { cause: hostile },
  backup: {
    from: time,
    until: '2026-01-02T00:00:00Z',
    interruptions: [{ from: time, until: '2026-01-01T01:00:00Z', cause: hostile }],
    trial: { result: 'Failed', ...words, time },
  },
};

const cluster = (name: string) => ({
  apiVersion,
  kind: 'EtcdCluster',
  metadata: { namespace: 'prod', name },
  spec,
  status,
});

const user = {
  metadata: { namespace: 'prod', name: 'api' },
  spec: { cluster: { name: 'shop' }, permissions },
  status: { username: hostile, binding: { name: 'api' }, conditions: [condition('Ready')] },
};

const keys = { ...outcome, missing: { count: 1, names: [hostile] }, warning: hostile };
const ended = {
  result: 'Succeeded',
  preview: keys,
  restored: keys,
  changes: { ...changes, items: changes.items.map((item) => ({ ...item, lease: hostile })) },
  check: { verdict: 'Good', summary: hostile, advice: hostile, members: [{ name: hostile }] },
};

const files = ['cert-file', 'key-file', 'trusted-ca-file'].map((flag) => `--${flag}=/tls/${hostile}`);

const statefulSet = installation({
  owner: hostile,
  container: {
    args: ['--listen-client-urls=https://0.0.0.0:2379', ...files],
    envFrom: [{ configMapRef: { name: hostile } }],
    env: [{ name: 'ETCD_ROOT_PASSWORD', valueFrom: { secretKeyRef: { name: hostile, key: hostile } } }],
    volumeMounts: [{ name: 'tls', mountPath: '/tls' }],
  },
  pod: { volumes: [{ name: 'tls', secret: { secretName: hostile } }], nodeSelector: { a: hostile } },
}).set;

interface Settings {
  /** Of the debug pages, on loopback. */
  readonly port: number;
  /** Of the Lease in the namespace. */
  readonly holder?: string;
  /** Holds the Lease of the installation. */
  readonly replica?: string;
}

export class HostileObjects extends Kubectl {
  readonly calls: (readonly string[])[] = [];
  readonly settings: Settings;
  #polls = 0;

  constructor(settings: Settings) {
    super([]);
    this.settings = settings;
  }

  override async read(args: readonly string[]): Promise<string> {
    this.calls.push(args);
    // Ends a command that has passed on this name. Otherwise `report` would write its archive into the working directory.
    if (args.includes('--all')) throw new Complaint('kubectl has read a name as an option.');
    if (args.includes('pods')) return 'pod/shop-a\n';
    return JSON.stringify(args.includes('leases') ? this.#lease(args) : this.#object(args));
  }

  override async *lines(args: readonly string[]): AsyncGenerator<string> {
    this.calls.push(args);
    if (args[0] === 'port-forward') yield `Forwarding from 127.0.0.1:${String(this.settings.port)} -> 8082`;
    for (const line of [{ msg: hostile, [hostile]: hostile }, { history: { trouble: words } }])
      yield `[pod/shop-a/etcd] ${time} ${JSON.stringify(line)}`;
  }

  override async attach(args: readonly string[]): Promise<number> {
    this.calls.push(args);
    return 0;
  }

  #lease(args: readonly string[]): object {
    const { holder = 'home/operator', replica = 'operator-a-0123abcd' } = this.settings;
    const holderIdentity = args.includes('--namespace=home') ? replica : holder;
    const lease = { metadata: { namespace: 'prod' }, spec: { holderIdentity, renewTime: new Date().toISOString() } };
    return { ...lease, items: [lease] };
  }

  /** Serves as one object, and as a list. */
  #object(args: readonly string[]): object {
    const has = (start: string) => args.some((arg) => arg.startsWith(start));
    const shop = cluster(has('redirect') ? 'redirect' : 'shop');
    const answers = {
      apply: () => shop,
      create: () => ({ metadata: { namespace: 'prod', name: 'task' } }),
      etcdclusters: () => ({ ...shop, items: [shop, cluster('blog')] }),
      etcdusers: () => ({ ...user, items: [user] }),
      etcdsnapshots: () => ({ spec: { clusterName: hostile } }),
      etcdoperations: () => ({ status: this.#polls++ === 0 ? words : ended }),
      statefulsets: () => statefulSet,
    };
    return Object.entries(answers).find(([start]) => has(start))?.[1]() ?? { items: [] };
  }
}
