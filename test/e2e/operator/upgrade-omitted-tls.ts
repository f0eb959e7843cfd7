// Manifests that omit TLS modes, which the previous release reads as Disabled and this version as "keep it". Two
// clusters of the previous release keep their modes and their clients through the upgrade, an adoption of their PVCs,
// and the removal of `tls`. A default cluster stays closed after a rollback with the commands of docs/upgrade.md.
import { readFile } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { modesToCommit, setOldImage } from '../../support/documents/rollback.ts';
import { openShell } from '../../support/documents/shell.ts';
import { buildEarlierRelease } from '../../support/e2e/earlier-release.ts';
import {
  applyCluster,
  deleteCluster,
  getCluster,
  isSettled,
  waitUntilSettled,
  type ClusterSpecInput,
} from '../../support/e2e/etcdcluster.ts';
import { etcdctl } from '../../support/e2e/etcdctl.ts';
import { assertInvariant } from '../../support/e2e/failures.ts';
import { memberPods } from '../../support/e2e/members.ts';
import {
  changedNames,
  installEarlierRelease,
  replaceOperator,
  replaceOperatorBy,
  restartFingerprints,
  waitUntilObserved,
} from '../../support/e2e/operator-upgrades.ts';
import type { Scenario, ScenarioRun } from '../../support/e2e/scenario.ts';
import { expectStays, until } from '../../support/e2e/wait.ts';
import { startWriter, type Writer } from '../../support/e2e/writer.ts';

const bootstrap = { retainedClaims: 'Adopt' } as const;
const required = { mode: 'Require' } as const;

/** The manifests without `tls`. `closed` is created after the upgrade. */
const specs = {
  plain: { size: 1, bootstrap },
  'client-only': { size: 3, bootstrap },
  closed: { size: 3 },
} as const satisfies Record<string, ClusterSpecInput>;
type Name = keyof typeof specs;

/** The peer mode and the client mode that each cluster has from its creation to the end. */
const modes: Readonly<Record<Name, string>> = {
  plain: 'Disabled Disabled',
  'client-only': 'Disabled Require',
  closed: 'Require Require',
};

const existing = ['plain', 'client-only'] as const;
const firstManifests = { ...specs, 'client-only': { ...specs['client-only'], tls: { client: required } } };

export const upgradeWithOmittedTLS: Scenario = {
  name: 'operator-upgrade-omitted-tls',
  level: 'extended',
  group: 'operator',
  onlyLocal: true,
  prepare: buildEarlierRelease,
  run: async (run) => {
    const oldImage = await installEarlierRelease(run);
    const writers = await Promise.all(existing.map((name) => create(run, name)));

    await expectUndisturbed(run, existing, writers, () => replaceOperator(run));
    await Promise.all(existing.map((name) => adopt(run, name)));
    await expectUndisturbed(run, existing, writers, () => removeTLS(run));

    const all = [...existing, 'closed'] as const;
    const allWriters = [...writers, await create(run, 'closed')];
    await expectUndisturbed(run, all, allWriters, () => rollBack(run, oldImage));
    await expectClosed(run);
    await Promise.all(all.map(async (name, index) => allWriters[index]?.verify(specs[name].size)));
  },
};

/** The writer keeps its address and its Secret until the end, as an application does. */
async function create(run: ScenarioRun, name: Name): Promise<Writer> {
  await applyCluster(run, name, firstManifests[name]);
  await waitUntilSettled(run, name);
  return startWriter(run, name);
}

/** Expects that the change restarts no member and changes no mode, and that each writer goes on. */
async function expectUndisturbed(
  run: ScenarioRun,
  names: readonly Name[],
  writers: readonly Writer[],
  change: () => Promise<void>,
): Promise<void> {
  const before = await restartFingerprints(run, names);
  await change();
  await waitUntilObserved(run, names);
  for (const name of names) await waitUntilSettled(run, name);
  // The status can still be that of the replaced operator. A rollout would show in it within this time.
  const staying = expectStays('each cluster', 5, async () => {
    const changed = (await Promise.all(names.map((name) => changeOf(run, name)))).flat();
    return changed.length === 0 ? { is: true } : { seen: changed.join(', ') };
  });
  await Promise.all([staying, ...writers.map((writer) => writer.waitForWrites(20))]);
  const restarted = changedNames(before, await restartFingerprints(run, names));
  assertInvariant(restarted === '', `members restarted: ${restarted}`);
}

/** Empty while the cluster is settled, and has its modes. */
async function changeOf(run: ScenarioRun, name: Name): Promise<readonly string[]> {
  const cluster = await getCluster(run, name);
  const { peerMode = 'Disabled', clientMode = 'Disabled' } = cluster.status?.tls ?? {};
  const now = `${peerMode} ${clientMode}`;
  return now === modes[name] && isSettled(cluster) ? [] : [`${name} has ${now}: ${cluster.status?.plan?.message}`];
}

/** Deletes the cluster, and applies the same manifest again. The Pods are new, and no status is left. */
async function adopt(run: ScenarioRun, name: Name): Promise<void> {
  const { clusterID } = (await getCluster(run, name)).status ?? {};
  await deleteCluster(run, name);
  await until(`the Pods of ${name} to be gone`, async () => {
    const { length } = await memberPods(run, name);
    return length === 0 ? { is: true } : { seen: `${length} Pods` };
  });
  await applyCluster(run, name, firstManifests[name]);
  const { status } = await waitUntilSettled(run, name);
  assertInvariant(status?.clusterID === clusterID, `${name} is another etcd cluster`);
  const changed = await changeOf(run, name);
  assertInvariant(changed.length === 0, `after the adoption, ${changed.join()}`);
}

async function removeTLS(run: ScenarioRun): Promise<void> {
  await applyCluster(run, 'client-only', specs['client-only']);
  const { tls } = (await getCluster(run, 'client-only')).spec;
  assertInvariant(!JSON.stringify({ tls }).includes('"mode"'), `the stored spec still has ${JSON.stringify(tls)}`);
}

/** Applies the lines that the guide prints with the rest of each manifest, as a commit to Git does. */
async function rollBack(run: ScenarioRun, image: string): Promise<void> {
  const { local, namespace } = run;
  assertInvariant(local !== undefined, 'the nodes are not ours');
  const kubeconfig = await readFile(run.kubeconfig, 'utf8');
  await using shell = await openShell({ kubectl: local.kubectlPath, kubeconfig, namespace });
  const list = async () =>
    Object.entries(await modesToCommit(shell)).filter(([key]) => key.startsWith(`${namespace}/`));

  const printed = Object.fromEntries(await list());
  const expected = {
    [`${namespace}/client-only`]: { client: required },
    [`${namespace}/closed`]: { peer: required, client: required },
  };
  assertInvariant(isDeepStrictEqual(printed, expected), `the guide prints ${JSON.stringify(printed)}`);
  for (const [name, spec] of Object.entries(specs)) {
    const tls = printed[`${namespace}/${name}`];
    if (tls !== undefined) await applyCluster(run, name, { ...spec, tls });
  }
  assertInvariant((await list()).length === 0, 'the guide still lists a cluster');
  await replaceOperatorBy(run, () => setOldImage(shell, image));
}

/** The client is etcdctl in the member of `plain`, which has no certificate. */
async function expectClosed(run: ScenarioRun): Promise<void> {
  const read = (url: string) => {
    const flags = [`--endpoints=${url}`, '--insecure-skip-tls-verify', '--dial-timeout=3s', '--command-timeout=3s'];
    return etcdctl(run, 'svc/plain-client', ...flags, 'get', '--prefix', '/writer/', '--limit=1', '--keys-only');
  };
  const open = await read('http://plain-client:2379');
  assertInvariant(open.startsWith('/writer/'), `the client does not even read the cluster with http: ${open}`);
  const urls = ['http://closed-client:2379', 'https://closed-client:2379'];
  const results = await Promise.allSettled(urls.map(read));
  const answering = urls.filter((_, index) => results[index]?.status === 'fulfilled');
  assertInvariant(answering.length === 0, `a client without a certificate reads from ${answering.join(', ')}`);
}
