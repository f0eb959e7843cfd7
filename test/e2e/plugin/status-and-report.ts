// The kubectl plugin, as a user runs it: it asks about a cluster with TLS, and its report has no secret.
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, mkdtempDisposable, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { secretKind } from '../../../src/kube/objects.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { buildPlugin, ownPlatform, writeScript } from '../../../tools/build/plugin.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { until } from '../../support/e2e/wait.ts';

type Plugin = (...args: readonly string[]) => Promise<string>;

export const plugin: Scenario = {
  name: 'plugin',
  level: 'extended',
  group: 'namespace',
  run: (run) => usePlugin(run, fromSources),
};

/** The file of a release, with Node inside. */
export const releasedPlugin: Scenario = {
  name: 'plugin-released',
  level: 'full',
  group: 'namespace',
  run: (run) => usePlugin(run, buildReproducibly),
};

async function buildReproducibly(folder: string): Promise<void> {
  await using other = await mkdtempDisposable(join(tmpdir(), 'etcdc-'));
  for (const each of [folder, other.path]) await buildPlugin(ownPlatform(), each);
  const programIn = (each: string) => readFile(join(each, 'kubectl-etcdc'));
  assertInvariant((await programIn(folder)).equals(await programIn(other.path)), 'two builds of the plugin differ');
}

export const fromSources = (folder: string) =>
  writeScript(join(folder, 'kubectl-etcdc'), `exec "${process.execPath}" "${checkout}src/plugin/main.ts" "$@"`);

async function usePlugin(run: ScenarioRun, install: (folder: string) => Promise<void>): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'etcdc-'));
  run.atEnd(() => rm(folder, { recursive: true }));
  const spec = { size: 3, tls: { client: { mode: 'Require' }, peer: { mode: 'Require' } } } as const;
  await applyCluster(run, 'etcd', spec);
  await install(folder);
  const etcdc = pluginIn(run, folder);
  await waitUntilSettled(run, 'etcd');

  says(await etcdc('status', 'etcd'), 'WORKS, can lose 1 more member', 'Nothing to do.');
  says(await etcdc('status', 'etcd', '--latency'), 'WRITE P99', 'm, no limit');
  await until('the Lease to say when the cluster was observed', async () => {
    const seen = await etcdc('status', 'etcd');
    return seen.includes('observed within the last') ? { is: true } : { seen };
  });
  says(await etcdc('audit', 'etcd'), 'Clients and peers must use TLS.', 'Nothing takes regular backups.', 'expires at');
  says(await etcdc('ctl', 'etcd', '--', 'put', '/customers/alice', 'likes-tea'), 'OK');
  says(await etcdc('logs', 'etcd', '--tail=-1'), '* info', 'ready to serve client requests');
  says(await etcdc('explain', 'etcd'), 'Settled', 'add --verbose');
  says(await etcdc('explain', 'etcd', '-o', 'json'), '"kind": "Settled"');
  says(await etcdc('explain', 'etcd', '--verbose'), 'Rules, in order', 'Settled');
  await plans(run, etcdc, folder);
  says(await etcdc('pause', 'etcd'), 'is paused');
  await run.kubectl([
    'wait',
    `--namespace=${run.namespace}`,
    'etcdclusters.etcdoperator.dev/etcd',
    '--for=jsonpath={.status.phase}=Paused',
    '--timeout=5m',
  ]);
  says(await etcdc('status', 'etcd'), 'kubectl etcdc resume etcd');
  says(await etcdc('resume', 'etcd'), 'is no longer paused');
  await reports(run, etcdc, folder);
}

/** kubectl is in the PATH of every user of a plugin. */
export const pluginIn = ({ kubeconfig, local, namespace }: ScenarioRun, folder: string): Plugin => {
  const kubectl = local === undefined ? [] : [dirname(local.kubectlPath)];
  const PATH = [folder, ...kubectl, process.env['PATH'] ?? ''].join(delimiter);
  return async (command, ...args) => {
    const all = [command ?? '', `--namespace=${namespace}`, `--kubeconfig=${kubeconfig}`, ...args];
    const { stdout } = await promisify(execFile)('kubectl-etcdc', all, { cwd: folder, env: { PATH } });
    return stdout;
  };
};

export function says(text: string, ...words: readonly string[]): void {
  const missing = words.filter((each) => !text.includes(each));
  assertInvariant(missing.length === 0, `the plugin does not say "${missing.join('" and "')}", but:\n${text}`);
}

/** The cluster stays as it is. */
async function plans(run: ScenarioRun, etcdc: Plugin, folder: string): Promise<void> {
  const file = join(folder, 'etcd.yaml');
  const before = JSON.parse(
    await run.kubectl(['get', '-n', run.namespace, 'etcdclusters.etcdoperator.dev', 'etcd', '-o', 'json']),
  );
  const { apiVersion, kind, metadata, spec } = before;
  const edited = { ...spec, etcd: { ...spec.etcd, snapshotCount: 20_000 } };
  await writeFile(file, JSON.stringify({ apiVersion, kind, metadata: { name: metadata.name }, spec: edited }));
  says(await etcdc('plan', file), 'spec.etcd.snapshotCount', '3 members restart, one at a time, the leader last');
  const { metadata: after } = await waitUntilSettled(run, 'etcd');
  assertInvariant(after.generation === metadata.generation, '`plan` has changed the cluster');
}

async function reports(run: ScenarioRun, etcdc: Plugin, folder: string): Promise<void> {
  const said = await etcdc('report', 'etcd');
  assertInvariant(!said.includes('Missing'), `the report is not complete: ${said}`);
  const unpacked = join(folder, 'report');
  await mkdir(unpacked);
  await promisify(execFile)('tar', ['-xzf', join(folder, 'etcdc-report-etcd.tgz'), '-C', unpacked]);
  const files = (await readdir(unpacked, { recursive: true, withFileTypes: true })).filter((entry) => entry.isFile());
  const texts = await Promise.all(files.map((entry) => readFile(join(entry.parentPath, entry.name), 'utf8')));
  const text = texts.join('\n');
  says(text, '"observed"', 'Rules, in order', 'kind: EtcdCluster');
  const found = ['alice', 'likes-tea', ...(await keysOf(run))].filter((secret) => text.includes(secret));
  assertInvariant(found.length === 0, `the report has ${String(found.length)} secrets`);
}

/** The second line of each private key in the namespace. The first line of many keys is the same. */
async function keysOf({ api, namespace }: ScenarioRun): Promise<readonly string[]> {
  const found = (await api.list(secretKind, { namespace })).flatMap(({ data }) => Object.values(data ?? {}));
  const keys = found
    .map((value) => Buffer.from(value, 'base64').toString())
    .filter((pem) => pem.includes('PRIVATE KEY'));
  assertInvariant(keys.length > 0, 'a cluster with TLS has no private key');
  return keys.map((pem) => pem.split('\n')[2] ?? '');
}
