// `helm upgrade` from the chart of the first release, under a writer: with both strategies of a Deployment, and with CRDs that Helm
// upgrades, that a person applies later, or that the operator is not allowed to read.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ourPlurals } from '../../src/crd/installed.ts';
import { group } from '../../src/crd/kinds.ts';
import { binaries } from '../../tools/build/binaries.ts';
import { checkout } from '../../tools/build/catalog.mjs';
import { imageReference } from '../../tools/build/images.ts';
import { exec } from '../../tools/cluster/exec.ts';
import { uninstallOperator } from '../../tools/install.ts';
import { buildEarlier, earlierChart, earlierVersion } from '../support/e2e/earlier.ts';
import { settled } from '../support/e2e/etcdcluster.ts';
import { promise } from '../support/e2e/failures.ts';
import { askReplica, install, lastDump, leadingPod, operatorNamespace, replicas } from '../support/e2e/operator.ts';
import type { Scenario, Trial } from '../support/e2e/scenario.ts';
import { servedThroughout, underWriter } from '../support/e2e/under-writer.ts';
import { stays, until } from '../support/e2e/wait.ts';
import { go, v37 } from '../support/e2e/walks.ts';

interface Way {
  readonly recreate: boolean;
  /** `crds.enabled` of the chart. */
  readonly crds: boolean;
}

const ways: Readonly<Record<string, Way>> = {
  'helm-upgrade': { recreate: false, crds: true },
  'helm-upgrade-recreate': { recreate: true, crds: true },
  'helm-upgrade-old-crds': { recreate: false, crds: false },
  'helm-upgrade-old-crds-recreate': { recreate: true, crds: false },
};

const release = 'etcd-operator';
const command = 'kubectl apply --server-side --force-conflicts -k manifests/crd';
const [metricsPort, healthPort] = [8080, 8081];

const common = { level: 'full', builds: ['helm'], lane: 'operator', onlyLocal: true, prepare: buildEarlier } as const;

export const helmUpgrades: readonly Scenario[] = [
  ...Object.entries(ways).map(([name, way]) => ({ ...common, name, run: (trial: Trial) => upgrade(trial, way) })),
  { ...common, name: 'helm-upgrade-unread-crds', builds: ['helm', 'etcd-3.7'], run: upgradeOnUnreadCRDs },
];

async function upgrade(trial: Trial, way: Way): Promise<void> {
  await installEarlier(trial, way);
  const { writer } = await underWriter(trial, 'etcd', { size: 3 });
  const old = await replicas(trial);

  await helmUpgrade(trial);
  if (!way.crds) {
    await waitsForCRDs(trial, old, way);
    await trial.kubectl(['apply', '--server-side', '--force-conflicts', '-k', join(checkout, 'manifests/crd')]);
    trial.tell('applied the CRDs');
  }
  await newOperatorLeads(trial, old);
  await until('the new operator to look at the cluster', async () => ({ is: await lastDump(trial, 'etcd') }));
  await settled(trial, 'etcd');
  await servedThroughout(writer, 3);
}

/** Without a ClusterRole the operator cannot know that its CRDs are old. It works on them, also through a change of version. */
async function upgradeOnUnreadCRDs(trial: Trial): Promise<void> {
  await installEarlier(trial, { recreate: false, crds: false }, `--set=watchNamespaces={${trial.namespace}}`);
  const { writer } = await underWriter(trial, 'etcd', { size: 3 });
  const old = await replicas(trial);
  await helmUpgrade(trial);
  await newOperatorLeads(trial, old);
  await go(trial, 'etcd', { size: 3, version: v37 });
  await servedThroughout(writer, 3);
}

async function helmUpgrade(trial: Trial): Promise<void> {
  const image = imageValues(await imageReference('operator'));
  await helm(trial, 'upgrade', release, join(checkout, 'charts/etcd-operator'), '--reset-then-reuse-values', image);
}

async function newOperatorLeads(trial: Trial, old: readonly string[]): Promise<void> {
  await until('only new replicas to be left, and one to lead', async () => {
    const [now, leading] = [await replicas(trial), await leadingPod(trial)];
    const isNew = now.includes(leading) && !now.some((name) => old.includes(name));
    return isNew ? { is: true } : { seen: `"${leading}" leads, of ${now.join(', ')}` };
  });
  trial.tell('the new operator leads');
}

/** The new replica names the command and leaves the Lease alone. With Recreate, no old replica is left to hold it. */
async function waitsForCRDs(trial: Trial, old: readonly string[], { recreate }: Way): Promise<void> {
  const waiting = await until('a new replica to name the command in its log', async () => {
    const name = (await replicas(trial)).find((each) => !old.includes(each));
    if (name === undefined) return { seen: 'no new replica' };
    const last = await trial.kubectl(['logs', name, '--tail=1', '--namespace', operatorNamespace]);
    return last.includes(command) ? { is: name } : { seen: last };
  });
  const readiness = await askReplica(trial, waiting, '/readyz', healthPort).then(() => 'ready', String);
  promise(readiness.includes(command), `/readyz says: ${readiness}`);
  const metrics = await askReplica(trial, waiting, '/metrics', metricsPort);
  promise(/^etcd_operator_outdated_crds [1-5]$/m.test(metrics), 'the metric counts no old CRD');
  // A replica tries a free Lease every two seconds.
  await stays('the holder of the Lease', 6, async () => {
    const leading = await leadingPod(trial);
    return old.includes(leading) || (recreate && leading === '') ? { is: true } : { seen: `"${leading}" leads` };
  });
}

/** Replaces the operator that kubectl has installed, until the end of the scenario. */
async function installEarlier(trial: Trial, { recreate, crds }: Way, ...more: readonly string[]): Promise<void> {
  const { local } = trial;
  promise(local !== undefined, 'the nodes are not ours');
  const earlier = await earlierVersion((line) => trial.tell(line));
  await Promise.all(earlier.archives.map((archive) => local.loadImage(archive)));
  const folder = await mkdtemp(join(tmpdir(), 'earlier-chart-'));
  trial.atEnd(async () => {
    await rm(folder, { recursive: true });
    await helm(trial, 'uninstall', release, '--ignore-not-found', '--cascade=foreground', '--wait');
    await install(trial);
  });
  await uninstallOperator((args, options) => local.kubectl(args, options));
  const manager = `--field-manager=${crds ? 'kubectl' : 'another-tool'}`;
  await trial.kubectl(['apply', '--server-side', '--force-conflicts', manager, '-k', join(earlier.manifests, 'crd')]);
  if (crds) await giveCRDsToHelm(trial);
  const values = [imageValues(earlier.image), `--set=crds.enabled=${String(crds)}`, ...more];
  if (recreate) values.push('--set=updateStrategy.type=Recreate');
  await helm(trial, 'install', release, await earlierChart(folder), '--wait', ...values);
}

/** As the notes of the chart say. */
async function giveCRDsToHelm(trial: Trial): Promise<void> {
  const crds = ourPlurals.map((plural) => `crd/${plural}.${group}`);
  const owner = [`meta.helm.sh/release-name=${release}`, `meta.helm.sh/release-namespace=${operatorNamespace}`];
  await trial.kubectl(['label', '--overwrite', ...crds, 'app.kubernetes.io/managed-by=Helm']);
  await trial.kubectl(['annotate', '--overwrite', ...crds, ...owner]);
}

const imageValues = (image: string): string => `--set-string=image.repository=${image.replace(':', ',image.tag=')}`;

export async function helm(trial: Trial, ...args: readonly string[]): Promise<void> {
  const program = (await binaries(['helm'], (line) => trial.tell(line)))('helm', 'helm');
  await exec(program, [...args, '--namespace', operatorNamespace, '--kubeconfig', trial.kubeconfig], { seconds: 320 });
  trial.tell(`helm ${args[0] ?? ''} has ended`);
}
