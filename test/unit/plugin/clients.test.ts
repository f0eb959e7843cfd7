// `kubectl etcdc clients`: which Pods it lists, whom it names as refused, and what it admits that it has not read.
// plugin-etcd-output.test.ts shows that etcd writes these lines, and the scenario `refused-clients` runs the cures.
import { join } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import type { EtcdCluster } from '../../../src/crd/schema/etcdcluster.ts';
import { limits, readEvidence } from '../../../src/plugin/clients/read.ts';
import { countRefusals, parseRefusal } from '../../../src/plugin/clients/refusal-log.ts';
import { clientsReportOf } from '../../../src/plugin/clients/report.ts';
import { clientsScreen } from '../../../src/plugin/clients/screen.ts';
import { Kubectl, KubectlError } from '../../../src/plugin/kubectl.ts';
import { statusScreen } from '../../../src/plugin/status-screen.ts';
import { rfc3339 } from '../../../src/values/time.ts';
import { defaulted } from '../../support/builders/cluster-specs.ts';
import { workingOperator } from '../../support/builders/heartbeats.ts';
import { hostileText } from '../../support/builders/hostile-objects.ts';
import type { RawSpec } from '../../support/builders/spec-types.ts';
import { commandsIn, controlCharacter } from '../../support/builders/untrusted-text.ts';
import { sceneOf } from '../../support/describe/play.ts';
import { expectExample } from '../../support/documents/examples.ts';

const { env } = await sceneOf('nothing happens');
const settled = await env.cluster();
const { now } = env;
const day = (days: number): string => rfc3339(now + days * 86_400_000);
const secret = 'shop-client-tls';
const [first = '', second = ''] = settled.status?.members?.map(({ name }) => name) ?? [];

const clusterWith = (spec: RawSpec = {}, status: object = {}): EtcdCluster => ({
  ...settled,
  spec: defaulted({ tls: {}, ...spec }),
  status: {
    observedGeneration: 1,
    ...settled.status,
    endpoint: 'https://shop-client.prod.svc.cluster.local:2379',
    tls: { peerMode: 'Require', clientMode: 'Require', clientSecret: secret },
    clientCertificates: [
      { secret, issueTime: day(-700), expiryTime: day(30) },
      { secret, issueTime: day(-335), expiryTime: day(395) },
    ],
    ...status,
  },
});

const mount = { volumeMounts: [{ name: 'tls', mountPath: '/etc/etcd' }] };
const volumes = [{ name: 'tls', secret: { secretName: secret } }];

/** A Pod of the Deployment `app`, whose container mounts the Secret and has started `startedDays` from now. */
function podOf(key: string, ip: string, startedDays = -1, changes: Record<string, object> = {}) {
  const [namespace, app = ''] = key.split('/');
  const owner = { apiVersion: 'apps/v1', kind: 'ReplicaSet', name: `${app}-5d9f`, controller: true };
  return {
    metadata: {
      namespace,
      name: `${app}-5d9f-x2k7q`,
      creationTimestamp: day(startedDays),
      labels: { 'pod-template-hash': '5d9f' },
      ownerReferences: [owner],
      ...changes['metadata'],
    },
    spec: { nodeName: 'node-1', containers: [{ name: 'app', ...mount }], volumes, ...changes['spec'] },
    status: {
      phase: 'Running',
      podIPs: [{ ip }],
      hostIPs: [{ ip: '192.0.2.1' }],
      containerStatuses: [{ name: 'app', state: { running: { startedAt: day(startedDays) } } }],
      ...changes['status'],
    },
  };
}

const withoutSecret = { spec: { volumes: [] } };

const errors = {
  http: 'tls: first record does not look like a TLS handshake',
  expired:
    'tls: failed to verify certificate: x509: certificate has expired or is not yet valid: current time b is after a',
  distrust: 'remote error: tls: bad certificate',
};

const logLine = (fields: object, secondsAgo = 3): string =>
  `${new Date(now - secondsAgo * 1000).toISOString()} ${JSON.stringify(fields)}`;

const rejected = (address: string, error: string, name = '', secondsAgo = 3): string =>
  logLine({ msg: 'rejected connection', 'remote-addr': `${address}:40000`, 'server-name': name, error }, secondsAgo);

const unknownUser = (user: string): string =>
  logLine({ msg: 'cannot find a user for permission check', 'user-name': user });

interface World {
  readonly cluster?: EtcdCluster;
  readonly pods?: readonly ReturnType<typeof podOf>[];
  readonly users?: readonly object[];
  readonly logs?: Readonly<Record<string, readonly string[]>>;
  /** Matches the command lines that Kubernetes refuses. */
  readonly refuses?: RegExp;
}

class WorldKubectl extends Kubectl {
  readonly calls: string[] = [];
  readonly world: World;

  constructor(world: World) {
    super([]);
    this.world = world;
  }

  override async read(args: readonly string[]): Promise<string> {
    const { pods = [], users = [], logs = {}, refuses } = this.world;
    const line = args.join(' ');
    this.calls.push(line);
    if (refuses?.test(line) === true) throw new KubectlError(1);
    if (args[0] === 'logs') {
      const all = logs[/pod\/(\S+)/.exec(line)?.[1] ?? ''] ?? [];
      return [...all.slice(-Number(/--tail=(\d+)/.exec(line)?.[1])), ''].join('\n');
    }
    if (line.includes('etcdusers')) return JSON.stringify({ items: users });
    const [, namespace, limit, from = 0] =
      /v1(?:\/namespaces\/(.+))?\/pods\?limit=(\d+)(?:&continue=(\d+))?/.exec(line) ?? [];
    const all = pods.filter(({ metadata }) => namespace === undefined || metadata.namespace === namespace);
    const end = Number(from) + Number(limit);
    return JSON.stringify({
      items: all.slice(Number(from), end),
      metadata: { continue: end < all.length ? String(end) : '' },
    });
  }
}

async function clients(world: World) {
  const { cluster = clusterWith() } = world;
  const kubectl = new WorldKubectl(world);
  const report = clientsReportOf(
    { cluster, now, operator: workingOperator(now) },
    await readEvidence(kubectl, cluster, '1h'),
  );
  return { ...report, screen: clientsScreen(report, { now }), calls: kubectl.calls };
}

test('the example of the manual', async () => {
  const { screen } = await clients({
    pods: [podOf('prod/api', '10.0.0.7', -400), podOf('prod/web', '10.0.0.8', -2)],
    logs: { [first]: Array(27).fill(rejected('10.0.0.8', errors.http)) },
  });
  expectExample(join(import.meta.dirname, '../../../docs/plugin.md'), 'kubectl etcdc clients shop', screen);
});

describe('the files of a Pod', () => {
  const inContainer = (fields: object) => ({ spec: { containers: [{ name: 'app', ...fields }] } });
  const fromKey = (key: string) =>
    inContainer({ env: [{ name: 'A', valueFrom: { secretKeyRef: { name: secret, key } } }] });
  const subPath = (key: string) => inContainer({ volumeMounts: [{ name: 'tls', mountPath: '/a', subPath: key }] });
  const projected = { spec: { volumes: [{ name: 'tls', projected: { sources: [{ secret: { name: secret } }] } }] } };
  const restarted = { status: { containerStatuses: [{ name: 'app', state: { running: { startedAt: day(-1) } } }] } };
  const copiedByInit = {
    spec: { containers: [{ name: 'app' }], initContainers: [{ name: 'init', ...mount }] },
    status: {
      ...restarted.status,
      initContainerStatuses: [{ name: 'init', state: { terminated: { startedAt: day(-400) } } }],
    },
  };
  const untilOld = { files: 'Until', untilTime: day(30) };

  test.each([
    ['a volume from before the renewal', -400, {}, untilOld],
    ['a volume from after it', -300, {}, { files: 'Until', untilTime: day(395) }],
    ['a volume from before each known certificate', -701, {}, { files: 'MustRestart' }],
    ['a container that has restarted', -701, restarted, { untilTime: day(395) }],
    ['a projected volume', -400, projected, untilOld],
    ['a subPath', -400, subPath('tls.crt'), untilOld],
    ['env', -400, fromKey('tls.crt'), untilOld],
    ['envFrom', -400, inContainer({ envFrom: [{ secretRef: { name: secret } }] }), untilOld],
    ['an init container', -400, copiedByInit, untilOld],
    ['only the CA', -701, subPath('ca.crt'), { files: 'NoEnd' }],
    ['a container that waits', -701, { status: { containerStatuses: [] } }, { files: 'NotRunning' }],
  ])('%s', async (_, started, changes, expected) => {
    expect((await clients({ pods: [podOf('prod/api', '10.0.0.7', started, changes)] })).pods).toMatchObject([expected]);
  });

  test.each([
    ['a volume that no container mounts', podOf('prod/a', '', -1, inContainer({}))],
    ['a Secret of that name in another namespace', podOf('blog/a', '')],
    ['a Pod that has ended', podOf('prod/a', '', -1, { status: { phase: 'Succeeded' } })],
    [
      'a member',
      podOf('prod/a', '', -1, { metadata: { labels: { 'app.kubernetes.io/managed-by': 'etcd-operator' } } }),
    ],
  ])('are not listed for %s', async (_, pod) => {
    expect((await clients({ pods: [pod], logs: { [first]: [rejected('10.9.9.9', errors.http)] } })).pods).toEqual([]);
  });

  test('end with the old CA, unless the Pod has started since the new one is in the Secret', async () => {
    const cluster = clusterWith({}, { caReload: { readBefore: day(-2), deadline: day(5) } });
    const pods = [podOf('prod/new', '', -1), podOf('prod/old', '', -3), podOf('prod/ca', '', -3, fromKey('ca.crt'))];
    const report = await clients({ cluster, pods });
    expect(report.pods.map(({ untilTime }) => untilTime)).toEqual([day(5), day(5), day(395)]);
    expect(report.screen.match(/deployment\/\w+/g)).toEqual(['deployment/old', 'deployment/ca']);
  });

  test('end with their login, if that was replaced', async () => {
    const certificates = [
      { issueTime: day(-9), expiryTime: day(1), issuer: 'ca', username: 'api' },
      { issueTime: day(-1), expiryTime: day(700), issuer: 'ca', username: 'api.1' },
    ];
    const status = { binding: { name: 'api-etcd' }, username: 'api.1', login: 'Certificate', certificates };
    const user = { metadata: { namespace: 'prod', name: 'api' }, spec: { cluster: { name: 'shop' } }, status };
    const spec = { volumes: [{ name: 'tls', secret: { secretName: 'api-etcd' } }] };
    const report = await clients({ users: [user], pods: [podOf('prod/a', '', -5, { spec })] });
    expect(report.pods).toMatchObject([{ untilTime: day(1), endedBy: 'ReplacedLogin' }]);
    expect(report.screen).toContain('deployment/a');
  });

  test('that have ended need a restart, also if the status still lists them', async () => {
    const clientCertificates = [{ secret, issueTime: day(-90), expiryTime: day(-1) }];
    const report = await clients({ cluster: clusterWith({}, { clientCertificates }), pods: [podOf('prod/a', '', -5)] });
    expect(report.pods).toMatchObject([{ files: 'MustRestart' }]);
  });

  test('are unknown while the status lists no certificate', async () => {
    const report = await clients({ cluster: clusterWith({}, { clientCertificates: [] }), pods: [podOf('prod/a', '')] });
    expect(report.pods).toMatchObject([{ files: 'Unknown' }]);
  });

  test.each([
    [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db' }, 'kubectl rollout restart statefulset/db -n prod'],
    [{ apiVersion: 'apps/v1', kind: 'DaemonSet', name: 'db' }, 'kubectl rollout restart daemonset/db -n prod'],
    [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: 'alone' }, 'kubectl delete pod a-5d9f-x2k7q -n prod'],
    [{ apiVersion: 'apps.kruise.io/v1', kind: 'StatefulSet', name: 'db' }, 'kubectl delete pod a-5d9f-x2k7q -n prod'],
    [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: hostileText }, 'kubectl delete pod a-5d9f-x2k7q -n prod'],
    [undefined, 'kubectl get pod a-5d9f-x2k7q -n prod -o yaml | kubectl replace --force -f -'],
  ])('are renewed by a restart of %j', async (owner, restartCommand) => {
    const metadata = { ownerReferences: owner ? [{ ...owner, controller: true }] : [] };
    expect((await clients({ pods: [podOf('prod/a', '', -1, { metadata })] })).pods).toMatchObject([{ restartCommand }]);
  });
});

const tenant = {
  metadata: { namespace: 'blog', name: 'web' },
  spec: { cluster: { namespace: 'prod', name: 'shop' } },
  status: {
    binding: { name: 'web-etcd' },
    username: 'blog_web_1',
    certificates: [{ issueTime: day(-9), expiryTime: day(9) }],
  },
};
const tenantPod = podOf('blog/web', '10.0.1.1', -1, {
  spec: { volumes: [{ name: 'tls', secret: { secretName: 'web-etcd' } }] },
});
const withAuth = clusterWith({ auth: { enabled: true } }, { auth: { enabled: true } });
const withSharedUser = clusterWith(
  { auth: { enabled: true, users: [{ name: 'client', roles: ['root'] }] } },
  { auth: { enabled: true } },
);

describe('a refused client', () => {
  test('is counted over all members, with the Secret, the folder and the restart of its Pod', async () => {
    const logs = {
      [first]: [rejected('10.0.1.1', errors.expired, '', 9)],
      [second]: [rejected('10.0.1.1', errors.expired)],
    };
    const report = await clients({ cluster: withAuth, users: [tenant], pods: [tenantPod], logs });
    expect(report.pods).toMatchObject([{ namespace: 'blog', secret: 'web-etcd', untilTime: day(9) }]);
    const action = expect.stringMatching(/Secret web-etcd in \/etc\/etcd.*rollout restart deployment\/web -n blog/);
    expect(report.refused).toMatchObject([
      { pods: ['blog/web-5d9f-x2k7q'], cause: 'CertificateExpired', count: 2, lastTime: rfc3339(now - 3000), action },
    ]);
  });

  test.each([
    ['prod/a', clusterWith(), 'Mount the Secret shop-client-tls'],
    ['blog/a', clusterWith(), 'kubectl create secret generic prod-shop-client-tls -n blog'],
    ['prod/a', withAuth, 'create an EtcdUser in the namespace prod'],
    ['prod/a', withSharedUser, 'Mount the Secret shop-client-tls'],
  ])('in %s without a Secret is told which one it can get', async (key, cluster, words) => {
    const logs = { [first]: [rejected('10.0.0.7', errors.http)] };
    const { refused } = await clients({ cluster, pods: [podOf(key, '10.0.0.7', -1, withoutSecret)], logs });
    expect(refused).toMatchObject([{ action: expect.stringContaining(words) }]);
  });

  const ownCertificate = clusterWith({ tls: { client: { issuer: { type: 'Secret', secretName: 'own' } } } });

  test.each([
    ['db.example', clusterWith(), 'WrongServerName'],
    ['db.example', clusterWith({ tls: { client: { extraNames: ['db.example'] } } }), 'DistrustsMembers'],
    ['db.example', ownCertificate, 'DistrustsMembers'],
    ['shop-client', clusterWith(), 'DistrustsMembers'],
    ['', clusterWith(), 'DistrustsMembers'],
  ])(
    'that dials %j is blamed for the name only if the certificate is known to lack it',
    async (name, cluster, cause) => {
      const { refused } = await clients({ cluster, logs: { [first]: [rejected('10.0.0.7', errors.distrust, name)] } });
      expect(refused).toMatchObject([{ cause }]);
    },
  );

  test('is not the Pod that got its address later, has ended before, or shares that of its node', async () => {
    const ended = {
      phase: 'Failed',
      containerStatuses: [{ name: 'app', state: { terminated: { finishedAt: day(-0.5) } } }],
    };
    const pods = [
      podOf('prod/later', '10.0.0.7', 0),
      podOf('prod/ended', '10.0.0.7', -1, { status: ended }),
      podOf('prod/host', '192.0.2.1', -1, { spec: { hostNetwork: true } }),
    ];
    const logs = { [first]: [rejected('10.0.0.7', errors.http), rejected('192.0.2.1', errors.http, '', 9)] };
    expect((await clients({ pods, logs })).refused).toMatchObject([{ pods: [] }, { pods: [], node: 'node-1' }]);
  });

  test('is neither the operator, a member, nor a probe', async () => {
    const labelled = (key: string, ip: string, label: string) =>
      podOf(key, ip, -1, { metadata: { labels: { [`app.kubernetes.io/${label}`]: 'etcd-operator' } } });
    const pods = [labelled('system/operator', '10.0.0.1', 'name'), labelled('prod/member', '10.0.0.2', 'managed-by')];
    const lines = [
      rejected('10.0.0.1', errors.http),
      rejected('10.0.0.2', errors.expired),
      rejected('10.0.0.3', errors.expired, `${second}.prod.svc.cluster.local`),
      rejected('10.0.0.4', 'EOF'),
      rejected('10.0.0.4', 'read tcp 10.0.0.2:2379->10.0.0.4:1: read: connection reset by peer'),
      logLine({ msg: 'rejected connection on peer endpoint', 'remote-addr': '10.0.0.5:1', error: errors.http }),
      unknownUser('_operator'),
    ];
    expect((await clients({ pods, logs: { [first]: lines } })).refused).toEqual([]);
  });

  test('with an unknown user is found by its Secret, and its write counts once', async () => {
    const request = 'header:<ID:1 username:"client" auth_revision:4 > put:<key:"a" value_size:1 >';
    const lines = [
      unknownUser('client'),
      logLine({ msg: 'failed to apply request', request, error: 'auth: permission denied' }),
    ];
    const { refused } = await clients({
      cluster: withAuth,
      pods: [podOf('prod/a', ''), podOf('prod/later', '', 0)],
      logs: { [first]: lines, [second]: lines },
    });
    expect(refused).toMatchObject([
      { cause: 'UnknownUser', pods: ['prod/a-5d9f-x2k7q'], count: 1, action: expect.stringContaining('kubectl patch') },
    ]);
  });

  test('chooses no line of the screen, and no word of a command', async () => {
    const lines = [
      rejected('10.0.0.7', errors.distrust, hostileText),
      rejected('10.0.0.8', hostileText),
      rejected(hostileText, errors.http),
      unknownUser(hostileText),
    ];
    const { screen, calls, refused } = await clients({ cluster: withAuth, logs: { [first]: lines } });
    expect(refused).toHaveLength(3);
    expect(screen).not.toMatch(controlCharacter);
    expect(screen).not.toMatch(/^\s*FORGED/im);
    expect([...calls, ...commandsIn(screen), ...(screen.match(/`[^`]*`/g) ?? [])].join()).not.toMatch(/FORGED/i);
  });
});

describe('what it has not read', () => {
  const logs = { [first]: [rejected('10.0.1.1', errors.http)] };

  test.each([
    [/^logs/, /The log of shop-.*Unknown: no log|Unknown: no log[^]*The log of shop-/],
    [/v1\/pods/, /Pod blog\/web-[^]*The Pods of all namespaces: you cannot list them/],
    [/\/pods/, /10\.0\.1\.1 \(a Pod[^]*namespace prod: you cannot[^]*The Pods of blog/],
    [/raw.*etcdusers/, /The EtcdUsers of other namespaces: you cannot/],
  ])('is named if Kubernetes refuses %s', async (refuses, words) => {
    const { screen } = await clients({ users: [tenant], pods: [tenantPod], logs, refuses });
    expect(screen).toMatch(words);
    expect(screen).not.toContain('Nobody');
  });

  test.each([
    [{ logLevel: 'Error' }, 'logLevel'],
    [{ extraArgs: { 'log-outputs': '/logs/etcd.log' } }, 'log-outputs'],
  ] as const)('includes the refusals that no log has with %j', async (etcd, words) => {
    const report = await clients({ cluster: clusterWith({ etcd }) });
    expect(report).toMatchObject({ refused: undefined, unread: [expect.stringContaining(words)] });
  });

  test('includes what is beyond its limits, and the screen stays short', async () => {
    const ipOf = (n: number): string => `10.1.${String(n >> 8)}.${String(n & 255)}`;
    const pods = Array.from({ length: limits.pods + 1 }, (_, n) => podOf(`prod/a${String(n)}`, ipOf(n), -701));
    const lines = Array.from({ length: limits.logLines + 1 }, (_, n) => rejected(ipOf(n), errors.expired));
    const report = await clients({ pods, logs: { [first]: lines } });
    expect([report.pods.length, report.refused?.length]).toEqual([limits.pods, limits.logLines]);
    expect(report.unread).toEqual([
      expect.stringContaining('only the first'),
      expect.stringContaining('A part of the log'),
    ]);
    expect(report.screen.split('\n').length).toBeLessThan(200);
  });

  test('is no Secret, and no other namespace without a reason', async () => {
    expect((await clients({})).calls.filter((line) => /secret|v1\/pods/.test(line))).toEqual([]);
  });
});

describe('a line of the log', () => {
  test.each([
    [
      "tls: failed to verify client's certificate: x509: certificate has expired or is not yet valid",
      'CertificateExpired',
    ],
    ['local error: tls: bad record MAC', 'DistrustsMembers'],
    ['remote error: tls: unknown certificate authority', 'DistrustsMembers'],
    ['tls: client offered only unsupported versions: [302 301]', 'NoCommonProtocol'],
    [`tls: client requested unsupported application protocols (["${errors.http}"])`, 'HandshakeFailed'],
  ])('with %j', (error, cause) => {
    expect(countRefusals([rejected('[fd00::7]', error)])).toMatchObject([{ cause, address: 'fd00::7' }]);
  });

  test('gives the same refusal in both formats, whatever name the client has chosen', async () => {
    const property = fc.property(fc.string({ unit: 'binary', maxLength: 60 }), (user) => {
      const msg = 'cannot find a user for permission check';
      const console = ['2026-01-01T00:00:00Z', 'error', 'auth/store.go:1', msg, JSON.stringify({ 'user-name': user })];
      const expected = { cause: 'UnknownUser', user };
      expect(parseRefusal(JSON.stringify({ msg, 'user-name': user }))).toEqual(expected);
      expect(parseRefusal(console.join('\t'))).toEqual(expected);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });

  test('is no refusal if it only quotes one, or is any other text', async () => {
    const quoted = rejected('10.0.0.7', errors.http);
    const property = fc.property(fc.oneof(fc.string({ unit: 'binary' }), fc.json()), (text) => {
      const line = logLine({ msg: 'apply request took too long', request: `${text}\n${quoted}` });
      expect(countRefusals([text, `${day(0)} ${text}`, line])).toEqual([]);
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });
});

test.each([
  [clusterWith(), ', Secret shop-client-tls'],
  [withAuth, ', with the Secret of their user'],
  [clusterWith({ auth: { enabled: true, users: [{ name: 'client', roles: ['root'] }] } }), ', Secret shop-client-tls'],
])('`status` has the address, and names the shared Secret only if it has rights', (cluster, words) => {
  expect(statusScreen(cluster, { now })).toContain(`\n  clients: ${cluster.status?.endpoint ?? ''}${words}\n`);
});
