// The benchmark `plugin`: the CPU time of the commands that read a whole fleet, with that of the real kubectl. A small
// server stands in for the API server, and answers with copies of one cluster.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { apiVersion } from '../../src/crd/kinds.ts';
import type { EtcdCluster } from '../../src/crd/schema/etcdcluster.ts';
import { leaseKind, type KubeObject } from '../../src/kube/objects.ts';
import { namespaceLeaseName } from '../../src/kube/sharding/namespace-leases.ts';
import { observationAnnotations } from '../../src/kube/sharding/observation-ages.ts';
import { isRecord } from '../../src/values/deep-equal.ts';
import { testedSnapshot } from '../../test/support/builders/tested-snapshot.ts';
import { TestEnv, TestOperator } from '../../test/support/loop/loop.ts';
import { ensureBinaries } from '../build/binaries.ts';
import { bundlePlugin } from '../build/plugin.ts';
import { cpuSecondsOf } from './agent.ts';
import type { Measurement } from './page.ts';

const clusters = 1_000;
const snapshotsPerCluster = 7;

export async function measurePlugin(report: (line: string) => void): Promise<readonly Measurement[]> {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'etcdc-'));
  const script = join(folder.path, 'plugin.cjs');
  await writeFile(script, (await bundlePlugin()).code);
  const kubectl = (await ensureBinaries(['kubernetes'], report))('kubernetes', 'kubectl');
  const answers = answersFor(await settledCluster());
  for (const [path, { length }] of answers) if (length > 1e5) report(`${path}: ${(length / 1e6).toFixed(1)} MB`);
  await using server = createServer(({ url = '' }, response) => {
    const body = answers.get(url.replace(/\?.*/, ''));
    response.writeHead(body === undefined ? 404 : 200, { 'content-type': 'application/json' }).end(body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const kubeconfig = join(folder.path, 'kubeconfig');
  await writeFile(kubeconfig, kubeconfigFor(`http://127.0.0.1:${String(Object(server.address()).port)}`));
  const plugin = [
    `PATH=${dirname(kubectl)}`,
    `HOME=${folder.path}`,
    `KUBECONFIG=${kubeconfig}`,
    process.execPath,
    script,
  ];
  const measurements: Measurement[] = [];
  for (const line of ['status -A', 'audit -A', 'status -A -o json', 'audit -A -o json'])
    measurements.push(await measureCommand(line, [...plugin, ...line.split(' ')]));
  return measurements;
}

async function measureCommand(line: string, args: readonly string[]): Promise<Measurement> {
  const { stdout } = await promisify(execFile)('env', args, { maxBuffer: Infinity });
  if (new Set(stdout.match(/team-\d+/g)).size !== clusters) throw new Error(`${line} does not show each cluster`);
  const values: number[] = [];
  while (values.length < 3) values.push(await cpuSecondsOf('env', ...args));
  return { title: `${line} of ${clusters} clusters, CPU s`, values, most: 2 };
}

/** A cluster of three as the operator's own loop reports it. */
async function settledCluster(): Promise<EtcdCluster> {
  const env = new TestEnv();
  const operator = new TestOperator(env);
  await env.create(3);
  while ((await env.cluster()).status?.phase !== 'Healthy') {
    await operator.pass();
    await env.moves();
  }
  return env.cluster();
}

/** The bodies by path. Each cluster has a namespace of its own, and so a Lease. */
function answersFor(cluster: EtcdCluster): ReadonlyMap<string, string> {
  const renewTime = new Date().toISOString();
  const annotations = Object(observationAnnotations(new Map([[cluster.metadata?.name ?? '', 3_000]]), renewTime));
  const spec = { holderIdentity: 'home/operator', renewTime, leaseDurationSeconds: 400 };
  const lease = { ...leaseKind, metadata: { name: namespaceLeaseName, annotations }, spec };
  const { apiVersion: leaseVersion, plural, kind } = leaseKind;
  const versions = [{ groupVersion: leaseVersion, version: 'v1' }];
  const bodies = {
    '/api': { kind: 'APIVersions', versions: [] },
    '/apis': { kind: 'APIGroupList', groups: [{ name: 'coordination.k8s.io', versions }] },
    [`/apis/${leaseVersion}`]: { groupVersion: leaseVersion, resources: [{ name: plural, kind, namespaced: true }] },
    [`/apis/${leaseVersion}/namespaces/home/leases/operator`]: {
      ...lease,
      spec: { renewTime: '2099-01-01T00:00:00Z' },
    },
    [`/apis/${leaseVersion}/leases`]: listOf(lease, 1),
    [`/apis/${apiVersion}/etcdclusters`]: listOf(cluster, 1),
    [`/apis/${apiVersion}/etcdsnapshots`]: listOf(fullSnapshot(cluster), snapshotsPerCluster),
  };
  return new Map(Object.entries(bodies).map(([path, body]) => [path, JSON.stringify(body)]));
}

const fullSnapshot = (cluster: EtcdCluster): KubeObject =>
  testedSnapshot(cluster, {
    sha256: 'a'.repeat(64),
    location: { destination: { type: 'VolumeClaim', volumeClaim: { claimName: 'backups' } }, manifest: 'm'.repeat(90) },
    conditions: cluster.status?.conditions?.slice(0, 4),
  });

/** A raw list also has the managed fields, which name each field again. */
function listOf(object: KubeObject, perNamespace: number): object {
  const managedFields = [{ manager: 'etcd-operator', fieldsV1: fieldsOf(object) }];
  const items = Array.from({ length: clusters * perNamespace }, (_, index) => ({
    ...object,
    metadata: { ...object.metadata, namespace: `team-${index % clusters}`, managedFields },
  }));
  return { items };
}

function fieldsOf(value: unknown): object {
  const entries = Array.isArray(value) || isRecord(value) ? Object.entries(value) : [];
  return Object.fromEntries(entries.map(([key, each]) => [`f:${key}`, fieldsOf(each)]));
}

const kubeconfigFor = (server: string): string =>
  JSON.stringify({
    clusters: [{ name: 'bench', cluster: { server } }],
    contexts: [{ name: 'bench', context: { cluster: 'bench' } }],
    'current-context': 'bench',
  });
