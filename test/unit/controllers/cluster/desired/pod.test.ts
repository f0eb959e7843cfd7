// The most important properties of a member's Pod. The golden files have all of it.
import { describe, expect, test } from '@jest/globals';
import { versionVariables } from '../../../../../src/controllers/cluster/desired/arguments.ts';
import { desiredContainer } from '../../../../../src/controllers/cluster/desired/container.ts';
import { desiredPod, podHashesOf } from '../../../../../src/controllers/cluster/desired/pod.ts';
import { clusterLabels, memberHost } from '../../../../../src/controllers/cluster/desired/names.ts';
import type { EtcdClusterSpec } from '../../../../../src/crd/schema/etcdcluster.ts';
import { annotations, labels } from '../../../../../src/crd/labels.ts';
import { ticketVariables } from '../../../../../src/etcd/ticket.ts';
import { cluster, examplePod, exampleSpec, settings, type SpecChanges } from './example.ts';

const image = { pullPolicy: 'IfNotPresent' } as const;
const digest = `sha256:${'a'.repeat(64)}`;
const imageOf = (spec: SpecChanges, version = '3.6.16') => desiredContainer(examplePod(spec, { version })).image;
const valueOf = (spec: SpecChanges, name: string) =>
  desiredContainer(examplePod(spec)).env?.find((variable) => variable.name === name)?.value;

describe('the image', () => {
  test("is the operator's repository with the version as its tag", () => {
    expect(imageOf({ image })).toBe('gcr.io/etcd-development/etcd:v3.6.16');
  });

  test('can come from a registry with a port', () => {
    expect(imageOf({ image: { ...image, repository: 'registry:5000/etcd' } })).toBe('registry:5000/etcd:v3.6.16');
  });

  test('has the digest of the version that the spec asks for', () => {
    expect(imageOf({ image: { ...image, digest } })).toBe(`gcr.io/etcd-development/etcd:v3.6.16@${digest}`);
  });

  test('has no digest if the member runs another version than the spec: the digest would win over the tag', () => {
    expect(imageOf({ image: { ...image, digest }, version: '3.7.3' })).toBe('gcr.io/etcd-development/etcd:v3.6.16');
  });

  test('has the digest if the spec has no version', () => {
    const { version: _, ...spec } = exampleSpec({ image: { ...image, digest } });
    expect(desiredContainer({ ...examplePod(), spec }).image).toMatch(/@sha256:/);
  });

  test("is pulled with the operator's secrets unless the spec has its own", () => {
    const own = { ...settings, etcdImagePullSecrets: ['ours'] };
    const secretsFor = (spec: SpecChanges) => desiredPod(examplePod(spec, { settings: own })).spec?.imagePullSecrets;
    expect(secretsFor({})).toEqual([{ name: 'ours' }]);
    expect(secretsFor({ image: { ...image, pullSecrets: [{ name: 'theirs' }] } })).toEqual([{ name: 'theirs' }]);
  });
});

describe('the Go runtime', () => {
  test('follows the limits that the container has when it starts, also those that other tools set', () => {
    expect(desiredContainer(examplePod()).env).toEqual([
      { name: 'GOMAXPROCS', valueFrom: { resourceFieldRef: { resource: 'limits.cpu', divisor: '1' } } },
      { name: 'MEMORY_LIMIT_MIB', valueFrom: { resourceFieldRef: { resource: 'limits.memory', divisor: '1Mi' } } },
      { name: 'GOMEMLIMIT', value: '$(MEMORY_LIMIT_MIB)000000' },
    ]);
  });

  test('gets the rest of the memory if the data is in memory, and no limit if nothing is left', () => {
    const limit = (memory: string) =>
      valueOf({ storage: { size: '1Gi', medium: 'Memory' }, resources: { limits: { memory } } }, 'GOMEMLIMIT');
    expect(limit('2Gi')).toBe('966367641');
    expect(limit('1Gi')).toBe('off');
  });
});

describe('the container', () => {
  test('starts only when its ticket exists', () => {
    expect(desiredContainer(examplePod()).envFrom).toEqual([
      { configMapRef: { name: 'shop-abcde-ticket', optional: false } },
    ]);
  });

  test('sets no option both as a variable and as an argument: etcd refuses that', () => {
    const { args = [] } = desiredContainer(examplePod());
    const asVariable = args.map((arg) => `ETCD_${arg.slice(2, arg.indexOf('=')).toUpperCase().replaceAll('-', '_')}`);
    for (const version of ['3.4.31', '3.5.35', '3.6.16', '3.7.3']) {
      const members = [{ name: 'a', peerURL: 'http://a' }];
      const options = versionVariables(exampleSpec(), version);
      const variables = Object.keys(ticketVariables({ state: 'new', members, token: 't', options }));
      expect(variables.filter((variable) => asVariable.includes(variable))).toEqual([]);
    }
  });

  test.each([
    ['3.4.31', '--logger=zap'],
    ['3.7.3', '--logger=zap', '--pre-vote=true'],
  ])('for %s has the arguments of all minor versions', (version, ...expected) => {
    const { args } = desiredContainer(examplePod({}, { version }));
    const common = ['--name=shop-abcde', '--data-dir=/var/lib/etcd/data', '--auto-compaction-retention=5m'];
    expect(args).toEqual(expect.arrayContaining([...common, ...expected]));
  });

  test('does not exist for an unknown version: without arguments etcd would create a cluster of its own', () => {
    expect(() => desiredContainer(examplePod({}, { version: '3.99.0' }))).toThrow(/shop-abcde.*3\.99\.0/);
  });

  test('has the quota of the spec, or one that fits the volume', () => {
    const quota = (spec: SpecChanges) =>
      desiredContainer(examplePod(spec)).args?.find((arg) => arg.startsWith('--quota-backend-bytes='));
    const { etcd } = exampleSpec();
    expect(quota({ etcd: { ...etcd, backendQuota: '1Gi' } })).toBe('--quota-backend-bytes=1073741824');
    const computed = Number(quota({ storage: { size: '1Gi', medium: 'Disk' } })?.split('=')[1]);
    expect(computed).toBeGreaterThan(0);
    expect(computed).toBeLessThan(1024 ** 3 / 2);
  });

  test('is killed only after a minute without an answer, and has an hour to start', () => {
    const { startupProbe, livenessProbe } = desiredContainer(examplePod());
    const patience = (probe: typeof livenessProbe) =>
      ((probe?.failureThreshold ?? 0) - 1) * (probe?.periodSeconds ?? 0);
    expect(patience(livenessProbe)).toBeGreaterThanOrEqual(60);
    expect(patience(startupProbe)).toBeGreaterThanOrEqual(3599);
  });

  test('lives on while it defragments its database, and gets no new clients', () => {
    const { livenessProbe, readinessProbe } = desiredContainer(examplePod());
    expect(livenessProbe?.httpGet?.path).toBe('/livez?exclude=serializable_read');
    expect(readinessProbe?.httpGet?.path).toBe('/livez');
  });

  test.each(['startupProbe', 'livenessProbe', 'readinessProbe'] as const)(
    'does not need a leader for its %s',
    (name) => {
      expect(desiredContainer(examplePod())[name]?.httpGet).toMatchObject({ port: 2381, scheme: 'HTTP' });
      expect(desiredContainer(examplePod())[name]?.httpGet?.path).toMatch(/^\/livez/);
      expect(desiredContainer(examplePod({}, { version: '3.4.20' }))[name]?.tcpSocket).toEqual({ port: 2381 });
    },
  );
});

describe('the Pod', () => {
  test('has the DNS name of its peer URL', () => {
    const { hostname = '', subdomain = '' } = desiredPod(examplePod()).spec ?? {};
    expect(`${hostname}.${subdomain}.prod.svc.cluster.local`).toBe(memberHost(cluster, 'shop-abcde'));
  });

  test('keeps the labels and annotations of the operator, whatever the spec says', () => {
    const theirs = {
      ...Object.fromEntries(Object.keys(clusterLabels(cluster)).map((key) => [key, 'x'])),
      team: 'shop',
    };
    const pod = { labels: { ...theirs, [labels.role]: 'x' }, annotations: { [annotations.podHash]: 'x' } };
    const { metadata } = desiredPod(examplePod({ pod }));
    expect(metadata?.labels).toEqual({
      ...clusterLabels(cluster),
      [labels.member]: 'shop-abcde',
      [labels.role]: 'voter',
      team: 'shop',
    });
    expect(metadata?.annotations?.[annotations.podHash]).toMatch(/^[0-9a-f]{16}$/);
  });

  test('has the note of the version only if there is no PVC', () => {
    const memory = desiredPod(examplePod({ storage: { size: '1Gi', medium: 'Memory' } }));
    expect(memory.metadata?.annotations?.[annotations.version]).toBe('3.6.16');
    expect(desiredPod(examplePod()).metadata?.annotations?.[annotations.version]).toBeUndefined();
  });

  test('stays on a failed node: only the operator replaces members', () => {
    const tolerations = desiredPod(examplePod({ pod: { tolerations: [{ key: 'dedicated' }] } })).spec?.tolerations;
    expect(tolerations).toEqual([
      { key: 'node.kubernetes.io/not-ready', operator: 'Exists', effect: 'NoExecute' },
      { key: 'node.kubernetes.io/unreachable', operator: 'Exists', effect: 'NoExecute' },
      { key: 'dedicated' },
    ]);
  });

  test('is spread by default, as the spec says, or not at all', () => {
    const spread = (pod: EtcdClusterSpec['pod']) =>
      desiredPod(examplePod(pod === undefined ? {} : { pod })).spec?.topologySpreadConstraints;
    expect(spread(undefined)?.map((one) => one.topologyKey)).toEqual([
      'kubernetes.io/hostname',
      'topology.kubernetes.io/zone',
    ]);
    const labelSelector = { matchLabels: { team: 'shop' } };
    const given = { maxSkew: 2, topologyKey: 'rack', whenUnsatisfiable: 'DoNotSchedule' };
    expect(spread({ topologySpreadConstraints: [{ ...given, labelSelector }] })).toEqual([{ ...given, labelSelector }]);
    expect(spread({ topologySpreadConstraints: [given] })?.[0]?.labelSelector?.matchLabels?.[labels.cluster]).toBe(
      'shop',
    );
    expect(spread({ topologySpreadConstraints: [] })).toEqual([]);
  });
});

describe('the hash of the Pod', () => {
  const podHash = (spec: EtcdClusterSpec, version: string) => podHashesOf(spec, settings, version).pod;
  const before = podHash(exampleSpec(), '3.6.16');
  const { etcd, integrity, storage, resources } = exampleSpec();

  test.each<[string, SpecChanges]>([
    ['the pull policy of the image', { image: { pullPolicy: 'Always' } }],
    ['resources', { resources: { ...resources, limits: { cpu: '1' } } }],
    ['the size of the volume, which the quota follows', { storage: { ...storage, size: '9Gi' } }],
    ['the medium', { storage: { ...storage, medium: 'Memory' } }],
    ['the Pod', { pod: { nodeSelector: { disk: 'nvme' } } }],
    ['etcd', { etcd: { ...etcd, logLevel: 'Debug' } }],
    ['the data check at the start', { integrity: { ...integrity, checkAtBoot: false } }],
    ['how often data is compared', { integrity: { ...integrity, checkInterval: '4h' } }],
  ])('changes with %s', (_, change) => {
    expect(podHash(exampleSpec(change), '3.6.16')).not.toBe(before);
  });

  test.each<[string, SpecChanges]>([
    ['the size of the cluster', { size: 5 }],
    ['paused', { paused: true }],
    ['what happens to wrong data', { integrity: { ...integrity, onCorruption: 'Report' } }],
    ['labels and annotations of PVCs', { storage: { claimLabels: { team: 'a' }, claimAnnotations: { note: 'x' } } }],
    [
      'the retention of PVCs',
      { storage: { retention: { whenDeleted: 'Delete', whenScaled: 'Retain', whenReplaced: 'Retain' } } },
    ],
    [
      'labels and annotations of all objects',
      { inheritedMetadata: { labels: { team: 'a' }, annotations: { note: 'x' } } },
    ],
    ['the Service', { service: { type: 'LoadBalancer', labels: { team: 'a' }, annotations: { note: 'x' } } }],
    ['the budget', { disruptionBudget: 'None' }],
    ['when a member is replaced', { recovery: { replaceAfter: 'Never' } }],
    ['protection', { deletionProtection: true }],
    ['the handling of PVCs of an earlier cluster', { bootstrap: { retainedClaims: 'Adopt' } }],
    ['a storage class, which only the PVC has', { storage: { ...storage, storageClassName: 'fast' } }],
    ['the same resources in other units', { resources: { requests: { cpu: '0.1', memory: '262144Ki' } } }],
    ['an empty section for the Pod', { pod: {} }],
    ['the image, which can change in a running Pod', { image: { ...image, digest } }],
  ])('does not change with %s', (_, change) => {
    expect(podHash(exampleSpec(change), '3.6.16')).toBe(before);
  });

  test('changes neither with the version nor with the member, its role or its cluster', () => {
    const hashOf = (changes: Parameters<typeof examplePod>[1]) =>
      desiredPod(examplePod({}, changes)).metadata?.annotations?.[annotations.podHash];
    expect(hashOf({})).toBe(before);
    for (const version of ['3.5.35', '3.7.3']) expect(hashOf({ version })).toBe(before);
    const other = { cluster: { ...cluster, name: 'other' }, member: 'shop-fghij', role: 'learner' } as const;
    expect(hashOf(other)).toBe(before);
  });

  test('changes with settings of the operator that change the Pod, and not with those that change only the image', () => {
    const hashes = podHashesOf(exampleSpec(), settings, '3.6.16');
    const pulling = podHashesOf(exampleSpec(), { ...settings, etcdImagePullSecrets: ['x'] }, '3.6.16');
    expect(pulling).toEqual({ pod: expect.not.stringMatching(hashes.pod), image: hashes.image });
    const moved = podHashesOf(exampleSpec(), { ...settings, etcdImageRepository: 'elsewhere/etcd' }, '3.6.16');
    expect(moved).toEqual({ pod: hashes.pod, image: expect.not.stringMatching(hashes.image) });
    const born = podHashesOf(exampleSpec(), { ...settings, clusterDomain: 'corp', defaultVersion: '3.7.3' }, '3.6.16');
    expect(born).toEqual(hashes);
  });

  test('does not change with the order of arguments', () => {
    const extra = (extraArgs: Record<string, string>) =>
      podHash(exampleSpec({ etcd: { ...etcd, extraArgs } }), '3.6.16');
    expect(extra({ 'max-wals': '3', 'max-txn-ops': '9' })).toBe(extra({ 'max-txn-ops': '9', 'max-wals': '3' }));
    expect(extra({ 'max-wals': '3' })).not.toBe(extra({ 'max-wals': '4' }));
  });

  test('changes with a version that has other probes, or fewer arguments', () => {
    expect(podHash(exampleSpec(), '3.4.13')).not.toBe(before);
    const spec = exampleSpec({ etcd: { ...etcd, extraArgs: { 'experimental-unheard-of': '1' } } });
    expect(podHash(spec, '3.7.3')).not.toBe(podHash(spec, '3.6.16'));
    const renamed = exampleSpec({ etcd: { ...etcd, extraArgs: { 'compaction-batch-limit': '9' } } });
    expect(podHash(renamed, '3.5.35')).toBe(podHash(renamed, '3.7.3'));
  });

  test('does not change with the volume if the spec has a quota', () => {
    const fixed = { etcd: { ...etcd, backendQuota: '1Gi' } };
    const grown = { ...fixed, storage: { ...storage, size: '9Gi' } };
    expect(podHash(exampleSpec(grown), '3.6.16')).toBe(podHash(exampleSpec(fixed), '3.6.16'));
  });
});
