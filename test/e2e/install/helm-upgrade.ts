// `helm upgrade` from the chart of the previous release, under a writer: with both strategies of a Deployment, and with
// CRDs that Helm upgrades, that a person applies later, or that the operator is not allowed to read.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ourPlurals, type OurPlural } from '../../../src/crd/installed.ts';
import { group } from '../../../src/crd/kinds.ts';
import { ensureBinaries } from '../../../tools/build/binaries.ts';
import { checkout } from '../../../tools/build/catalog.mjs';
import { imageReference } from '../../../tools/build/images.ts';
import { exec } from '../../../tools/cluster/exec.ts';
import { uninstallOperator } from '../../../tools/install.ts';
import { buildEarlierRelease, prepareEarlierRelease, previousChart } from '../../support/e2e/earlier-release.ts';
import { applyCluster, waitUntilSettled } from '../../support/e2e/etcdcluster.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { expectNoRestarts, restartFingerprints, waitUntilObserved } from '../../support/e2e/operator-upgrades.ts';
import {
  fetchDebugPage,
  installOperatorVersion,
  lastDump,
  leadingPod,
  operatorNamespace,
  operatorPodNames,
  ownerPod,
} from '../../support/e2e/operator.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectServedThroughout, createClusterWithWriter } from '../../support/e2e/under-writer.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import { v37, waitForVersion } from '../../support/e2e/version-changes.ts';

interface Variant {
  readonly recreate: boolean;
  /** `crds.enabled` of the chart. */
  readonly crds: boolean;
}

const variants: Readonly<Record<string, Variant>> = {
  'helm-upgrade': { recreate: false, crds: true },
  'helm-upgrade-old-crds': { recreate: false, crds: false },
  'helm-upgrade-old-crds-recreate': { recreate: true, crds: false },
};

const release = 'etcd-operator';
const command = 'kubectl apply --server-side --force-conflicts -k manifests/crd';
const metricsPort = 8080;
const healthPort = 8081;

const common = {
  level: 'full',
  builds: ['helm'],
  group: 'operator',
  onlyLocal: true,
  prepare: buildEarlierRelease,
} satisfies Partial<Scenario>;

export const helmUpgrades: readonly Scenario[] = [
  ...Object.entries(variants).map(([name, variant]) => ({
    ...common,
    name,
    run: (run: ScenarioRun) => upgrade(run, variant),
  })),
  { ...common, name: 'helm-upgrade-unread-crds', builds: ['helm', 'etcd-3.7'], run: upgradeOnUnreadCRDs },
];

async function upgrade(run: ScenarioRun, variant: Variant): Promise<void> {
  await installEarlier(run, variant);
  const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
  const old = await operatorPodNames(run);

  if (!variant.crds) await removeFieldFromCRD(run, 'etcdusers', 'originalUID');
  await helmUpgrade(run);
  if (!variant.crds) {
    await waitsForCRDs(run, old, variant);
    await applyCRDs(run);
  }
  await newOperatorLeads(run, old);
  await until('the new operator to look at the cluster', async () => ({ is: await lastDump(run, 'etcd') }));
  await waitUntilSettled(run, 'etcd');
  await expectServedThroughout(writer, 3);
}

/**
 * Without a ClusterRole the operator cannot know that its CRDs are old, and takes over. When one refuses a status, it
 * says so and changes no member, until the CRDs are applied.
 */
async function upgradeOnUnreadCRDs(run: ScenarioRun): Promise<void> {
  await installEarlier(run, { recreate: false, crds: false }, `--set=watchNamespaces={${run.namespace}}`);
  const { writer } = await createClusterWithWriter(run, 'etcd', { size: 3 });
  const old = await operatorPodNames(run);
  // The CRDs of the previous release can refuse the first status, and an unready replica would stop Helm's rollout.
  await applyCRDs(run);
  await helmUpgrade(run);
  await newOperatorLeads(run, old);
  await waitUntilObserved(run, ['etcd']);
  await waitUntilSettled(run, 'etcd');

  await removeFieldFromCRD(run, 'etcdclusters', 'rollout/properties/next');
  const starts = await restartFingerprints(run, ['etcd']);
  await applyCluster(run, 'etcd', { size: 3, version: v37 });
  await until('an Event with the command', async () => {
    const scope = [`--namespace=${run.namespace}`, '--field-selector=reason=OutdatedCRD'];
    const events = await run.kubectl(['get', 'events', ...scope]);
    return events.includes(command) ? { is: true } : { seen: events };
  });
  const readiness = await fetchDebugPage(run, await ownerPod(run), '/readyz', healthPort).then(() => 'ready', String);
  assertInvariant(readiness.includes(command), `/readyz says: ${readiness}`);
  await expectNoRestarts(starts, await restartFingerprints(run, ['etcd']));

  await applyCRDs(run);
  await waitForVersion(run, 'etcd', { size: 3, version: v37 });
  await expectServedThroughout(writer, 3);
}

/**
 * Makes a CRD outdated even if this version has added no field. The old replicas do not notice: they check the CRDs
 * only at their start.
 */
async function removeFieldFromCRD(run: ScenarioRun, plural: OurPlural, ofStatus: string): Promise<void> {
  const path = `/spec/versions/0/schema/openAPIV3Schema/properties/status/properties/${ofStatus}`;
  const patch = JSON.stringify([{ op: 'remove', path }]);
  await run.kubectl(['patch', `crd/${plural}.${group}`, '--type=json', `--patch=${patch}`]);
}

async function applyCRDs(run: ScenarioRun): Promise<void> {
  await run.kubectl(['apply', '--server-side', '--force-conflicts', '-k', join(checkout, 'manifests/crd')]);
  run.logProgress('applied the CRDs');
}

async function helmUpgrade(run: ScenarioRun): Promise<void> {
  const image = imageValues(await imageReference('operator'));
  await helm(run, 'upgrade', release, join(checkout, 'charts/etcd-operator'), '--reset-then-reuse-values', image);
}

async function newOperatorLeads(run: ScenarioRun, old: readonly string[]): Promise<void> {
  await until('only new replicas to be left, and one to lead', async () => {
    const now = await operatorPodNames(run);
    const leading = await leadingPod(run);
    const isNew = now.includes(leading) && !now.some((name) => old.includes(name));
    return isNew ? { is: true } : { seen: `"${leading}" leads, of ${now.join(', ')}` };
  });
  run.logProgress('the new operator leads');
}

/** The new replica names the command and leaves the Lease alone. With Recreate, no old replica is left to hold it. */
async function waitsForCRDs(run: ScenarioRun, old: readonly string[], { recreate }: Variant): Promise<void> {
  const waiting = await until('a new replica to name the command in its log', async () => {
    const name = (await operatorPodNames(run)).find((each) => !old.includes(each));
    if (name === undefined) return { seen: 'no new replica' };
    const last = await run.kubectl(['logs', name, '--tail=1', '--namespace', operatorNamespace]);
    return last.includes(command) ? { is: name } : { seen: last };
  });
  const readiness = await fetchDebugPage(run, waiting, '/readyz', healthPort).then(() => 'ready', String);
  assertInvariant(readiness.includes(command), `/readyz says: ${readiness}`);
  const metrics = await fetchDebugPage(run, waiting, '/metrics', metricsPort);
  assertInvariant(/^etcd_operator_outdated_crds [1-5]$/m.test(metrics), 'the metric counts no old CRD');
  // A replica tries a free Lease every two seconds.
  await expectStays('the holder of the Lease', 6, async () => {
    const leading = await leadingPod(run);
    return old.includes(leading) || (recreate && leading === '') ? { is: true } : { seen: `"${leading}" leads` };
  });
}

/** Replaces the operator that kubectl has installed, until the end of the scenario. */
async function installEarlier(
  run: ScenarioRun,
  { recreate, crds }: Variant,
  ...more: readonly string[]
): Promise<void> {
  const { local } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const earlier = await prepareEarlierRelease((line) => run.logProgress(line));
  await Promise.all(earlier.archives.map((archive) => local.loadImage(archive)));
  const folder = await mkdtemp(join(tmpdir(), 'earlier-chart-'));
  run.atEnd(async () => {
    await rm(folder, { recursive: true });
    await helm(run, 'uninstall', release, '--ignore-not-found', '--cascade=foreground', '--wait');
    await installOperatorVersion(run);
  });
  await uninstallOperator((args, options) => local.kubectl(args, options));
  const manager = `--field-manager=${crds ? 'kubectl' : 'another-tool'}`;
  await run.kubectl(['apply', '--server-side', '--force-conflicts', manager, '-k', join(earlier.manifests, 'crd')]);
  if (crds) await giveCRDsToHelm(run);
  const values = [imageValues(earlier.image), `--set=crds.enabled=${String(crds)}`, ...more];
  if (recreate) values.push('--set=updateStrategy.type=Recreate');
  await helm(run, 'install', release, await previousChart(folder), '--wait', ...values);
}

/** As the notes of the chart say. */
async function giveCRDsToHelm(run: ScenarioRun): Promise<void> {
  const crds = ourPlurals.map((plural) => `crd/${plural}.${group}`);
  const owner = [`meta.helm.sh/release-name=${release}`, `meta.helm.sh/release-namespace=${operatorNamespace}`];
  await run.kubectl(['label', '--overwrite', ...crds, 'app.kubernetes.io/managed-by=Helm']);
  await run.kubectl(['annotate', '--overwrite', ...crds, ...owner]);
}

const imageValues = (image: string): string => `--set-string=image.repository=${image.replace(':', ',image.tag=')}`;

export async function helm(run: ScenarioRun, ...args: readonly string[]): Promise<void> {
  const program = (await ensureBinaries(['helm'], (line) => run.logProgress(line)))('helm', 'helm');
  await exec(program, [...args, '--namespace', operatorNamespace, '--kubeconfig', run.kubeconfig], { seconds: 320 });
  run.logProgress(`helm ${args[0] ?? ''} has ended`);
}
