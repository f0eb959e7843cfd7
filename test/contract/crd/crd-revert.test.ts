/**
 * Server-side apply can empty each map, object and list again, as `helm rollback` and a revert in Git need it.
 *
 * @level extended
 * @builds kubernetes, etcd-3.6
 */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { podHashesOf, storageHash, type PodInput } from '../../../src/controllers/cluster/desired/pod.ts';
import { withDefaults } from '../../../src/crd/defaults.ts';
import { apiVersion } from '../../../src/crd/kinds.ts';
import {
  etcdClusterCrd,
  etcdOperationCrd,
  etcdSnapshotCrd,
  etcdSnapshotScheduleCrd,
  etcdUserCrd,
} from '../../../tools/generate/crds.ts';
import { nullableSections } from '../../../tools/generate/revertible.ts';
import { pathsByKind, startCrdTestEnv, type CrdTestEnv } from '../../support/environments/crd.ts';
import { releasedLines, releasesWithPodHashes } from '../../support/released.ts';

let env: CrdTestEnv;

beforeAll(async () => {
  env = await startCrdTestEnv();
}, 600_000);
afterAll(() => env.stop());

const map = { a: 'b' };
const metadata = { labels: map, annotations: map };
const resources = { requests: { cpu: '1' }, limits: { cpu: '2' } };
const volumeMounts = [{ name: 'a', mountPath: '/a' }];
const variables = [{ name: 'A', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }];

const cluster = {
  image: { pullSecrets: [{ name: 'a' }] },
  resources,
  storage: { claimLabels: map, claimAnnotations: map },
  inheritedMetadata: metadata,
  pod: {
    ...metadata,
    affinity: { podAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [] } },
    nodeSelector: map,
    dnsConfig: { searches: ['a'] },
    securityContext: { runAsUser: 1 },
    containerSecurityContext: { runAsUser: 1 },
    env: variables,
    volumes: [
      { name: 'a', secret: { secretName: 'a' } },
      { name: 'b', configMap: { name: 'b' } },
      { name: 'c', emptyDir: { medium: 'Memory' } },
    ],
    volumeMounts: [],
    sidecars: [{ name: 'a', image: 'a', env: variables, resources }],
  },
  placement: { rebalance: 'Automatic' },
  etcd: { extraArgs: { 'max-txn-ops': '256' } },
  recovery: { quorumLoss: {} },
  tls: {
    client: { secretTemplate: metadata },
    peer: { mode: 'Require', issuer: { type: 'Secret', secretName: 'a' } },
  },
  auth: {
    enabled: false,
    roles: [{ name: 'a', permissions: [{ access: 'Read', prefix: '/' }] }],
    users: [{ name: 'a', certificate: true }],
  },
  maintenance: { defragment: { policy: 'Never' } },
  backup: {
    destination: { type: 'GCS', gcs: { bucket: 'saved' } },
    agent: { ...metadata, resources, env: variables, nodeSelector: map },
    history: {},
  },
  bootstrap: { fromBackup: { policy: 'IfPresent' } },
  service: metadata,
  networkPolicy: { enabled: true },
};

/** For each kind, specs that together fill everything that can be empty. The API server adds the defaults. */
const kinds: readonly (readonly [string, Record<string, unknown>, readonly object[]])[] = [
  [
    'EtcdCluster',
    etcdClusterCrd(),
    [
      cluster,
      {
        backup: cluster.backup,
        pod: {
          volumes: [{ name: 'a', emptyDir: {} }],
          volumeMounts,
          sidecars: [{ name: 'a', image: 'a', volumeMounts }],
        },
      },
    ],
  ],
  ['EtcdOperation', etcdOperationCrd(), []],
  ['EtcdSnapshot', etcdSnapshotCrd(), []],
  [
    'EtcdSnapshotSchedule',
    etcdSnapshotScheduleCrd(),
    [{ clusterName: 'etcd', schedule: '0 2 * * *', retention: { last: 1 }, template: metadata }],
  ],
  ['EtcdUser', etcdUserCrd(), [{ cluster: { name: 'etcd' }, secretTemplate: metadata }]],
];

/** These cannot be edited, or are invalid when they are empty. */
const neverEmptied = ['check', 'usage', 'standby', 'restoreKeys', 'listChanges'];

interface Schema {
  readonly type?: string;
  readonly required?: readonly string[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly 'x-kubernetes-list-type'?: string;
}

/** The paths of the objects without required fields, and of the lists that apply merges. `*` is any item. */
function emptiablePaths(schema: Schema, path: readonly string[] = []): readonly (readonly string[])[] {
  const isMergedList = schema['x-kubernetes-list-type'] === 'map';
  const isEmptiable = isMergedList || (schema.type === 'object' && schema.required === undefined);
  return [
    ...(isEmptiable && path.length > 0 ? [path] : []),
    ...Object.entries(schema.properties ?? {}).flatMap(([name, each]) => emptiablePaths(each, [...path, name])),
    ...(isMergedList ? emptiablePaths(schema.items ?? {}, [...path, '*']) : []),
  ];
}

function emptied(value: unknown, [name, ...rest]: readonly string[]): unknown {
  if (value === undefined) return undefined;
  if (name === undefined) return Array.isArray(value) ? [] : {};
  if (Array.isArray(value)) return value.map((item) => emptied(item, rest));
  return { ...Object(value), [name]: emptied(Object(value)[name], rest) };
}

let count = 0;

/** Applies the specs to a new object, one after another. Resolves to each stored spec, or the refusal. */
async function applyAll(kind: string, specs: readonly unknown[]): Promise<readonly unknown[]> {
  count += 1;
  const name = `object-${String(count)}`;
  const results: unknown[] = [];
  for (const spec of specs) {
    const path = `${pathsByKind[kind] ?? ''}/${name}?fieldManager=helm`;
    const answer = await env.api.patch(path, { apiVersion, kind, metadata: { name }, spec }, 'apply-patch');
    results.push(answer.status < 300 ? answer.object['spec'] : answer.message);
  }
  return results;
}

/** Drops the lists that are empty: apply removes one with its last item. */
const withoutEmptyLists = (spec: unknown): unknown =>
  JSON.parse(JSON.stringify(spec, (_, value) => (Array.isArray(value) && value.length === 0 ? undefined : value)));

describe.each(kinds)('%s', (kind, crd, filledSpecs) => {
  const paths = emptiablePaths(Object(crd).spec.versions[0].schema.openAPIV3Schema.properties.spec)
    .map((path) => path.join('.'))
    .filter((path) => !neverEmptied.includes(path));

  test('each map, object and list can be filled, and emptied again', async () => {
    const done = new Set<string>();
    for (const given of filledSpecs) {
      const [filled] = await applyAll(kind, [given]);
      expect(filled).toEqual(expect.any(Object));
      for (const path of paths) {
        const empty = emptied(filled, path.split('.'));
        if (done.has(path) || JSON.stringify(empty) === JSON.stringify(filled)) continue;
        const [first, , last] = await applyAll(kind, [empty, filled, empty]);
        // Another field of this spec needs the content.
        if (typeof first === 'string') continue;
        const isNull = nullableSections.includes(path) && Object(last)[path] === null;
        const expected = isNull ? { ...Object(first), [path]: null } : first;
        expect([path, withoutEmptyLists(last)]).toEqual([path, withoutEmptyLists(expected)]);
        done.add(path);
      }
    }
    expect(paths.filter((path) => !done.has(path))).toEqual([]);
  }, 300_000);
});

type Member = Pick<PodInput, 'spec' | 'settings' | 'version' | 'tls'> & { readonly hashes: object };

test.each(releasesWithPodHashes)(
  'a spec keeps the Pod hashes of %s when it is stored under these CRDs',
  async (release) => {
    for (const line of releasedLines('pod-hashes.jsonl', release)) {
      const { spec: given, settings, version, tls, hashes }: Member = JSON.parse(line);
      // Without client certificates, a new cluster must say `auth.enabled`.
      const [stored] = await applyAll('EtcdCluster', [{ auth: { enabled: false }, ...given }]);
      expect(stored).toEqual(expect.any(Object));
      const spec = withDefaults(Object(stored));
      expect({ ...podHashesOf(spec, settings, version, tls), storage: storageHash(spec) }).toEqual(hashes);
    }
  },
  300_000,
);
